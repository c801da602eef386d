package lab_test

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// interrupts runs a command, and presses Ctrl-C as soon as it has written its change.
func interrupts(c *clitest.Changer, line string) {
	c.T.Helper()
	ctx, interrupt := context.WithCancel(c.T.Context())
	defer interrupt()
	var out, errs clitest.SharedText
	code := make(chan int, 1)
	args := append(strings.Fields(line), "--yes", "--timeout", "2s", "--zookeeper", c.Addr, "--audit-log", c.Log)
	go func() { code <- clitest.Execute(ctx, args, strings.NewReader(""), &out, &errs) }()
	wait.For(c.T, "the write of "+line, func() bool { return strings.Contains(out.String(), "\nwritten\n") || len(code) > 0 })
	interrupt()
	if code := <-code; code != clitest.ExitUnknown && code != clitest.ExitFound {
		c.T.Fatalf("%s, interrupted: exit code %d\n%s%s", line, code, out.String(), errs.String())
	}
}

// repeats runs a command whose work is held up. It must not call that done, and must write nothing more.
func repeats(c *clitest.Changer, line string, want int) {
	c.T.Helper()
	records := c.Records()
	for _, flags := range []string{" --dry-run", " --yes --timeout 200ms"} {
		if o := c.With("", line+flags); o.Code != want || strings.Contains(o.Out, "nothing to do") || c.Records() != records {
			c.T.Fatalf("%s%s, repeated: exit code %d, want %d\n%s%s", line, flags, o.Code, want, o.Out, o.Err)
		}
	}
}

// A request that the controller answers only when it is done, as for an unclean election or the cancellation of a move,
// leaves no work that could be held up.
func TestARepeatedChangeIsNotCalledDone(t *testing.T) {
	t.Parallel()
	type change struct {
		line     string
		copies   bool   // a follower that does not fetch holds it up; otherwise the paused controller
		before   string // prepares for it
		repeated int    // the exit code meanwhile
		goal     string // the replicas and leader of t-0, if the command then exits with 0
	}
	changes := []change{
		{line: "reassign --replace-broker 1 --topic t", copies: true, repeated: clitest.ExitUnknown, goal: "3,2 led by 3"},
		{line: "reassign --replication-factor 3 --topic t", copies: true, repeated: clitest.ExitUnknown, goal: "1,2,3 led by 1"},
	}
	if rounds.Thorough() {
		changes = append(changes, []change{
			{line: "reassign --replace-broker 1 --topic t", repeated: clitest.ExitUnknown, goal: "3,2 led by 3"},
			{line: "reassign --replication-factor 3 --topic t", repeated: clitest.ExitUnknown, goal: "1,2,3 led by 1"},
			{line: "reassign --topic t --partition 0 --replicas 1,3", copies: true, repeated: clitest.ExitUnknown, goal: "1,3 led by 1"},
			{line: "reassign --topic t --partition 0 --replicas 2,1", repeated: clitest.ExitUnknown, goal: "2,1 led by 1"},
			{line: "topics create new --replica-assignment 1:2", repeated: clitest.ExitError},
			{line: "topics alter t --partitions 3", repeated: clitest.ExitError},
			{line: "topics delete t", repeated: clitest.ExitError},
			{line: "topics delete t --cancel", before: "topics delete t --timeout 0", repeated: clitest.ExitError},
			{line: "controller move", repeated: clitest.ExitError},
			{line: "elect run --topic t", before: "reassign --topic t --partition 0 --replicas 2,1", repeated: clitest.ExitError, goal: "2,1 led by 2"},
			{line: "elect run --topic t --leader 2", repeated: clitest.ExitError, goal: "2,1 led by 2"},
			{line: "elect drain --topic t --broker 1", repeated: clitest.ExitError, goal: "2,1 led by 2"},
			{line: "elect balance --topic t", repeated: clitest.ExitError},
			{line: "elect restore ORDER", before: "elect drain --topic t --broker 1 --save ORDER", repeated: clitest.ExitError, goal: "1,2 led by 1"},
		}...)
	}
	for _, x := range changes {
		t.Run(x.line, func(t *testing.T) {
			t.Parallel()
			d := labtest.Start(t, lab.Options{Brokers: 3})
			d.Up()
			c, follower := clitest.NewChanger(t, d.Cluster().Addr()), d.Cluster().Cluster().Broker(3)
			order := strings.NewReplacer("ORDER", filepath.Join(t.TempDir(), "order.json"))
			line := order.Replace(x.line)
			c.JSON(clitest.ExitOK, "topics create t --replica-assignment 1:2,1:2")
			d.Settled()
			if strings.Contains(line, "--cancel") {
				d.Cut(2)
			}
			if x.before != "" {
				c.JSON(clitest.ExitOK, order.Replace(x.before))
				d.Settled()
			}
			if x.copies {
				follower.SetBehavior(clitest.Lagging)
			} else {
				d.Pause()
			}
			interrupts(c, line)
			if x.copies {
				d.Await("the copying", func(f *model.Frame) bool { return f.View.IsBeingReassigned(model.TP("t", 0)) && labtest.Idle(f) })
			}
			repeats(c, line, x.repeated)
			if x.repeated == clitest.ExitUnknown {
				if r := c.JSON(clitest.ExitOK, line+" --timeout 0"); r.Plan.Verdict != "in-progress" || r.Written {
					t.Errorf("told not to wait: %+v", r.Plan)
				}
			}
			if x.goal == "" {
				return
			}
			follower.SetBehavior(broker.Behavior{})
			d.Continue()
			if x.repeated == clitest.ExitError {
				wait.For(t, "the end of the request", func() bool { return c.With("", line+" --dry-run").Code == clitest.ExitOK })
			}
			c.JSON(clitest.ExitOK, line)
			_, now := (&planProperty{Changer: c}).export()
			p := state.ClusterOf(now).View().Partition(model.TP("t", 0))
			if have := model.JoinIDs(p.Assignment.Replicas) + " led by " + model.LeaderName(p.Leader()); have != x.goal {
				t.Errorf("exit code 0, but t-0 is on %s, want %s", have, x.goal)
			}
		})
	}
}

func TestARepeatedWayBackIsNotCalledDone(t *testing.T) {
	t.Parallel()
	f := labtest.LoadTree(t, clitest.MigrationTrees+"two-after-rollback.json")
	_, addr := labtest.ServeTree(t, f) // which has no broker that could become the controller
	c := clitest.NewChanger(t, addr+f.Chroot)
	interrupts(c, "migrate back")
	repeats(c, "migrate back", clitest.ExitUnknown)
}
