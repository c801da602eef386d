package story

import (
	"slices"
	"testing"

	"kstate/internal/app"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

// A Following reads the frames of a controller, and tells the dashboard how far a deletion or an election
// has got. These tests step a simulated cluster's controller, and check what it reports along the way.
// The cluster's topic orders has three partitions, each with a replica on all three brokers.

// withHistory keeps the checkpoints that a forecast starts from.
func withHistory(o *app.LabOptions) { o.Time.HistoryBytes = 64 << 20 }

// A phaseStepper takes a paused controller through its work one phase at a time. A phase is a group of
// state transitions, with their writes and requests.
type phaseStepper struct {
	cluster   *labtest.Lab
	following Following
	frame     model.Frame // the latest
}

// startStepping pauses the controller, sends the command, and waits until there is a step to take.
func startStepping(cluster *labtest.Lab, command model.Command) *phaseStepper {
	s := &phaseStepper{cluster: cluster}
	s.show(cluster.AwaitSettled())

	cluster.Pause()
	cluster.Session().Do(command)
	s.show(cluster.AwaitPendingStep())
	return s
}

func (s *phaseStepper) show(frame model.Frame) {
	s.frame = frame
	s.following.Update(&s.frame)
}

// advance takes the next phase, and stops the test unless it makes the transitions that were forecast.
// If the controller is waiting for a broker's response, it only waits for that.
func (s *phaseStepper) advance(t *testing.T) {
	t.Helper()
	if s.frame.At == nil {
		s.show(s.cluster.AwaitPendingStep())
		return
	}

	want := s.forecastPhase()
	s.show(s.cluster.Step(model.EffectGrain))
	got := s.lastPhase()

	// All transitions of a phase lead to the same state.
	gotState, wantState := got.FirstMember.To, want.FirstMember.To
	if want.Count > 0 && (got.Count != want.Count || gotState != wantState) {
		t.Fatalf("got %d transitions to %v, want the forecast's %d to %v", got.Count, gotState, want.Count, wantState)
	}
}

func (s *phaseStepper) forecastPhase() Phase {
	znodes := s.cluster.Cluster().Store().Znodes()
	s.frame.Forecast = debugger.Forecast(&s.frame, model.EffectGrain, &znodes)
	_, next := s.following.Cluster.Around(&s.frame)
	return next
}

func (s *phaseStepper) lastPhase() Phase {
	last, _ := s.following.Cluster.Around(&s.frame)
	return last
}

func TestDeletionGoesThroughItsStages(t *testing.T) {
	t.Parallel()
	cluster := labtest.Start(t, lab.Options{Brokers: 3}, withHistory)
	cluster.AwaitDefaultTopics()

	s := startStepping(cluster, model.DeleteTopic{Topic: "orders"})
	var stages []Stage
	for ; ; s.advance(t) {
		deletion, hasBegun := s.following.Deletion(&s.frame, "orders")
		if !hasBegun {
			continue
		}
		stages = append(stages, deletion.Stage)

		if got := s.following.Topic(); got != "orders" {
			t.Fatalf("followed topic = %q, want orders", got)
		}
		deleted, total := deletion.Progress()
		if deletion.Stage == RemovesZnodes && (deleted != 9 || total != 9) {
			t.Errorf("got %d of %d replicas deleted when the znodes are removed, want 9 of 9", deleted, total)
		}
		if deletion.Stage == Deleted {
			break
		}
	}

	want := []Stage{Queued, RemovesPartitions, DeletesReplicas, RemovesZnodes, Deleted}
	if got := slices.Compact(stages); !slices.Equal(got, want) {
		t.Errorf("got stages %v, want %v", got, want)
	}
}

func TestPreferredElectionIsChosenBeforeItIsWritten(t *testing.T) {
	t.Parallel()
	cluster := labtest.Start(t, lab.Options{Brokers: 3}, withHistory)
	cluster.AwaitDefaultTopics()

	// Restart broker 3, the preferred leader of orders-2, so that broker 1 takes over.
	tp := model.TP("orders", 2)
	cluster.KillAndExpire(3)
	cluster.RestartBroker(3)
	cluster.Await("broker 3 is in sync", func(f *model.Frame) bool { return !f.View.Partition(tp).IsUnderReplicated() })

	// Step through a preferred election, and record the leader in ZooKeeper at each stage.
	elect := model.RunElection{Strategy: model.PreferredStrategy, Scope: model.Scope{Subject: model.PartitionAsSubject(tp)}}
	storedLeader := map[ElectionStage]int32{}
	for s := startStepping(cluster, elect); ; s.advance(t) {
		election := s.following.Election(&s.frame)
		if election == nil || election.Strategy != model.PreferredStrategy {
			continue // it has not begun
		}
		if got := election.Count(); got != 1 {
			t.Fatalf("election has %d partitions, want 1", got)
		}
		if got := election.Selected.Effect; got != model.ChangesLeader {
			t.Fatalf("election's effect = %v, want %v", got, model.ChangesLeader)
		}
		if gains := election.Gains; gains[3] != 1 || gains[1] != -1 {
			t.Fatalf("leaderships gained = %v, want +1 for broker 3 and -1 for broker 1", gains)
		}

		stage := election.Stage(&s.frame)
		storedLeader[stage] = cluster.State(tp).Leader
		if stage == BrokersNotified {
			break
		}
	}

	if got := storedLeader[Chosen]; got != 1 {
		t.Errorf("leader in ZooKeeper at stage Chosen = %d, want 1", got)
	}
	if got := storedLeader[BrokersNotified]; got != 3 {
		t.Errorf("leader in ZooKeeper at stage BrokersNotified = %d, want 3", got)
	}
}

func TestBlockedDeletionStaysFollowedWhileBrokerReturns(t *testing.T) {
	t.Parallel()
	cluster := labtest.Start(t, lab.Options{Brokers: 3})
	cluster.AwaitDefaultTopics()
	isBlocked := func(f *model.Frame) bool { return f.View.TopicsIneligibleForDeletion.Has("orders") }

	// Delete orders while broker 3 is down.
	cluster.KillAndExpire(3)
	cluster.Do(model.DeleteTopic{Topic: "orders"})
	cluster.Await("the deletion is blocked", isBlocked)
	var following Following
	frame := cluster.AwaitSettled()
	following.Update(&frame)

	// Start the broker, and take the smallest steps until the deletion resumes.
	cluster.Pause()
	cluster.Session().Do(model.StartBroker{Broker: 3})
	for {
		frame = withoutBrokerList(cluster.AwaitPendingStep())
		following.Update(&frame)
		if got := following.Topic(); got != "orders" {
			t.Fatalf("before step %v: followed topic = %q, want orders", frame.At, got)
		}
		if !isBlocked(&frame) {
			break
		}
		cluster.Step(model.IOGrain)
	}
}

// withoutBrokerList removes from a frame which brokers are registered, so that it doesn't reveal the start
// of a broker before the controller has read that. The frames of a running controller can lag in this way.
func withoutBrokerList(frame model.Frame) model.Frame {
	frame.Registered = nil
	frame.Brokers = nil
	return frame
}
