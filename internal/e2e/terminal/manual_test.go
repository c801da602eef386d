//go:build unix

package terminal_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// These tests run the commands of the manual as they are written there.

func TestTheCommandsOfTheManual(t *testing.T) {
	for _, page := range []string{"README.md", "docs/tour.md", "docs/examples/README.md"} {
		t.Run(page, func(t *testing.T) {
			clitest.OwnContexts(t)
			d := labtest.Start(t, lab.Options{Brokers: 3})
			d.Up()
			addr, properties := d.Cluster().Addr(), filepath.Join(t.TempDir(), "server.properties")
			if err := os.WriteFile(properties, []byte("broker.id=1\nzookeeper.connect="+addr+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			t.Setenv("KSTATE_ZOOKEEPER", addr) // for a sentence that names only the command
			examples := strings.NewReplacer("zk1:2181/kafka", addr, "localhost:2181", clitest.Keeper(t).Addr(),
				"/etc/kafka/server.properties", properties,
				"/etc/kafka/kafka_server_jaas.conf", clitest.PEMFile(t, "Client { "+clitest.ByPassword(clitest.DigestModule, "ann", clitest.Password)+"; };"),
				"server.log", clitest.AbsolutePath(t, clitest.Testdata+"answers/412-broker-stops-with-a-failed-directory.log"),
				"/var/lib/zookeeper", clitest.AbsolutePath(t, clitest.ProjectRoot+"internal/debug/replay/testdata/kafka-3.9.2/zookeeper"))
			ran := map[string]bool{}
			for _, c := range clitest.CommandsOf(t, page) {
				if c.Runner != "" {
					checkRunner(t, c.Runner)
				} else if !ran[c.Line] {
					ran[c.Line] = true
					t.Run(c.Line, func(t *testing.T) { runAsReader(t, c.Arguments(t, examples)) })
				}
			}
			if len(ran) == 0 {
				t.Error("the page has no commands")
			}
		})
	}
}

// checkRunner makes sure that the script or the test is there, and reads the README.
func checkRunner(t *testing.T, name string) {
	t.Helper()
	files, want := []string{clitest.ProjectRoot + name}, "README.md"
	if strings.HasPrefix(name, "Test") {
		files, _ = filepath.Glob(clitest.ProjectRoot + "internal/e2e/real/*/*_test.go") // the pattern is valid
		want = "func " + name + "("
	}
	for _, file := range files {
		if strings.Contains(string(clitest.Contents(t, file)), want) {
			return
		}
	}
	t.Errorf("%s does not run the README's commands", name)
}

// runAsReader waits for the screen of a command that has one. Any other must succeed, or find something,
// and a change is confirmed.
func runAsReader(t *testing.T, args []string) {
	if strings.Contains(clitest.Kstate(t, append(slices.Clone(args), "--help")...).Out, " --headless ") || len(args) == 0 {
		mark := "epoch"
		if strings.Contains(strings.Join(args, " "), ".log") { // a broker's log may name no controller
			mark = "Summary of"
		}
		p := clitest.OpenPane(t, 100, 30, args...)
		if slices.Contains(args, "lab") && slices.Contains(args, "--zookeeper") {
			p.Await(clitest.Timeout, "the prompt", clitest.Holding("Type yes"))
			p.Keys("yes", "Enter")
		}
		p.Await(clitest.Timeout, "the first screen", clitest.Holding("1 Home", mark))
		return
	}
	if o := clitest.KstateWith(t, "y\n", args...); o.Code != clitest.ExitOK && o.Code != clitest.ExitFound || o.Out+o.Err == "" {
		t.Errorf("exit code %d\n%s%s", o.Code, o.Out, o.Err)
	}
}
