package story

import (
	"maps"
	"slices"
	"testing"

	"kstate/internal/app"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// An Index reads the frames of a controller, and tells the dashboard how far a deletion or an election
// has got. These tests step a simulated cluster's controller, and check what it reports along the way.
// The cluster's topic orders has three partitions, each with a replica on all three brokers.

// withHistory keeps the checkpoints that a forecast starts from.
func withHistory(o *app.LabOptions) { o.Time.HistoryBytes = 64 << 20 }

// A phaseStepper takes a paused controller through its work one phase at a time. A phase is a group of
// state transitions, with their writes and requests.
type phaseStepper struct {
	cluster *labtest.Lab
	index   Index
	frame   frame.Frame // the latest
	taken   []takenPhase
}

// A takenPhase is a phase as it was forecast, and as it then happened.
type takenPhase struct{ forecast, actual Phase }

// startStepping pauses the controller, sends the command, and waits until there is a step to take.
func startStepping(cluster *labtest.Lab, cmd command.Command) *phaseStepper {
	s := &phaseStepper{cluster: cluster}
	s.show(cluster.AwaitSettled())

	cluster.Pause()
	cluster.Session().Submit(command.WithoutReply(cmd))
	s.show(cluster.AwaitPendingStep())
	return s
}

func (s *phaseStepper) show(f frame.Frame) {
	s.frame = f
	s.index.Update(&s.frame)
}

// advance takes the next phase. If the controller is waiting for a broker's response, it only waits for that.
func (s *phaseStepper) advance() {
	if s.frame.PendingStep == nil {
		s.show(s.cluster.AwaitPendingStep())
		return
	}

	forecast := s.forecastPhase()
	s.show(s.cluster.Step(model.PhaseGrain))
	s.taken = append(s.taken, takenPhase{forecast: forecast, actual: s.lastPhase()})
}

// checkForecasts checks that each phase made the transitions that were forecast for it, if any.
func checkForecasts(t *testing.T, phases []takenPhase) {
	t.Helper()
	for _, phase := range phases {
		got, want := phase.actual, phase.forecast

		// FirstMember is a phase's first transition. All the others lead to the same state.
		gotState, wantState := got.FirstMember.To, want.FirstMember.To
		if want.Count > 0 && (got.Count != want.Count || gotState != wantState) {
			t.Errorf("got %d transitions to %v, want the forecast's %d to %v", got.Count, gotState, want.Count, wantState)
		}
	}
}

// forecastPhase predicts the next phase. Around returns the phases just before and just after a frame.
func (s *phaseStepper) forecastPhase() Phase {
	znodes := s.cluster.Cluster().Store().Znodes()
	s.frame.Forecast = debugger.Forecast(&s.frame, model.PhaseGrain, &znodes)
	_, next := s.index.Cluster.Around(&s.frame)
	return next
}

func (s *phaseStepper) lastPhase() Phase {
	last, _ := s.index.Cluster.Around(&s.frame)
	return last
}

// A deletionReport is what the Index says about a deletion at one pause.
type deletionReport struct {
	stage          DeletionStage
	followedTopic  string
	deleted, total int // replicas
}

// stepThroughDeletion steps until topic is deleted. It returns a report for each pause since the deletion began.
func (s *phaseStepper) stepThroughDeletion(topic string) []deletionReport {
	var reports []deletionReport
	for {
		if deletion, hasBegun := s.index.Deletion(&s.frame, topic); hasBegun {
			report := deletionReport{stage: deletion.Stage, followedTopic: s.index.Topic()}
			report.deleted, report.total = deletion.Progress()
			reports = append(reports, report)
			if report.stage == Deleted {
				return reports
			}
		}
		s.advance()
	}
}

func TestDeletionGoesThroughItsStages(t *testing.T) {
	t.Parallel()
	cluster := labtest.Start(t, lab.Options{Brokers: 3}, withHistory)
	cluster.AwaitDefaultTopics()

	s := startStepping(cluster, command.DeleteTopic{Topic: "orders"})
	reports := s.stepThroughDeletion("orders")

	checkForecasts(t, s.taken)
	var stages []DeletionStage
	for _, r := range reports {
		stages = append(stages, r.stage)
		if r.followedTopic != "orders" {
			t.Errorf("at stage %v: followed topic = %q, want orders", r.stage, r.followedTopic)
		}
		if r.stage == RemovesZnodes && (r.deleted != 9 || r.total != 9) {
			t.Errorf("got %d of %d replicas deleted when the znodes are removed, want 9 of 9", r.deleted, r.total)
		}
	}
	want := []DeletionStage{Queued, RemovesPartitions, DeletesReplicas, RemovesZnodes, Deleted}
	if got := slices.Compact(stages); !slices.Equal(got, want) {
		t.Errorf("got stages %v, want %v", got, want)
	}
}

// An electionReport is what the Index says about an election at one pause.
type electionReport struct {
	stage         ElectionStage
	partitions    int
	changesLeader bool
	gains         map[int32]int // leaderships, by broker
	storedLeader  int32         // not from the Index, but from ZooKeeper
}

// stepThroughPreferredElection steps until the brokers are notified of tp's new leader. It returns a report
// for each pause since the election began.
func (s *phaseStepper) stepThroughPreferredElection(tp model.TopicPartition) []electionReport {
	var reports []electionReport
	for {
		if election := s.index.Election(&s.frame); election != nil && election.Strategy == model.PreferredStrategy {
			report := electionReport{
				stage:         election.Stage(&s.frame),
				partitions:    election.Count(),
				changesLeader: election.Selected.Effect == model.ChangesLeader,
				gains:         maps.Clone(election.Gains),
				storedLeader:  s.cluster.State(tp).Leader,
			}
			reports = append(reports, report)
			if report.stage == BrokersNotified {
				return reports
			}
		}
		s.advance()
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
	cluster.Await("broker 3 is in sync", func(f *frame.Frame) bool { return !f.View.Partition(tp).IsUnderReplicated() })

	elect := command.RunElection{Strategy: model.PreferredStrategy, Scope: model.Scope{Subject: model.PartitionAsSubject(tp)}}
	s := startStepping(cluster, elect)
	reports := s.stepThroughPreferredElection(tp)

	checkForecasts(t, s.taken)
	storedLeader := map[ElectionStage]int32{}
	for _, r := range reports {
		storedLeader[r.stage] = r.storedLeader
		if r.partitions != 1 {
			t.Errorf("at stage %v: election has %d partitions, want 1", r.stage, r.partitions)
		}
		if !r.changesLeader {
			t.Errorf("at stage %v: election's effect is not a change of leader, want it to be", r.stage)
		}
		if r.gains[3] != 1 || r.gains[1] != -1 {
			t.Errorf("at stage %v: leaderships gained = %v, want +1 for broker 3 and -1 for broker 1", r.stage, r.gains)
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
	isBlocked := func(f *frame.Frame) bool { return f.View.TopicsIneligibleForDeletion.Has("orders") }

	// Delete orders while broker 3 is down.
	cluster.KillAndExpire(3)
	cluster.Do(command.DeleteTopic{Topic: "orders"})
	cluster.Await("the deletion is blocked", isBlocked)
	var index Index
	shown := cluster.AwaitSettled()
	index.Update(&shown)

	// Start the broker, and take the smallest steps until the deletion resumes.
	cluster.Pause()
	cluster.Session().Submit(command.WithoutReply(command.StartBroker{Broker: 3}))
	for {
		shown = withoutBrokerList(cluster.AwaitPendingStep())
		index.Update(&shown)
		if got := index.Topic(); got != "orders" {
			t.Fatalf("before step %v: followed topic = %q, want orders", shown.PendingStep, got)
		}
		if !isBlocked(&shown) {
			break
		}
		cluster.Step(model.IOGrain)
	}
}

// withoutBrokerList removes from a frame which brokers are registered, so that it doesn't reveal the start
// of a broker before the controller has read that. The frames of a running controller can lag in this way.
func withoutBrokerList(f frame.Frame) frame.Frame {
	f.Pause.Registered = nil
	f.Brokers = nil
	return f
}
