package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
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

// hookedContext is a context that calls look whenever the work looks at it, so no clock decides where that is.
type hookedContext struct {
	context.Context
	look func()
}

func (c hookedContext) Err() error            { c.look(); return c.Context.Err() }
func (c hookedContext) Done() <-chan struct{} { c.look(); return c.Context.Done() }
func (c hookedContext) Value(key any) any     { c.look(); return c.Context.Value(key) }

// checkInterrupt runs a command line with Ctrl-C during a task.
func checkInterrupt(t *testing.T, task, line string) {
	t.Helper()
	board := &progress.Board{}
	limited, stop := context.WithTimeout(progress.With(t.Context(), board), time.Minute)
	defer stop()
	ctx, cancel := context.WithCancelCause(limited)
	defer cancel(nil)
	var out, errs clitest.SharedText
	interrupt := func() {
		if s, _ := board.Current(); strings.HasPrefix(s.What, task) {
			cancel(errors.New("interrupt signal received"))
		}
	}
	code := clitest.Execute(hookedContext{ctx, interrupt}, strings.Fields(line), strings.NewReader(troubledTree()), &out, &errs)
	if limited.Err() != nil || code != exitUnknown || out.String() != "" || errs.String() != "kstate: interrupted\n" {
		t.Errorf("%s, while %s: exit code %d\n%s%s", line, task, code, out.String(), errs.String())
	}
}

func TestInterruptedCommandReportsInterruption(t *testing.T) {
	_, c := clitest.PlainCluster(t)
	live := " --zookeeper " + c.Addr
	for _, line := range []string{"export --out -" + live, "reassign --list" + live, "migrate status" + live, "lab --headless --fork " + c.Addr} {
		checkInterrupt(t, "connecting", line)
	}
	for _, line := range []string{"elect balance", "elect drain --broker 1", "controller move", "topics delete --topic a --topic b"} {
		checkInterrupt(t, "planning", line+" --dry-run --tree -")
		checkInterrupt(t, "planning", line+" --yes --audit-log "+c.Log+live)
		checkInterrupt(t, "connecting", line+" --dry-run"+live)
	}
	if n := c.Records(); n != 0 {
		t.Errorf("%d records in the audit log", n)
	}
}

func TestInterruptDoesNotWaitForPlanning(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	inv := &invocation{ctx: ctx, command: electBalanceCommand(), console: console{strings.NewReader(troubledTree()), io.Discard, io.Discard},
		flagValues: map[string][]string{"tree": {"-"}, "dry-run": {"true"}}}
	err := runOperation(inv, func(*admin.Administrator) (*admin.Operation, error) {
		interrupt()
		<-t.Context().Done()
		return nil, nil
	})
	if err != errInterrupted {
		t.Errorf("got %v", err)
	}
}

func TestInterruptedCommandKeepsOldOutputFile(t *testing.T) {
	for command, task := range map[string]string{"bundle": "writing the bundle", "export": "saving the cluster"} {
		dir := t.TempDir()
		name := filepath.Join(dir, "old")
		if err := os.WriteFile(name, []byte("old"), 0o600); err != nil {
			t.Fatal(err)
		}
		checkInterrupt(t, task, command+" --tree - --out "+name)
		text, _ := os.ReadFile(name)
		if files, _ := os.ReadDir(dir); string(text) != "old" || len(files) != 1 {
			t.Errorf("%s has left %v, with %.20q", command, files, text)
		}
	}
}

func TestInvalidOutIsRejectedBeforeReadingCluster(t *testing.T) {
	dir := t.TempDir()
	for _, command := range []string{"bundle", "export"} {
		for _, out := range []string{dir, filepath.Join(dir, "missing", "x")} {
			clitest.KstateWith(t, "not a tree", command, "--tree", "-", "--out", out).Check(t, exitError, "", "--out "+out+": ")
		}
	}
}

func TestPlanningCountsItsStages(t *testing.T) {
	board, seen := &progress.Board{}, []string{}
	ctx := hookedContext{progress.With(t.Context(), board), func() {
		if s, busy := board.Current(); busy && !slices.Contains(seen, s.String()) {
			seen = append(seen, s.String())
		}
	}}
	a := &admin.Administrator{Ctx: ctx}
	inv := &invocation{ctx: t.Context(), command: electBalanceCommand(), console: console{strings.NewReader(troubledTree()), io.Discard, io.Discard},
		flagValues: map[string][]string{"tree": {"-"}, "dry-run": {"true"}}}
	if err := withPlanner(inv, a, func() error { _, err := a.Prepare((*admin.Planner).MoveController); return err }); err != nil {
		t.Fatal(err)
	}
	for stage := 1; stage < 6; stage++ {
		if want := fmt.Sprintf("planning and testing on a copy: %d of 6 stages", stage); !slices.Contains(seen, want) {
			t.Errorf("no %q in %q", want, seen)
		}
	}
}

func TestFilesAndPortsAreCheckedBeforeReadingCluster(t *testing.T) {
	dir := t.TempDir()
	letter := filepath.Join(dir, "letter")
	if err := os.WriteFile(letter, []byte("Dear reader"), 0o600); err != nil {
		t.Fatal(err)
	}
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close() // it never answers, so a command that asks it ends with another error
	_, port, _ := net.SplitHostPort(taken.Addr().String())
	fork, live := "lab --headless --fork "+taken.Addr().String(), " --zookeeper "+taken.Addr().String()
	for line, why := range map[string]string{
		fork + " --journal " + letter:                        "not a kstate journal",
		fork + " --journal " + filepath.Join(dir, "no", "j"): "cannot be written",
		fork + " --zookeeper-data " + letter:                 "the lab's ZooKeeper data",
		fork + " --zookeeper-port " + port:                   "cannot listen",
		"lab --headless --tree - --journal " + letter:        "not a kstate journal",
		"elect balance --yes --audit-log " + dir + live:      "audit log " + dir,
		"elect preview --path-to-json-file " + letter + live: letter,
	} {
		clitest.KstateWith(t, "not a tree", strings.Fields(line)...).Check(t, exitError, "", why)
	}
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("left behind: %v", files)
	}
}
