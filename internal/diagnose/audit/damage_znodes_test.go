package audit

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// These changes to healthyCluster (cluster_test.go) each cause a finding that the znodes alone show.
// The table in damage_test.go says which.

// withPersistentRegistration registers a broker with a znode that outlives its session.
func withPersistentRegistration(id int32) func(*cluster) {
	return withZnode(znode.BrokerIDPath(id), registration(id))
}

// withNonNumericBrokerID adds a registration that keeps any new controller from starting.
func withNonNumericBrokerID(c *cluster) { c.put("/brokers/ids/one", "") }

// withRepeatedElections records that five controllers were elected while kstate was reading the cluster.
func withRepeatedElections(c *cluster) { c.Elections = 5 }

// withControllerWatchLost recreates /admin/delete_topics after the controller has started to watch it.
func withControllerWatchLost(c *cluster) {
	const afterElection = 2 // /controller has zxid 1
	c.Apply(model.Znode{Path: "/admin/delete_topics", Stat: model.Stat{Czxid: afterElection}})
}

// withInvalidRetentionOfT sets a config that keeps a broker from starting.
func withInvalidRetentionOfT(c *cluster) { c.setTopicConfig("t", "retention.ms", "soon") }

// withOffsetsDeletionWaitingForBroker4 requests the deletion of __consumer_offsets, which has a replica
// on the dead broker 4.
func withOffsetsDeletionWaitingForBroker4(c *cluster) {
	c.setTopic(model.GroupMetadataTopic, replicas(1, 2, 4), leader(1), isr(1, 2))
	c.requestDeletion(model.GroupMetadataTopic)
}

func withReassignmentOfMissingTopic(c *cluster) {
	c.put("/admin/reassign_partitions", `{"version":1,"partitions":[{"topic":"gone","partition":0,"replicas":[1]}]}`)
}

// withThrottledReassignment adds broker 3 to t-0, whose leader sends it at most 10 bytes per second.
func withThrottledReassignment(c *cluster) {
	withReassignmentAdding3(c)
	c.setState("t-0", leader(1), isr(1, 2))
	c.setTopicConfig("t", "leader.replication.throttled.replicas", "*")
	c.setBrokerConfig("1", "leader.replication.throttled.rate", "10")
}

func withTenConfigNotifications(c *cluster) {
	for n := range 10 {
		c.put(fmt.Sprintf("/config/changes/config_change_%010d", n), `{"version":2,"entity_path":"topics/t"}`)
	}
}

func withoutBrokerList(c *cluster) { c.Znodes.Remove(znode.BrokerIDsPath) }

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
			c.putEphemeral(znode.BrokerIDPath(id), fmt.Sprintf(format, id, extraJSON))
		}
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
	topic := c.Znodes.Edit(znode.TopicPath("t"))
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
	return func(c *cluster) { c.SetACL(znode.DeleteTopicsPath, []state.ACL{worldReadable, owner}) }
}

// withKnownBrokerIdentity gives /controller an ACL, which shows that the brokers log in as kafkaUser.
func withKnownBrokerIdentity(c *cluster) {
	c.SetACL(znode.ControllerPath, []state.ACL{worldReadable, kafkaUser})
}
