package history

// ZooKeeper doesn't show how far a topic deletion has got. When kstate only observes a controller,
// the History therefore tracks deletions from the inferred steps, and WithDeletions adds the tracked
// states to a view that was built from the znodes. These tests cover that tracking.

import (
	"runtime"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These records are about the deletion of topic t. A Mark adds a topic to one of the controller's sets,
// or removes it.
var (
	deletionStarted = Record{Step: &model.Mark{Topic: "t", Set: model.DeletionStarted, On: true}}
	deletionHalted  = Record{
		Step: &model.Mark{Topic: "t", Set: model.IneligibleForDeletion, On: true, Why: model.OfflineReplicas},
	}
	deletionResumed   = Record{Step: &model.Mark{Topic: "t", Set: model.IneligibleForDeletion, On: false}}
	deletionCompleted = Record{Step: &model.Mark{Topic: "t", Set: model.ToBeDeleted, On: false}}

	// deletionStepsLost says that kstate can no longer infer the controller's steps for the topic.
	deletionStepsLost = Record{Step: &model.Log{}, Untraced: "t"}
)

// creationInTransaction returns the record of an observed ZooKeeper transaction that creates a znode.
func creationInTransaction(path string) Record {
	record := Record{Input: &Written{}}
	before, after := model.Znode{Missing: true}, model.Znode{Path: path}
	record.Keep(before, after)
	return record
}

// These describe the records of newObservedDeletion, which are numbered from 0.
const (
	topicQueuedRecord    = 1 // marks the topic as ToBeDeleted
	firstPartitionRecord = 3 // removes partition 0
	recordsPerPartition  = 2 // one removes the partition, and the next deletes its replica on broker 1
)

// newObservedDeletion returns a history in which topic t is half deleted: broker 1 has deleted its
// replicas, and broker 2 is down. It also returns the cluster as the znodes show it.
func newObservedDeletion(partitions int32) (h *History, znodes *model.Cluster) {
	znodes = model.NewCluster()
	znodes.AddTopic("t")
	znodes.QueueTopicDeletion("t")
	for n := range partitions {
		tp := model.TP("t", n)
		znodes.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1, 2}})
		znodes.PutPartitionState(tp, model.OfflinePartition)
		znodes.PutReplicaState(model.Replica{TopicPartition: tp, Broker: 1}, model.OnlineReplica)
		znodes.PutReplicaState(model.Replica{TopicPartition: tp, Broker: 2}, model.OfflineReplica)
	}

	h = New(1 << 20)
	h.Append(Record{Input: &model.ZnodeSeen{Path: znode.DeleteTopicPath("t")}})
	h.Append(Record{
		Step:   &model.Mark{Topic: "t", Set: model.ToBeDeleted, On: true},
		Before: &Moment{View: znodes.Freeze()},
	})
	h.Append(deletionStarted)
	for n := range partitions {
		tp := model.TP("t", n)
		h.Append(Record{Step: &model.MovePartition{TopicPartition: tp, From: model.OnlinePartition, To: model.NonExistentPartition}})
		deleted := model.Replica{TopicPartition: tp, Broker: 1}
		h.Append(replicaMove(deleted, model.OnlineReplica, model.ReplicaDeletionSuccessful))
	}
	h.Append(Record{Step: &model.End{Event: model.QueuedEvent{Event: &model.TopicDeletion{}}}})
	return h, znodes
}

func deletedReplicas(v *model.View) int { return v.ReplicaCounts[model.ReplicaDeletionSuccessful] }

// Tracking ends when the deletion completes, or when the tracked states can no longer be trusted.
func TestDeletionTrackingEnds(t *testing.T) {
	const partitions = 3 // each has one deleted replica
	tests := []struct {
		name        string
		record      Record
		wantTracked bool // after the record
	}{
		// These records end the tracking.
		{
			name:   "missed znode changes",
			record: Record{Input: &model.ZnodeSeen{Path: znode.BrokerIDPath(2), Missed: true}},
		},
		{
			name:   "new controller epoch",
			record: Record{Input: &model.ZnodeSeen{Path: znode.ControllerEpochPath, Version: 2}},
		},
		{
			name:   "controller startup",
			record: Record{Step: &model.Begin{Event: model.QueuedEvent{Event: &model.Startup{}}}},
		},
		{name: "topic recreated", record: Record{Input: &model.ZnodeSeen{Path: znode.TopicPath("t"), Version: 0}}},
		{name: "topic recreated in a transaction", record: creationInTransaction(znode.TopicPath("t"))},
		{name: "lost steps", record: deletionStepsLost},
		{name: "deletion completed", record: deletionCompleted},

		// These don't.
		{
			name:        "not when the marker is removed",
			record:      Record{Input: &model.ZnodeSeen{Path: znode.DeleteTopicPath("t"), Gone: true}},
			wantTracked: true,
		},
		{
			name:        "not when the topic is modified",
			record:      Record{Input: &model.ZnodeSeen{Path: znode.TopicPath("t"), Version: 1}},
			wantTracked: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h, znodes := newObservedDeletion(partitions)

			h.Append(tt.record)

			now := h.WithDeletions(znodes.Freeze())
			checkEqual(t, "deletion is tracked", now.InferredDeletions.Has("t"), tt.wantTracked)
			wantDeleted := 0 // the znodes alone show no deleted replicas
			if tt.wantTracked {
				wantDeleted = partitions
			}
			checkEqual(t, "deleted replicas", deletedReplicas(now), wantDeleted)

			// A view of the moment before the record still has the tracked states.
			past := h.Snapshot()
			lastRecord := past.End() - 1
			before := past.WithDeletions(znodes.Freeze(), lastRecord)
			checkEqual(t, "deleted replicas before the record", deletedReplicas(before), partitions)
		})
	}
}

// The znodes can be ahead of the history: they may show the partitions offline, or the topic gone.
// An earlier record must still be shown with the states of its own time.
func TestDeletionTrackingShowsPastStates(t *testing.T) {
	const partitions, removed = 300, 200
	h, znodes := newObservedDeletion(partitions)
	laterViews := map[string]*model.View{"partitions offline": znodes.Freeze(), "topic gone": {}}
	tests := []struct{ record, wantOnline int }{
		{record: topicQueuedRecord, wantOnline: partitions},
		{record: firstPartitionRecord + removed*recordsPerPartition, wantOnline: partitions - removed},
	}

	for name, later := range laterViews {
		for _, tt := range tests {
			view := h.Snapshot().WithDeletions(later, tt.record)
			if got := view.PartitionCounts[model.OnlinePartition]; got != tt.wantOnline {
				t.Errorf("%s, before record %d: got %d online partitions, want %d", name, tt.record, got, tt.wantOnline)
			}
			if !view.IsQueued("t") {
				t.Errorf("%s, before record %d: the topic isn't queued for deletion", name, tt.record)
			}
		}
	}
}

// While a broker is down, the controller may resume and halt a deletion any number of times.
func TestDeletionTrackingStaysSmallDuringRetries(t *testing.T) {
	const partitions = 3 // each has one deleted replica
	h, znodes := newObservedDeletion(partitions)
	offline := model.Replica{TopicPartition: model.TP("t", 0), Broker: 2}
	retry := func(times int) {
		for range times {
			h.Append(deletionResumed)
			h.Append(replicaMove(offline, model.OfflineReplica, model.ReplicaDeletionIneligible))
			h.Append(deletionHalted)
			h.Append(replicaMove(offline, model.ReplicaDeletionIneligible, model.OfflineReplica))
		}
	}

	const oneMiB = 1 << 20
	retry(5000) // fills the history up to its memory limit
	early := liveHeapBytes()
	retry(50_000)
	if late := liveHeapBytes(); late > early+oneMiB {
		t.Errorf("the heap grew from %d to %d bytes, want at most 1 MiB more", early, late)
	}

	// The tracked states outlive the records that they came from.
	past := h.Snapshot()
	if past.First == 0 {
		t.Fatal("the history still has its first record, want it discarded")
	}
	now := h.WithDeletions(znodes.Freeze())
	oldest := past.WithDeletions(znodes.Freeze(), past.First)
	checkEqual(t, "deleted replicas now", deletedReplicas(now), partitions)
	checkEqual(t, "deleted replicas at the oldest record", deletedReplicas(oldest), partitions)
}

func liveHeapBytes() uint64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}

// The cost of picking up one partition's new leader must not depend on the size of the topic.
func TestDeletionTrackingCopiesOnlyChangedPartitions(t *testing.T) {
	allocsPerChange := func(partitions int32) float64 {
		h, znodes := newObservedDeletion(partitions)
		return testing.AllocsPerRun(10, func() {
			leadership := &model.LeaderIsrAndControllerEpoch{}
			znodes.PutLeadership(model.TP("t", 1), leadership)
			if h.WithDeletions(znodes.Freeze()).Leadership(model.TP("t", 1)) != leadership {
				t.Error("WithDeletions shows an outdated leadership")
			}
		})
	}

	small := allocsPerChange(100)
	large := allocsPerChange(10_000)
	if large > small {
		t.Errorf("got %v allocations for 10,000 partitions, want at most the %v for 100", large, small)
	}
}

// An observer can't see the brokers' StopReplica responses. A deletion is marked as doubted if its
// states depend on responses that kstate can't infer.
func TestDeletionTrackingDoubtsUnseenResponses(t *testing.T) {
	tests := []struct {
		name        string
		records     []Record
		wantDoubted bool
	}{
		{
			// kstate repeats this step to retract the responses that it had assumed.
			name:        "responses overdue",
			records:     []Record{deletionStarted},
			wantDoubted: true,
		},
		{
			// kstate has followed the deletion from its start, so it knows who has responded.
			name:    "retried",
			records: []Record{deletionResumed, deletionHalted},
		},
		{
			// A resumed deletion takes each replica through its states again, so nothing earlier matters.
			name:    "joined midway",
			records: []Record{deletionStepsLost, deletionResumed},
		},
		{
			// The broker that is still down may have responded while kstate had lost track.
			name:        "joined midway and halted again",
			records:     []Record{deletionStepsLost, deletionResumed, deletionHalted},
			wantDoubted: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h, znodes := newObservedDeletion(3)
			for _, record := range tt.records {
				h.Append(record)
			}

			view := h.WithDeletions(znodes.Freeze())

			checkEqual(t, "deletion is tracked", view.InferredDeletions.Has("t"), true)
			checkEqual(t, "deletion is doubted", view.DoubtedDeletions.Has("t"), tt.wantDoubted)
		})
	}
}
