package model

// ZooKeeper doesn't show how far a topic deletion has got. When kstate only observes a controller,
// the History therefore tracks deletions from the inferred steps, and WithDeletions adds the tracked
// states to a view that was built from the znodes. These tests cover that tracking.

import (
	"runtime"
	"testing"
)

// newObservedDeletion returns a history in which topic t is half deleted: broker 1 has deleted its
// replicas, and broker 2 is down. It also returns the cluster as the znodes show it.
//
// The history has three initial records, then two for each partition, and then the event's end.
func newObservedDeletion(partitions int32) (h *History, znodes *Cluster) {
	znodes = NewCluster()
	znodes.AddTopic("t")
	znodes.QueueTopicDeletion("t")
	for n := range partitions {
		tp := TP("t", n)
		znodes.UpdateAssignment(tp, ReplicaAssignment{Replicas: []int32{1, 2}})
		znodes.PutPartitionState(tp, OfflinePartition)
		znodes.PutReplicaState(Replica{tp, 1}, OnlineReplica)
		znodes.PutReplicaState(Replica{tp, 2}, OfflineReplica)
	}

	h = NewHistory(1 << 20)
	h.Append(Record{Input: &ZnodeSeen{Path: DeleteTopicPath("t")}})
	h.Append(Record{Step: &Mark{Topic: "t", Set: ToBeDeleted, On: true}, Before: &Moment{View: znodes.Freeze()}})
	h.Append(Record{Step: &Mark{Topic: "t", Set: DeletionStarted, On: true}})
	for n := range partitions {
		tp := TP("t", n)
		h.Append(Record{Step: &MovePartition{TopicPartition: tp, From: OnlinePartition, To: NonExistentPartition}})
		h.Append(Record{Step: &MoveReplica{Replica: Replica{tp, 1}, From: OnlineReplica, To: ReplicaDeletionSuccessful}})
	}
	h.Append(Record{Step: &End{Event: QueuedEvent{Event: &TopicDeletion{}}}})
	return h, znodes
}

func deletedReplicas(v *View) int { return v.ReplicaCounts[ReplicaDeletionSuccessful] }

// Tracking ends when the deletion completes, or when the tracked states can no longer be trusted.
func TestDeletionTrackingEnds(t *testing.T) {
	topicWritten := Record{Input: &Written{}}
	topicWritten.Keep(Znode{Missing: true}, Znode{Path: TopicPath("t")})

	tests := []struct {
		name        string
		record      Record
		wantTracked bool
	}{
		{name: "missed znode changes", record: Record{Input: &ZnodeSeen{Path: BrokerIDPath(2), Missed: true}}},
		{name: "new controller epoch", record: Record{Input: &ZnodeSeen{Path: ControllerEpochPath, Version: 2}}},
		{name: "controller startup", record: Record{Step: &Begin{Event: QueuedEvent{Event: &Startup{}}}}},
		{name: "topic recreated", record: Record{Input: &ZnodeSeen{Path: TopicPath("t")}}},
		{name: "topic recreated in a Written record", record: topicWritten},
		{name: "lost steps", record: Record{Step: &Log{}, Untraced: "t"}},
		{name: "deletion completed", record: Record{Step: &Mark{Topic: "t", Set: ToBeDeleted}}},
		{
			name:        "not when the marker is removed",
			record:      Record{Input: &ZnodeSeen{Path: DeleteTopicPath("t"), Gone: true}},
			wantTracked: true,
		},
		{
			name:        "not when the topic is modified",
			record:      Record{Input: &ZnodeSeen{Path: TopicPath("t"), Version: 1}},
			wantTracked: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h, znodes := newObservedDeletion(3)

			h.Append(tt.record)

			now := h.WithDeletions(znodes.Freeze())
			checkEqual(t, "deletion is tracked", now.InferredDeletions.Has("t"), tt.wantTracked)
			checkEqual(t, "view shows the 3 deleted replicas", deletedReplicas(now) == 3, tt.wantTracked)

			past := h.Snapshot()
			before := past.WithDeletions(znodes.Freeze(), past.End()-1)
			checkEqual(t, "deleted replicas before the record", deletedReplicas(before), 3)
		})
	}
}

// The znodes can be ahead of the history: they may show the partitions offline, or the topic gone.
// An earlier record must still be shown with the states of its own time.
func TestDeletionTrackingShowsPastStates(t *testing.T) {
	h, znodes := newObservedDeletion(300)
	laterViews := map[string]*View{"partitions offline": znodes.Freeze(), "topic gone": {}}
	tests := []struct{ record, wantOnline int }{
		{record: 1, wantOnline: 300},         // before the topic is queued
		{record: 3 + 2*200, wantOnline: 100}, // after the steps for 200 partitions
	}

	for name, later := range laterViews {
		for _, tt := range tests {
			view := h.Snapshot().WithDeletions(later, tt.record)
			if got := view.PartitionCounts[OnlinePartition]; got != tt.wantOnline {
				t.Errorf("%s, before record %d: got %d online partitions, want %d", name, tt.record, got, tt.wantOnline)
			}
			if !view.IsQueued("t") {
				t.Errorf("%s, before record %d: the topic isn't queued for deletion", name, tt.record)
			}
		}
	}
}

func TestDeletionTrackingStaysSmallDuringRetries(t *testing.T) {
	h, znodes := newObservedDeletion(3)
	offline := Replica{TP("t", 0), 2}
	retry := func(times int) {
		for range times {
			h.Append(Record{Step: &Mark{Topic: "t", Set: IneligibleForDeletion}})
			h.Append(Record{Step: &MoveReplica{Replica: offline, From: OfflineReplica, To: ReplicaDeletionIneligible}})
			h.Append(Record{Step: &Mark{Topic: "t", Set: IneligibleForDeletion, On: true, Why: OfflineReplicas}})
			h.Append(Record{Step: &MoveReplica{Replica: offline, From: ReplicaDeletionIneligible, To: OfflineReplica}})
		}
	}

	retry(5000)
	early := liveHeapBytes()
	retry(50_000)
	if late := liveHeapBytes(); late > early+1<<20 {
		t.Errorf("the heap grew from %d to %d bytes, want at most 1 MiB more", early, late)
	}

	// The tracked states outlive the records that they came from.
	past := h.Snapshot()
	if past.First == 0 {
		t.Fatal("the history still has its first record, want it discarded")
	}
	now := h.WithDeletions(znodes.Freeze())
	oldest := past.WithDeletions(znodes.Freeze(), past.First)
	checkEqual(t, "deleted replicas now", deletedReplicas(now), 3)
	checkEqual(t, "deleted replicas at the oldest record", deletedReplicas(oldest), 3)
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
			leadership := &LeaderIsrAndControllerEpoch{}
			znodes.PutLeadership(TP("t", 1), leadership)
			if h.WithDeletions(znodes.Freeze()).Leadership(TP("t", 1)) != leadership {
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
	started := Record{Step: &Mark{Topic: "t", Set: DeletionStarted, On: true}}
	resumed := Record{Step: &Mark{Topic: "t", Set: IneligibleForDeletion}}
	halted := Record{Step: &Mark{Topic: "t", Set: IneligibleForDeletion, On: true, Why: OfflineReplicas}}
	stepsLost := Record{Step: &Log{}, Untraced: "t"}

	tests := []struct {
		name        string
		records     []Record
		wantDoubted bool
	}{
		{name: "responses overdue", records: []Record{started}, wantDoubted: true},
		{name: "retried", records: []Record{resumed, halted}},
		{name: "joined midway", records: []Record{stepsLost, resumed}},
		{name: "joined midway and halted again", records: []Record{stepsLost, resumed, halted}, wantDoubted: true},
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
