//go:build real

package control_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/requesttest"
	"kstate/model"
	"kstate/model/znode"
)

// This file generates the random operations of TestRealControlInLockstepWithKafka.

// fakeBrokers are the brokers of both its clusters. They answer every request with success.
var fakeBrokers = []int32{101, 102, 103, 104}

// A clusterOperation is something that an operator or a broker does in ZooKeeper. It is applied to
// each cluster through its StubCluster, which writes znodes and plays the fake brokers.
type clusterOperation struct {
	name  string
	apply func(*requesttest.StubCluster)
}

// operationKinds lists each kind of operation as often as it should be drawn. Each function returns
// nil if its operation is impossible with the given arguments.
var operationKinds = []func(operationArgs) *clusterOperation{
	createTopic, createTopic,
	addPartition,
	deleteTopic, deleteTopic,
	stopBroker, stopBroker,
	startBroker, startBroker, startBroker,
	electPreferredLeaders,
	reassignPartition, reassignPartition,
	expandISR, expandISR, expandISR,
	forceControllerElection,
}

// randomOperation returns an operation that is possible in the given state. It draws a kind, tries
// it with several sets of arguments, and draws another kind if none of them fits.
func randomOperation(r *rand.Rand, current realkafka.Step, step int) *clusterOperation {
	const attemptsPerKind = 50
	for {
		kind := operationKinds[r.IntN(len(operationKinds))]
		for range attemptsPerKind {
			if operation := kind(randomArgs(r, current, step)); operation != nil {
				return operation
			}
		}
	}
}

// operationArgs has random arguments for any kind of operation. Each kind uses only some of them.
type operationArgs struct {
	current    realkafka.Step // the cluster's state
	tp         model.TopicPartition
	broker     int32
	assignment [][]int32 // one to three partitions, each with one to three replicas
	topicID    byte
	unclean    bool // whether a new topic allows unclean elections
}

func randomArgs(r *rand.Rand, current realkafka.Step, step int) operationArgs {
	const topics, partitions = 4, 4
	args := operationArgs{
		current: current,
		tp:      model.TP(fmt.Sprint("t", r.IntN(topics)), r.Int32N(partitions)),
		broker:  fakeBrokers[r.IntN(len(fakeBrokers))],
		topicID: byte(10 + step), // unique to this step
		unclean: r.IntN(3) == 0,
	}
	for range 1 + r.IntN(3) {
		shuffled := r.Perm(len(fakeBrokers))
		var replicas []int32
		for _, i := range shuffled[:1+r.IntN(3)] {
			replicas = append(replicas, fakeBrokers[i])
		}
		args.assignment = append(args.assignment, replicas)
	}
	return args
}

func (a operationArgs) isLive(broker int32) bool {
	return slices.Contains(a.current.Brokers, fmt.Sprint(broker))
}

func (a operationArgs) topicExists() bool { return len(a.current.Topics[a.tp.Topic].Partitions) > 0 }

func (a operationArgs) topicIsBeingDeleted() bool {
	return slices.Contains(a.current.DeleteTopics, a.tp.Topic)
}

func (a operationArgs) hasStateZnode(tp model.TopicPartition) bool {
	state, ok := a.current.Partitions[tp.String()]
	return ok && state.Error == ""
}

func createTopic(a operationArgs) *clusterOperation {
	if a.topicExists() {
		return nil
	}
	return &clusterOperation{
		name: fmt.Sprint("create ", a.tp.Topic, a.assignment, " unclean ", a.unclean),
		apply: func(s *requesttest.StubCluster) {
			config := znode.EncodeConfig(map[string]string{model.UncleanSetting: strconv.FormatBool(a.unclean)})
			s.Create(znode.TopicConfigPath(a.tp.Topic), string(config), zk.FlagPersistent)
			s.Create(znode.TopicPath(a.tp.Topic), string(requesttest.TopicZnode(a.topicID, a.assignment...)), zk.FlagPersistent)
		},
	}
}

func addPartition(a operationArgs) *clusterOperation {
	if !a.topicExists() || a.topicIsBeingDeleted() || a.current.Reassign != nil {
		return nil
	}
	return &clusterOperation{
		name: fmt.Sprint("grow ", a.tp.Topic, a.assignment[0]),
		apply: func(s *requesttest.StubCluster) {
			path := znode.TopicPath(a.tp.Topic)
			topic, _, err := znode.DecodeTopic(path, s.Get(path))
			if err != nil {
				s.T.Fatal(err)
			}
			topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
				Partition:         int32(len(topic.Partitions)),
				ReplicaAssignment: model.ReplicaAssignment{Replicas: a.assignment[0]},
			})
			s.Set(path, znode.EncodeTopic(topic))
		},
	}
}

func deleteTopic(a operationArgs) *clusterOperation {
	if !a.topicExists() || a.topicIsBeingDeleted() {
		return nil
	}
	return &clusterOperation{
		name:  "delete " + a.tp.Topic,
		apply: func(s *requesttest.StubCluster) { s.Create(znode.DeleteTopicPath(a.tp.Topic), "", zk.FlagPersistent) },
	}
}

func stopBroker(a operationArgs) *clusterOperation {
	if !a.isLive(a.broker) {
		return nil
	}
	return &clusterOperation{
		name:  fmt.Sprint("stop ", a.broker),
		apply: func(s *requesttest.StubCluster) { s.DeregisterBroker(a.broker) },
	}
}

func startBroker(a operationArgs) *clusterOperation {
	if a.isLive(a.broker) {
		return nil
	}
	return &clusterOperation{
		name:  fmt.Sprint("start ", a.broker),
		apply: func(s *requesttest.StubCluster) { s.RegisterBroker(a.broker) },
	}
}

// electPreferredLeaders requests an election of all partitions that have a state znode.
func electPreferredLeaders(a operationArgs) *clusterOperation {
	var entries []string
	for name, topic := range a.current.Topics {
		for n := range int32(len(topic.Partitions)) {
			if a.hasStateZnode(model.TP(name, n)) {
				entries = append(entries, fmt.Sprintf(`{"topic":%q,"partition":%d}`, name, n))
			}
		}
	}
	if len(entries) == 0 || a.current.Preferred != nil {
		return nil
	}

	slices.Sort(entries)
	request := `{"version":1,"partitions":[` + strings.Join(entries, ",") + `]}`
	return &clusterOperation{
		name: "preferred election",
		apply: func(s *requesttest.StubCluster) {
			s.Create(znode.PreferredReplicaElectionPath, request, zk.FlagPersistent)
		},
	}
}

func reassignPartition(a operationArgs) *clusterOperation {
	if !a.hasStateZnode(a.tp) || a.current.Reassign != nil {
		return nil
	}
	request := reassignmentJSON(a.tp, a.assignment[0])
	return &clusterOperation{
		name:  "reassign " + request,
		apply: func(s *requesttest.StubCluster) { s.Create(znode.ReassignPartitionsPath, request, zk.FlagPersistent) },
	}
}

// expandISR does what a leader before Kafka 2.7 does when its followers have caught up: it writes
// the state znode, and notifies the controller.
func expandISR(a operationArgs) *clusterOperation {
	current := a.current.Partitions[a.tp.String()]
	var joining []int32
	for _, id := range a.current.Topics[a.tp.Topic].Partitions[fmt.Sprint(a.tp.Partition)] {
		if a.isLive(id) && !slices.Contains(current.ISR, id) {
			joining = append(joining, id)
		}
	}
	if !a.hasStateZnode(a.tp) || !a.isLive(current.Leader) || len(joining) == 0 {
		return nil
	}

	return &clusterOperation{
		name: fmt.Sprint(joining, " join the ISR of ", a.tp),
		apply: func(s *requesttest.StubCluster) {
			path := znode.TopicPartitionStatePath(a.tp)
			state, _, err := znode.DecodePartitionState(path, s.Get(path))
			if err != nil {
				s.T.Fatal(err)
			}
			state.ISR = slices.Concat(state.ISR, joining)
			s.Set(path, znode.EncodePartitionState(state))

			notification := znode.EncodeIsrChange([]model.TopicPartition{a.tp})
			s.Create(znode.IsrChangeNotificationPath+"/isr_change_", string(notification), zk.FlagSequence)
		},
	}
}

func forceControllerElection(operationArgs) *clusterOperation {
	return &clusterOperation{
		name: "failover",
		apply: func(s *requesttest.StubCluster) {
			if err := s.Conn.Delete(s.Chroot+znode.ControllerPath, -1); err != nil {
				s.T.Fatal(err)
			}
		},
	}
}
