package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
)

// Most tests in this package start from the same small cluster. Brokers 1, 2 and 3 are up, and
// broker 1 is the controller, in epoch 7.
//
//	partition  replicas  leader  ISR
//	t-0        1,2       2       1,2    (not led by its preferred replica)
//	t-1        2,3       2       2,3
//	u-0        3         3       3
//
// A test passes its differences from that cluster to testCluster:
//
//	testCluster(brokerDown(1), znodes{stateOfT0: partitionState(2, "2")})

// znodes maps paths to their data, or to one of the special values below.
type znodes map[string]string

const (
	absent     = "\x00"   // the znode doesn't exist; if it still has children, it is empty instead
	unreadable = "NOAUTH" // reading the znode fails with NoAuth
)

// Every znode of the test cluster has this version and czxid.
const (
	testVersion = 4
	testCzxid   = 9
)

const (
	testClusterID = "cluster-of-tests-000000"

	stateOfT0 = "/brokers/topics/t/partitions/0/state"
	stateOfT1 = "/brokers/topics/t/partitions/1/state"
	stateOfU0 = "/brokers/topics/u/partitions/0/state"
)

// testCluster returns the znode tree of the test cluster, with the given changes.
func testCluster(changes ...znodes) *state.File {
	all := defaultZnodes()
	for _, change := range changes {
		maps.Copy(all, change)
	}
	maps.DeleteFunc(all, func(_, data string) bool { return data == absent })

	withAncestors := map[string]bool{}
	for path := range all {
		for ; path != "/"; path = znode.ParentPath(path) {
			withAncestors[path] = true
		}
	}

	tree := &state.File{Config: state.DefaultConfig()}
	for _, path := range slices.Sorted(maps.Keys(withAncestors)) {
		node := state.Znode{Path: path, Version: testVersion, Czxid: testCzxid}
		node.Ephemeral = path == "/controller" || strings.HasPrefix(path, "/brokers/ids/")
		if all[path] != "" {
			node.Data = []byte(all[path])
		}
		if all[path] == unreadable {
			node.Error = "NoAuth"
		}
		tree.Znodes = append(tree.Znodes, node)
	}
	return tree
}

func defaultZnodes() znodes {
	const registration = `{"features":{},"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},` +
		`"endpoints":["PLAINTEXT://h:%[1]d"],"jmx_port":-1,"port":%[1]d,"host":"h","version":5,"timestamp":"1"}`
	return znodes{
		"/cluster/id":       `{"version":"1","id":"` + testClusterID + `"}`,
		"/controller":       controllerZnode(1),
		"/controller_epoch": "7",

		"/admin/delete_topics": "",
		"/brokers/ids":         "",
		"/brokers/topics":      "",
		"/config/brokers":      "",
		"/config/topics":       "",

		"/brokers/ids/1": fmt.Sprintf(registration, 9091),
		"/brokers/ids/2": fmt.Sprintf(registration, 9092),
		"/brokers/ids/3": fmt.Sprintf(registration, 9093),

		"/brokers/topics/t": `{"partitions":{"0":[1,2],"1":[2,3]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAg",` +
			`"adding_replicas":{},"removing_replicas":{},"version":3}`,
		"/config/topics/t": `{"version":1,"config":{}}`,
		stateOfT0:          partitionState(2, "1,2"),
		stateOfT1:          partitionState(2, "2,3"),

		"/brokers/topics/u": `{"partitions":{"0":[3]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAw",` +
			`"adding_replicas":{},"removing_replicas":{},"version":3}`,
		"/config/topics/u": `{"version":1,"config":{}}`,
		stateOfU0:          `{"controller_epoch":7,"leader":3,"version":1,"leader_epoch":0,"isr":[3]}`,
	}
}

// controllerZnode returns the data of /controller when the given broker is the controller.
func controllerZnode(broker int32) string {
	return fmt.Sprintf(`{"version":2,"brokerid":%d,"timestamp":"1","kraftControllerEpoch":-1}`, broker)
}

// partitionState returns the data of a partition's state znode. The ISR is a list such as "1,2".
func partitionState(leader int32, isr string) string {
	return fmt.Sprintf(`{"controller_epoch":7,"leader":%d,"version":1,"leader_epoch":3,"isr":[%s]}`, leader, isr)
}

// Changes that many tests pass to testCluster.

// brokerDown removes a broker's registration, but leaves the broker in the leaders and ISRs.
func brokerDown(id int32) znodes { return znodes{znode.BrokerIDPath(id): absent} }

func markedForDeletion(topic string) znodes { return znodes{znode.DeleteTopicPath(topic): ""} }

var (
	u0MovingFrom3To1 = znodes{
		"/brokers/topics/u": `{"partitions":{"0":[1,3]},"adding_replicas":{"0":[1]},"removing_replicas":{"0":[3]},"version":2}`,
	}
	kraftInCharge = znodes{
		"/controller": `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":41}`,
	}
)

// extraTopic adds a topic with one partition, on broker 1.
func extraTopic(name string) znodes {
	return znodes{znode.TopicPath(name): `{"version":1,"partitions":{"0":[1]}}`}
}

// largeTopic returns a topic in a znode of the given format version. All its partitions have the
// replicas 1,2, are in sync, and are led by broker 2.
func largeTopic(name string, partitions int32, version int) znodes {
	topic := znodes{}
	var assignments []string
	for n := range partitions {
		assignments = append(assignments, fmt.Sprintf(`"%d":[1,2]`, n))
		topic[znode.TopicPartitionStatePath(model.TP(name, n))] = partitionState(2, "1,2")
	}
	topic[znode.TopicPath(name)] = fmt.Sprintf(`{"version":%d,"partitions":{%s}}`, version, strings.Join(assignments, ","))
	return topic
}

// clusterOf decodes a znode tree.
func clusterOf(tree *state.File) *state.Cluster { return state.ClusterOf(tree.Snapshot()) }

// withBrokerAnswers returns a snapshot of tree in which kstate has also queried the brokers. Each live
// broker has responded and holds a 5-byte log of t-0, unless one of the edits changes that.
func withBrokerAnswers(tree *state.File, edits ...func(*state.BrokerAnswers)) *state.Snapshot {
	answers := state.BrokerAnswers{ControllerEpoch: 7, Brokers: map[int32]*state.BrokerAnswer{}}
	for _, broker := range clusterOf(tree).View().Brokers() {
		answers.Brokers[broker.ID] = &state.BrokerAnswer{
			Epoch:   broker.Epoch,
			Contact: state.Answered,
			Dirs:    []state.LogDir{{Path: "/d"}},
			Logs:    map[string][]state.Log{"t": {{Bytes: 5, End: state.Unknown}}},
		}
	}

	for _, edit := range edits {
		edit(&answers)
	}
	return tree.Snapshot().WithAnswers(answers)
}

// silentBrokers returns an edit for withBrokerAnswers in which the given brokers haven't responded.
func silentBrokers(ids ...int32) func(*state.BrokerAnswers) {
	return func(answers *state.BrokerAnswers) {
		for _, id := range ids {
			answers.Brokers[id].Contact = state.Silent
		}
	}
}

// withOverride returns a snapshot in which one broker config is known, as if given with --override.
func withOverride(snap *state.Snapshot, name, value string) *state.Snapshot {
	return snap.With(new(config.Broker).With(config.OverrideSource, name, value))
}

// withUncleanElection returns a snapshot in which unclean.leader.election.enable is known.
func withUncleanElection(snap *state.Snapshot, value string) *state.Snapshot {
	return withOverride(snap, model.UncleanSetting, value)
}
