package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/lab"
	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

// These tests run the commands of the manual as they are written there.

var (
	// runner is the line above a block that needs more than a lab. It names the script or the test that runs it.
	runner     = regexp.MustCompile(`^<!-- (\S+) runs the next block`)
	codeSpan   = regexp.MustCompile("`((?:kstate|go|make|bash|sudo)(?: [^`]*)?)`")
	shellBlock = regexp.MustCompile("^```(bash|sh|console)?$")
)

// manualCommand is a command line of a page.
type manualCommand struct {
	line   string
	runner string // empty for TestTheCommandsOfTheManual
}

// commandsOf finds the commands in the blocks and in the sentences of a page.
func commandsOf(t *testing.T, page string) (found []manualCommand) {
	t.Helper()
	var fence, by string
	for line := range strings.Lines(string(contents(t, ProjectRoot+page))) {
		switch line = strings.TrimSpace(line); {
		case fence != "" && line == "```":
			fence, by = "", ""
		case fence != "":
			command, prompted := strings.CutPrefix(line, "$ ")
			if command, _, _ = strings.Cut(command, " # "); command != "" && shellBlock.MatchString(fence) && (prompted || fence != "```console") {
				found = append(found, manualCommand{strings.TrimSpace(command), by})
			}
		case strings.HasPrefix(line, "```"):
			fence = line
		case runner.MatchString(line):
			by = runner.FindStringSubmatch(line)[1]
		default:
			for _, m := range codeSpan.FindAllStringSubmatch(line, -1) {
				found = append(found, manualCommand{line: m[1]})
			}
		}
	}
	return found
}

// arguments are those of a command line of the manual, with what stands for the reader's cluster and files replaced.
func (c manualCommand) arguments(t *testing.T, examples *strings.Replacer) []string {
	t.Helper()
	words := strings.Fields(strings.Replace(c.line, "go run ./cmd/kstate", "kstate", 1))
	if words[0] != "kstate" {
		t.Fatalf("nothing runs %q: put it into a block below a line that names its runner", c.line)
	}
	for i, word := range words {
		if _, err := os.Stat(ProjectRoot + word); err == nil && strings.Contains(word, "/") {
			word = absolutePath(t, ProjectRoot+word)
		}
		if words[i] = examples.Replace(word); strings.Contains(word, ":") && words[i] == word {
			t.Fatalf("%q: %s may be an address, and only those of the test's own cluster are used", c.line, word)
		}
	}
	return words[1:]
}

func TestTheCommandsOfTheManual(t *testing.T) {
	for _, page := range []string{"README.md", "docs/tour.md"} {
		t.Run(page, func(t *testing.T) {
			ownContexts(t)
			d := labtest.Start(t, lab.Options{Brokers: 3})
			d.Up()
			addr, properties := d.Cluster().Addr(), filepath.Join(t.TempDir(), "server.properties")
			if err := os.WriteFile(properties, []byte("broker.id=1\nzookeeper.connect="+addr+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			t.Setenv("KSTATE_ZOOKEEPER", addr) // for a sentence that names only the command
			examples := strings.NewReplacer("zk1:2181/kafka", addr, "localhost:2181", keeper(t).Addr(),
				"/etc/kafka/server.properties", properties,
				"/etc/kafka/kafka_server_jaas.conf", pemFile(t, "Client { "+byPassword(digestModule, "ann", password)+"; };"),
				"server.log", absolutePath(t, Testdata+"answers/412-broker-stops-with-a-failed-directory.log"),
				"/var/lib/zookeeper", absolutePath(t, ProjectRoot+"internal/debug/replay/testdata/kafka-3.9.2/zookeeper"))
			ran := map[string]bool{}
			for _, c := range commandsOf(t, page) {
				if c.runner != "" {
					checkRunner(t, c.runner)
				} else if !ran[c.line] {
					ran[c.line] = true
					t.Run(c.line, func(t *testing.T) { runAsReader(t, c.arguments(t, examples)) })
				}
			}
			if len(ran) == 0 {
				t.Error("the page has no commands")
			}
		})
	}
}

func TestTheReadmeAndTheHelpOpenAlike(t *testing.T) {
	readme, help := string(contents(t, ProjectRoot+"README.md")), Kstate(t, "--help").Out
	sentence, _, _ := strings.Cut(help, "\n")
	if !strings.HasPrefix(readme, "# kstate\n\n"+sentence+"\n") {
		t.Errorf("README.md does not begin with %q", sentence)
	}
	if example := "kstate replay server.log"; !strings.Contains(readme, example) || !strings.Contains(help, example) {
		t.Errorf("README.md and --help must both show %s", example)
	}
}

// checkRunner makes sure that the script or the test is there, and reads the README.
func checkRunner(t *testing.T, name string) {
	t.Helper()
	files, want := []string{ProjectRoot + name}, "README.md"
	if strings.HasPrefix(name, "Test") {
		files, _ = filepath.Glob(ProjectRoot + "internal/e2e/real/*/*_test.go") // the pattern is valid
		want = "func " + name + "("
	}
	for _, file := range files {
		if strings.Contains(string(contents(t, file)), want) {
			return
		}
	}
	t.Errorf("%s does not run the README's commands", name)
}

// runAsReader waits for the screen of a command that has one. Any other must succeed, or find something,
// and a change is confirmed.
func runAsReader(t *testing.T, args []string) {
	if strings.Contains(Kstate(t, append(slices.Clone(args), "--help")...).Out, " --headless ") || len(args) == 0 {
		mark := "epoch"
		if strings.HasSuffix(strings.Join(args, " "), ".log*") { // a broker's log may name no controller
			mark = "Summary of"
		}
		p := OpenPane(t, 100, 30, args...)
		if slices.Contains(args, "lab") && slices.Contains(args, "--zookeeper") {
			p.Await(Timeout, "the question", Holding("Type yes"))
			p.Keys("yes", "Enter")
		}
		p.Await(Timeout, "the first screen", Holding("1 Home", mark))
		return
	}
	if o := KstateWith(t, "y\n", args...); o.Code != exitOK && o.Code != exitFound || o.Out+o.Err == "" {
		t.Errorf("exit code %d\n%s%s", o.Code, o.Out, o.Err)
	}
}
