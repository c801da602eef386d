package model

import (
	"runtime"
	"testing"
)

// observedDeletion is a history in which broker 1 has deleted its replicas of t, and broker 2 is down.
func observedDeletion(partitions int32) (*History, *Cluster) {
	znodes := NewCluster()
	znodes.AddTopic("t")
	znodes.QueueTopicDeletion("t")
	for n := range partitions {
		znodes.UpdateAssignment(TP("t", n), ReplicaAssignment{Replicas: []int32{1, 2}})
		znodes.PutPartitionState(TP("t", n), OfflinePartition)
		znodes.PutReplicaState(Replica{TP("t", n), 1}, OnlineReplica)
		znodes.PutReplicaState(Replica{TP("t", n), 2}, OfflineReplica)
	}
	h := NewHistory(1 << 20)
	h.Append(Record{Input: &ZnodeSeen{Path: DeleteTopicPath("t")}})
	h.Append(Record{Step: &Mark{Topic: "t", Set: ToBeDeleted, On: true}, Before: &Moment{View: znodes.Freeze()}})
	h.Append(Record{Step: &Mark{Topic: "t", Set: DeletionStarted, On: true}})
	for n := range partitions {
		h.Append(Record{Step: &MovePartition{TopicPartition: TP("t", n), From: OnlinePartition, To: NonExistentPartition}})
		h.Append(Record{Step: &MoveReplica{Replica: Replica{TP("t", n), 1}, From: OnlineReplica, To: ReplicaDeletionSuccessful}})
	}
	h.Append(Record{Step: &End{Event: QueuedEvent{Event: &TopicDeletion{}}}})
	return h, znodes
}

func TestAccountOfADeletionEnds(t *testing.T) {
	recreation := Record{Input: &Written{}}
	recreation.Keep(Znode{Missing: true}, Znode{Path: TopicPath("t")})
	for name, c := range map[string]struct {
		record Record
		ends   bool
	}{
		"missed changes":       {Record{Input: &ZnodeSeen{Path: BrokerIDPath(2), Missed: true}}, true},
		"a new epoch":          {Record{Input: &ZnodeSeen{Path: ControllerEpochPath, Version: 2}}, true},
		"a takeover":           {Record{Step: &Begin{Event: QueuedEvent{Event: &Startup{}}}}, true},
		"another topic":        {Record{Input: &ZnodeSeen{Path: TopicPath("t")}}, true},
		"the same in a bundle": {recreation, true},
		"lost steps":           {Record{Step: &Log{}, Untraced: "t"}, true},
		"its completion":       {Record{Step: &Mark{Topic: "t", Set: ToBeDeleted}}, true},
		"a removed request":    {Record{Input: &ZnodeSeen{Path: DeleteTopicPath("t"), Gone: true}}, false},
		"a changed topic":      {Record{Input: &ZnodeSeen{Path: TopicPath("t"), Version: 1}}, false},
	} {
		h, znodes := observedDeletion(3)
		h.Append(c.record)
		now := h.WithDeletions(znodes.Freeze())
		if now.InferredDeletions.Has("t") == c.ends || (now.ReplicaCounts[ReplicaDeletionSuccessful] == 3) == c.ends {
			t.Errorf("after %s: inferred %v, replicas %v", name, now.InferredDeletions.Slice(), now.ReplicaCounts)
		}
		past := h.Snapshot()
		if before := past.WithDeletions(znodes.Freeze(), past.End()-1); before.ReplicaCounts[ReplicaDeletionSuccessful] != 3 {
			t.Errorf("before %s: replicas %v", name, before.ReplicaCounts)
		}
	}
}

func TestAccountHasItsFirstStatesAlthoughTheZnodesAreAhead(t *testing.T) {
	h, znodes := observedDeletion(300)
	for _, ahead := range []*View{znodes.Freeze(), {}} {
		for n, online := range map[int]int{1: 300, 403: 100} {
			if v := h.Snapshot().WithDeletions(ahead, n); v.PartitionCounts[OnlinePartition] != online || !v.IsQueued("t") {
				t.Errorf("before record %d: partitions %v", n, v.PartitionCounts)
			}
		}
	}
}

func TestAccountStaysSmallThroughEndlessRetries(t *testing.T) {
	h, znodes := observedDeletion(3)
	heapAfter := func(retries int) uint64 {
		for range retries {
			h.Append(Record{Step: &Mark{Topic: "t", Set: IneligibleForDeletion}})
			h.Append(Record{Step: &MoveReplica{Replica: Replica{TP("t", 0), 2}, From: OfflineReplica, To: ReplicaDeletionIneligible}})
			h.Append(Record{Step: &Mark{Topic: "t", Set: IneligibleForDeletion, On: true, Why: OfflineReplicas}})
			h.Append(Record{Step: &MoveReplica{Replica: Replica{TP("t", 0), 2}, From: ReplicaDeletionIneligible, To: OfflineReplica}})
		}
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return stats.HeapAlloc
	}
	if early, late := heapAfter(5000), heapAfter(50_000); late > early+1<<20 {
		t.Errorf("the heap grew from %d to %d bytes", early, late)
	}
	past := h.Snapshot()
	for _, v := range []*View{h.WithDeletions(znodes.Freeze()), past.WithDeletions(znodes.Freeze(), past.First)} {
		if past.First == 0 || v.ReplicaCounts[ReplicaDeletionSuccessful] != 3 {
			t.Errorf("without the first %d records: replicas %v", past.First, v.ReplicaCounts)
		}
	}
}

func TestAccountCopiesOnlyTheZnodesThatChanged(t *testing.T) {
	allocations := func(partitions int32) float64 {
		h, znodes := observedDeletion(partitions)
		return testing.AllocsPerRun(10, func() {
			state := &LeaderIsrAndControllerEpoch{}
			znodes.PutLeadership(TP("t", 1), state)
			if h.WithDeletions(znodes.Freeze()).Leadership(TP("t", 1)) != state {
				t.Error("the account has an old leader")
			}
		})
	}
	if small, large := allocations(100), allocations(10_000); large > small {
		t.Errorf("%v allocations for 100 partitions, and %v for 10,000", small, large)
	}
}

func TestAccountDoubtsResponsesThatItCannotKnow(t *testing.T) {
	resumed := Record{Step: &Mark{Topic: "t", Set: IneligibleForDeletion}}
	halted := Record{Step: &Mark{Topic: "t", Set: IneligibleForDeletion, On: true, Why: OfflineReplicas}}
	lost := Record{Step: &Log{}, Untraced: "t"}
	for name, c := range map[string]struct {
		records []Record
		doubted bool
	}{
		"overdue":                  {[]Record{{Step: &Mark{Topic: "t", Set: DeletionStarted, On: true}}}, true},
		"retried":                  {[]Record{resumed, halted}, false},
		"joined":                   {[]Record{lost, resumed}, false},
		"joined, and halted again": {[]Record{lost, resumed, halted}, true},
	} {
		h, znodes := observedDeletion(3)
		for _, r := range c.records {
			h.Append(r)
		}
		if v := h.WithDeletions(znodes.Freeze()); !v.InferredDeletions.Has("t") || v.DoubtedDeletions.Has("t") != c.doubted {
			t.Errorf("%s: inferred %v, doubted %v", name, v.InferredDeletions.Slice(), v.DoubtedDeletions.Slice())
		}
	}
}
