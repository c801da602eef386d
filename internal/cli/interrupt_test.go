package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/ops/admin"
	"kstate/internal/testkit/clitest"
	"kstate/internal/util/progress"
)

// These tests interrupt a command, as Ctrl-C would, while it works on a given task such as "connecting".
// With "--tree -", a command reads troubledTree (troubled_tree_test.go) from standard input.

// A watchedContext reports a command's current task to onStatus. Commands publish that task on a
// progress.Board in their context. The report comes whenever the command consults the context. The command
// waits for onStatus, so a test can act at a fixed point in the work without depending on timing.
type watchedContext struct {
	context.Context
	board    *progress.Board
	onStatus func(progress.Status)
}

func watchProgress(parent context.Context, onStatus func(progress.Status)) context.Context {
	board := &progress.Board{}
	return watchedContext{Context: progress.With(parent, board), board: board, onStatus: onStatus}
}

func (c watchedContext) report() {
	if status, busy := c.board.Current(); busy {
		c.onStatus(status)
	}
}

func (c watchedContext) Err() error            { c.report(); return c.Context.Err() }
func (c watchedContext) Done() <-chan struct{} { c.report(); return c.Context.Done() }
func (c watchedContext) Value(key any) any     { c.report(); return c.Context.Value(key) }

// interruptAt returns a context that is canceled as soon as the name of the current task begins with task.
func interruptAt(parent context.Context, task string) context.Context {
	ctx, cancel := context.WithCancelCause(parent)
	return watchProgress(ctx, func(status progress.Status) {
		if strings.HasPrefix(status.What, task) {
			cancel(errors.New("interrupt signal received"))
		}
	})
}

// runInterrupted runs a command line and interrupts it during task.
func runInterrupted(t *testing.T, task, line string) commandResult {
	t.Helper()
	deadline, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()

	args := strings.Fields(line)
	var stdout, stderr clitest.SharedText
	code := clitest.Execute(interruptAt(deadline, task), args, strings.NewReader(troubledTree()), &stdout, &stderr)

	if deadline.Err() != nil {
		t.Errorf("%s: timed out instead of being interrupted while %s", line, task)
	}
	return commandResult{t: t, args: args, code: code, stdout: stdout.String(), stderr: stderr.String()}
}

// wantOnlyInterruption checks that the command has printed nothing but the interruption.
func (r commandResult) wantOnlyInterruption() {
	r.t.Helper()
	r.wantExit(exitUnknown).wantEmptyStdout()
	if want := "kstate: interrupted\n"; r.stderr != want {
		r.errorf("want stderr to be %q", want)
	}
}

func TestInterruptedCommandReportsInterruption(t *testing.T) {
	_, cluster := clitest.PlainCluster(t)
	live := " --zookeeper " + cluster.Addr

	runInterrupted(t, "connecting", "export --out -"+live).wantOnlyInterruption()
	runInterrupted(t, "connecting", "reassign --list"+live).wantOnlyInterruption()
	runInterrupted(t, "connecting", "migrate status"+live).wantOnlyInterruption()
	runInterrupted(t, "connecting", "lab --headless --fork "+cluster.Addr).wantOnlyInterruption()

	changes := []string{"elect balance", "elect drain --broker 1", "controller move", "topics delete --topic a --topic b"}
	for _, line := range changes {
		runInterrupted(t, "planning", line+" --dry-run --tree -").wantOnlyInterruption()
		runInterrupted(t, "planning", line+" --yes --audit-log "+cluster.Log+live).wantOnlyInterruption()
		runInterrupted(t, "connecting", line+" --dry-run"+live).wantOnlyInterruption()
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

		runInterrupted(t, task, command+" --tree - --out "+name).wantOnlyInterruption()

		if got := mustReadFile(t, name); got != "old" {
			t.Errorf("%s: got file contents %.20q, want the old ones", command, got)
		}
		if files, _ := os.ReadDir(filepath.Dir(name)); len(files) != 1 {
			t.Errorf("%s: got files %v, want only the old one", command, files)
		}
	}
}
