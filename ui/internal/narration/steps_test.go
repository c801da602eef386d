package narration

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/story"
)

type steps = []model.Step

var (
	orders0 = model.TP("orders", 0) // its topic is being deleted
	clicks0 = model.TP("clicks", 0)
	clicks1 = model.TP("clicks", 1)

	beginBrokerChange = begin(&model.BrokerChange{})
	startDeletion     = moveReplica(orders0, model.OfflineReplica, model.ReplicaDeletionStarted)
	stopReplica       = moveReplica(clicks0, model.OnlineReplica, model.OfflineReplica)
	goOffline         = movePartition(clicks0, model.OnlinePartition, model.OfflinePartition)
	goOnline          = movePartition(clicks0, model.OfflinePartition, model.OnlinePartition)
	removePartition   = movePartition(orders0, model.OfflinePartition, model.NonExistentPartition)
	clean             = elect(clicks0, 1)
	unclean           = electUncleanly(clicks0)
	write             = call(model.OpSet, model.TopicPartitionStatePath(clicks0))
	tell              = &model.Send{Broker: 1, Request: &model.UpdateMetadataRequest{}}
	logLine           = &model.Log{Text: "done"}
)

func begin(e model.Event) model.Step { return &model.Begin{Event: model.QueuedEvent{Event: e}} }

func call(kind model.OpKind, path string) *model.Call {
	return &model.Call{Ops: []model.Op{{Kind: kind, Path: path}}}
}

func stop(topic string, deletes bool) model.Step {
	entry := model.StopReplicaEntry{TopicPartition: model.TP(topic, 0), Delete: deletes}
	return &model.Send{Broker: 1, Request: &model.StopReplicaRequest{Entries: []model.StopReplicaEntry{entry}}}
}

func movePartition(tp model.TopicPartition, from, to model.PartitionState) model.Step {
	return &model.MovePartition{TopicPartition: tp, From: from, To: to}
}

func moveReplica(tp model.TopicPartition, from, to model.ReplicaState) model.Step {
	return &model.MoveReplica{Replica: model.Replica{TopicPartition: tp, Broker: 1}, From: from, To: to}
}

func elect(tp model.TopicPartition, leader int32) *model.Elect {
	e := &model.Elect{TopicPartition: tp, Verdict: model.Verdict{Strategy: model.OfflineStrategy, Leader: leader}}
	if leader != model.NoLeader {
		e.Verdict.New = &model.LeaderAndIsr{Leader: leader, ISR: []int32{leader}, LeaderEpoch: 5}
	}
	return e
}

func electUncleanly(tp model.TopicPartition) *model.Elect {
	e := elect(tp, 1)
	e.Verdict.Unclean = true
	return e
}

// pausedBefore returns the narrator of a lab that deletes the topic orders, and has taken some steps. The frame has a
// forecast if the held step is followed by others.
func pausedBefore(size model.Grain, taken, ahead steps) *Narrator {
	cluster := model.NewCluster()
	cluster.QueueTopicDeletion("orders")
	history := model.NewHistory(0)
	history.Append(model.Record{EventSeq: 1, Step: logLine}) // no history begins with an effect
	for _, step := range taken {
		history.Append(model.Record{EventSeq: 1, Step: step})
	}
	f := &model.Frame{Mode: model.LabMode, Run: model.Paused, View: cluster.Freeze(), History: history.Snapshot(), At: ahead[0]}
	f.Edges = f.History.Edges(f.Moment())
	if len(ahead) > 1 {
		f.Forecast = &model.Forecast{}
		beginsPhase := f.History.PhaseTracker()
		for _, step := range ahead {
			r := model.Record{EventSeq: 1, Step: step}
			r.BeginsPhase = beginsPhase(&r)
			f.Forecast.Records = append(f.Forecast.Records, r)
		}
	}
	n := &Narrator{Frame: f, Following: &story.Following{}, Pace: &Pace{Held: true}, StepSize: size, Cache: &StepCache{}}
	n.Following.Update(f)
	return n
}

func expect(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
