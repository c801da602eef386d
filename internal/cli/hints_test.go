package cli

import (
	"os"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// Users often pass a cluster's address or file as an argument, without the flag that it needs. These
// tests check that the error for such a stray argument suggests the command line that was meant.

// chdirToSampleFiles changes to a new directory with the files and directories that the tests below
// pass as stray arguments.
func chdirToSampleFiles(t *testing.T) {
	t.Helper()
	t.Chdir(writeTempDir(t, map[string]string{
		"tree.json":         mustReadFile(t, writeThreeTopicTree(t)),
		"describe.txt":      clitest.PastedTopicLine + clitest.PastedHealthyLine, // output of kafka-topics --describe
		"plan.json":         `{"version":1,"partitions":[]}`,
		"server.properties": "broker.id=1\n",
	}))

	// "data" looks like ZooKeeper's data directory, and "jobs" is also the name of a topic.
	for _, dir := range []string{"data/version-2", "jobs"} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
}

func TestStraySourceGetsItsFlag(t *testing.T) {
	chdirToSampleFiles(t)
	tests := []struct {
		line     string
		wantExit int
		wantHint string
	}{
		{"audit 127.0.0.1:1/kafka", exitUsage, "audit --zookeeper 127.0.0.1:1/kafka"},
		{"audit tree.json", exitUsage, "audit --tree tree.json"},
		{"audit describe.txt", exitUsage, "audit --tree describe.txt"},
		{"audit data", exitUsage, "audit --zookeeper-data data"},
		{"audit server.properties", exitUsage, "audit --properties server.properties"},
		{"state tree.json --limit 3", exitUsage, "state --tree tree.json --limit 3"},
		{"why topic jobs 127.0.0.1:1", exitUsage, "why topic jobs --zookeeper 127.0.0.1:1"},
		{"topics describe tree.json jobs", exitUsage, "topics describe jobs --tree tree.json"},
		{"watch tree.json", exitUsage, "audit --tree tree.json"},
		{"lab tree.json", exitUsage, "lab --tree tree.json"},
		{"lab 127.0.0.1:1/kafka", exitError, "lab --fork 127.0.0.1:1/kafka"},
		{"lab data", exitError, "audit --zookeeper-data data"},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			runKstate(t, tt.line).wantExit(tt.wantExit).wantInStderr("\n  kstate " + tt.wantHint + "\n")
		})
	}

	t.Run("file without a command", func(t *testing.T) {
		runKstate(t, "tree.json").wantExit(exitUsage).wantInStderr("did you mean kstate audit --tree tree.json?")
	})
}

func TestStrayAddressIsExplainedByEveryCommandThatConnects(t *testing.T) {
	for _, command := range leafCommands(commands()) {
		takesArguments := strings.Contains(command.Use, " ")
		if !hasFlag(command, "zookeeper") || takesArguments {
			continue
		}

		got := runKstate(t, commandName(command), "127.0.0.1:1")
		got.wantExit(exitUsage).wantInStderr(command.CommandPath() + " --zookeeper 127.0.0.1:1\n")
	}
}

func TestStrayWordIsNotMistakenForCluster(t *testing.T) {
	chdirToSampleFiles(t)
	tests := []struct{ name, line string }{
		{"plain word", "audit extra"},
		{"JSON that is not a cluster", "reassign plan.json"},
		{"topic named like a directory", "why topic jobs"},
		{"flag already names the cluster", "audit 127.0.0.1:1 --tree tree.json"},
		{"rest of an unquoted password", "audit --override ssl.key.password=open sesame:1234"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			runKstate(t, tt.line).wantExit(exitUsage).wantNotInOutput("Did you mean this?", "sesame")
		})
	}
}
