package broker

import (
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A stopEntry is one partition's entry in a StopReplica request.
type stopEntry struct {
	tp     model.TopicPartition
	epoch  int32 // NoEpoch below version 3
	delete bool
}

func stopEntries(req *kmsg.StopReplicaRequest) []stopEntry {
	var out []stopEntry
	for _, t := range req.Topics {
		switch {
		case req.Version == 0:
			out = append(out, stopEntry{model.TP(t.Topic, t.Partition), model.NoEpoch, req.DeletePartitions})
		case req.Version < 3:
			for _, p := range t.Partitions {
				out = append(out, stopEntry{model.TP(t.Topic, p), model.NoEpoch, req.DeletePartitions})
			}
		default:
			for _, p := range t.PartitionStates {
				out = append(out, stopEntry{model.TP(t.Topic, p.Partition), p.LeaderEpoch, p.Delete})
			}
		}
	}
	return out
}

// stopReplica ends fetching, and with delete the replica and its log. The answer
// to a stale request names no partition.
// Kafka: KafkaApis.handleStopReplicaRequest, ReplicaManager.stopReplicas.
func (r *Replicas) stopReplica(now time.Time, req *kmsg.StopReplicaRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.StopReplicaResponse)
	if resp.ErrorCode = r.acceptEpochs(req.BrokerEpoch, req.ControllerEpoch); resp.ErrorCode != codeNone {
		return resp
	}
	for _, s := range stopEntries(req) {
		p := kmsg.NewStopReplicaResponsePartition()
		p.Topic, p.Partition, p.ErrorCode = s.tp.Topic, s.tp.Partition, r.stopOne(now, s)
		resp.Partitions = append(resp.Partitions, p)
	}
	return resp
}

// stopOne: a replica that is not hosted may have left files behind (deleted
// while the broker was down); they go too.
func (r *Replicas) stopOne(now time.Time, s stopEntry) int16 {
	p := r.partitions[s.tp]
	if p != nil {
		fenced := s.epoch != model.EpochDuringDelete && s.epoch != model.NoEpoch && s.epoch < p.leaderEpoch
		switch {
		case p.offline:
			return codeKafkaStorageError
		case fenced:
			return codeFencedLeaderEpoch
		}
		p.fetching = false
		r.Touch(s.tp)
	}
	if s.delete {
		delete(r.partitions, s.tp)
		if due := now.Add(r.deleteDelay); r.disk.remove(s.tp, due) {
			r.purgeTimes = append(r.purgeTimes, due)
		}
	}
	return codeNone
}
