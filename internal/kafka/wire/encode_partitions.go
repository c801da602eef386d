package wire

import (
	"fmt"
	"slices"

	"kstate/model"
)

// This file encodes the bodies of LeaderAndIsr and StopReplica requests, and has the helpers that
// UpdateMetadata shares with them. Each method follows Kafka's schema for its message, field by
// field. The variable v is the request's version, and a test of it marks a field that some versions
// lack.

func (w *writer) leaderAndIsr(r *model.LeaderAndIsrRequest) {
	v := r.Version
	const fixedBytes, bytesPerLeader, bytesPerEntry = 64, 40, 80 // estimates
	w.b = make([]byte, 0, fixedBytes+len(r.LiveLeaders)*bytesPerLeader+len(r.Entries)*bytesPerEntry)

	w.int32(r.ControllerID)
	if v >= 7 {
		w.bool(false) // isKRaftController
	}
	w.int32(r.ControllerEpoch)
	if v >= 2 {
		w.int64(r.BrokerEpoch)
	}
	if v >= 5 {
		w.int8(0) // Type: unknown
	}

	entries := sortedByPartition(r.Entries, func(e *model.LeaderAndIsrEntry) *model.TopicPartition { return &e.TopicPartition })
	if v < 2 {
		w.arrayLen(len(entries))
		for i := range entries {
			w.string(entries[i].Topic)
			w.leaderAndIsrEntry(v, &entries[i])
		}
	} else {
		topicOf := func(e *model.LeaderAndIsrEntry) string { return e.Topic }
		writeTopics(w, entries, topicOf, func(partitions []model.LeaderAndIsrEntry) {
			w.string(partitions[0].Topic)
			if v >= 5 {
				w.uuid(partitions[0].TopicID)
			}
			w.arrayLen(len(partitions))
			for i := range partitions {
				w.leaderAndIsrEntry(v, &partitions[i])
			}
			w.endStruct()
		})
	}

	w.arrayLen(len(r.LiveLeaders))
	for _, l := range r.LiveLeaders {
		w.int32(l.ID)
		w.string(l.Host)
		w.int32(l.Port)
		w.endStruct()
	}
	w.endStruct()
}

// leadership writes the fields that begin a partition's entry in LeaderAndIsr and UpdateMetadata.
func (w *writer) leadership(partition int32, l *model.LeaderIsrAndControllerEpoch) {
	w.int32(partition)
	w.int32(l.ControllerEpoch)
	w.int32(l.Leader)
	w.int32(l.LeaderEpoch)
	w.ids(l.ISR)
	w.int32(l.PartitionEpoch)
}

func (w *writer) leaderAndIsrEntry(v int16, e *model.LeaderAndIsrEntry) {
	l, a := e.Leadership, e.Assignment
	if l == nil || a == nil {
		w.fail(fmt.Errorf("%s has no leadership or no assignment", e.TopicPartition))
		return
	}

	w.leadership(e.Partition, l)
	w.ids(a.Replicas)
	if v >= 3 {
		w.ids(a.Adding)
		w.ids(a.Removing)
	}
	if v >= 1 {
		w.bool(e.IsNew)
	}
	if v >= 6 {
		w.int8(int8(e.Recovery))
	}
	w.endStruct()
}

func (w *writer) stopReplica(r *model.StopReplicaRequest) {
	v := r.Version
	const fixedBytes, bytesPerEntry = 64, 24 // estimates
	w.b = make([]byte, 0, fixedBytes+len(r.Entries)*bytesPerEntry)

	w.int32(r.ControllerID)
	if v >= 4 {
		// This flag comes before the controller epoch. kmsg 1.15 has them in the wrong order.
		w.bool(false) // isKRaftController
	}
	w.int32(r.ControllerEpoch)
	if v >= 1 {
		w.int64(r.BrokerEpoch)
	}

	entries := sortedByPartition(r.Entries, func(e *model.StopReplicaEntry) *model.TopicPartition { return &e.TopicPartition })
	if v < 3 {
		w.commonDeleteFlag(entries)
	}
	if v == 0 {
		w.arrayLen(len(entries))
		for i := range entries {
			w.string(entries[i].Topic)
			w.int32(entries[i].Partition)
		}
		return
	}

	topicOf := func(e *model.StopReplicaEntry) string { return e.Topic }
	writeTopics(w, entries, topicOf, func(partitions []model.StopReplicaEntry) {
		w.string(partitions[0].Topic)
		w.arrayLen(len(partitions))
		for i := range partitions {
			w.int32(partitions[i].Partition)
			if v >= 3 {
				w.int32(partitions[i].LeaderEpoch)
				w.bool(partitions[i].Delete)
				w.endStruct()
			}
		}
		w.endStruct()
	})
	w.endStruct()
}

// commonDeleteFlag writes the single delete flag that StopReplica has before version 3, instead of
// one for each partition. It fails if the entries disagree.
func (w *writer) commonDeleteFlag(entries []model.StopReplicaEntry) {
	deleted := slices.IndexFunc(entries, func(e model.StopReplicaEntry) bool { return e.Delete })
	kept := slices.IndexFunc(entries, func(e model.StopReplicaEntry) bool { return !e.Delete })
	if deleted >= 0 && kept >= 0 {
		w.fail(fmt.Errorf("%s is to be deleted and %s is not: versions below 3 take one flag for all",
			entries[deleted].TopicPartition, entries[kept].TopicPartition))
		return
	}
	w.bool(deleted >= 0)
}

// writeTopics writes an array with one element for each topic, by calling writeTopic with that
// topic's entries. The entries must be sorted by topic.
func writeTopics[E any](w *writer, entries []E, topicOf func(*E) string, writeTopic func([]E)) {
	topicCount := 0
	for i := range entries {
		if i == 0 || topicOf(&entries[i]) != topicOf(&entries[i-1]) {
			topicCount++
		}
	}
	w.arrayLen(topicCount)

	for len(entries) > 0 {
		end := 1
		for end < len(entries) && topicOf(&entries[end]) == topicOf(&entries[0]) {
			end++
		}
		writeTopic(entries[:end])
		entries = entries[end:]
	}
}

// sortedByPartition returns the entries sorted by topic and partition, without modifying them. It
// makes a copy only if they aren't sorted already.
func sortedByPartition[E any](entries []E, partitionOf func(*E) *model.TopicPartition) []E {
	for i := 1; i < len(entries); i++ {
		previous, current := partitionOf(&entries[i-1]), partitionOf(&entries[i])
		if previous.Compare(*current) > 0 {
			sorted := slices.Clone(entries)
			slices.SortStableFunc(sorted, func(a, b E) int { return partitionOf(&a).Compare(*partitionOf(&b)) })
			return sorted
		}
	}
	return entries
}
