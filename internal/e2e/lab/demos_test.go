package lab_test

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// Run without arguments and without a terminal, kstate prints its demos as plain text.

func TestDemosWithoutATerminal(t *testing.T) {
	// The demos must ignore the environment. Either of these would be an error if it were read.
	t.Setenv("KSTATE_CONTEXT", "missing")
	t.Setenv("KSTATE_ZOOKEEPER", ":::")

	out := clitest.Kstate(t)

	if out.Code != clitest.ExitOK || out.Err != "" {
		t.Fatalf("got exit code %d and stderr %q, want success and an empty stderr", out.Code, out.Err)
	}
	if lines := strings.Count(out.Out, "\n"); lines > 120 {
		t.Errorf("got %d lines, want at most 120", lines)
	}
	if strings.ContainsFunc(out.Out, func(r rune) bool { return r > '~' }) {
		t.Errorf("the output is not plain ASCII:\n%s", out.Out)
	}

	// The brokers respond in any order.
	got := regexp.MustCompile(`broker \d deleted`).ReplaceAllString(out.Out, "broker N deleted")
	const golden = "testdata/demos.txt"
	if *clitest.Update {
		if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got != string(clitest.MustReadFile(t, golden)) {
		t.Errorf("the output differs from %s (use -update):\n%s", golden, got)
	}
}

func TestDemosExitQuietlyOnClosedPipe(t *testing.T) {
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	reader.Close()

	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), testBinary(t))
	cmd.Env = append(os.Environ(), clitest.RunAsKstateEnv+"=1")
	cmd.Stdout = writer
	cmd.Stderr = &stderr

	if err := cmd.Run(); err != nil {
		t.Errorf("kstate failed: %v", err)
	}
	if stderr.Len() > 0 {
		t.Errorf("got stderr %q, want none", &stderr)
	}
}
