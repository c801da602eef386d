package story

import (
	"slices"
	"testing"

	"kstate/internal/app"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/ui/internal/graph"
)

// withHistory keeps the checkpoints that a forecast starts from.
func withHistory(o *app.LabOptions) { o.Time.HistoryBytes = 64 << 20 }

// stepThrough gives a command to a paused lab, and takes one phase after the other until done is true. Each phase
// must move as many members to the same state as was announced before it.
func stepThrough(t *testing.T, d *labtest.Lab, c model.Command, done func(*Following, *model.Frame) bool) {
	t.Helper()
	var w Following
	f := d.Settled()
	w.Update(&f)
	d.Pause()
	d.Session().Do(c)
	for f = d.Held(); ; {
		w.Update(&f)
		if done(&w, &f) {
			return
		}
		if f.At == nil { // a broker has yet to answer
			f = d.Held()
			continue
		}
		f.Forecast = debugger.Forecast(&f, model.EffectGrain, new(d.Cluster().Store().Znodes()))
		_, announced := w.Cluster.Around(&f)
		f = d.Step(model.EffectGrain)
		w.Update(&f)
		taken, _ := w.Cluster.Around(&f)
		if announced.Count > 0 && (taken.Count != announced.Count || taken.FirstMember.To != announced.FirstMember.To) {
			t.Fatalf("%d to %v were announced, and %d went to %v", announced.Count, announced.FirstMember.To, taken.Count, taken.FirstMember.To)
		}
	}
}

func TestADeletionGoesThroughItsStages(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3}, withHistory)
	d.Up()
	var stages []Stage
	stepThrough(t, d, model.DeleteTopic{Topic: "orders"}, func(w *Following, f *model.Frame) bool {
		x, ok := w.Deletion(f, "orders")
		if !ok {
			return false
		}
		if w.Topic() != "orders" {
			t.Fatalf("%q is followed", w.Topic())
		}
		if deleted, all := x.Progress(); x.Stage == RemovesZnodes && (deleted != 9 || all != 9) {
			t.Errorf("%d of %d replicas are deleted when the znodes go", deleted, all)
		}
		stages = slices.Compact(append(stages, x.Stage))
		return x.Stage == Deleted
	})
	if want := []Stage{Queued, RemovesPartitions, DeletesReplicas, RemovesZnodes, Deleted}; !slices.Equal(stages, want) {
		t.Errorf("the stages were %v, want %v", stages, want)
	}
}

func TestAPreferredElectionIsChosenBeforeItIsWritten(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3}, withHistory)
	d.Up()
	d.Cut(3)
	d.Back(3)
	tp := model.TP("orders", 2)
	d.Await("broker 3 is in sync", func(f *model.Frame) bool { return !f.View.Partition(tp).IsUnderReplicated() })
	command := model.RunElection{Strategy: model.PreferredStrategy, Scope: model.Scope{Subject: model.PartitionAsSubject(tp)}}
	leaders := map[ElectionStage]int32{}
	stepThrough(t, d, command, func(w *Following, f *model.Frame) bool {
		e := w.Election(f)
		if e == nil || e.Strategy != model.PreferredStrategy {
			return false
		}
		if e.Count() != 1 || e.Selected.Effect != model.ChangesLeader || e.Gains[3] != 1 || e.Gains[1] != -1 {
			t.Fatalf("the election is %+v", e)
		}
		leaders[e.Stage(f)] = d.State(tp).Leader
		return e.Stage(f) == BrokersNotified
	})
	if leaders[Chosen] != 1 || leaders[BrokersNotified] != 3 {
		t.Errorf("the leaders in ZooKeeper, by stage: %v", leaders)
	}
}

func TestUndoTakesMembersBack(t *testing.T) {
	online, offline := graph.OfReplicas(model.OnlineReplica), graph.OfReplicas(model.OfflineReplica)
	var c Census
	c.Add(offline, 5)
	c.Add(graph.OfPartitions(model.OnlinePartition), 7)
	c.Undo(EdgeCount{graph.Edge{From: online, To: offline}, 2})
	if n, total := c.Count(online); n != 2 || total != 5 {
		t.Errorf("%d of %d replicas are online", n, total)
	}
}

func TestABlockedDeletionStaysFollowedWhileItsBrokerReturns(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	d.Cut(3)
	var w Following
	d.Do(model.DeleteTopic{Topic: "orders"})
	d.Await("the deletion is blocked", func(f *model.Frame) bool { return f.View.TopicsIneligibleForDeletion.Has("orders") })
	f := d.Settled()
	w.Update(&f)
	d.Pause()
	d.Session().Do(model.StartBroker{Broker: 3})
	for f = d.Held(); f.View.TopicsIneligibleForDeletion.Has("orders"); d.Step(model.IOGrain) {
		f = d.Held()
		f.Registered, f.Brokers = nil, nil // a running controller's frame may not know of the start yet
		if w.Update(&f); w.Topic() != "orders" {
			t.Fatalf("before %v, %q is followed", f.At, w.Topic())
		}
	}
}

func TestAWriteOfAnAssignmentIsTheStageOfReordering(t *testing.T) {
	reorder := &model.Call{Intent: &model.Intent{Is: &model.ReplicaAssignment{Replicas: []int32{2, 1}}}}
	r := &Request{Kind: MovesLeaders}
	if got := r.taskOf(&Phase{Effect: reorder}); got != Reorders {
		t.Errorf("its stage is %d", got)
	}
}

func TestAChangeOfISRsNamesTheBrokersThatGoTheSameWay(t *testing.T) {
	changes := []model.ISRChange{{Broker: 3, Left: true}, {Broker: 1}, {Broker: 2, Left: true}}
	r := &Request{Kind: ChangesISRs}
	r.readWrite(&model.Call{Intent: &model.Intent{ISRs: changes}}, 0)
	if !r.LeavesISRs || !slices.Equal(r.Brokers, []int32{2, 3}) {
		t.Errorf("brokers %v leave: %t", r.Brokers, r.LeavesISRs)
	}
}
