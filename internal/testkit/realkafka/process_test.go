//go:build unix

package realkafka

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// testTimeout is how long these tests wait for a process.
const testTimeout = 20 * time.Second

// failedTest is a testing.TB that claims to have failed. It collects what is logged, and leaves it to
// the caller to run the clean-ups.
type failedTest struct {
	testing.TB
	logged   strings.Builder
	cleanups []func()
}

func (f *failedTest) Failed() bool      { return true }
func (f *failedTest) Cleanup(fn func()) { f.cleanups = append(f.cleanups, fn) }
func (f *failedTest) Log(args ...any)   { fmt.Fprintln(&f.logged, args...) }

// launchShell starts a shell script whose output goes to NAME.log.
func launchShell(t testing.TB, name, script string) *process {
	t.Helper()
	return launch(t, name, filepath.Join(t.TempDir(), name+".log"), exec.Command("sh", "-c", script))
}

func TestFailedTestKillsProcessAndPrintsLogTail(t *testing.T) {
	failed := &failedTest{TB: t}
	counter := launchShell(failed, "counter", "seq 100; sleep 600 & wait")
	counter.await(t, testTimeout, "to count to 100", func() error {
		if !strings.HasSuffix(counter.tail(), "\n100") {
			return errors.New("the output is incomplete")
		}
		return nil
	})
	counter.pause(t) // a suspended process must be killed too

	for _, cleanup := range failed.cleanups {
		cleanup()
	}

	if counter.running() {
		t.Error("the process is still running after the clean-up")
	}
	lines := strings.Split(strings.TrimSpace(failed.logged.String()), "\n")
	title := lines[0]
	tail := lines[1:]
	if len(tail) != tailLines {
		t.Fatalf("got %d lines after the title, want %d:\n%s", len(tail), tailLines, &failed.logged)
	}
	if got, want := tail[0]+" to "+tail[len(tail)-1], "61 to 100"; got != want {
		t.Errorf("got lines %s, want %s", got, want)
	}
	for _, want := range []string{"counter.log", "killed"} {
		if !strings.Contains(title, want) {
			t.Errorf("title = %q, want it to contain %q", title, want)
		}
	}
}

func TestStopKillsChildProcesses(t *testing.T) {
	parent := launchShell(t, "parent", "sleep 600 & echo $!; wait")
	var childPID int
	parent.await(t, testTimeout, "to print its child's PID", func() (err error) {
		childPID, err = strconv.Atoi(fileTail(parent.logPath))
		return err
	})

	parent.stop(t, sigKill)

	awaitExit(t, childPID)
}

func TestPauseWaitsUntilProcessIsSuspended(t *testing.T) {
	if _, err := os.Stat("/proc/self/task"); err != nil {
		t.Skip("no /proc to see threads in")
	}
	loop := launchShell(t, "loop", "while :; do :; done")
	pid := loop.cmd.Process.Pid
	if err := checkSuspended(pid); err == nil {
		t.Error("checkSuspended of a busy process = nil, want an error")
	}

	loop.pause(t)
	if err := checkSuspended(pid); err != nil {
		t.Errorf("checkSuspended after pause = %v, want nil", err)
	}

	loop.signal(t, sigCont)
	loop.await(t, testTimeout, "to resume", func() error {
		if checkSuspended(pid) == nil {
			return errors.New("it is still suspended")
		}
		return nil
	})
}

// When a test binary is killed, the processes that it started must die too. This test runs itself in
// a second test binary, which starts a sleeping process and is then killed.
func TestProcessesDieWithTestBinary(t *testing.T) {
	const innerDirEnv = "KSTATE_TEST_STARTS_A_SLEEPER"
	if dir := os.Getenv(innerDirEnv); dir != "" {
		// This is the inner binary.
		sleeper := launch(t, "sleeper", filepath.Join(dir, "sleeper.log"), exec.Command("sleep", "600"))
		fmt.Printf("sleeper %d\n", sleeper.cmd.Process.Pid)
		<-sleeper.exited // blocks until this binary is killed
		return
	}
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has a parent-death signal")
	}

	inner := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	inner.Env = append(os.Environ(), innerDirEnv+"="+t.TempDir())
	stdout, err := inner.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := inner.Start(); err != nil {
		t.Fatal(err)
	}

	sleeperPID := 0
	lines := bufio.NewScanner(stdout)
	for sleeperPID == 0 && lines.Scan() {
		fmt.Sscanf(lines.Text(), "sleeper %d", &sleeperPID)
	}
	if sleeperPID == 0 {
		t.Fatal("the inner test started no sleeper")
	}

	if err := inner.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = inner.Wait() // reports the kill
	awaitExit(t, sleeperPID)
}

// awaitExit waits until a process has exited. A zombie counts as exited.
func awaitExit(t *testing.T, pid int) {
	t.Helper()
	await(t, testTimeout, "the child to exit", nil, func() error {
		if exists := syscall.Kill(pid, 0) == nil; !exists {
			return nil
		}
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		if isZombie := err == nil && strings.Contains(string(stat), ") Z "); isZombie {
			return nil
		}
		return fmt.Errorf("process %d is alive", pid)
	})
}

func TestFreePortNeverRepeats(t *testing.T) {
	seen := map[int]bool{}
	for range 20 {
		port := FreePort(t)
		if seen[port] {
			t.Errorf("FreePort returned %d twice", port)
		}
		seen[port] = true
	}
}

func TestLastLines(t *testing.T) {
	tests := []struct {
		in   string
		n    int
		want string
	}{
		{"", 3, ""},
		{"a", 3, "a"},
		{"a\nb\n", 1, "b"},
		{"a\nb\nc\n\n", 2, "b\nc"},
		{"a\nb", 2, "a\nb"},
		{"a\nb", 9, "a\nb"},
	}
	for _, tt := range tests {
		if got := lastLines([]byte(tt.in), tt.n); got != tt.want {
			t.Errorf("lastLines(%q, %d) = %q, want %q", tt.in, tt.n, got, tt.want)
		}
	}
}
