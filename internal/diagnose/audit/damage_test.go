package audit

import (
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/znode"
)

// damage maps a kind of finding to a change that causes it in healthyCluster (see cluster_test.go).
// A new rule needs an entry here, unless one of the saved snapshots in brokenClusters triggers it.
//
// A change is a func(*cluster), and a withX that takes arguments returns one. The longer changes are in
// damage_znodes_test.go, damage_controller_test.go and damage_responses_test.go.
var damage = map[rules.Kind]func(c *cluster){
	// Brokers
	rules.AddressNotRoutable:    withBroker3Advertising("localhost"),
	rules.BrokerIDNotInteger:    withNonNumericBrokerID,
	rules.BrokerZnodePersistent: withPersistentRegistration(3),
	rules.OrphanBrokerConfig:    func(c *cluster) { c.setBrokerConfig("9", "log.cleaner.threads", "2") }, // no such broker
	rules.VendorRegistration:    withVendorRegistrations("", 1, 2, 3),

	// The controller
	rules.ControllerEpochUnparsable: withZnode("/controller_epoch", "x"),
	rules.ControllerKeepsChanging:   withRepeatedElections,
	rules.ControllerWatchLost:       withControllerWatchLost,
	rules.ControllerZnodeEdited:     withControllerIDEdited,
	rules.ControllerZnodeUnparsable: func(c *cluster) { c.putEphemeral("/controller", "{") },

	// A missed restart causes two findings: one about the broker, and one about the controller.
	rules.BrokerReturnMissed:    withMissedRestart10SecondsAgo,
	rules.ControllerNotReacting: withMissedRestart10SecondsAgo,

	// Topics and partitions
	rules.InvalidReplicaID:        withReplicas("t", replicas(1, 2, 3, -4)),
	rules.LeaderNotInISR:          withState("t-0", leader(1), isr(2, 3)),
	rules.NoFollowerInSync:        allOf(withState("t-0", leader(1), isr(1)), withState("u-0", leader(2), isr(2))),
	rules.PartitionNumberMissing:  func(c *cluster) { c.putTopic("t", topicID("t"), `"0":[1,2,3],"2":[1,2,3]`) },
	rules.PreferredReplicasUneven: withBroker1Leading12Partitions,
	rules.RackNotRedundant:        withTInOneRack,
	rules.TopicIDDuplicate:        func(c *cluster) { c.putTopic("u", topicID("t"), `"0":[2,3,1]`) },
	rules.TopicRecreated:          allOf(withRecreatedT, withHistoryOfT),
	rules.InternalTopicNotCreatable: func(c *cluster) {
		c.Snapshot = c.With(override("offsets.topic.replication.factor", "4")) // there are only three brokers
	},

	// Configs
	rules.ConfigUnparsable:      withZnode("/config/topics/t", "{"),
	rules.LeftoverThrottle:      withTopicConfig("t", "leader.replication.throttled.replicas", "*"),
	rules.SettingMayStopBrokers: withTopicConfig("t", "remote.storage.enable", "true"),
	rules.SettingStopsBrokers:   withInvalidRetentionOfT,
	rules.TopicSettingInvalid:   withTopicConfig("t", "unclean.leader.election.enable", "perhaps"),
	rules.ConfigChangesPending:  withTenConfigNotifications,

	// Deletions, elections and reassignments
	rules.DeleteMarkerNotRemovable: withZnode("/admin/delete_topics/t/x", ""), // a znode with a child can't be deleted
	rules.DeleteTopicsNotWritable:  allOf(withDeleteTopicsOwner(alice), withKnownBrokerIdentity),
	rules.DeletionFlagOff:          withZnode(znode.TopicDeletionFlagPath, "false"),
	rules.ElectionUnparsable:       withZnode("/admin/preferred_replica_election", "{"),
	rules.InternalTopicDeleting:    withOffsetsDeletionWaitingForBroker4,
	rules.ReassignmentEntryStale:   withReassignmentOfMissingTopic,
	rules.ReassignmentThrottled:    withThrottledReassignment,

	// ZooKeeper
	rules.EmptyCluster:  func(c *cluster) { c.Snapshot = state.NewSnapshot("") },
	rules.StillChanging: withUnstable("/brokers/topics/t/partitions/0"),
	rules.ReadFailed: func(c *cluster) {
		c.Apply(model.Znode{Path: "/config/topics/t", Err: model.CodeConnectionLoss.String()})
	},
	rules.ZooKeeperServerOut: func(c *cluster) {
		c.Ensemble = &model.Ensemble{Servers: []model.EnsembleServer{{Address: "zk1:2181", State: model.ServerNotServing}}}
	},

	// A deletion whose request was removed by hand
	rules.UnfinishedDeletion: withForgottenDeletionOfT,

	// An abandoned migration to KRaft
	rules.MigrationLeftBehind: withMigrationZnode,
	rules.StateEpochAbove:     allOf(withMigrationZnode, withState("t-0", leader(1), isr(1, 2, 3), controllerEpoch(9))),

	// Pasted output, which doesn't list the live brokers
	rules.BrokerSuspect:    allOf(asPaste, withoutBrokerList, withBroker3InNoISR),
	rules.DeletionMarked:   allOf(asPaste, withoutBrokerList, withDeletionOf("t")),
	rules.TopicWithoutISRs: allOf(asPaste, withState("t-0", noLeader, isr())),

	// A broker's own response
	rules.BrokerMetadataStale: withStaleMetadataOn(2),
	rules.BrokerSilent:        withSilentBroker(2),
	rules.BrokerStopping:      withBroker3ReplicasOffline(state.Unreachable),
	rules.DiskNearlyFull:      withDiskNearlyFullOn2,
	rules.HighWatermarkStuck:  withT0HeldBackBy(2),
	rules.LeaderNotServing:    withLeaderRejectingT0,
	rules.ListenerUnreachable: withUnreachableBroker(2),
	rules.LogDirOffline:       withFailedLogDirOn3,
	rules.ProtocolUnsupported: withHalfDoneUpgrade("3.9"), // broker 2 still runs 2.8
	rules.StrayReplica:        withStrayLogOn(2),

	// The brokers' responses taken together
	rules.FollowerNotFetching: withBroker3StalledOnU(state.FetchesNothing),
	rules.HangingTransaction:  withHangingTransaction,
	rules.ISRNotExpanding:     withBroker3StalledOnU(state.CaughtUp),
	rules.LeaderStartedEmpty:  withEmptyLeaderOfT0,
	rules.LogNotReplicating:   withBroker3StalledOnU(state.FetchesOthers),
	rules.OffsetBeyondLogEnd:  withOffsetBeyondEndOfT0,
	rules.StateDiffers:        withLeaderOfT0Disputed,
	rules.TopicOnlyOnBrokers:  withTopicOnlyOnBrokers("newer"),
	rules.ZombieBroker:        withZombieBroker3,
	rules.ZooKeeperRolledBack: withZooKeeperRolledBack,
}

// damagedCluster returns a cluster that has the given kind of finding.
func damagedCluster(kind rules.Kind) *cluster { return clusterWith(damage[kind]) }
