package cli

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
)

func TestMain(m *testing.M) { clitest.RunTests(m, Main, Run) }

func TestHelpAndVersion(t *testing.T) {
	for _, c := range []struct{ args, want string }{
		{"help", "\nInspect a cluster:\n"},
		{"--help", "\nInspect a cluster:\n"},
		{"help topics list", "Usage:\n  kstate topics list [flags]\n"},
		{"topics describe x --help", "Usage:\n  kstate topics describe [TOPIC...] [flags]\n"},
		{"topics --help", "\n  describe "},
		{"state -h", "--limit N"},
		{"state --tree --help", "--limit N"},
		{"state --nonsense --help", "--limit N"},
		{"--version", "kstate "},
		{"version", "go1."},
	} {
		clitest.Kstate(t, strings.Fields(c.args)...).Check(t, exitOK, c.want, "")
	}
	clitest.Kstate(t, "topics", "describe", "--tree", clitest.Reports+"14-delete-zero-partition-topic.json", "--", "--help").
		Check(t, exitError, "", "no such topic: --help")
}

// leafCommands returns the commands that do something, including those in groups.
func leafCommands(c *cobra.Command) (list []*cobra.Command) {
	if !c.HasSubCommands() {
		return []*cobra.Command{c}
	}
	for _, sub := range c.Commands() {
		list = append(list, leafCommands(sub)...)
	}
	return list
}

// A line of the help may not end inside a flag: "--" and "solution" are not what to type.
func TestHelpKeepsFlagsInOnePiece(t *testing.T) {
	for _, c := range leafCommands(commands()) {
		o := clitest.Kstate(t, append([]string{"help"}, strings.Fields(commandName(c))...)...)
		if at := strings.Index(o.Out, "-\n"); at >= 0 {
			t.Errorf("%s: %q", commandName(c), o.Out[max(0, at-20):at+20])
		}
	}
}

// Scripts rely on these names, so they must have the same style everywhere.
func TestCommandTableFollowsConventions(t *testing.T) {
	meaning := map[string]string{}
	names := map[string]bool{}
	for _, c := range leafCommands(commands()) {
		if names[commandName(c)] || c.Short == "" || strings.HasSuffix(c.Short, ".") || c.RunE == nil {
			t.Errorf("command %q: twice, without Short or RunE, or a Short with a full stop", commandName(c))
		}
		names[commandName(c)] = true
		c.Flags().VisitAll(func(f *pflag.Flag) {
			kind := "text"
			if v := f.Value.(*flagValue); v.placeholder == boolKind {
				kind = "switch"
			} else if v.check("no number and no word") != nil {
				kind = "number or word"
			}
			if before := meaning[f.Name]; before != "" && before != kind || f.Usage == "" || strings.HasSuffix(f.Usage, ".") || f.Value.Type() == "" {
				t.Errorf("%s --%s: %s here, %s elsewhere, or without usage or name of its value", commandName(c), f.Name, kind, before)
			}
			meaning[f.Name] = kind
		})
	}
}

func TestStateAndTopicsHandleEveryReportTree(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob(clitest.Reports + "*.json")
	if err != nil || len(files) < 40 {
		t.Fatalf("only %d report trees: %v", len(files), err)
	}
	for _, file := range files {
		for _, args := range [][]string{{"state"}, {"topics", "list"}, {"topics", "describe"}} {
			clitest.Kstate(t, append(args, "--tree", file)...).Check(t, exitOK, "", "")
			o := clitest.Kstate(t, append(args, "--json", "--tree", file)...)
			if o.Code != exitOK || !json.Valid([]byte(o.Out)) {
				t.Errorf("%v --json --tree %s: exit code %d, valid JSON %t", args, file, o.Code, json.Valid([]byte(o.Out)))
			}
		}
	}
}

func TestStateNamesUnreadableZnodes(t *testing.T) {
	for file, want := range map[string]string{
		"56-topic-znode-malformed-json.json": "kstate: znode /brokers/topics/broken: payload is ",
		"55-topic-znode-null-data.json":      "kstate: znode /brokers/topics/empty: has no data (null)",
		"62-state-znode-unparsable.json":     `kstate: znode /brokers/topics/stuck/partitions/0/state: payload is "\x00\x00lost"`,
		"77-no-auth-on-some-paths.json":      "kstate: znode /config/users cannot be read: NoAuth",
	} {
		clitest.Kstate(t, "state", "--json", "--tree", clitest.Reports+file).Check(t, exitOK, `{"mode": "tree"`, want)
	}
	broken := `{"format": 1, "chroot": "", "znodes": [
		{"path": "/brokers/topics/t", "data": "{\"partitions\":{\"0\":[1]}}"},
		{"path": "/brokers/topics/t/partitions/0/state", "data": "{\"leader\":1,\"leader_epoch\":\"x\",\"isr\":[1],\"controller_epoch\":1}"}]}`
	clitest.KstateWith(t, broken, "state", "--json", "--tree", "-").Check(t, exitOK, `"topic": "t", "partition": 0, "state": "unreadable", "leader": null`,
		"kstate: znode /brokers/topics/t/partitions/0/state: field leader_epoch is \"x\"")
	clitest.KstateWith(t, broken, "state", "--tree", "-").Check(t, exitOK, "znodes that cannot be read: 1 (listed on standard error)", "leader_epoch")
}

func TestUnreadableTreeFileIsExplained(t *testing.T) {
	clitest.Kstate(t, "state", "--tree", "testdata/nothing.json").Check(t, exitError, "", "tree file testdata/nothing.json: "+system.NoSuchFile)
	clitest.KstateWith(t, `{"format": 1, "znodes": [{"path": "/a"},`, "state", "--tree", "-").Check(t, exitError, "", "tree file -: the file is incomplete: it ends after znode 1, /a")
	clitest.KstateWith(t, `{"format": 99, "znodes": []}`, "topics", "list", "--tree", "-").Check(t, exitError, "", "format 99, but this kstate reads format 1")
}

func TestStateIsEmptyIfChrootHasNoCluster(t *testing.T) {
	o := clitest.KstateWith(t, `{"format": 1, "chroot": "/x", "znodes": [{"path": "/y"}]}`, "state", "--json", "--tree", "-")
	o.Check(t, exitOK, `"brokers": []`, "tree file -: ignored outside the chroot /x: 1 znode\n")
	o.Check(t, exitOK, `"controller": {"status":"absent","id":null,"epoch":null}`, "")
	clitest.Kstate(t, "state", "--json", "--tree", clitest.Reports+"74-wrong-chroot.json").Check(t, exitOK, `"partitions": []`, "")
}

func TestStateIsUnknownWithoutPermission(t *testing.T) {
	clitest.KstateWith(t, `{"format": 1, "znodes": [{"path": "/brokers", "error": "NoAuth"}, {"path": "/controller", "error": "NoAuth"}]}`, "state", "--tree", "-").
		Check(t, exitUnknown, "", "no permission to read anything")
	clitest.KstateWith(t, `{"format": 1, "znodes": [{"path": "/brokers/ids", "error": "NoAuth"}, {"path": "/brokers/topics"}]}`, "state", "--tree", "-").
		Check(t, exitUnknown, "", "no permission to read /brokers/ids, so the answer is incomplete")
}

func TestTopicsByName(t *testing.T) {
	file := clitest.Reports + "67-odd-topic-names.json"
	clitest.Kstate(t, "topics", "list", "--tree", file, "--topic", "orders.*,a%2Fb").Check(t, exitOK, "a%2Fb\norders.eu\norders_eu\n", "")
	if o := clitest.Kstate(t, "topics", "list", "--tree", file, "--exclude-internal"); strings.Contains(o.Out, "__transaction_state") {
		t.Errorf("an internal topic is listed:\n%s", o.Out)
	}
	clitest.Kstate(t, "topics", "describe", "bad name", "--tree", file).Check(t, exitOK, "\tTopic: bad name\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\tState: OnlinePartition\n", "")
	o := clitest.Kstate(t, "topics", "describe", "--tree", file, "orders.eu", "gone")
	if o.Check(t, exitError, "", "no such topic: gone"); o.Out != "" {
		t.Errorf("an answer beside the error:\n%s", o.Out)
	}
	clitest.Kstate(t, "topics", "describe", "--unavailable-partitions", "--tree", clitest.Reports+"20-isr-only-member-dead.json").
		Check(t, exitOK, "Partition: 2\tLeader: 2\tReplicas: 2,1\tIsr: 2,1\tState: OfflinePartition (its leader is down; a leader can be elected now)\n", "")
}

func TestExportWarnsOfOtherApplicationsZnodes(t *testing.T) {
	const tree = `{"format":1,"chroot":"","znodes":[{"path":"/brokers/ids"},{"path":"/dubbo/providers","data":"x"}]}`
	for _, out := range []string{"-", filepath.Join(t.TempDir(), "tree.json")} {
		o := clitest.KstateWith(t, tree, "export", "--tree", "-", "--out", out)
		o.Check(t, exitOK, "", "may contain secrets: /dubbo\n")
		o.Check(t, exitOK, "", "kstate bundle")
	}
}

func TestExportIsReadBack(t *testing.T) {
	out := filepath.Join(t.TempDir(), "tree.json")
	file := clitest.Reports + "62-state-znode-unparsable.json"
	clitest.Kstate(t, "export", "--tree", file, "--out", out).Check(t, exitOK, "", "znodes written to "+out)
	clitest.SameState(t, clitest.Kstate(t, "state", "--json", "--tree", file), clitest.Kstate(t, "state", "--json", "--tree", out))
	clitest.Kstate(t, "export", "--tree", out, "--out", "-").Check(t, exitOK, `"data":"\u0000\u0000lost"`, "")
	clitest.Kstate(t, "export", "--tree", out, "--out", filepath.Join(out, "x")).Check(t, exitError, "", "--out")
}

func TestUnreachableZooKeeperMakesResultUnknown(t *testing.T) {
	t.Parallel()
	o := clitest.Kstate(t, "state", "--zookeeper", "127.0.0.1:1", "--zookeeper-timeout", "300")
	if o.Check(t, exitUnknown, "", "127.0.0.1:1"); o.Out != "" {
		t.Errorf("an answer without a cluster:\n%s", o.Out)
	}
	clitest.Kstate(t, "export", "--zookeeper", "127.0.0.1:1", "--zookeeper-timeout", "300", "--out", "-").Check(t, exitUnknown, "", "127.0.0.1:1")
}
