package lab_test

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// Most tests in this package run a kstate command line in the test's own process, and check its
// exit code and a few phrases of its output:
//
//	out := runKstate(t, "why partition payments-0 --zookeeper", addr)
//	checkStdout(t, out, clitest.ExitFound, "is offline")
//
// ExitFound means that kstate found a problem, and ExitUnknown that it could not tell.
// The clusters to run commands against are in helpers_cluster_test.go.

// runKstate runs a command line, which it splits at spaces. extraArgs are appended unsplit.
func runKstate(t *testing.T, line string, extraArgs ...string) clitest.Output {
	t.Helper()
	return runKstateWithInput(t, "", line, extraArgs...)
}

// runKstateWithInput is like runKstate, but supplies standard input.
func runKstateWithInput(t *testing.T, stdin, line string, extraArgs ...string) clitest.Output {
	t.Helper()
	return clitest.KstateWithInput(t, stdin, append(strings.Fields(line), extraArgs...)...)
}

// runKstateContext is like runKstate, but interrupts the command, as Ctrl-C would, when ctx ends.
func runKstateContext(ctx context.Context, line string, extraArgs ...string) clitest.Output {
	var stdout, stderr bytes.Buffer
	args := append(strings.Fields(line), extraArgs...)
	code := clitest.Execute(ctx, args, strings.NewReader(""), &stdout, &stderr)
	return clitest.Output{Code: code, Out: stdout.String(), Err: stderr.String()}
}

// checkExit checks a command's exit code.
func checkExit(t *testing.T, out clitest.Output, wantCode int) {
	t.Helper()
	if out.Code != wantCode {
		t.Errorf("got exit code %d, want %d; output:\n%s%s", out.Code, wantCode, out.Out, out.Err)
	}
}

// checkStdout checks a command's exit code, and that its standard output contains each phrase.
func checkStdout(t *testing.T, out clitest.Output, wantCode int, phrases ...string) {
	t.Helper()
	checkExit(t, out, wantCode)
	checkContains(t, "stdout", out.Out, phrases...)
}

// checkStderr checks a command's exit code, and that its standard error contains each phrase.
func checkStderr(t *testing.T, out clitest.Output, wantCode int, phrases ...string) {
	t.Helper()
	checkExit(t, out, wantCode)
	checkContains(t, "stderr", out.Err, phrases...)
}

// checkContains checks that text contains each phrase. label names the text in failures.
func checkContains(t *testing.T, label, text string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if !strings.Contains(text, phrase) {
			t.Errorf("%s does not contain %q:\n%s", label, phrase, text)
		}
	}
}

// checkOmits checks that text contains none of the phrases. label names the text in failures.
func checkOmits(t *testing.T, label, text string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if strings.Contains(text, phrase) {
			t.Errorf("%s must not contain %q:\n%s", label, phrase, text)
		}
	}
}

// mustDecodeJSON decodes a command's standard output into v.
func mustDecodeJSON(t *testing.T, out clitest.Output, v any) {
	t.Helper()
	if err := json.Unmarshal([]byte(out.Out), v); err != nil {
		t.Fatalf("decoding stdout: %v; output:\n%s%s", err, out.Out, out.Err)
	}
}

// tempPath returns the path of a file that doesn't exist yet, in a new temporary directory.
func tempPath(t *testing.T, name string) string {
	return filepath.Join(t.TempDir(), name)
}

// writeTempFile writes a file in a new temporary directory and returns its path.
func writeTempFile(t *testing.T, name, content string) string {
	t.Helper()
	path := tempPath(t, name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// uncreatablePath can't be created on any system, because its parent is a file.
const uncreatablePath = "doc.go/x"

// testBinary returns the path of the running test binary, which acts as kstate if the environment
// variable clitest.RunAsKstateEnv is set.
func testBinary(t *testing.T) string {
	t.Helper()
	path, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return path
}
