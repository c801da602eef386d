//go:build unix

package terminal_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// Every kstate command in the manual must work as it is written there. Only its example addresses and
// paths are replaced. A page may mark a command as run by a script or by a test against real Kafka.
func TestManualCommandsWork(t *testing.T) {
	for _, page := range []string{"README.md", "docs/tour.md", "docs/examples/README.md"} {
		t.Run(page, func(t *testing.T) {
			clitest.UseTempContexts(t)
			_, addr := startCluster(t)
			t.Setenv("KSTATE_ZOOKEEPER", addr) // for a sentence that names only the command
			examples := newExampleReplacer(t, addr)

			alreadyRun := map[string]bool{}
			for _, command := range clitest.CommandsOf(t, page) {
				if command.Runner != "" {
					checkRunnerExists(t, command.Runner)
					continue
				}
				if !alreadyRun[command.Line] {
					alreadyRun[command.Line] = true
					t.Run(command.Line, func(t *testing.T) { checkCommandWorks(t, command.Arguments(t, examples)) })
				}
			}

			if len(alreadyRun) == 0 {
				t.Error("found no commands on the page")
			}
		})
	}
}

// newExampleReplacer maps the manual's example addresses and paths to real ones. addr is the address of
// a running cluster's ZooKeeper.
func newExampleReplacer(t *testing.T, addr string) *strings.Replacer {
	t.Helper()
	properties := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(properties, []byte("broker.id=1\nzookeeper.connect="+addr+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	jaas := "Client { " + clitest.PasswordLogin(clitest.DigestModule, "ann", clitest.Password) + "; };"
	brokerLog := clitest.Testdata + "answers/412-broker-stops-with-a-failed-directory.log"
	zooKeeperData := clitest.ProjectRoot + "internal/debug/replay/testdata/kafka-3.9.2/zookeeper"

	return strings.NewReplacer(
		"zk1:2181/kafka", addr,
		"localhost:2181", clitest.StartEmptyZooKeeper(t).Addr(), // an empty ZooKeeper
		"/etc/kafka/server.properties", properties,
		"/etc/kafka/kafka_server_jaas.conf", clitest.PEMFile(t, jaas),
		"server.log", clitest.AbsolutePath(t, brokerLog),
		"/var/lib/zookeeper", clitest.AbsolutePath(t, zooKeeperData),
	)
}

// checkRunnerExists checks that runner is a test against real Kafka, or a script that reads the README.
func checkRunnerExists(t *testing.T, runner string) {
	t.Helper()
	if !strings.HasPrefix(runner, "Test") {
		if script := string(clitest.MustReadFile(t, clitest.ProjectRoot+runner)); !strings.Contains(script, "README.md") {
			t.Errorf("the script %s does not read README.md", runner)
		}
		return
	}

	files, _ := filepath.Glob(clitest.ProjectRoot + "internal/e2e/real/*/*_test.go") // the pattern is valid
	for _, file := range files {
		if strings.Contains(string(clitest.MustReadFile(t, file)), "func "+runner+"(") {
			return
		}
	}
	t.Errorf("found no test %s in internal/e2e/real", runner)
}

// checkCommandWorks runs a command as a reader of the manual would, and confirms any change.
func checkCommandWorks(t *testing.T, args []string) {
	help := clitest.Kstate(t, append(slices.Clone(args), "--help")...).Out
	if hasDashboard := len(args) == 0 || strings.Contains(help, " --headless "); hasDashboard {
		checkDashboardOpens(t, args)
		return
	}

	output := clitest.KstateWithInput(t, "y\n", args...)
	if output.Code != clitest.ExitOK && output.Code != clitest.ExitFound {
		t.Errorf("got exit code %d, want success or findings:\n%s%s", output.Code, output.Out, output.Err)
	}
	if output.Out+output.Err == "" {
		t.Error("the command printed nothing")
	}
}

func checkDashboardOpens(t *testing.T, args []string) {
	pane := clitest.OpenPane(t, 100, 30, args...)

	// A lab asks before it writes to the operator's own ZooKeeper.
	if slices.Contains(args, "lab") && slices.Contains(args, "--zookeeper") {
		waitForText(pane, "Type yes")
		pane.Keys("yes", "Enter")
	}

	// The first screen shows the controller's epoch, but a broker's log may name no controller.
	if readsLog := strings.Contains(strings.Join(args, " "), ".log"); readsLog {
		waitForText(pane, "1 Home", "Summary of")
	} else {
		waitForText(pane, "1 Home", "epoch")
	}
}
