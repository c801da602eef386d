package lab_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/cluster/observe"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// An observer sees only the znodes of a lab's controller. It must print the same
// transitions that the controller makes.
func TestObservePrintsWhatTheControllerDoes(t *testing.T) {
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	addr := d.Cluster().Addr()
	log := clitest.RunBeside(t, "observe", "--headless", "--zookeeper", addr, "--state-change-log", "-")
	log.AwaitSaid(clitest.Timeout, "kstate is following the controller")
	events := clitest.RunBeside(t, "watch", "--zookeeper", addr)
	events.Await(clitest.Timeout, "synced", func(e observe.Event) bool { return e.Type == observe.ConnectionEvent && e.What == "synced" })
	// An observer cannot see a state that is over before it reads, so each action waits for it.
	compared := labtest.Records(new(d.Frame()))
	compare := func() {
		t.Helper()
		f := d.Settled()
		want := transitionsAfter(&f, compared)
		if got := log.Transitions(want); len(want) == 0 || !clitest.SameSet(got, want) {
			t.Fatalf("observe printed\n%v\nand the controller did\n%v", got, want)
		}
		compared = labtest.Records(&f)
	}
	d.Cut(2)
	compare()
	d.Do(model.DeleteTopic{Topic: "clicks"})
	d.Await("broker 1 has deleted its replicas", func(f *model.Frame) bool {
		return f.View.ReplicaCounts[model.ReplicaDeletionSuccessful] == 2
	})
	events.Await(clitest.Timeout, "deletion that waits", func(e observe.Event) bool {
		return e.Type == observe.DeletionEvent && e.State == "waiting" && slices.Equal(e.BlockedBy, []string{"broker:2"})
	})
	compare()
	d.Back(2)
	d.Await("clicks is gone", func(f *model.Frame) bool { return !f.View.KnowsTopic("clicks") && labtest.Idle(f) })
	compare()
	for _, line := range log.Unmarked() {
		t.Errorf("not marked as inferred: %s", line)
	}
	events.Await(clitest.Timeout, "end of the deletion", func(e observe.Event) bool {
		return e.Type == observe.DeletionEvent && e.Topic == "clicks" && e.State == "done"
	})
	events.Await(clitest.Timeout, "last transition", func(e observe.Event) bool {
		return e.Type == observe.TransitionEvent && e.Topic == "clicks" && e.To == "NonExistentReplica" && e.Evidence == "inferred"
	})
	log.End()
	events.End()
	text, err := os.ReadFile(events.Out)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		var fields struct {
			Type, What *string
			At, Zxid   *int64
		}
		if err := json.Unmarshal([]byte(line), &fields); err != nil || fields.Type == nil || fields.What == nil || fields.At == nil || fields.Zxid == nil {
			t.Errorf("line %q: %v", line, err)
		}
	}
}

// transitionsAfter returns the transitions in a frame's history that follow a position.
func transitionsAfter(f *model.Frame, position uint64) []realkafka.Transition {
	var list []realkafka.Transition
	for i := range f.History.N {
		r := f.History.At(i)
		if r.Position <= position {
			continue
		}
		switch m := r.Step.(type) {
		case *model.MovePartition:
			list = append(list, realkafka.Transition{
				Kind: "partition", Subject: m.TopicPartition.String(), From: m.From.String(), To: m.To.String(),
			})
		case *model.MoveReplica:
			list = append(list, realkafka.Transition{
				Kind: "replica", Subject: m.Replica.String(), From: m.From.String(), To: m.To.String(),
			})
		}
	}
	return list
}

// refusing accepts one line and then returns errors.
type refusing struct {
	bytes.Buffer
	with error
}

func (w *refusing) Write(b []byte) (int, error) {
	if w.Len() > 0 {
		return 0, w.with
	}
	return w.Buffer.Write(b)
}

func TestWatchEndsWhenNobodyReads(t *testing.T) {
	addr := clitest.Serve(t, clitest.LoadReport(t, "20-isr-only-member-dead.json"))
	for _, c := range []struct {
		with error
		code int
		said string
	}{{syscall.EPIPE, clitest.ExitOK, ""}, {errors.New("the disk is full"), clitest.ExitError, "the disk is full"}} {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		out, errs := &refusing{with: c.with}, &strings.Builder{}
		code := clitest.Execute(ctx, []string{"watch", "--zookeeper", addr}, strings.NewReader(""), out, errs)
		if code != c.code || !strings.Contains(errs.String(), c.said) || ctx.Err() != nil {
			t.Errorf("%v: exit code %d, said %q, %v", c.with, code, errs.String(), ctx.Err())
		}
		cancel()
	}
	clitest.Kstate(t, "watch").Check(t, clitest.ExitUsage, "", "which cluster?")
}
