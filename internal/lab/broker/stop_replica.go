package broker

import (
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A stopEntry is one partition's entry in a StopReplica request.
type stopEntry struct {
	tp     model.TopicPartition
	epoch  int32 // the leader epoch; model.NoEpoch below version 3
	delete bool
}

// stopReplica handles a StopReplica request. The response to a stale request lists no partitions.
//
// Kafka: KafkaApis.handleStopReplicaRequest, ReplicaManager.stopReplicas.
func (r *Replicas) stopReplica(now time.Time, req *kmsg.StopReplicaRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.StopReplicaResponse)
	resp.ErrorCode = r.acceptEpochs(req.BrokerEpoch, req.ControllerEpoch)
	if resp.ErrorCode != codeNone {
		return resp
	}

	for _, e := range stopEntries(req) {
		result := kmsg.NewStopReplicaResponsePartition()
		result.Topic = e.tp.Topic
		result.Partition = e.tp.Partition
		result.ErrorCode = r.stopPartition(now, e)
		resp.Partitions = append(resp.Partitions, result)
	}
	return resp
}

// stopEntries returns the partitions of a request, whose layout depends on its version.
func stopEntries(req *kmsg.StopReplicaRequest) []stopEntry {
	var entries []stopEntry
	for _, t := range req.Topics {
		switch {
		case req.Version == 0:
			tp := model.TP(t.Topic, t.Partition)
			entries = append(entries, stopEntry{tp: tp, epoch: model.NoEpoch, delete: req.DeletePartitions})
		case req.Version < 3:
			for _, number := range t.Partitions {
				tp := model.TP(t.Topic, number)
				entries = append(entries, stopEntry{tp: tp, epoch: model.NoEpoch, delete: req.DeletePartitions})
			}
		default:
			for _, p := range t.PartitionStates {
				tp := model.TP(t.Topic, p.Partition)
				entries = append(entries, stopEntry{tp: tp, epoch: p.LeaderEpoch, delete: p.Delete})
			}
		}
	}
	return entries
}

// stopPartition stops a replica from fetching, and deletes it if the entry says so. It returns the
// entry's error code.
func (r *Replicas) stopPartition(now time.Time, e stopEntry) int16 {
	if p := r.partitions[e.tp]; p != nil {
		if p.offline {
			return codeKafkaStorageError
		}
		hasEpoch := e.epoch != model.EpochDuringDelete && e.epoch != model.NoEpoch
		if hasEpoch && e.epoch < p.leaderEpoch {
			return codeFencedLeaderEpoch
		}
		p.fetching = false
		r.Touch(e.tp)
	}
	if !e.delete {
		return codeNone
	}

	// Even a replica that is not hosted may have a log, if it was deleted while the broker was down.
	delete(r.partitions, e.tp)
	purgeAt := now.Add(r.deleteDelay)
	if found := r.disk.remove(e.tp, purgeAt); found {
		r.purgeTimes = append(r.purgeTimes, purgeAt)
	}
	return codeNone
}
