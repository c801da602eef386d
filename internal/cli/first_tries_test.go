package cli

import (
	"os"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestKRaftPropertiesAreRecognized(t *testing.T) {
	const kraft = "process.roles=broker,controller\nnode.id=1\n"
	clitest.KstateWith(t, kraft, "audit", "--properties", "-").Check(t, exitUsage, "", "is for a KRaft node")
	clitest.KstateWith(t, "broker.id=1\n", "audit", "--properties", "-").Check(t, exitUsage, "", "Pass a broker's server.properties")
	clitest.KstateWith(t, kraft, "topics", "list", "--properties", "-", "--tree", writeThreeTopicTree(t)).Check(t, exitOK, "jobs", "")
}

func TestFlagsMayPrecedeCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("failover", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for typed, want := range map[string]string{
		"--zookeeper h:1 audit":                   "audit --zookeeper h:1",
		"--zookeeper=h:1 --json audit --limit 3":  "audit --zookeeper=h:1 --json --limit 3",
		"--tree state topics describe -- -x":      "topics describe --tree state -- -x",
		"--zookeeper h:1 topics --list":           "topics list --zookeeper h:1",
		"--context audit":                         "observe --context audit",
		"--tree audit":                            "lab --tree audit",
		"--headless balancer":                     "lab --headless balancer",
		"--headless failover":                     "lab --headless failover", // the file
		"--zookeeper h:1 --yes delete topics old": "lab --zookeeper h:1 --yes delete topics old",
	} {
		if got := strings.Join(normalizeArgs(commands(), strings.Fields(typed)), " "); got != want {
			t.Errorf("%s: got %q, want %q", typed, got, want)
		}
	}
}

func TestKubectlSyntaxGetsSuggestion(t *testing.T) {
	for typed, want := range map[string]string{
		"get topics":                     "kstate topics list",
		"list topics --zookeeper h:1":    "kstate topics list",
		"describe topic orders":          "kstate topics describe orders",
		"delete topic orders":            "kstate topics delete orders",
		"get contexts":                   "kstate context list",
		"get brokers":                    "kstate state",
		"migrat check":                   "migrate",
		"topics get":                     "list",
		"audit -o json":                  "--json",
		"audit -o=json":                  "--json",
		"audit --output=json":            "--json",
		"topics describe orders -o json": "--json",
		"why topic orders -ojson":        "--json",
		"export --output tree.json":      "--out",
		"topics delete orders -y":        "--yes",
	} {
		t.Run(typed, func(t *testing.T) {
			clitest.Kstate(t, strings.Fields(typed)...).Check(t, exitUsage, "", "did you mean "+want+"?")
		})
	}
}

func TestTrailingCommasInJSONAreNamed(t *testing.T) {
	tree := writeThreeTopicTree(t)
	for _, c := range []struct{ args, in, want string }{
		{"reassign --execute --dry-run --reassignment-json-file -", `{"partitions":[{},]}`, "column 19: JSON cannot have ']'"},
		{"elect run --strategy preferred --dry-run --path-to-json-file -", `{"partitions":[],}`, "column 18: JSON cannot have '}'"},
		{"elect restore --dry-run -", `{"kind":"x",}`, "column 13: JSON cannot have '}'"},
		{"failover --steps -", `{"steps":[],}`, "column 13: JSON cannot have '}'"},
	} {
		o := clitest.KstateWith(t, c.in, append(strings.Fields(c.args), "--tree", tree)...)
		if !strings.Contains(o.Err, c.want+" there (look for a trailing comma") {
			t.Errorf("%s: %s", c.args, o.Err)
		}
	}
	clitest.KstateWith(t, `{"format":1,"znodes":[{"path":"/a"},]}`, "state", "--tree", "-").Check(t, exitError, "", "trailing comma")
}

func TestQuotesAroundZooKeeperConnectAreExplained(t *testing.T) {
	for _, address := range []string{`"127.0.0.1:1"`, `'127.0.0.1:1/kafka'`} {
		clitest.KstateWith(t, "zookeeper.connect="+address, "state", "--properties", "-").Check(t, exitUsage, "", "Remove the quotes")
	}
}

func TestTypographicQuotesInJSONAreNamed(t *testing.T) {
	const named = `column 2: there is a typographic quotation mark (“): write " instead`
	tree := writeThreeTopicTree(t)

	for _, c := range []struct{ args, in, want string }{
		{"reassign --execute --dry-run --reassignment-json-file -", `{“partitions”:[]}`, named},
		{"reassign --execute --dry-run --reassignment-json-file -", "{\u00a0}", `JSON cannot have '\u00a0' there`},
		{"elect run --dry-run --path-to-json-file -", `{“partitions”:[]}`, named},
		{"elect restore --dry-run -", `{“kind”:“x”}`, named},
		{"failover --steps -", `{“steps”:[]}`, named},
	} {
		o := clitest.KstateWith(t, c.in, append(strings.Fields(c.args), "--tree", tree)...)
		if !strings.Contains(o.Err, c.want) {
			t.Errorf("%s: got %q, want %q", c.args, o.Err, c.want)
		}
	}

	clitest.KstateWith(t, `{“format”:1}`, "state", "--tree", "-").Check(t, exitError, "", "typographic quotation mark")
}
