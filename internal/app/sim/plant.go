package sim

import (
	"slices"

	"kstate/internal/zk/server"
	"kstate/model"
)

// A Plant is a deliberate bug, used to prove that the simulation detects it. It leaves the engine
// unchanged and instead alters the messages between the engine and its environment.
type Plant string

const (
	NoPlant               Plant = ""
	FenceSkipped          Plant = "fence-skipped"           // writes succeed even if another controller has taken over
	DeadMemberKept        Plant = "dead-isr-member-kept"    // brokers that had to leave an ISR are written back into it
	MarkerFirst           Plant = "marker-before-topic"     // the delete marker is removed before the topic
	StartedWithoutOffline Plant = "started-without-offline" // replicas are told to delete without being told to stop first
	BadVersionIgnored     Plant = "badversion-ignored"      // a write that failed with BADVERSION is reported as successful
)

// Plants lists all of them.
var Plants = []Plant{FenceSkipped, DeadMemberKept, MarkerFirst, StartedWithoutOffline, BadVersionIgnored}

// alterWrite changes a fenced write on its way to ZooKeeper.
func (p Plant) alterWrite(f *zkCall, op *model.Op) *model.Op {
	ref := model.ParsePath(op.Path)
	switch {
	case p == DeadMemberKept && ref.Kind == model.PartitionStateZnode && op.Kind == model.OpSet:
		old, _, ok := f.session.s.partitionState(ref.TopicPartition())
		l, present, err := model.DecodePartitionState(op.Path, op.Data)
		if !ok || !present || err != nil || l.LeaderEpoch == old.LeaderEpoch {
			return op
		}
		for _, b := range old.ISR {
			if !slices.Contains(l.ISR, b) {
				l.ISR = append(slices.Clone(l.ISR), b)
			}
		}
		changed := *op
		changed.Data = model.EncodePartitionState(l)
		return &changed
	case p == MarkerFirst && f.call.Purpose == "delete" && ref.Topic != "":
		path := model.DeleteTopicPath(ref.Topic)
		f.session.s.store.Multi(f.session.id, []server.Op{server.Check(model.ControllerEpochPath, f.call.Epoch), server.Delete(path, -1)})
	}
	return op
}

// alterResult changes ZooKeeper's answer to a write.
func (p Plant) alterResult(s *Sim, op *model.Op, r model.OpResult) model.OpResult {
	if p != BadVersionIgnored || op.Kind != model.OpSet || r.Code != model.CodeBadVersion {
		return r
	}
	stat, _ := s.store.Exists(op.Path)
	r = model.OpResult{Stat: stat.Stat}
	r.Stat.Version = op.Version + 1
	return r
}

// alterRequest changes a request to a broker. It returns nil if nothing must be sent.
func (p Plant) alterRequest(r model.ControlRequest) model.ControlRequest {
	x, ok := r.(*model.StopReplicaRequest)
	if p != StartedWithoutOffline || !ok {
		return r
	}
	changed := *x
	changed.Entries = nil
	for _, e := range x.Entries {
		if e.Delete || e.LeaderEpoch != model.EpochDuringDelete {
			changed.Entries = append(changed.Entries, e)
		}
	}
	if len(changed.Entries) == 0 {
		return nil
	}
	return &changed
}
