//go:build unix

package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/model"
	"kstate/ui"
)

// Benchmarks take their measurements in child processes, so that only the measured work counts. A
// child is this test binary with a job in its environment. It prints its result as JSON. The jobs are:
//
//	screen WIDTH HEIGHT        draw the dashboard of a busy controller
//	steps WIDTH HEIGHT         run that controller, but draw nothing
//	bare WIDTH HEIGHT          draw a screen with Bubble Tea alone
//	observe WIDTH HEIGHT ADDR  observe a cluster; a size of 0 0 means headless
//	start WIDTH HEIGHT ADDR    the same, without measuring the idle load
//	lab WIDTH HEIGHT [SOURCE]  start a lab
//	command 0 0                run the child's arguments as a kstate command line
//	serve TOPICS PARTITIONS    serve a cluster, and print its address instead of JSON

const childJobEnv = "KSTATE_TEST_COST_OF"

func init() {
	job := os.Getenv(childJobEnv)
	if job == "" {
		return
	}
	if err := childMain(job); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

func childMain(job string) error {
	var kind, source string
	var width, height int
	if _, err := fmt.Sscan(job+" .", &kind, &width, &height, &source); err != nil { // "." fills in for a missing source
		return err
	}

	switch kind {
	case "serve":
		topics, partitions := width, height
		return serverChild(topics, partitions)
	case "observe", "start":
		return observerChild(source, width, height, kind == "start")
	case "command":
		return commandChild(os.Args[1:])
	case "lab":
		return labChild(width, height, source)
	default:
		return screenChild(kind, width, height)
	}
}

// childCommand prepares a child process. It draws in full color, as on a real terminal.
func childCommand(t testing.TB, job string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), childJobEnv+"="+job, "TTY_FORCE=1", "TERM=xterm-256color", "COLORTERM=truecolor")
	return cmd
}

// runChild runs a child process and decodes its output into result.
func runChild(t testing.TB, job string, result any, args ...string) {
	t.Helper()
	cmd := childCommand(t, job)
	cmd.Args = append(cmd.Args, args...)
	var stderr strings.Builder
	cmd.Stderr = &stderr

	stdout, err := cmd.Output()
	if err == nil {
		err = json.Unmarshal(stdout, result)
	}
	if err != nil {
		t.Fatalf("child %q: %v\n%s%s", job, err, stdout, &stderr)
	}
}

// cpuTime returns the CPU time that this process has used so far.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		fmt.Fprintln(os.Stderr, "getrusage:", err)
		os.Exit(1)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// drawDashboard draws frames on out until ctx ends. No key is ever pressed.
func drawDashboard(ctx context.Context, screen app.Screen, out io.Writer, width, height int) {
	keyboard, _ := io.Pipe()
	ui.Run(ctx, ui.Options{
		Frames: screen.Frames, Do: screen.Do,
		In: keyboard, Out: out, Width: width, Height: height, Zone: time.UTC,
	})
}

func discardFrames(frames <-chan model.Frame) {
	for range frames {
	}
}
