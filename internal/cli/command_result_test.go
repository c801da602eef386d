package cli

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// Most tests in this package run a command line inside the test process, and then check its exit
// code and look for phrases in its output:
//
//	got := runKstate(t, "why broker 2 --tree", offlinePartitionsTree)
//	got.wantExit(exitFound).wantInStdout("2 partitions that it could lead are offline")
//
// The want methods return their receiver, so they can be chained. A failure prints the command line.

// runKstate runs a command line, which it splits at white space. It appends extraArgs unsplit, so
// they may be file names.
func runKstate(t testing.TB, line string, extraArgs ...string) commandResult {
	t.Helper()
	return runWithStdin(t, "", line, extraArgs...)
}

// runWithStdin is like runKstate, but also provides standard input.
func runWithStdin(t testing.TB, stdin, line string, extraArgs ...string) commandResult {
	t.Helper()
	args := append(strings.Fields(line), extraArgs...)
	output := clitest.KstateWithInput(t, stdin, args...)
	return commandResult{t: t, args: args, code: output.Code, stdout: output.Out, stderr: output.Err}
}

// runOnTreeText is like runKstate, but adds "--tree -" and passes the cluster on standard input.
func runOnTreeText(t testing.TB, tree, line string, extraArgs ...string) commandResult {
	t.Helper()
	return runWithStdin(t, tree, line, append(extraArgs, "--tree", "-")...)
}

// A commandResult is the outcome of one command line.
type commandResult struct {
	t    testing.TB
	args []string

	code           int
	stdout, stderr string
}

// errorf fails the test with a message, the command line and everything that the command printed.
func (r commandResult) errorf(format string, args ...any) {
	r.t.Helper()
	r.t.Errorf("kstate %.300q: %s\nstdout:\n%s\nstderr:\n%s",
		strings.Join(r.args, " "), fmt.Sprintf(format, args...), r.stdout, r.stderr)
}

func (r commandResult) wantExit(want int) commandResult {
	r.t.Helper()
	if r.code != want {
		r.errorf("got exit code %d, want %d", r.code, want)
	}
	return r
}

func (r commandResult) wantExitOtherThan(unwanted int) commandResult {
	r.t.Helper()
	if r.code == unwanted {
		r.errorf("got exit code %d, want any other", r.code)
	}
	return r
}

func (r commandResult) wantEmptyStdout() commandResult {
	r.t.Helper()
	if r.stdout != "" {
		r.errorf("got output on stdout, want none")
	}
	return r
}

func (r commandResult) wantInStdout(phrases ...string) commandResult {
	r.t.Helper()
	checkContains(r.t, r.describe("stdout"), r.stdout, phrases...)
	return r
}

func (r commandResult) wantInStderr(phrases ...string) commandResult {
	r.t.Helper()
	checkContains(r.t, r.describe("stderr"), r.stderr, phrases...)
	return r
}

// wantInOutput accepts each phrase on either stdout or stderr.
func (r commandResult) wantInOutput(phrases ...string) commandResult {
	r.t.Helper()
	checkContains(r.t, r.describe("output"), r.stdout+r.stderr, phrases...)
	return r
}

func (r commandResult) wantNotInStdout(phrases ...string) commandResult {
	r.t.Helper()
	checkOmits(r.t, r.describe("stdout"), r.stdout, phrases...)
	return r
}

// wantNotInOutput rejects each phrase on both stdout and stderr.
func (r commandResult) wantNotInOutput(phrases ...string) commandResult {
	r.t.Helper()
	checkOmits(r.t, r.describe("output"), r.stdout+r.stderr, phrases...)
	return r
}

// mustDecodeJSON decodes stdout into v, or ends the test.
func (r commandResult) mustDecodeJSON(v any) {
	r.t.Helper()
	if err := json.Unmarshal([]byte(r.stdout), v); err != nil {
		r.errorf("decoding stdout: %v", err)
		r.t.FailNow()
	}
}

func (r commandResult) describe(stream string) string {
	return fmt.Sprintf("the %s of kstate %.300q", stream, strings.Join(r.args, " "))
}

// checkContains checks that text contains each phrase. A failure calls the text by name.
func checkContains(t testing.TB, name, text string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if !strings.Contains(text, phrase) {
			t.Errorf("want %q in %s, got:\n%s", phrase, name, text)
		}
	}
}

// checkOmits checks that text contains none of the phrases.
func checkOmits(t testing.TB, name, text string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if strings.Contains(text, phrase) {
			t.Errorf("got unwanted %q in %s:\n%s", phrase, name, text)
		}
	}
}
