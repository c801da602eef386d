package lab_test

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/cluster/observe"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// "kstate observe" and "kstate watch" see only a cluster's znodes, from which they must infer the same
// partition and replica transitions that the controller makes. clitest.StartRedirected runs them in the
// background.
func TestObservePrintsWhatTheControllerDoes(t *testing.T) {
	cluster := startLab(t)
	observer := clitest.StartRedirected(t, "observe", "--headless", "--zookeeper", cluster.addr(), "--state-change-log", "-")
	observer.AwaitStderr(clitest.Timeout, "kstate is following the controller")
	watch := clitest.StartRedirected(t, "watch", "--zookeeper", cluster.addr())
	watch.Await(clitest.Timeout, "the initial sync", func(e observe.Event) bool {
		return e.Type == observe.ConnectionEvent && e.What == "synced"
	})

	// An observer misses states that end before it reads them, so compare after each action.
	shown := cluster.Frame()
	position := labtest.LastPosition(&shown) // in the controller's history

	// A broker dies.
	cluster.killBroker(2)
	position = mustObserveSameTransitions(t, cluster, observer, position)

	// A deletion waits for that broker.
	cluster.Do(command.DeleteTopic{Topic: "clicks"})
	cluster.Await("broker 1 has deleted its replicas", func(f *frame.Frame) bool {
		return f.View.ReplicaCounts[model.ReplicaDeletionSuccessful] == 2
	})
	watch.Await(clitest.Timeout, "the blocked deletion", func(e observe.Event) bool {
		return e.Type == observe.DeletionEvent && e.State == "waiting" && slices.Equal(e.BlockedBy, []string{"broker:2"})
	})
	position = mustObserveSameTransitions(t, cluster, observer, position)

	// The broker returns, and the deletion completes.
	cluster.startBroker(2)
	cluster.Await("clicks is gone", func(f *frame.Frame) bool { return !f.View.KnowsTopic("clicks") && labtest.Idle(f) })
	mustObserveSameTransitions(t, cluster, observer, position)
	watch.Await(clitest.Timeout, "the end of the deletion", func(e observe.Event) bool {
		return e.Type == observe.DeletionEvent && e.Topic == "clicks" && e.State == "done"
	})

	// Transitions that follow a broker's response leave no trace in ZooKeeper, so they are marked as inferred.
	for _, line := range observer.UnmarkedInferences() {
		t.Errorf("not marked as inferred: %s", line)
	}
	watch.Await(clitest.Timeout, "the last transition", func(e observe.Event) bool {
		return e.Type == observe.TransitionEvent && e.Topic == "clicks" &&
			e.To == "NonExistentReplica" && e.Evidence == "inferred"
	})

	observer.Stop()
	watch.Stop()
	checkEventsHaveCommonFields(t, string(clitest.MustReadFile(t, watch.Out)))
}

// mustObserveSameTransitions waits until the observer has printed the transitions that the controller
// made after a position in its history. It returns the new position.
func mustObserveSameTransitions(t *testing.T, cluster labCluster, observer *clitest.RedirectedCommand, position uint64) uint64 {
	t.Helper()
	f := cluster.AwaitSettled()
	want := transitionsAfter(&f, position)
	if len(want) == 0 {
		t.Fatal("the controller made no transitions, so there is nothing to compare")
	}
	if got := observer.Transitions(want); !clitest.SameSet(got, want) {
		t.Fatalf("observe printed\n%v\nwant the controller's transitions\n%v", got, want)
	}
	return labtest.LastPosition(&f)
}

// transitionsAfter returns the transitions in a frame's history that follow a position.
func transitionsAfter(f *frame.Frame, position uint64) []realkafka.Transition {
	var transitions []realkafka.Transition
	for i := range f.History.N {
		record := f.History.At(i)
		if record.Position <= position {
			continue
		}
		switch step := record.Step.(type) {
		case *model.MovePartition:
			transitions = append(transitions, realkafka.Transition{
				Kind: "partition", Subject: step.TopicPartition.String(), From: step.From.String(), To: step.To.String(),
			})
		case *model.MoveReplica:
			transitions = append(transitions, realkafka.Transition{
				Kind: "replica", Subject: step.Replica.String(), From: step.From.String(), To: step.To.String(),
			})
		}
	}
	return transitions
}

func checkEventsHaveCommonFields(t *testing.T, watchOutput string) {
	t.Helper()
	for line := range strings.Lines(watchOutput) {
		var event struct {
			Type, What *string
			At, Zxid   *int64
		}
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			t.Errorf("decoding %q: %v", line, err)
		} else if event.Type == nil || event.What == nil || event.At == nil || event.Zxid == nil {
			t.Errorf("got the event %q, want the fields type, what, at and zxid", line)
		}
	}
}

// A failingWriter accepts its first output, and returns err after that.
type failingWriter struct {
	err     error
	written int
}

func (w *failingWriter) Write(p []byte) (int, error) {
	if w.written > 0 {
		return 0, w.err
	}
	w.written += len(p)
	return len(p), nil
}

func TestWatchExitsWhenOutputFails(t *testing.T) {
	addr := serveTree(t, offlinePartitionTree)
	tests := []struct {
		name       string
		writeErr   error
		wantCode   int
		wantStderr string
	}{
		{"closed pipe", syscall.EPIPE, clitest.ExitOK, ""},
		{"other error", errors.New("the disk is full"), clitest.ExitError, "the disk is full"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
			defer cancel()
			stdout := &failingWriter{err: tt.writeErr}
			var stderr strings.Builder

			code := clitest.Execute(ctx, []string{"watch", "--zookeeper", addr}, strings.NewReader(""), stdout, &stderr)

			if ctx.Err() != nil {
				t.Error("watch kept running until the test interrupted it")
			}
			checkStderr(t, clitest.Output{Code: code, Err: stderr.String()}, tt.wantCode, tt.wantStderr)
		})
	}
}

func TestWatchRequiresCluster(t *testing.T) {
	checkStderr(t, runKstate(t, "watch"), clitest.ExitUsage, "which cluster?")
}
