package lab_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
)

// afterSteppedDeletion requests the deletion of orders during a pause, calls end, and quits. It returns the audit log,
// and what kstate has printed.
func afterSteppedDeletion(t *testing.T, l *labtest.Lab, end func(controlDesk)) (audited, printed string) {
	var mu sync.Mutex
	var said strings.Builder
	opt := controlOptions(t, l)
	opt.TakeOver = true
	opt.Paused = true
	opt.AllowFaults = true
	opt.MinTimeout = clitest.Timeout
	opt.Say = func(text string) {
		mu.Lock()
		defer mu.Unlock()
		said.WriteString(text + "\n")
	}
	c, err := app.NewControl(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	err = c.Run(t.Context(), func(_ context.Context, s app.Screen) error {
		d := controlDesk{s, t}
		d.await("the pause", func(f *model.Frame) bool { return f.Run == model.Paused && f.Controller.Self })
		p := d.plan(model.DeleteTopic{Topic: "orders"})
		d.Do(model.Consent{Number: p.Number, Typed: p.Confirm})
		d.await("the request", func(f *model.Frame) bool { return f.Stepped != nil && f.Outcome.State == "held" })
		end(d)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if replayed := clitest.LoadPast(t, opt.Journal.Path).Frame; replayed.Doubts > 0 || replayed.Mode != model.ReplayMode {
		t.Errorf("the journal is replayed with %d doubts, in the mode %s", replayed.Doubts, replayed.Mode)
	}
	mu.Lock()
	defer mu.Unlock()
	return string(clitest.Contents(t, opt.AuditLog)), said.String()
}

func TestSteppedDeletionIsAbandonedOnExit(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.Up()
	audited, printed := afterSteppedDeletion(t, l, func(controlDesk) {})
	const outcome = "the deletion of orders is abandoned because kstate is resigning"
	if !strings.Contains(printed, outcome) || !strings.Contains(audited, "done: "+outcome) || strings.Contains(audited, "remains in effect") {
		t.Errorf("kstate has printed\n%s\nand recorded\n%s", printed, audited)
	}
	_, marker := l.Cluster().Store().Exists(model.DeleteTopicPath("orders"))
	_, topic := l.Cluster().Store().Exists(model.TopicPath("orders"))
	if marker != server.NoNode || topic != server.OK {
		t.Errorf("the marker is %v, and the topic %v", marker, topic)
	}
}

func TestSteppedDeletionIsNotCalledAbandonedIfThatFails(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.Up()
	audited, _ := afterSteppedDeletion(t, l, func(d controlDesk) {
		withdrawal := model.FaultMatch{At: model.AtOp, Op: model.DeleteOp, Path: model.Pattern(model.DeleteTopicPath("orders")), Nth: 1}
		d.Do(model.InjectFault{Fault: model.Fault{Match: withdrawal, Effect: model.FaultEffect{Kind: model.ExpiresSession}}})
		d.Do(model.DropStep{})
		d.await("the end of the deletion", func(f *model.Frame) bool { return f.Outcome.Done })
	})
	claimsSuccess := strings.Contains(audited, "is abandoned") || strings.Contains(audited, `"abandoned`)
	if claimsSuccess || !clitest.Holding("so orders may be deleted", "done: the topic is gone")(audited) {
		t.Errorf("the audit log has\n%s", audited)
	}
}

func TestSteppedDeletionHasAFindingThatWarnsOfSpace(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.Up()
	warns := func(c model.Concern) bool { return strings.Contains(c.Text, "space completes the deletion of orders") }
	afterSteppedDeletion(t, l, func(d controlDesk) {
		d.Do(model.KeepPaused{})
		d.await("the finding", func(f *model.Frame) bool {
			return f.Attention != nil && slices.ContainsFunc(f.Attention.Concerns, warns)
		})
	})
}
