package sim

import (
	"slices"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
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

// Plants lists the bugs that can be planted.
var Plants = []Plant{FenceSkipped, DeadMemberKept, MarkerFirst, StartedWithoutOffline, BadVersionIgnored}

// alterWrite returns the fenced write that ZooKeeper should execute in place of op. For MarkerFirst,
// it keeps op but deletes the topic's marker beforehand.
func (p Plant) alterWrite(c *zkCall, op *model.Op) *model.Op {
	s := c.session.s
	ref := znode.ParsePath(op.Path)
	switch {
	case p == DeadMemberKept && ref.Kind == znode.PartitionStateKind && op.Kind == model.OpSet:
		return withOldISRMembers(s, ref.TopicPartition(), op)
	case p == MarkerFirst && c.call.Purpose == "delete" && ref.Topic != "":
		s.store.Multi(c.session.id, []server.Op{
			server.Check(znode.ControllerEpochPath, c.call.Epoch),
			server.Delete(znode.DeleteTopicPath(ref.Topic), server.AnyVersion),
		})
	}
	return op
}

// withOldISRMembers returns a copy of a write to tp's state znode that removes nobody from the ISR.
// It returns op itself if the write doesn't change the leader epoch.
func withOldISRMembers(s *Sim, tp model.TopicPartition, op *model.Op) *model.Op {
	old, _, exists := s.partitionState(tp)
	state, present, err := znode.DecodePartitionState(op.Path, op.Data)
	if !exists || !present || err != nil || state.LeaderEpoch == old.LeaderEpoch {
		return op
	}

	for _, member := range old.ISR {
		if !slices.Contains(state.ISR, member) {
			state.ISR = append(slices.Clone(state.ISR), member)
		}
	}
	altered := *op
	altered.Data = znode.EncodePartitionState(state)
	return &altered
}

// alterResult returns the result that the controller should see for op.
func (p Plant) alterResult(s *Sim, op *model.Op, result model.OpResult) model.OpResult {
	if p != BadVersionIgnored || op.Kind != model.OpSet || result.Code != model.CodeBadVersion {
		return result
	}

	stat, _ := s.store.Exists(op.Path)
	success := model.OpResult{Stat: stat.Stat}
	success.Stat.Version = op.Version + 1
	return success
}

// alterRequest returns the request that a broker should get in place of request, or nil for none.
func (p Plant) alterRequest(request model.ControlRequest) model.ControlRequest {
	stop, ok := request.(*model.StopReplicaRequest)
	if p != StartedWithoutOffline || !ok {
		return request
	}

	altered := *stop
	altered.Entries = nil
	for _, e := range stop.Entries {
		stopsBeforeDeletion := !e.Delete && e.LeaderEpoch == model.EpochDuringDelete
		if !stopsBeforeDeletion {
			altered.Entries = append(altered.Entries, e)
		}
	}
	if len(altered.Entries) == 0 {
		return nil
	}
	return &altered
}
