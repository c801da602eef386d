package cli

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"kstate/internal/lab/script"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/system"
)

func TestCompletion(t *testing.T) {
	file := decommissionedBrokerTree
	addr := clitest.Serve(t, labtest.LoadTree(t, file))
	deadScenarios := slices.DeleteFunc(script.Names(), func(name string) bool { return !strings.HasPrefix(name, "dead-") })

	tests := []struct {
		typed string // the text before the cursor
		want  string // the sorted candidates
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
		{"run dead-", strings.Join(deadScenarios, " ")},
	}
	for _, tt := range tests {
		if got := strings.Join(completionsFor(t, tt.typed), " "); got != tt.want {
			t.Errorf("completing %q: got %q, want %q", tt.typed, got, tt.want)
		}
	}
}

// completionsFor asks kstate for completions in the same way as a shell, and returns them sorted.
func completionsFor(t *testing.T, typed string) []string {
	t.Helper()
	words := strings.Split(typed, " ")
	got := runKstate(t, "__completeNoDesc", words...).wantExit(exitOK)

	// Like a shell, drop Cobra's directive (such as ":4") and the candidates that don't match.
	var candidates []string
	for line := range strings.Lines(got.stdout) {
		word := strings.TrimSpace(line)
		if !strings.HasPrefix(word, ":") && strings.HasPrefix(word, words[len(words)-1]) {
			candidates = append(candidates, word)
		}
	}
	slices.Sort(candidates)
	return candidates
}

// Each script must call back into kstate. If its shell is installed, the shell must accept its syntax.
func TestCompletionScripts(t *testing.T) {
	for _, shell := range []string{"bash", "zsh", "fish", "powershell"} {
		source := runKstate(t, "completion", shell).wantInStdout("__complete").stdout

		path, err := exec.LookPath(shell)
		if err != nil || shell == "powershell" || system.IsWindows { // see system.NeedBash
			t.Logf("%s is not available to check its script", shell)
			continue
		}
		cmd := exec.Command(path, "-n")
		cmd.Stdin = strings.NewReader(source)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%s -n: %v %s", shell, err, out)
		}
	}
}
