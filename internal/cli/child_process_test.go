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
	"kstate/model/frame"
	"kstate/ui"
)

// Benchmarks take their measurements in child processes, so that only the measured work counts. A
// child is this test binary with a childJob in its environment. It prints its result as JSON.

const childJobEnv = "KSTATE_TEST_COST_OF"

// A childJob tells a child process what to do. Each kind uses only some of the fields.
type childJob struct {
	Kind jobKind

	Screen             screenSize
	ZooKeeper          string    // the address of a cluster to observe or fork
	SkipIdle           bool      // don't measure an observer's load at rest
	Failover           bool      // also measure how an observer follows a controller failover
	TreeFile           string    // a cluster to load into a lab
	Launched           time.Time // when the parent started the child of a lab job
	Args               []string  // a kstate command line
	Topics, Partitions int       // the size of a cluster to serve
}

type jobKind string

const (
	dashboardJob     jobKind = "dashboard"       // draw the dashboard of a busy controller
	controllerJob    jobKind = "controller"      // run that controller, but draw nothing
	bubbleTeaJob     jobKind = "Bubble Tea"      // draw a screen with Bubble Tea alone
	observeJob       jobKind = "observe"         // observe a cluster
	labFirstFrameJob jobKind = "lab first frame" // start the default lab, until it is drawn
	largeLabJob      jobKind = "large lab"       // start a lab from a large cluster, until it is served
	pausedLabJob     jobKind = "paused lab"      // leave a lab idle, and then paused
	commandJob       jobKind = "command"         // run a kstate command
	serveJob         jobKind = "serve"           // serve a cluster, and print its address instead of JSON
)

type screenSize struct{ Width, Height int }

var (
	noScreen    = screenSize{} // headless
	smallScreen = screenSize{Width: 80, Height: 24}
	largeScreen = screenSize{Width: 160, Height: 50}
)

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

func childMain(encodedJob string) error {
	var job childJob
	if err := json.Unmarshal([]byte(encodedJob), &job); err != nil {
		return err
	}

	switch job.Kind {
	case dashboardJob, controllerJob, bubbleTeaJob:
		return screenChild(job.Kind, job.Screen)
	case observeJob:
		return observerChild(job)
	case labFirstFrameJob, largeLabJob:
		return labChild(job)
	case pausedLabJob:
		return pausedLabChild(job)
	case commandJob:
		return commandChild(job.Args)
	case serveJob:
		return serverChild(job.Topics, job.Partitions)
	}
	return fmt.Errorf("unknown kind of job %q", job.Kind)
}

// childCommand prepares a child process. It draws in full color, as on a real terminal.
func childCommand(t testing.TB, job childJob) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	encodedJob, err := json.Marshal(job)
	if err != nil {
		t.Fatal(err)
	}

	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(),
		childJobEnv+"="+string(encodedJob), "TTY_FORCE=1", "TERM=xterm-256color", "COLORTERM=truecolor")
	return cmd
}

// runChild runs a child process and decodes its output into result.
func runChild(t testing.TB, job childJob, result any) {
	t.Helper()
	cmd := childCommand(t, job)
	var stderr strings.Builder
	cmd.Stderr = &stderr

	stdout, err := cmd.Output()
	if err == nil {
		err = json.Unmarshal(stdout, result)
	}
	if err != nil {
		t.Fatalf("child %+v: %v\n%s%s", job, err, stdout, &stderr)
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
func drawDashboard(ctx context.Context, screen app.Screen, out io.Writer, size screenSize) {
	keyboard, _ := io.Pipe()
	ui.Run(ctx, ui.Options{
		Frames: screen.Frames, Submit: screen.Submit,
		In: keyboard, Out: out, Width: size.Width, Height: size.Height, Zone: time.UTC,
	})
}

func discardFrames(frames <-chan frame.Frame) {
	for range frames {
	}
}
