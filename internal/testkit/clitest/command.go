package clitest

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"strings"
	"testing"
	"time"
)

// commandTimeout interrupts a command that hangs. On a busy machine, one for 30,000 partitions takes over a minute.
const commandTimeout = 5 * time.Minute

// Output is the result of a command line.
type Output struct {
	Code     int
	Out, Err string
}

// Kstate runs a command line in the test's own process.
func Kstate(t testing.TB, args ...string) Output {
	t.Helper()
	return KstateWith(t, "", args...)
}

// KstateWith is Kstate with a text as standard input.
func KstateWith(t testing.TB, in string, args ...string) Output {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	defer cancel()
	var out, errs bytes.Buffer
	code := Execute(ctx, args, strings.NewReader(in), &out, &errs)
	return Output{code, out.String(), errs.String()}
}

// Check compares the exit code, and checks that standard output and standard error contain
// the given texts.
func (o Output) Check(t *testing.T, code int, inOut, inErr string) {
	t.Helper()
	if o.Code != code || !strings.Contains(o.Out, inOut) || !strings.Contains(o.Err, inErr) {
		t.Errorf("exit code %d, want %d; want %q in\n%s\nand %q in\n%s", o.Code, code, inOut, o.Out, inErr, o.Err)
	}
}

func JSONValues[T any](t *testing.T, text string) (all []T) {
	t.Helper()
	for in := json.NewDecoder(strings.NewReader(text)); ; {
		var v T
		if err := in.Decode(&v); err == io.EOF {
			return all
		} else if err != nil {
			t.Fatalf("%v in %.300s", err, text)
		}
		all = append(all, v)
	}
}

// RunIn runs a command line in this process.
func RunIn(t *testing.T, line string) (stdout, stderr string, code int) {
	t.Helper()
	o := Kstate(t, strings.Fields(line)...)
	return o.Out, o.Err, o.Code
}
