package state

import (
	"fmt"
	"time"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
)

// Most tests in this package start from a testTree, the znodes of a small, healthy cluster:
//
//   - Brokers 1, 2 and 3 are up, and broker 1 is the controller, in epoch 1.
//   - The topics t and u have one partition each, led by broker 1 and in sync on all three brokers.
//   - The brokers have not been queried.
//
// A test changes the tree through its methods and then decodes it. No controller reacts to the
// changes. For example, this is a cluster in which the leader of t-0 has died and not been replaced:
//
//	s := clusterAfter(func(tree *testTree) {
//		tree.setLeaderAndISR("t", 3, "3,1")
//		tree.killBroker(3)
//	})
//
// The current time is testNow. The initial znodes are a day old. A test's own writes are an hour
// old, unless it sets writeTime.

// testNow is the current time in a testTree, in Unix milliseconds.
const testNow = 1_700_000_000_000

// ago returns the time d before testNow.
func ago(d time.Duration) int64 { return testNow - d.Milliseconds() }

// Most tests concern the partition t-0.
var (
	t0          = model.TP("t", 0)
	t0StatePath = znode.TopicPartitionStatePath(t0)
)

type testTree struct {
	*Snapshot
	lastZxid  int64
	writeTime int64 // the timestamp that the next writes get
}

func newTestTree() *testTree {
	tree := &testTree{Snapshot: NewSnapshot(""), writeTime: ago(24 * time.Hour)}
	tree.Timing = Timing{Timeouts: DefaultTimeouts, Now: testNow, Watched: true}
	tree.Pruned = map[string]bool{}

	for _, path := range znode.PersistentPaths() {
		tree.put(path, "")
	}
	for id := int32(1); id <= 3; id++ {
		tree.registerBroker(id)
	}
	tree.put(znode.ControllerEpochPath, "1")
	tree.setController(1)
	for _, topic := range []string{"t", "u"} {
		tree.assign(topic, `"0":[1,2,3]`)
		tree.setLeaderAndISR(topic, 1, "1,2,3")
	}

	tree.writeTime = ago(time.Hour)
	return tree
}

// cluster decodes the tree as it is now. Later changes to the tree don't affect the result.
func (tree *testTree) cluster() *Cluster { return ClusterOf(tree.Fork()) }

// A treeChange is one step in the set-up of a testTree.
type treeChange = func(*testTree)

// clusterAfter applies the changes to a new testTree and decodes it. It skips nil changes.
func clusterAfter(changes ...treeChange) *Cluster {
	tree := newTestTree()
	for _, change := range changes {
		if change != nil {
			change(tree)
		}
	}
	return tree.cluster()
}

// Znodes.

// put creates or overwrites a persistent znode.
func (tree *testTree) put(path, data string) {
	stat := tree.nextStat()
	if old := tree.Znodes.Find(path); old != nil && old.Czxid != 0 {
		stat.Czxid = old.Czxid
		stat.Ctime = old.Ctime
		stat.Version = old.Version + 1
	}
	tree.Apply(model.Znode{Path: path, Data: []byte(data), Stat: stat})
}

// putEphemeral creates an ephemeral znode, in place of any old one.
func (tree *testTree) putEphemeral(path string, data []byte) {
	stat := tree.nextStat()
	stat.EphemeralOwner = 1
	tree.Apply(model.Znode{Path: path, Data: data, Stat: stat})
}

// nextStat takes the next zxid and returns the stat of a znode created by it.
func (tree *testTree) nextStat() model.Stat {
	tree.lastZxid++
	return model.Stat{Czxid: tree.lastZxid, Ctime: tree.writeTime, Mzxid: tree.lastZxid, Mtime: tree.writeTime}
}

// denyRead makes a znode unreadable for kstate.
func (tree *testTree) denyRead(path string) {
	tree.Znodes.Remove(path)
	tree.Apply(model.Znode{Path: path, Err: model.CodeNoAuth.String(), Code: model.CodeNoAuth})
}

// denyWrite makes a znode read-only for the controller, which is the user kafka.
func (tree *testTree) denyWrite(path string) {
	tree.SetACL(znode.ControllerPath, []ACL{worldACL("r"), saslACL("kafka", "rwcda")})
	tree.SetACL(path, []ACL{worldACL("r"), saslACL("alice", "rwcda")})
}

func saslACL(user, perms string) ACL { return ACL{Scheme: "sasl", ID: user, Perms: perms} }

func worldACL(perms string) ACL { return ACL{Scheme: "world", ID: "anyone", Perms: perms} }

// Brokers and the controller.

// registerBroker gives a broker a new registration. If it was up, that amounts to a restart.
func (tree *testTree) registerBroker(id int32) { tree.registerBrokerOnHost(id, "a") }

func (tree *testTree) registerBrokerOnHost(id int32, host string) {
	tree.putEphemeral(znode.BrokerIDPath(id), encodeRegistration(host, id))
}

// killBroker removes a broker's registration. The partition states stay as they are.
func (tree *testTree) killBroker(id int32) { tree.Znodes.Remove(znode.BrokerIDPath(id)) }

// killLeader leaves t-0 with the dead broker 3 as its leader, and with broker 1 in its ISR.
func (tree *testTree) killLeader() {
	tree.setLeaderAndISR("t", 3, "3,1")
	tree.killBroker(3)
}

// setController recreates /controller, but leaves the controller epoch alone.
func (tree *testTree) setController(id int32) {
	tree.putEphemeral(znode.ControllerPath, encodeController(id, 1))
}

// failOver makes broker 2 the controller, in epoch 2.
func (tree *testTree) failOver() {
	tree.put(znode.ControllerEpochPath, "2")
	tree.setController(2)
}

// migrateToKRaft hands the cluster to a KRaft controller.
func (tree *testTree) migrateToKRaft() {
	tree.put(znode.ControllerPath, `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":1}`)
}

// Topics.

// assign writes a topic's znode. partitions maps partitions to replicas, as in `"0":[1,2],"1":[2,3]`.
func (tree *testTree) assign(topic, partitions string) {
	tree.put(znode.TopicPath(topic), `{"version":2,"partitions":{`+partitions+`}}`)
}

// setLeaderAndISR writes the state of a topic's partition 0. isr is a list such as "1,2".
func (tree *testTree) setLeaderAndISR(topic string, leader int32, isr string) {
	const format = `{"controller_epoch":1,"leader":%d,"version":1,"leader_epoch":0,"isr":[%s]}`
	tree.put(znode.TopicPartitionStatePath(model.TP(topic, 0)), fmt.Sprintf(format, leader, isr))
}

// recreateTopic replaces a topic with a new one of the same name, which has no partition znodes yet.
func (tree *testTree) recreateTopic(topic string) {
	tree.Znodes.Remove(znode.TopicPath(topic))
	tree.assign(topic, `"0":[1,2,3]`)
}

// beginAddingReplica3 records a running reassignment of t-0 from brokers 1 and 2 to brokers 1 to 3.
func (tree *testTree) beginAddingReplica3() {
	tree.put(znode.TopicPath("t"),
		`{"version":2,"partitions":{"0":[1,2,3]},"adding_replicas":{"0":[3]},"removing_replicas":{}}`)
}

func (tree *testTree) setMinISR(topic string, n int) {
	tree.put(znode.TopicConfigPath(topic), fmt.Sprintf(`{"version":1,"config":{%q:"%d"}}`, config.MinISR, n))
}

// Admin requests.

func (tree *testTree) markForDeletion(topic string) { tree.put(znode.DeleteTopicPath(topic), "") }

func (tree *testTree) unmarkForDeletion(topic string) {
	tree.Znodes.Remove(znode.DeleteTopicPath(topic))
}

// beginDeletion marks a topic and removes its leader, as the controller does before the logs are deleted.
func (tree *testTree) beginDeletion(topic string) {
	tree.markForDeletion(topic)
	tree.setLeaderAndISR(topic, model.NoLeader, "1")
}

func (tree *testTree) disableTopicDeletion() {
	tree.Snapshot = tree.With(new(config.Broker).With("--override", config.DeleteTopicEnable, "false"))
}

// requestReassignment asks to move a topic's partition 0 to replicas, a list such as "1,2".
func (tree *testTree) requestReassignment(topic, replicas string) {
	const format = `{"version":1,"partitions":[{"topic":%q,"partition":0,"replicas":[%s]}]}`
	tree.put(znode.ReassignPartitionsPath, fmt.Sprintf(format, topic, replicas))
}

// requestElection asks for a preferred election of a topic's partition 0.
func (tree *testTree) requestElection(topic string) {
	const format = `{"version":1,"partitions":[{"topic":%q,"partition":0}]}`
	tree.put(znode.PreferredReplicaElectionPath, fmt.Sprintf(format, topic))
}

// notifyISRChange leaves the notification that a leader writes after it has changed the ISR of a
// topic's partition 0 itself.
func (tree *testTree) notifyISRChange(topic string) {
	const format = `{"version":1,"partitions":[{"topic":%q,"partition":0}]}`
	tree.put(znode.IsrChangeNotificationPath+"/isr_change_0000000001", fmt.Sprintf(format, topic))
}

// The brokers' responses. Call queryBrokers before the other methods.

// queryBrokers records a response from each live broker, which lists a working log directory but no logs.
func (tree *testTree) queryBrokers() {
	tree.Brokers = BrokerAnswers{At: testNow, ControllerEpoch: 1, Brokers: map[int32]*BrokerAnswer{}}
	for id := int32(1); id <= 3; id++ {
		registration := tree.Znodes.Find(znode.BrokerIDPath(id))
		if registration == nil {
			continue
		}
		tree.Brokers.Brokers[id] = &BrokerAnswer{Epoch: registration.Czxid, Contact: Answered, Dirs: []LogDir{{Path: "/data"}}}
	}
}

// answer returns a broker's responses, which the test may change.
func (tree *testTree) answer(id int32) *BrokerAnswer { return tree.Brokers.Brokers[id] }

// reportLog makes the given brokers list a log of the topic's partition 0.
func (tree *testTree) reportLog(topic string, brokers ...int32) {
	for _, id := range brokers {
		tree.answer(id).Logs = map[string][]Log{topic: {{Partition: 0}}}
	}
}

// reportStall makes broker 1, the leader of t-0, report that a follower is not fetching.
func (tree *testTree) reportStall(follower int32) {
	tree.answer(1).Stalls = []Stall{{Observed: tree.observeT0(), Followers: []int32{follower}}}
}

// reportDispute makes the brokers contradict ZooKeeper: t-0 is missing from their metadata.
func (tree *testTree) reportDispute() {
	tree.Brokers.Disputes = []ReportedPartition{{Observed: tree.observeT0(), Missing: true}}
}

// observeT0 returns the current version of t-0's state. A report counts while that version lasts.
func (tree *testTree) observeT0() Observed {
	return Observed{Topic: "t", Version: tree.Znodes.Find(t0StatePath).Version}
}
