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

// These tests step a simulated cluster's controller, and check what a Following reports along the
// way. The cluster's topic orders has three partitions, each with a replica on all three brokers.

// withHistory keeps the checkpoints that a forecast starts from.
func withHistory(o *app.LabOptions) { o.Time.HistoryBytes = 64 << 20 }

// stepUntil pauses the controller, sends the command, and steps one phase at a time until done
// returns true. It checks that each phase makes the transitions that were forecast for it.
func stepUntil(t *testing.T, cluster *labtest.Lab, command model.Command, done func(*Following, *model.Frame) bool) {
	t.Helper()
	var following Following
	frame := cluster.AwaitSettled()
	following.Update(&frame)

	cluster.Pause()
	cluster.Session().Do(command)
	frame = cluster.AwaitPendingStep()
	for {
		following.Update(&frame)
		if done(&following, &frame) {
			return
		}
		if frame.At == nil { // a broker has yet to respond
			frame = cluster.AwaitPendingStep()
			continue
		}

		znodes := cluster.Cluster().Store().Znodes()
		frame.Forecast = debugger.Forecast(&frame, model.EffectGrain, &znodes)
		_, forecast := following.Cluster.Around(&frame)

		frame = cluster.Step(model.EffectGrain)
		following.Update(&frame)
		taken, _ := following.Cluster.Around(&frame)

		if forecast.Count == 0 {
			continue
		}
		if taken.Count != forecast.Count || taken.FirstMember.To != forecast.FirstMember.To {
			t.Fatalf("got %d transitions to %v, want the forecast's %d to %v",
				taken.Count, taken.FirstMember.To, forecast.Count, forecast.FirstMember.To)
		}
	}
}

func TestDeletionGoesThroughItsStages(t *testing.T) {
	t.Parallel()
	cluster := labtest.Start(t, lab.Options{Brokers: 3}, withHistory)
	cluster.AwaitDefaultTopics()

	var stages []Stage
	stepUntil(t, cluster, model.DeleteTopic{Topic: "orders"}, func(following *Following, frame *model.Frame) bool {
		deletion, ok := following.Deletion(frame, "orders")
		if !ok {
			return false
		}
		if got := following.Topic(); got != "orders" {
			t.Fatalf("followed topic = %q, want orders", got)
		}
		deleted, total := deletion.Progress()
		if deletion.Stage == RemovesZnodes && (deleted != 9 || total != 9) {
			t.Errorf("got %d of %d replicas deleted when the znodes are removed, want 9 of 9", deleted, total)
		}

		stages = append(stages, deletion.Stage)
		return deletion.Stage == Deleted
	})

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
	stepUntil(t, cluster, elect, func(following *Following, frame *model.Frame) bool {
		election := following.Election(frame)
		if election == nil || election.Strategy != model.PreferredStrategy {
			return false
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

		stage := election.Stage(frame)
		storedLeader[stage] = cluster.State(tp).Leader
		return stage == BrokersNotified
	})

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
	frame = cluster.AwaitPendingStep()
	for isBlocked(&frame) {
		// A running controller's frame may not know of the start yet.
		frame = cluster.AwaitPendingStep()
		frame.Registered = nil
		frame.Brokers = nil

		following.Update(&frame)
		if got := following.Topic(); got != "orders" {
			t.Fatalf("before step %v: followed topic = %q, want orders", frame.At, got)
		}
		cluster.Step(model.IOGrain)
	}
}
