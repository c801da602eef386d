package lab_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file generates the clusters and commands for TestPlansPredictLiveCluster.

// A randomCluster has three or four simulated brokers, with "kstate control" as their controller. Its
// topics are "doomed", which the commands delete, and one to three others, named t0, t1 and t2.
type randomCluster struct {
	t              *testing.T
	rand           *rand.Rand
	op             operator
	controllerAddr string
	liveBrokers    []int32
	topics         []string // without "doomed"
	healthy        bool
}

// startRandomCluster starts a cluster in which one broker has crashed and lost its leaderships. With
// an even seed, that broker has recovered. With an odd seed, it is still down, and has the only
// replica of a partition that has never had a leader.
func startRandomCluster(t *testing.T, seed uint64) *randomCluster {
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	c := &randomCluster{
		t:       t,
		rand:    rand.New(rand.NewPCG(seed, 1)),
		op:      newOperator(t, zooKeeper.Addr()+"/kafka"),
		healthy: seed%2 == 0,
	}

	protocols := []model.InterBrokerProtocol{model.LatestIBP, model.LatestIBP, model.IBP_2_8_IV1, model.IBP_2_7_IV2}
	protocol := protocols[c.rand.IntN(len(protocols))]
	control := startControl(t, c.op.Addr,
		"--inter-broker-protocol", protocol.String(), "--override", "auto.leader.rebalance.enable=false")
	c.controllerAddr = control.AwaitStderr(`listening on PLAINTEXT://(\S+)`)[1]
	control.AwaitStderr(`is the controller, epoch 1`)

	brokerCount := 3 + c.rand.Int32N(2)
	settings := broker.Settings{InterBrokerProtocol: protocol, FetchInterval: 20 * time.Millisecond}
	brokers := newBrokers(t, zooKeeper.Addr(), "/kafka", brokerCount, settings)
	startBrokers(t, brokers)
	for id := int32(1); id <= brokerCount; id++ {
		c.liveBrokers = append(c.liveBrokers, id)
	}
	c.createTopics()

	crashed := c.anyBrokers(1)[0]
	killAndExpire(zooKeeper.Store(), brokers.Broker(crashed))
	c.waitForExport("the controller has handled the crash", isCrashHandled)

	if c.healthy {
		startBrokers(t, brokers, crashed)
		c.waitForExport("all replicas are in sync", func(snap *state.Snapshot) bool {
			return state.ClusterOf(snap).Health().UnderReplicated == 0
		})
	} else {
		c.liveBrokers = model.Without(c.liveBrokers, []int32{crashed})
		createLeaderlessTopic(t, zooKeeper.Store(), crashed, protocol)
	}
	return c
}

// createTopics creates the topics, each with one to three partitions and two or three replicas.
func (c *randomCluster) createTopics() {
	for i := range 1 + c.rand.IntN(3) {
		c.topics = append(c.topics, fmt.Sprint("t", i))
	}
	for _, name := range append([]string{"doomed"}, c.topics...) {
		replicationFactor := 2 + c.rand.IntN(2)
		partitions := 1 + c.rand.IntN(3)
		assignment := c.anyAssignment(partitions, replicationFactor)
		c.op.apply(clitest.ExitOK, "topics create --topic "+name+" --replica-assignment "+assignment)
	}
}

// isCrashHandled reports whether every partition has a live leader and only live ISR members.
func isCrashHandled(snap *state.Snapshot) bool {
	for _, finding := range rules.OfCluster(state.ClusterOf(snap)).Findings() {
		if finding.Kind == "offline-partition" || finding.Kind == "isr-member-down" {
			return false
		}
	}
	return true
}

// createLeaderlessTopic creates a topic whose only replica is on a broker that is down.
func createLeaderlessTopic(t *testing.T, store *server.Store, deadBroker int32, protocol model.InterBrokerProtocol) {
	topic := znode.TopicAssignment{Partitions: assignmentOf([]int32{deadBroker})}
	if protocol.TopicIDs() {
		topic.ID = model.Uuid{15: 9} // any ID will do
	}
	mustCreateZnode(t, store, "/kafka"+znode.TopicPath("never-led"), znode.EncodeTopic(topic))
}

func (c *randomCluster) anyTopic() string { return c.topics[c.rand.IntN(len(c.topics))] }

// anyBrokers returns n different live brokers.
func (c *randomCluster) anyBrokers(n int) []int32 {
	ids := slices.Clone(c.liveBrokers)
	c.rand.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids[:n]
}

// anyAssignment returns a value for --replica-assignment, such as "1:3,2:1".
func (c *randomCluster) anyAssignment(partitions, replicationFactor int) string {
	lists := make([]string, partitions)
	for i := range lists {
		lists[i] = strings.ReplaceAll(model.JoinIDs(c.anyBrokers(replicationFactor)), ",", ":")
	}
	return strings.Join(lists, ",")
}

// A changeCommand is a command line that changes a cluster.
type changeCommand struct {
	line           string
	causesFailover bool

	// If request is set, the command runs with --bootstrap-server, and must have the same effect as
	// this request to the controller. Otherwise it writes znodes.
	request func(*model.View) model.Request
}

var controllerMove = changeCommand{line: "controller move", causesFailover: true}

func (c *randomCluster) shuffled(commands []changeCommand) (result []changeCommand) {
	for _, i := range c.rand.Perm(len(commands)) {
		result = append(result, commands[i])
	}
	return result
}

// randomCommands returns the commands to test, with random topics and brokers as their arguments.
func (c *randomCluster) randomCommands() []changeCommand {
	moved := model.TP(c.anyTopic(), 0)
	target := c.anyBrokers(2)
	return []changeCommand{
		{line: "topics create --topic new --config retention.ms=5000 --replica-assignment " + c.anyAssignment(2, 2)},
		{line: "topics alter --partitions 5 --topic " + c.anyTopic()},
		{line: "topics delete --topic doomed"},
		{line: "topics delete --cancel --topic doomed"},
		{line: "elect run --strategy preferred --all"},
		{line: "elect run --strategy preferred --topic " + c.anyTopic()},
		{line: "reassign --partition 0 --topic " + c.anyTopic() + " --replicas " + model.JoinIDs(c.anyBrokers(2))},
		{line: "migrate back --clean"},
		controllerMove,
		{
			line:    "elect run --strategy preferred --all",
			request: electAllRequest(model.PreferredElection),
		},
		{
			line:    "elect run --strategy unclean --all",
			request: electAllRequest(model.UncleanElection),
		},
		{
			line:    "reassign --partition 0 --topic " + moved.Topic + " --replicas " + model.JoinIDs(target),
			request: reassignRequest(model.ReassignmentTarget{TopicPartition: moved, Target: target}),
		},
		{
			line:    "reassign --cancel --partition 0 --topic " + moved.Topic,
			request: reassignRequest(model.ReassignmentTarget{TopicPartition: moved, Cancel: true}),
		},
	}
}

// electAllRequest requests an election for every partition that has a state znode.
func electAllRequest(kind model.ElectionType) func(*model.View) model.Request {
	return func(view *model.View) model.Request {
		all := engine.PartitionsOf(view, model.Subject{})
		withState := slices.DeleteFunc(all, func(tp model.TopicPartition) bool { return view.Leadership(tp) == nil })
		return &model.ElectLeaders{Type: kind, Partitions: withState}
	}
}

func reassignRequest(target model.ReassignmentTarget) func(*model.View) model.Request {
	return func(*model.View) model.Request {
		return &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{target}}
	}
}

// waitForExport exports the cluster repeatedly until the export meets a condition.
func (c *randomCluster) waitForExport(goal string, condition func(*state.Snapshot) bool) {
	c.t.Helper()
	var snap *state.Snapshot
	reached := wait.Within(clitest.Timeout, func() bool {
		_, snap = c.op.export()
		return condition(snap)
	})
	if !reached {
		c.t.Fatalf("timed out waiting until %s\nthe cluster is:\n%s", goal, describeCluster(snap))
	}
}

// waitForFailover waits until the controller serves clients again, which is some time after it has
// written its new epoch to ZooKeeper.
func (c *randomCluster) waitForFailover() {
	c.t.Helper()
	line := "export --zookeeper " + c.op.Addr + " --bootstrap-server " + c.controllerAddr
	wait.For(c.t, "the end of the failover", func() bool {
		return runKstate(c.t, line, "--out", tempPath(c.t, "tree.json")).Code == clitest.ExitOK
	})
}
