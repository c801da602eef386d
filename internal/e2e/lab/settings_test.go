package lab_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/observe"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// By Kafka's default, the deletion in this tree would wait for a broker.
func TestWatchJudgesByTheGivenSettings(t *testing.T) {
	t.Parallel()
	clitest.EachWayToGive(t, "delete.topic.enable=false", func(t *testing.T, flags ...string) {
		address := clitest.Serve(t, labtest.LoadTree(t, clitest.Testdata+"promised/stuck.json"))
		events := clitest.RunBeside(t, append([]string{"watch", "--zookeeper", address}, flags...)...)
		events.Await(clitest.Timeout, "that the setting blocks the deletion", func(e observe.Event) bool {
			return e.Type == observe.DeletionEvent && slices.Equal(e.BlockedBy, []string{"config:delete.topic.enable"})
		})
	})
}

// Each answer changes with the setting, from a file and from a live cluster alike.
func TestCommandsJudgeByTheGivenSettings(t *testing.T) {
	t.Parallel()
	const minISR, unclean = "min.insync.replicas=3", model.UncleanSetting + "=true"
	for _, c := range []struct{ tree, line, setting, want string }{
		{"two-of-three-in-sync", "audit", minISR, clitest.RefusesProducers},
		{"20", "audit --json", unclean, "unclean-election-imminent"},
		{"20", "why partition payments-0", unclean, "the next election will lose records"},
		{"20", "failover --json", unclean, `"leader_recovery_state": 1`},
		{"20", "state --json", "delete.topic.enable=false", `"enabled":false`},
		{"two-of-three-in-sync", "why partition t-0", minISR, "acks=all"},
		{"two-of-three-in-sync", "topics describe", minISR, "UnderMinIsr: 1"},
	} {
		file := clitest.TreeFile(t, c.tree)
		for _, from := range [][]string{{"--tree", file}, {"--zookeeper", clitest.Serve(t, labtest.LoadTree(t, file))}} {
			args := append(strings.Fields(c.line), from...)
			without, with := clitest.Kstate(t, args...), clitest.Kstate(t, append(args, "--override", c.setting)...)
			if strings.Contains(without.Out, c.want) || !strings.Contains(with.Out, c.want) {
				t.Errorf("%s %s: want %q only with %s\nwithout: %.1500s\nwith: %.1500s%s", c.line, from[0], c.want, c.setting, without.Out, with.Out, with.Err)
			}
		}
	}
}

func TestABundleTakesTheAddressOnlyIfTheJournalHasNoTree(t *testing.T) {
	t.Parallel()
	bundle := func(journal, address string) clitest.Output {
		return clitest.Kstate(t, "bundle", "--journal", clitest.Testdata+"releases/2847ee3/"+journal, "--properties", clitest.PEMFile(t, "zookeeper.connect="+address), "--out", filepath.Join(t.TempDir(), "b.zip"))
	}
	bundle("observe.journal", clitest.Serve(t, labtest.LoadTree(t, clitest.TreeFile(t, "52")))).Check(t, clitest.ExitOK, "", "written")
	bundle("lab.journal", "not an address").Check(t, clitest.ExitOK, "", "written")
}
