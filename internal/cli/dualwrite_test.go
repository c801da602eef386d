package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

func TestCommandsAnswerOnlyDuringDualWrite(t *testing.T) {
	f := labtest.LoadTree(t, clitest.DualWrite)
	f.Config.DualWrite = false
	finalized := filepath.Join(t.TempDir(), "finalized.json")
	out, err := os.Create(finalized)
	if err == nil {
		err = state.Write(out, f)
	}
	if err != nil {
		t.Fatal(err)
	}
	out.Close()
	for _, c := range clitest.DuringMigration {
		clitest.Kstate(t, append(c.Args, "--tree", clitest.DualWrite)...).Check(t, c.Code, c.Out, "")
		clitest.Kstate(t, append(c.Args, "--tree", finalized)...).Check(t, exitUnknown, c.Unknown, "KRaft controller 3000 owns the cluster, and kstate did not see it write to ZooKeeper")
	}
}

func TestCheckIfDownWorksDuringDualWrite(t *testing.T) {
	check := func(args ...string) clitest.Output {
		return clitest.Kstate(t, append([]string{"check", "--tree", clitest.DualWrite}, args...)...)
	}
	check("--if-down", "3").Check(t, exitFound, "4 partitions would go offline", "")
	check("--if-down-rack", "a").Check(t, exitUnknown, "", "Name the brokers with --if-down")
}

func TestAskBrokersIsNotSuggestedDuringDualWrite(t *testing.T) {
	for _, command := range []string{"check --ignore offline-partition,under-replicated", "audit"} {
		if o := clitest.Kstate(t, append(strings.Fields(command), "--tree", clitest.DualWrite)...); strings.Contains(o.Out, "--ask-brokers") || !strings.Contains(o.Out, "not queried while KRaft") {
			t.Errorf("%s: %s", command, o.Out)
		}
	}
}

func TestElectionDuringDualWriteSuggestsKafkaTool(t *testing.T) {
	const tool = "kafka-leader-election.sh --bootstrap-server HOST:PORT --election-type preferred"
	for want, scope := range map[string][]string{
		tool + " --all-topic-partitions":                                           {"--all"},
		tool + " --topic orders --partition 1":                                     {"--topic", "orders", "--partition", "1"},
		"for p in $(seq 0 2); do " + tool + " --topic orders --partition $p; done": {"--topic", "orders"},
	} {
		o := clitest.Kstate(t, append([]string{"elect", "run", "--strategy", "preferred", "--dry-run", "--tree", clitest.DualWrite}, scope...)...)
		if o.Code != exitError || !strings.Contains(o.Out+o.Err, want) {
			t.Errorf("%v: %+v", scope, o)
		}
	}
}
