package audit

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// damage maps a kind of finding to a change that causes it in healthyCluster (see cluster_test.go).
// A new rule needs an entry here, unless one of the saved snapshots in brokenClusters triggers it.
var damage = map[rules.Kind]func(c *cluster){
	// Brokers
	rules.AddressNotRoutable:    withBroker3Advertising("localhost"),
	rules.BrokerIDNotInteger:    withZnode("/brokers/ids/one", ""),
	rules.BrokerZnodePersistent: withZnode("/brokers/ids/3", registration(3)),
	rules.OrphanBrokerConfig:    func(c *cluster) { c.setBrokerConfig("9", "log.cleaner.threads", "2") },
	rules.VendorRegistration:    withVendorRegistrations("", 1, 2, 3),

	// The controller
	rules.BrokerReturnMissed:        withMissedRestart10SecondsAgo,
	rules.ControllerEpochUnparsable: withZnode("/controller_epoch", "x"),
	rules.ControllerNotAnswering:    func(c *cluster) { c.Elections = 5 },
	rules.ControllerNotReacting:     withMissedRestart10SecondsAgo,
	rules.ControllerZnodeEdited:     withControllerStat(otherSession, 1),
	rules.ControllerZnodeUnparsable: func(c *cluster) { c.putEphemeral("/controller", "{") },
	rules.ControllerWatchLost: func(c *cluster) {
		c.Apply(model.Znode{Path: "/admin/delete_topics", Stat: model.Stat{Czxid: 2}}) // newer than /controller
	},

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
		c.Snapshot = c.With(override("offsets.topic.replication.factor", "4"))
	},

	// Configs
	rules.ConfigUnparsable:      withZnode("/config/topics/t", "{"),
	rules.LeftoverThrottle:      withTopicConfig("t", "leader.replication.throttled.replicas", "*"),
	rules.SettingMayStopBrokers: withTopicConfig("t", "remote.storage.enable", "true"),
	rules.SettingStopsBrokers:   withTopicConfig("t", "retention.ms", "soon"),
	rules.TopicSettingInvalid:   withTopicConfig("t", "unclean.leader.election.enable", "perhaps"),
	rules.ConfigChangesPending: func(c *cluster) {
		for n := range 10 {
			c.put(fmt.Sprintf("/config/changes/config_change_%010d", n), `{"version":2,"entity_path":"topics/t"}`)
		}
	},

	// Deletions, elections and reassignments
	rules.DeleteMarkerNotRemovable: withZnode("/admin/delete_topics/t/x", ""),
	rules.DeleteTopicsNotWritable:  allOf(withDeleteTopicsOwner(alice), withKnownBrokerIdentity),
	rules.DeletionFlagOff:          withZnode(model.TopicDeletionFlagPath, "false"),
	rules.ElectionUnparsable:       withZnode("/admin/preferred_replica_election", "{"),
	rules.InternalTopicDeleting: func(c *cluster) {
		c.setTopic(model.GroupMetadataTopic, replicas(1, 2, 4), leader(1), isr(1, 2))
		c.requestDeletion(model.GroupMetadataTopic)
	},
	rules.ReassignmentEntryStale: func(c *cluster) {
		c.put("/admin/reassign_partitions", `{"version":1,"partitions":[{"topic":"gone","partition":0,"replicas":[1]}]}`)
	},
	rules.ReassignmentThrottled: func(c *cluster) {
		withReassignmentAdding3(c)
		c.setState("t-0", leader(1), isr(1, 2))
		c.setTopicConfig("t", "leader.replication.throttled.replicas", "*")
		c.setBrokerConfig("1", "leader.replication.throttled.rate", "10")
	},

	// ZooKeeper
	rules.EmptyCluster:  func(c *cluster) { c.Snapshot = state.NewSnapshot("") },
	rules.StillChanging: withUnstable("/brokers/topics/t/partitions/0"),
	rules.ReadFailed: func(c *cluster) {
		c.Apply(model.Znode{Path: "/config/topics/t", Err: model.CodeConnectionLoss.String()})
	},
	rules.ZooKeeperServerOut: func(c *cluster) {
		c.Ensemble = &model.Ensemble{Servers: []model.EnsembleServer{{Address: "zk1:2181", State: model.ServerNotServing}}}
	},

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
	rules.DiskNearlyFull:      func(c *cluster) { c.response(2).Dirs[0].Usable = 4e7 },
	rules.LeaderNotServing:    withLeaderRejectingT0,
	rules.ListenerUnreachable: func(c *cluster) { c.response(2).Contact = state.Unreachable },
	rules.ProtocolUnsupported: withHalfDoneUpgrade("3.9"),
	rules.StrayReplica:        withStrayLogOn(2),
	rules.HighWatermarkStuck: func(c *cluster) {
		c.response(1).Stalls = []state.Stall{{Observed: observedT0, HighWatermark: 5, End: 10, Followers: []int32{2}}}
	},
	rules.LogDirOffline: func(c *cluster) {
		c.response(3).Dirs[0].Failed = true
		c.response(3).Offline = map[string][]int32{"t": {0}}
		c.setState("t-0", leader(1), isr(1, 2))
	},

	// The brokers' responses taken together
	rules.FollowerNotFetching: withBroker3StalledOnU(state.FetchesNothing),
	rules.ISRNotExpanding:     withBroker3StalledOnU(state.CaughtUp),
	rules.LogNotReplicating:   withBroker3StalledOnU(state.FetchesOthers),
	rules.TopicOnlyOnBrokers:  func(c *cluster) { c.symptoms().MissingTopics = []string{"newer"} },
	rules.HangingTransaction: func(c *cluster) {
		c.symptoms().Hanging = []state.Transaction{{Observed: observedT0, Producer: 42, Start: 4}}
	},
	rules.LeaderStartedEmpty: func(c *cluster) {
		withBroker3Down(c)
		c.symptoms().EmptyStarts = []state.Observed{observedT0}
	},
	rules.OffsetBeyondLogEnd: func(c *cluster) {
		withBroker3Down(c)
		c.setState("t-0", leader(1), isr(1, 2), leaderEpoch(1))
		c.symptoms().Overruns = []state.Overrun{{Observed: observedT0, Group: "billing", Committed: 500, End: 10}}
	},
	rules.StateDiffers: func(c *cluster) {
		c.queryBrokers()
		c.Brokers.Disputes = []state.ReportedPartition{
			{Observed: observedT0, Leader: 2, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}},
		}
	},
	rules.ZombieBroker: func(c *cluster) {
		withBroker3Down(c)
		c.symptoms().Zombies = []state.Zombie{{Broker: 3, Address: "a:3", Leads: map[string][]int32{"t": {0}}}}
	},
	rules.ZooKeeperRolledBack: func(c *cluster) {
		c.queryBrokers()
		c.removeBrokers(2)
		c.Brokers.Disputes = []state.ReportedPartition{
			{Observed: observedU0, Leader: 3, Epoch: 7, Replicas: []int32{2, 3, 1}, ISR: []int32{3, 1}},
		}
	},
}

// damagedCluster returns a cluster that has the given kind of finding.
func damagedCluster(kind rules.Kind) *cluster { return clusterWith(damage[kind]) }

func withoutBrokerList(c *cluster) { c.Znodes.Remove(model.BrokerIDsPath) }

func withMigrationZnode(c *cluster) {
	c.put("/migration", `{"version":0,"kraft_metadata_offset":40,`+
		`"kraft_controller_id":3000,"kraft_metadata_epoch":1,"kraft_controller_epoch":1}`)
}

// withBroker3Advertising makes broker 3 advertise the host, and drops it from the ISR of t-0.
func withBroker3Advertising(host string) func(*cluster) {
	return func(c *cluster) {
		c.setHosts(3, host)
		c.setState("t-0", leader(1), isr(1, 2))
	}
}

// withVendorRegistrations registers brokers with Hortonworks' protocol PLAINTEXTSASL, which Apache
// Kafka can't parse. extraJSON is appended to the fields of each registration.
func withVendorRegistrations(extraJSON string, ids ...int32) func(*cluster) {
	const format = `{"version":3,"host":null,"port":-1,"jmx_port":-1,"endpoints":["PLAINTEXTSASL://b%d:6667"]%s}`
	return func(c *cluster) {
		for _, id := range ids {
			c.putEphemeral(model.BrokerIDPath(id), fmt.Sprintf(format, id, extraJSON))
		}
	}
}

// withHalfDoneUpgrade leaves broker 2 on Kafka 2.8 with stale metadata. The controller runs 3.9 with
// the given inter.broker.protocol.version.
func withHalfDoneUpgrade(protocol string) func(*cluster) {
	return func(c *cluster) {
		c.setRelease(model.IBP_3_9_IV0, model.IBP_3_9_IV0)
		c.response(1).Newest = model.IBP_3_9_IV0
		c.response(1).Settings = map[string]string{config.Protocol: protocol}
		c.response(2).Oldest = model.IBP_2_8_IV0
		c.response(2).Newest = model.IBP_2_8_IV1
		withStaleMetadataOn(2)(c)
	}
}

// withMissedRestart registers broker 2 again at zxid 20, while the states were last written at zxid
// 10. A working controller would have rewritten u-0, which broker 2 led before it restarted.
func withMissedRestart(c *cluster) {
	c.Config.Inferred.Release = model.Release{}.Since(model.IBP_2_8_IV0)
	c.Znodes.Edit(statePath("t-0")).Mzxid = 10
	c.Znodes.Edit(statePath("u-0")).Mzxid = 10
	c.Znodes.Edit(model.BrokerIDPath(2)).Czxid = 20
}

func withMissedRestart10SecondsAgo(c *cluster) {
	withMissedRestart(c)
	c.Snapshot = c.snapshotAfter(10 * time.Second)
}

// ZooKeeper sessions for withControllerStat.
const (
	broker1Session = 7
	otherSession   = 8
)

// withControllerStat sets the owning session and the version of /controller, which names broker 1.
func withControllerStat(owner int64, version int32) func(*cluster) {
	return func(c *cluster) {
		c.Znodes.Edit(model.BrokerIDPath(1)).Owner = broker1Session
		controller := c.Znodes.Edit(model.ControllerPath)
		controller.Owner = owner
		controller.Version = version
	}
}

// withBroker1Leading12Partitions gives t 12 partitions that all prefer broker 1.
func withBroker1Leading12Partitions(c *cluster) {
	c.setReplicas("t", slices.Repeat([][]int32{{1, 2, 3}}, 12)...)
	for n := range 12 {
		c.setState(fmt.Sprint("t-", n), leader(1), isr(1, 2, 3))
	}
}

func withTInOneRack(c *cluster) {
	c.setRacks("zone-a", "zone-a", "zone-b")
	c.setTopic("t", replicas(1, 2), leader(1), isr(1, 2))
}

var recreatedTopicID = model.Uuid{1, 7}

// withRecreatedT replaces t's znode with a newer one that has another topic ID.
func withRecreatedT(c *cluster) {
	c.putTopic("t", recreatedTopicID, `"0":[1,2,3]`)
	topic := c.Znodes.Edit(model.TopicPath("t"))
	topic.Czxid = 50
	topic.Ctime = writtenAt
}

// withHistoryOfT records that the original topic t was deleted.
func withHistoryOfT(c *cluster) {
	c.Ended = []state.Incarnation{{Topic: "t", ID: topicID("t"), Czxid: 1}}
}

var (
	alice         = state.ACL{Scheme: "digest", ID: "alice:HASH", Perms: "rwcda"}
	kafkaUser     = state.ACL{Scheme: "sasl", ID: "kafka", Perms: "rwcda"}
	worldReadable = state.ACL{Scheme: "world", ID: "anyone", Perms: "r"}
)

// withDeleteTopicsOwner makes /admin/delete_topics read-only for everyone but the owner.
func withDeleteTopicsOwner(owner state.ACL) func(*cluster) {
	return func(c *cluster) { c.SetACL(model.DeleteTopicsPath, []state.ACL{worldReadable, owner}) }
}

// withKnownBrokerIdentity gives /controller an ACL, which shows that the brokers log in as kafkaUser.
func withKnownBrokerIdentity(c *cluster) {
	c.SetACL(model.ControllerPath, []state.ACL{worldReadable, kafkaUser})
}
