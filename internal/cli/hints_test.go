package cli

import (
	"os"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// enterClusterFiles changes to a new directory with the files that users pass as arguments by mistake.
func enterClusterFiles(t *testing.T) {
	t.Helper()
	tree := string(clitest.Contents(t, writeThreeTopicTree(t)))
	t.Chdir(t.TempDir())

	for _, dir := range []string{"data/version-2", "jobs"} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}

	for name, text := range map[string]string{
		"tree.json":         tree,
		"describe.txt":      clitest.PastedHead + clitest.PastedWell,
		"plan.json":         `{"version":1,"partitions":[]}`,
		"server.properties": "broker.id=1\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestStraySourceGetsItsFlag(t *testing.T) {
	enterClusterFiles(t)

	for _, c := range []struct {
		typed string
		code  int
		want  string
	}{
		{"audit 127.0.0.1:1/kafka", exitUsage, "audit --zookeeper 127.0.0.1:1/kafka"},
		{"audit tree.json", exitUsage, "audit --tree tree.json"},
		{"audit describe.txt", exitUsage, "audit --tree describe.txt"},
		{"audit data", exitUsage, "audit --zookeeper-data data"},
		{"audit server.properties", exitUsage, "audit --properties server.properties"},
		{"state tree.json --limit 3", exitUsage, "state --tree tree.json ..."},
		{"why topic jobs 127.0.0.1:1", exitUsage, "why topic jobs --zookeeper 127.0.0.1:1"},
		{"topics describe tree.json jobs", exitUsage, "topics describe jobs --tree tree.json"},
		{"watch tree.json", exitUsage, "audit --tree tree.json"},
		{"lab tree.json", exitUsage, "lab --tree tree.json"},
		{"lab 127.0.0.1:1/kafka", exitError, "lab --fork 127.0.0.1:1/kafka"},
		{"lab data", exitError, "audit --zookeeper-data data"},
	} {
		t.Run(c.typed, func(t *testing.T) {
			clitest.Kstate(t, strings.Fields(c.typed)...).Check(t, c.code, "", "\n  kstate "+c.want+"\n")
		})
	}

	clitest.Kstate(t, "tree.json").Check(t, exitUsage, "", "did you mean kstate audit --tree tree.json?")
}

func TestStrayAddressIsExplainedByEveryCommandThatConnects(t *testing.T) {
	for _, c := range documentedCommands(commands()) {
		if c.Flags().Lookup("zookeeper") == nil || strings.Contains(c.Use, " ") {
			continue
		}

		args := append(strings.Fields(commandName(c)), "127.0.0.1:1")
		clitest.Kstate(t, args...).Check(t, exitUsage, "", c.CommandPath()+" --zookeeper 127.0.0.1:1\n")
	}
}

func TestStrayWordIsNotMistakenForCluster(t *testing.T) {
	enterClusterFiles(t)

	for situation, typed := range map[string]string{
		"a plain word":                  "audit extra",
		"JSON that is not a cluster":    "reassign plan.json",
		"a topic named like a folder":   "why topic jobs",
		"a flag that names the cluster": "audit 127.0.0.1:1 --tree tree.json",
		"the rest of a password":        "audit --override ssl.key.password=open sesame:1234",
	} {
		o := clitest.Kstate(t, strings.Fields(typed)...)
		if o.Code != exitUsage || strings.Contains(o.Err, "Did you mean") {
			t.Errorf("%s: got exit code %d and %q, want a usage error without a hint", situation, o.Code, o.Err)
		}
	}
}

func TestMisplacedWordGetsItsCommand(t *testing.T) {
	for typed, want := range map[string]string{
		"elect preferred":       "kstate elect run --strategy preferred, or kstate elect preview --strategy preferred",
		"elect UNCLEAN --all":   "kstate elect run --strategy unclean, or kstate elect preview --strategy unclean",
		"elect offline":         "kstate elect preview --strategy offline",
		"elect run preferred":   "kstate elect run --strategy preferred",
		"elect preview unclean": "kstate elect preview --strategy unclean",
		"why orders":            "kstate why topic orders",
		"why orders-0":          "kstate why partition orders-0",
		"why orders-0@3":        "kstate why replica orders-0@3",
		"why 3":                 "kstate why broker 3",
	} {
		t.Run(typed, func(t *testing.T) {
			clitest.Kstate(t, strings.Fields(typed)...).Check(t, exitUsage, "", "did you mean "+want+"?")
		})
	}
}
