package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/ops/admin"
	"kstate/internal/testkit/clitest"
	"kstate/internal/util/progress"
)

// Most of these tests interrupt a command, as Ctrl-C would, while it works on a given task. Commands
// publish their current task on a progress.Board, which they find in their context.

// A hookedContext calls onUse whenever it is consulted. That lets a test act at a fixed point in the
// work, without depending on timing.
type hookedContext struct {
	context.Context
	onUse func()
}

func (c hookedContext) Err() error            { c.onUse(); return c.Context.Err() }
func (c hookedContext) Done() <-chan struct{} { c.onUse(); return c.Context.Done() }
func (c hookedContext) Value(key any) any     { c.onUse(); return c.Context.Value(key) }

// checkInterrupt runs a command line with troubledTree on stdin, and interrupts it as soon as the name
// of its current task begins with task. The command must print nothing but "interrupted".
func checkInterrupt(t *testing.T, task, line string) {
	t.Helper()
	board := &progress.Board{}
	limited, stop := context.WithTimeout(progress.With(t.Context(), board), time.Minute)
	defer stop()
	ctx, cancel := context.WithCancelCause(limited)
	defer cancel(nil)
	interrupt := func() {
		if s, _ := board.Current(); strings.HasPrefix(s.What, task) {
			cancel(errors.New("interrupt signal received"))
		}
	}

	var out, errs clitest.SharedText
	stdin := strings.NewReader(troubledTree())
	code := clitest.Execute(hookedContext{ctx, interrupt}, strings.Fields(line), stdin, &out, &errs)

	if limited.Err() != nil {
		t.Errorf("%s: timed out instead of being interrupted while %s", line, task)
	}
	got := clitest.Output{Code: code, Out: out.String(), Err: errs.String()}
	if want := (clitest.Output{Code: exitUnknown, Err: "kstate: interrupted\n"}); got != want {
		t.Errorf("%s, interrupted while %s:\n got %+v\nwant %+v", line, task, got, want)
	}
}

func TestInterruptedCommandReportsInterruption(t *testing.T) {
	_, cluster := clitest.PlainCluster(t)
	live := " --zookeeper " + cluster.Addr

	checkInterrupt(t, "connecting", "export --out -"+live)
	checkInterrupt(t, "connecting", "reassign --list"+live)
	checkInterrupt(t, "connecting", "migrate status"+live)
	checkInterrupt(t, "connecting", "lab --headless --fork "+cluster.Addr)

	changes := []string{"elect balance", "elect drain --broker 1", "controller move", "topics delete --topic a --topic b"}
	for _, line := range changes {
		checkInterrupt(t, "planning", line+" --dry-run --tree -")
		checkInterrupt(t, "planning", line+" --yes --audit-log "+cluster.Log+live)
		checkInterrupt(t, "connecting", line+" --dry-run"+live)
	}
	if n := cluster.AuditRecordCount(); n != 0 {
		t.Errorf("got %d records in the audit log, want none", n)
	}
}

// newDryRunInvocation returns the invocation for "elect balance --dry-run" on troubledTree.
func newDryRunInvocation(ctx context.Context) *invocation {
	return &invocation{
		ctx:        ctx,
		command:    electBalanceCommand(),
		flagValues: map[string][]string{"tree": {"-"}, "dry-run": {"true"}},
		console:    console{in: strings.NewReader(troubledTree()), out: io.Discard, err: io.Discard},
	}
}

func TestInterruptDoesNotWaitForPlanning(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()

	// This planner doesn't return until the test has ended.
	err := runOperation(newDryRunInvocation(ctx), func(*admin.Administrator) (*admin.Operation, error) {
		interrupt()
		<-t.Context().Done()
		return nil, nil
	})
	if err != errInterrupted {
		t.Errorf("got error %v, want %v", err, errInterrupted)
	}
}

func TestInterruptedCommandKeepsOldOutputFile(t *testing.T) {
	taskByCommand := map[string]string{"bundle": "writing the bundle", "export": "saving the cluster"}
	for command, task := range taskByCommand {
		name := writeTempFile(t, "old", "old")

		checkInterrupt(t, task, command+" --tree - --out "+name)

		if got := mustReadFile(t, name); got != "old" {
			t.Errorf("%s: got file contents %.20q, want the old ones", command, got)
		}
		if files, _ := os.ReadDir(filepath.Dir(name)); len(files) != 1 {
			t.Errorf("%s: got files %v, want only the old one", command, files)
		}
	}
}

func TestPlanningCountsItsStages(t *testing.T) {
	// Record the status whenever the planner consults its context.
	board := &progress.Board{}
	var seen []string
	ctx := hookedContext{progress.With(t.Context(), board), func() {
		if s, busy := board.Current(); busy && !slices.Contains(seen, s.String()) {
			seen = append(seen, s.String())
		}
	}}

	administrator := &admin.Administrator{Ctx: ctx}
	err := withPlanner(newDryRunInvocation(t.Context()), administrator, func() error {
		_, err := administrator.Prepare((*admin.Planner).MoveController)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	for stage := 1; stage < 6; stage++ {
		if want := fmt.Sprintf("planning and testing on a copy: %d of 6 stages", stage); !slices.Contains(seen, want) {
			t.Errorf("got statuses %q, want them to include %q", seen, want)
		}
	}
}
