package leaders

// The tests of this package use a cluster with brokers 1 and 2 in rack a, brokers 3 and 4 in rack b,
// and one topic, t. Each of its partitions is described by a string:
//
//	"replicas=1,2,3 leader=1 isr=1,2"
//	"replicas=1,2,3 leader=1 isr=1,2 adding=3"  is being reassigned
//	"replicas=1,2 leader=-1 isr=1"              is offline
//	"replicas=1,2"                              has never had a leader

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// Commands that several tests use.
var (
	balanceAll   = command.MoveLeaders{Goal: command.BalanceLeaders}
	drainBroker1 = command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}}
	forceBroker2 = command.MoveLeaders{Goal: command.NamedLeader, Leader: 2, Unclean: true}
)

// newCluster returns a cluster with the given partitions, t-0, t-1 and so on. All brokers are up.
func newCluster(t *testing.T, partitions ...string) Cluster {
	t.Helper()
	return newClusterWithout(t, nil, partitions...)
}

// newClusterWithout is like newCluster, but the given brokers are down.
func newClusterWithout(t *testing.T, down []int32, partitions ...string) Cluster {
	t.Helper()
	latest := model.ReleaseRange{}.Since(model.LatestIBP)
	cluster := state.NewCluster(state.Config{Inferred: state.Inferred{Releases: latest}})
	put := func(path string, data []byte) {
		cluster.Apply(model.Znode{Path: path, Data: data, Stat: model.Stat{Czxid: 1, EphemeralOwner: 1}})
	}
	put(znode.ControllerEpochPath, []byte("1"))

	racks := map[int32]string{1: "a", 2: "a", 3: "b", 4: "b"}
	endpoints := []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: 1}}
	for _, id := range model.Without([]int32{1, 2, 3, 4}, down) {
		broker := &model.Broker{ID: id, Rack: racks[id], Endpoints: endpoints}
		put(znode.BrokerIDPath(id), znode.EncodeBroker(broker, 5, -1, 1))
	}

	topic := znode.TopicAssignment{Version: 3, ID: model.Uuid{15: 9}}
	for n, description := range partitions {
		assignment, stateZnode := parsePartition(t, description)
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
			Partition:         int32(n),
			ReplicaAssignment: assignment,
		})
		if stateZnode != nil {
			put(znode.TopicPartitionStatePath(model.TP("t", int32(n))), stateZnode)
		}
	}
	put(znode.TopicPath("t"), znode.EncodeTopic(topic))
	return Of(cluster)
}

// parsePartition returns a partition's assignment, and the data of its state znode if it has one.
func parsePartition(t *testing.T, description string) (assignment model.ReplicaAssignment, stateZnode []byte) {
	t.Helper()
	fields := map[string]string{}
	for field := range strings.FieldsSeq(description) {
		key, value, _ := strings.Cut(field, "=")
		fields[key] = value
	}

	assignment.Replicas = mustParseIDs(t, fields["replicas"])
	if adding, ok := fields["adding"]; ok {
		assignment.Adding = mustParseIDs(t, adding)
	}
	if leader, ok := fields["leader"]; ok {
		const format = `{"controller_epoch":1,"leader":%s,"version":1,"leader_epoch":1,"isr":[%s]}`
		stateZnode = fmt.Appendf(nil, format, leader, fields["isr"])
	}
	return assignment, stateZnode
}

func mustParseIDs(t *testing.T, text string) []int32 {
	t.Helper()
	ids, err := model.ParseIDs(text, ",")
	if err != nil {
		t.Fatal(err)
	}
	return ids
}
