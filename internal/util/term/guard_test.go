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
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
	"time"
)

// GuardOutput keeps stray output off the dashboard's screen by redirecting the output of the whole
// process. Each test therefore runs the test binary again, with guardedEnv naming the scenario for
// TestMain to run in place of the tests.
const guardedEnv = "KSTATE_TERM_TEST_GUARDED"

func TestMain(m *testing.M) {
	scenario := os.Getenv(guardedEnv)
	if scenario == "" {
		os.Exit(m.Run())
	}

	// As in kstate itself, this process starts a child to do the work, and ends when the child has.
	code, ended, err := RunInChild()
	switch {
	case err != nil:
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	case ended:
		os.Exit(code)
	case scenario == "write":
		writeWhileGuarded()
	case scenario == "crash":
		crashWhileGuarded()
	case scenario == "signals":
		fmt.Print(StopSignals())
	}
}

func writeWhileGuarded() {
	lines := make(chan string, CapturedLines)
	guard, err := GuardOutput(lines)
	if err != nil {
		panic(err)
	}

	fmt.Println("stray line")
	log.Print("logged line")
	guard.Terminal().WriteString("screen:" + <-lines + "," + <-lines)

	guard.Release()
	fmt.Println(";restored")
}

// crashGoroutines is so large that their stacks overflow the buffer of a pipe or socket.
const crashGoroutines = 3000

func crashWhileGuarded() {
	if _, err := GuardOutput(make(chan string, CapturedLines)); err != nil {
		panic(err)
	}

	debug.SetTraceback("all")
	for range crashGoroutines {
		go time.Sleep(time.Hour)
	}
	go func() { panic("boom") }()
	time.Sleep(time.Hour)
}

func runScenario(t *testing.T, scenario string) (stdout, stderr string, err error) {
	t.Helper()
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	var out, errOut bytes.Buffer
	cmd := exec.CommandContext(ctx, exe)
	cmd.Env = append(os.Environ(), guardedEnv+"="+scenario, "TMPDIR="+t.TempDir())
	cmd.Stdout = &out
	cmd.Stderr = &errOut
	err = cmd.Run()
	return out.String(), errOut.String(), err
}

func TestStrayOutputStaysOffTheScreen(t *testing.T) {
	stdout, stderr, err := runScenario(t, "write")
	if err != nil {
		t.Fatalf("%v\n%s", err, stderr)
	}

	// The screen has only what was written to it on purpose. The ".*" matches the log's timestamp.
	wantStdout := regexp.MustCompile(`^screen:stray line,.*logged line;restored\n$`)
	if !wantStdout.MatchString(stdout) {
		t.Errorf("got stdout %q, want a match for %s", stdout, wantStdout)
	}
	// The captured lines go to stderr at the end.
	wantStderr := regexp.MustCompile(`(?s)^stray line\n.*logged line\n$`)
	if !wantStderr.MatchString(stderr) {
		t.Errorf("got stderr %q, want a match for %s", stderr, wantStderr)
	}
}

// A crash must end the process and be reported in full, although the crashed process no longer
// drains its own redirected output.
func TestCrashIsStillReported(t *testing.T) {
	_, stderr, err := runScenario(t, "crash")
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != 1 {
		t.Errorf("got error %v, want exit status 1", err)
	}

	const wantSummary = "crashed: panic: boom\n"
	summary, reportPath, ok := strings.Cut(strings.TrimSpace(stderr), "The full report is in ")
	if !ok || summary != wantSummary {
		t.Fatalf("got stderr %q, want %q and the path of a report", stderr, wantSummary)
	}

	report, err := os.ReadFile(reportPath)
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Count(string(report), "\ngoroutine "); got < crashGoroutines {
		t.Errorf("the report has %d goroutines, want at least %d", got, crashGoroutines)
	}
}

// If the parent listened for SIGHUP, its child would no longer inherit it as ignored.
func TestIgnoredHangupStaysIgnoredInChild(t *testing.T) {
	testBinary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("/bin/sh", "-c", `trap "" HUP; exec "$0"`, testBinary)
	cmd.Env = append(os.Environ(), guardedEnv+"=signals")

	got, err := cmd.Output()

	if want := "[terminated]"; err != nil || string(got) != want {
		t.Errorf("got the stop signals %s (error %v), want %s", got, err, want)
	}
}
