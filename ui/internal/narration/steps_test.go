package narration

import (
	"testing"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/ui/internal/story"
)

// This file lets tests describe a paused controller without running one. A test lists the steps
// that the controller has taken and those that lie ahead:
//
//	taken := steps{cleanElection}
//	ahead := steps{writeState, partitionOnline}
//	narrator := newPausedNarrator(model.PhaseGrain, taken, ahead)
//
// The steps involve broker 1 and two topics: orders, which is queued for deletion, and clicks,
// which is not.

type steps = []model.Step

var (
	orders0 = model.TP("orders", 0)
	clicks0 = model.TP("clicks", 0)
	clicks1 = model.TP("clicks", 1)
)

// Steps that delete orders-0.
var (
	removePartition = movePartition(orders0, model.OfflinePartition, model.NonExistentPartition)
	startDeletion   = moveReplica(orders0, model.OfflineReplica, model.ReplicaDeletionStarted)
)

// Steps that act on clicks-0.
var (
	replicaOffline   = moveReplica(clicks0, model.OnlineReplica, model.OfflineReplica)
	partitionOffline = movePartition(clicks0, model.OnlinePartition, model.OfflinePartition)
	partitionOnline  = movePartition(clicks0, model.OfflinePartition, model.OnlinePartition)
	cleanElection    = elect(clicks0, 1)
	uncleanElection  = electUncleanly(clicks0)
	writeState       = zkCall(model.OpSet, znode.TopicPartitionStatePath(clicks0))
)

// Steps that involve no partition.
var (
	beginBrokerChange = beginEvent(&model.BrokerChange{})
	sendMetadata      = &model.Send{Broker: 1, Request: &model.UpdateMetadataRequest{}}
	logLine           = &model.Log{Text: "done"} // has no effect, so it serves as a filler
)

func beginEvent(event model.Event) model.Step {
	return &model.Begin{Event: model.QueuedEvent{Event: event}}
}

func zkCall(kind model.OpKind, path string) *model.Call {
	return &model.Call{Ops: []model.Op{{Kind: kind, Path: path}}}
}

// sendStop sends StopReplica with delete=false for partition 0 of the topic.
func sendStop(topic string) model.Step {
	return sendStopReplica(model.StopReplicaEntry{TopicPartition: model.TP(topic, 0)})
}

// sendDelete sends StopReplica with delete=true for partition 0 of the topic.
func sendDelete(topic string) model.Step {
	return sendStopReplica(model.StopReplicaEntry{TopicPartition: model.TP(topic, 0), Delete: true})
}

func sendStopReplica(entry model.StopReplicaEntry) model.Step {
	return &model.Send{Broker: 1, Request: &model.StopReplicaRequest{Entries: []model.StopReplicaEntry{entry}}}
}

func movePartition(tp model.TopicPartition, from, to model.PartitionState) model.Step {
	return &model.MovePartition{TopicPartition: tp, From: from, To: to}
}

func moveReplica(tp model.TopicPartition, from, to model.ReplicaState) model.Step {
	return &model.MoveReplica{Replica: model.Replica{TopicPartition: tp, Broker: 1}, From: from, To: to}
}

// elect returns the decision of an election for an offline partition. The leader may be model.NoLeader.
func elect(tp model.TopicPartition, leader int32) *model.Elect {
	step := &model.Elect{TopicPartition: tp, Verdict: model.Verdict{Strategy: model.OfflineStrategy, Leader: leader}}
	if leader != model.NoLeader {
		step.Verdict.New = &model.LeaderAndIsr{Leader: leader, ISR: []int32{leader}, LeaderEpoch: 5}
	}
	return step
}

func electUncleanly(tp model.TopicPartition) *model.Elect {
	step := elect(tp, 1)
	step.Verdict.Unclean = true
	return step
}

// newPausedNarrator returns the narrator of a simulated controller that is paused before ahead[0].
// If ahead has more than one step, it also serves as the forecast. Otherwise there is no forecast.
func newPausedNarrator(stepSize model.Grain, taken, ahead steps) *Narrator {
	cluster := model.NewCluster()
	cluster.QueueTopicDeletion("orders")

	h := history.New(0)
	h.Append(history.Record{EventSeq: 1, Step: logLine}) // no real history begins with an effect
	for _, step := range taken {
		h.Append(history.Record{EventSeq: 1, Step: step})
	}

	f := &frame.Frame{
		Mode:        frame.LabMode,
		Run:         frame.Paused,
		View:        cluster.Freeze(),
		History:     h.Snapshot(),
		PendingStep: ahead[0],
	}
	f.LastReplicaEdge = f.History.LastReplicaEdge(f.NextRecord())
	if len(ahead) > 1 {
		f.Forecast = &frame.Forecast{}
		beginsPhase := f.History.PhaseTracker()
		for _, step := range ahead {
			record := history.Record{EventSeq: 1, Step: step}
			record.BeginsPhase = beginsPhase(&record)
			f.Forecast.Records = append(f.Forecast.Records, record)
		}
	}

	index := &story.Index{}
	index.Update(f)
	return &Narrator{Frame: f, Index: index, Pace: &Pace{Held: true}, StepSize: stepSize, Cache: &StepCache{}}
}

func checkText(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
