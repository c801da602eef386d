package audit

import (
	"testing"

	"kstate/internal/diagnose/rules"
)

// These tests check which brokers kstate check --if-down protects for a partition that is offline already.

// withTAwaitingUncleanElection leaves t-0 with two live replicas, which are both out of sync.
var withTAwaitingUncleanElection = withTopic("t", replicas(4, 2, 3), noLeader, isr(4))

func TestIfDownProtectsEveryLiveReplicaOfPartitionWithoutLiveISR(t *testing.T) {
	const needed = "unsafe: broker 2 may be needed to bring these offline partitions back: t-0"
	broker2HasLongestLog := func(c *cluster) { c.response(2).Logs["t"][0].End = 400 }
	broker3HasLongestLog := func(c *cluster) { c.response(3).Logs["t"][0].End = 400 }

	runVerdictTests(t, []verdictTest{
		{
			name:       "the logs are unknown",
			change:     withTAwaitingUncleanElection,
			stop:       []int32{2},
			wantPrefix: needed,
		},
		{
			name:       "it has the longest log",
			change:     allOf(withTAwaitingUncleanElection, broker2HasLongestLog),
			stop:       []int32{2},
			wantPrefix: needed,
		},
		{
			name:       "it has a shorter log, whose records may be newer",
			change:     allOf(withTAwaitingUncleanElection, broker3HasLongestLog),
			stop:       []int32{2},
			wantPrefix: needed,
		},
		{
			name:       "the cluster is in dual-write mode",
			change:     allOf(inDualWrite, withTAwaitingUncleanElection),
			stop:       []int32{2},
			wantPrefix: needed,
		},
		{
			name:       "it runs in KRaft mode",
			change:     allOf(inDualWrite, withTopic("t", replicas(4, 5), noLeader, isr(4))),
			stop:       []int32{5},
			wantPrefix: "unsafe: broker 5 may be needed",
		},
		{
			name:       "it has no replica of the partition",
			change:     withTAwaitingUncleanElection,
			stop:       []int32{1},
			wantPrefix: safeToStop,
		},
		{
			name:       "its replica is down already",
			change:     withTopic("t", replicas(4, 5), noLeader, isr(4)),
			stop:       []int32{2, 5},
			wantPrefix: safeToStop,
		},
		{
			name:       "the topic is being deleted",
			change:     allOf(withTAwaitingUncleanElection, withDeletionOf("t")),
			stop:       []int32{2},
			wantPrefix: safeToStop,
		},
	})
}

func TestIgnoredOfflinePartitionProtectsNoReplica(t *testing.T) {
	result := runRules(t, configuredSnapshot(withTAwaitingUncleanElection))
	result.Ignore = IgnoreList{{Kind: rules.OfflinePartition, Topic: "t"}}

	wantPrefix(t, stopVerdict(t, result, 2), "safe: apart from t-0")
}
