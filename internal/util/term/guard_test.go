//go:build unix

package term

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"runtime/debug"
	"strings"
	"testing"
	"time"
)

// The guard redirects the output of a whole process, so the tests run themselves again as that
// process.
const guardedEnv = "KSTATE_TERM_TEST_GUARDED"

func TestMain(m *testing.M) {
	what := os.Getenv(guardedEnv)
	if what == "" {
		os.Exit(m.Run())
	}
	code, ended, err := RunInChild()
	switch {
	case err != nil:
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	case ended:
		os.Exit(code)
	case what == "write":
		guardedWrites()
	case what == "crash":
		guardedCrash()
	}
}

func guardedWrites() {
	lines := make(chan string, CapturedLines)
	g, err := GuardOutput(lines)
	if err != nil {
		panic(err)
	}
	fmt.Println("stray line")
	log.Print("logged line")
	g.Terminal().WriteString("screen:" + <-lines + "," + <-lines)
	g.Release()
	fmt.Println(";restored")
}

func guardedCrash() {
	if _, err := GuardOutput(make(chan string, CapturedLines)); err != nil {
		panic(err)
	}
	debug.SetTraceback("all")
	for range 3000 { // their stacks don't fit into the buffers of a pipe or socket
		go time.Sleep(time.Hour)
	}
	go func() { panic("boom") }()
	time.Sleep(time.Hour)
}

func guarded(t *testing.T, what string) (stdout, stderr string, err error) {
	t.Helper()
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, exe)
	c.Env = append(os.Environ(), guardedEnv+"="+what, "TMPDIR="+t.TempDir())
	var out, errs bytes.Buffer
	c.Stdout, c.Stderr = &out, &errs
	err = c.Run()
	return out.String(), errs.String(), err
}

func TestStrayOutputStaysOffTheScreen(t *testing.T) {
	stdout, stderr, err := guarded(t, "write")
	if err != nil {
		t.Fatalf("%v\n%s", err, stderr)
	}
	if !strings.HasPrefix(stdout, "screen:stray line,") || !strings.HasSuffix(stdout, "logged line;restored\n") || strings.Count(stdout, "\n") != 1 {
		t.Errorf("the standard output is %q", stdout)
	}
	if !strings.HasPrefix(stderr, "stray line\n") || !strings.HasSuffix(stderr, "logged line\n") {
		t.Errorf("the standard error at the end is %q", stderr)
	}
}

// A crash ends the process and is reported in full, although the process has stopped to read
// its own output.
func TestCrashIsStillReported(t *testing.T) {
	_, stderr, err := guarded(t, "crash")
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != 1 {
		t.Errorf("ended with %v", err)
	}
	before, name, ok := strings.Cut(strings.TrimSpace(stderr), "The full report is in ")
	if !ok || before != "crashed: panic: boom\n" {
		t.Fatalf("the standard error is %q", stderr)
	}
	report, err := os.ReadFile(name)
	if n := strings.Count(string(report), "\ngoroutine "); err != nil || n < 3000 {
		t.Errorf("the report has %d goroutines: %v", n, err)
	}
}
