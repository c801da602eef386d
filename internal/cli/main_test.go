package cli

import (
	"encoding/json"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
)

func TestMain(m *testing.M) { clitest.RunTests(m, Main, Run) }

func TestInvalidCommandLineIsUsageError(t *testing.T) {
	for _, c := range []struct {
		args, want string
	}{
		{"nonsense", `"nonsense" is not a command`},
		{"stat --tree a", `"stat" is not a command; did you mean state?`},
		{"topics lst", `"topics lst" is not a command; did you mean list?`},
		{"history orders-0", "did you mean kstate history partition orders-0?"},
		{"--zookeeper h:1", "needs a command, such as audit"},
		{"audit --ignore broker-down", "use kstate check --ignore"},
		{"topics", "one of topics list, topics describe, topics create, topics alter, topics delete"},
		{"state", "which cluster? Pass --zookeeper, --tree or --zookeeper-data"},
		{"state --tree a --zookeeper b:1", "pass only one of --zookeeper, --tree and --zookeeper-data"},
		{"state --tree a --at 03:12", "--at and --chroot need --zookeeper-data"},
		{"state --zookeeper-data a --chroot b", "--chroot b: not a path"},
		{"replay", "which recording?"},
		{"state --tree", "--tree needs a value: FILE"},
		{"state --tree --json", "--tree needs a value: FILE"},
		{"state --tree a --tree b", "--tree was specified twice"},
		{"state --tree=", "--tree needs a value: FILE"},
		{"state --json=yes --tree a", "--json takes no value"},
		{"state --tree a --limit -1", "must be a whole number of at least 0"},
		{"state --zookeeper h:1 --read-rate 1.5", "must be a whole number of at least 0"},
		{"state --tree a --limit x", "must be a whole number of at least 0"},
		{"elect preview --tree a --partition 4294967296", "must be a whole number from 0 to 2147483647"},
		{"elect preview --tree a --partition 99999999999999999999", "must be a whole number from 0 to 2147483647"},
		{"control --zookeeper h:1 --id 4294967297", "must be a whole number from 0 to 2147483647"},
		{"state --zookeeper h:1 --zookeeper-timeout 0", "must be at least 100ms"},
		{"state --zookeeper h:1 --zookeeper-timeout 3600001", "must be at most 1h"},
		{"lab --brokers 100000", "must be a whole number from 0 to 200"},
		{"lab --zookeeper-tick 1800001", "must be at most 30m"},
		{"lab --zookeeper-port 65536", "must be a whole number from 0 to 65535"},
		{"state --tree a extra", `takes no arguments, but got "extra"`},
		{"state -tree a", "state has no flag -tree"},
		{"state --nonsense", "state has no flag --nonsense"},
		{"topics list --topic ( --tree a", "--topic (: not a regular expression (missing closing ))"},
		{"state --zookeeper zk://x", "leave out zk://"},
		{"state --zookeeper h:1 --zookeeper-tls-cert a", "or neither"},
		{"export --tree a", "which file? Pass --out FILE"},
		{"export --out a", "which cluster?"},
		{"completion", "specify one shell"},
		{"completion csh", `"csh" is not one of bash, zsh, fish, powershell`},
		{"help nonsense", `"nonsense" is not a command`},
	} {
		clitest.Kstate(t, strings.Fields(c.args)...).Check(t, exitUsage, "", c.want)
	}
}

// After a wrong command line, the error must fit on the screen, with the command to type
// for more help.
func TestUsageErrorIsShortAndPointsToHelp(t *testing.T) {
	for _, args := range []string{"nonsense", "topics", "lab no-such-scenario", "lab --no-such-flag", "run", "control --zookeeper h:1 --id x"} {
		o := clitest.Kstate(t, strings.Fields(args)...)
		if n := strings.Count(o.Err, "\n"); o.Code != exitUsage || n > 5 || !strings.Contains(o.Err, "kstate help ") {
			t.Errorf("%s: exit code %d, %d lines\n%s", args, o.Code, n, o.Err)
		}
	}
}

// Errors repeat what was typed, so they must not contain control characters.
func TestErrorsEscapeControlCharacters(t *testing.T) {
	const odd = "a\x1b[2J\u202e\u009b\xff"
	const shown = `a\x1b[2J\u202e\u009b\xff`
	for _, args := range [][]string{
		{odd}, {"state", odd}, {"state", "--" + odd}, {"state", "--limit", odd}, {"state", "--tree", odd},
		{"state", "--zookeeper", odd + ":1"}, {"state", "--zookeeper", "h:1", "--zookeeper-digest", "@" + odd},
		{"topics", "list", "--tree", "-", "--topic", "(" + odd}, {"failover", "--tree", "-", "--steps", odd},
		{"elect", "preview", "--tree", "-", "--strategy", "offline", "--topic", odd}, {"help", odd}, {"completion", odd},
	} {
		o := clitest.KstateWith(t, `{"format":1,"znodes":[]}`, args...)
		if o.Code == exitOK || !strings.Contains(o.Err, shown) || printableLines(o.Err) != o.Err {
			t.Errorf("%q: exit code %d, error %q", args, o.Code, o.Err)
		}
	}
}

// Names and payloads may contain anything, but what is printed cannot send a terminal
// commands or turn its text around, as text and as JSON.
func TestTextAndJSONOutputEscapeControlCharacters(t *testing.T) {
	const tree = `{"format":1,"znodes":[
{"path":"/brokers/ids/1","data":"{\"version\":5,\"host\":\"h\\u202e\",\"port\":1,\"jmx_port\":-1,\"timestamp\":\"1\",\"endpoints\":[\"PLAINTEXT://h:1\"],\"listener_security_protocol_map\":{\"PLAINTEXT\":\"PLAINTEXT\"},\"rack\":\"r\\u009b31m\"}"},
{"path":"/brokers/topics/a\u202eb","data":"{\"version\":3,\"partitions\":{\"0\":[1]}}"},
{"path":"/brokers/topics/a\u202eb/partitions/0/state","data":"{\"version\":1,\"leader\":2,\"leader_epoch\":0,\"isr\":[2],\"controller_epoch\":1}"},
{"path":"/admin/reassign_partitions","data":"{\"version\":1,\"partitions\":[{\"topic\":\"a\\u202eb\",\"partition\":0,\"replicas\":[2]}]}"}]}`
	for _, args := range []string{"state", "topics list", "topics describe", "why controller", "why topic a\u202eb", "failover", "failover --steps 1000", "elect preview --strategy offline --all", "export --out -"} {
		for _, form := range []string{"", " --json"} {
			if strings.HasPrefix(args, "export") && form != "" {
				continue
			}
			fields := strings.Fields(args + " --tree -" + form)
			o := clitest.KstateWith(t, tree, fields...)
			if out := strings.ReplaceAll(o.Out, "\t", " "); printableLines(out) != out || printableLines(o.Err) != o.Err {
				t.Errorf("%q: %q\n%q", fields, o.Out, o.Err)
			}
			if o.Code == exitUsage {
				t.Errorf("%q: %s", fields, o.Err)
			}
		}
	}
}

// If a wrong command line contains a password, the error must leave it out.
func TestUsageErrorsShowNoPassword(t *testing.T) {
	for _, args := range []string{
		"state --zookeper-digest=user:hush --zookeeper h:1", "state -zookeeper-digest=user:hush", "state --zookeeper-digest user:hush",
		"state --zookeeper h:1 --zookeeper-digest hush", "state --zookeeper-digest user:hush --zookeeper-digest user:hush",
		"state --zookeeper user:hush@h:1", "admin --zookeeper h:1 --bootstrap-server user:hush@h:1", "observe --zookeeper zk://user:hush@h", "control --listener h:1 --override zookeeper.connect=user:hush@h",
		"state --zookeeper h:1/a//b --zookeeper-digest user:hush", "observe --zookeeper-digest=user:hush extra",
	} {
		if o := clitest.Kstate(t, strings.Fields(args)...); o.Code != exitUsage || strings.Contains(o.Out+o.Err, "hush") {
			t.Errorf("%s: exit code %d\n%s%s", args, o.Code, o.Out, o.Err)
		}
	}
}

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

// TestCompletion asks for completions in the same way as the shells' scripts.
func TestCompletion(t *testing.T) {
	file := clitest.Reports + "04-delete-decommissioned-broker.json"
	addr := clitest.Serve(t, clitest.LoadReport(t, filepath.Base(file)))
	for _, c := range []struct {
		line string // the last word is incomplete
		want string
	}{
		{"sta", "state"},
		{"topics ", "alter create delete describe list"},
		{"topics des", "describe"},
		{"topics describe --una", "--unavailable-partitions"},
		{"state --js", "--json"},
		{"completion z", "zsh"},
		{"help topics des", "describe"},
		{"elect run --strategy pre", "preferred"},
		{"topics describe --tree " + file + " old", "old-events"},
		{"topics delete --zookeeper " + addr + " --topic old", "old-events"},
		{"why partition --tree " + file + " old", "old-events-"},
		{"why broker --zookeeper " + addr + " ", "1 2"},
		{"why broker --zookeeper 127.0.0.1:1 ", ""},
		{"why topic --tree no-such-file ", ""},
		{"run dead-", strings.Join(slices.DeleteFunc(script.Names(), func(n string) bool { return !strings.HasPrefix(n, "dead-") }), " ")},
	} {
		o := clitest.Kstate(t, append([]string{"__completeNoDesc"}, strings.Split(c.line, " ")...)...)
		typed := c.line[strings.LastIndex(c.line, " ")+1:]
		var have []string
		for word := range strings.Lines(o.Out) {
			if word = strings.TrimSpace(word); !strings.HasPrefix(word, ":") && strings.HasPrefix(word, typed) { // the shell filters the others
				have = append(have, word)
			}
		}
		slices.Sort(have)
		if o.Code != exitOK || strings.Join(have, " ") != c.want {
			t.Errorf("%q: %v, want %s", c.line, have, c.want)
		}
	}
}

// Checks the scripts with the parsers of those shells that are installed.
func TestCompletionScripts(t *testing.T) {
	for _, shell := range []string{"bash", "zsh", "fish", "powershell"} {
		script := clitest.Kstate(t, "completion", shell).Out
		if !strings.Contains(script, "__complete") {
			t.Errorf("%s: the script does not ask kstate", shell)
		}
		path, err := exec.LookPath(shell)
		if err != nil || shell == "powershell" || system.IsWindows { // see system.NeedBash
			t.Logf("%s is not there to parse its script", shell)
			continue
		}
		cmd := exec.Command(path, "-n")
		cmd.Stdin = strings.NewReader(script)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%s -n: %v %s", shell, err, out)
		}
	}
}
