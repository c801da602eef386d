package clitest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"
)

// commandTimeout interrupts a command that hangs. On a busy machine, a command on 30,000 partitions
// takes over a minute.
const commandTimeout = 5 * time.Minute

// Output is the result of a command line.
type Output struct {
	Code     int
	Out, Err string
}

// Kstate runs a command line in the test's own process.
func Kstate(t testing.TB, args ...string) Output {
	t.Helper()
	return KstateWithInput(t, "", args...)
}

// KstateWithInput is like Kstate, but with the given standard input.
func KstateWithInput(t testing.TB, stdin string, args ...string) Output {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	defer cancel()

	var stdout, stderr bytes.Buffer
	code := Execute(ctx, args, strings.NewReader(stdin), &stdout, &stderr)
	return Output{Code: code, Out: stdout.String(), Err: stderr.String()}
}

// Check checks the exit code, and that standard output and standard error contain the given texts. An
// empty text matches anything.
func (o Output) Check(t *testing.T, wantCode int, wantInOut, wantInErr string) {
	t.Helper()
	var problems []string
	if o.Code != wantCode {
		problems = append(problems, fmt.Sprintf("exit code %d, want %d", o.Code, wantCode))
	}
	if !strings.Contains(o.Out, wantInOut) {
		problems = append(problems, fmt.Sprintf("stdout lacks %q", wantInOut))
	}
	if !strings.Contains(o.Err, wantInErr) {
		problems = append(problems, fmt.Sprintf("stderr lacks %q", wantInErr))
	}
	if len(problems) > 0 {
		t.Errorf("%s\nstdout:\n%s\nstderr:\n%s", strings.Join(problems, "; "), o.Out, o.Err)
	}
}

// JSONValues decodes a sequence of JSON values, such as one per line.
func JSONValues[T any](t *testing.T, text string) []T {
	t.Helper()
	var values []T
	decoder := json.NewDecoder(strings.NewReader(text))
	for {
		var value T
		err := decoder.Decode(&value)
		if err == io.EOF {
			return values
		}
		if err != nil {
			t.Fatalf("%v in %.300s", err, text)
		}
		values = append(values, value)
	}
}
