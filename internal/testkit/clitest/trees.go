package clitest

import (
	"fmt"
	"path/filepath"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/replay"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
)

// ClusterWith returns the znodes of a cluster without /controller, parents first. All replicas are in sync.
func ClusterWith(brokers int32, topics, partitions int, place func(topic, partition int) (replicas []int32, leader int32)) []server.Znode {
	out := []server.Znode{{Path: "/brokers"}, {Path: model.BrokerIDsPath}, {Path: model.TopicsPath}, {Path: "/admin"}, {Path: model.DeleteTopicsPath}, {Path: model.ControllerEpochPath, Data: []byte("1")}}
	for id := int32(1); id <= brokers; id++ {
		out = append(out, server.Znode{Path: model.BrokerIDPath(id), Data: Registration(id)})
	}
	for i := range topics {
		topic := fmt.Sprintf("orders-of-the-day-%04d", i)
		a := model.TopicAssignment{Version: 2}
		states := []server.Znode{{Path: model.TopicPath(topic) + "/partitions"}}
		for n := range int32(partitions) {
			replicas, leader := place(i, int(n))
			a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
			tp := model.TP(topic, n)
			states = append(states, server.Znode{Path: model.TopicPartitionPath(tp)}, server.Znode{Path: model.TopicPartitionStatePath(tp),
				Data: model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader, ISR: replicas}, ControllerEpoch: 1})})
		}
		out = append(append(out, server.Znode{Path: model.TopicPath(topic), Data: model.EncodeTopic(a)}), states...)
	}
	return out
}

// RoleHolder is the data of /controller.
func RoleHolder() []byte { return model.EncodeController(2, 1, 1, -1) }

// TreeFile finds a report's tree by its number, or one of testdata/trees by its name.
func TreeFile(t *testing.T, name string) string {
	t.Helper()
	files, err := filepath.Glob(Reports + name + "-*.json")
	if len(files) == 0 {
		files, err = filepath.Glob(Testdata + "trees/" + name + ".json")
	}
	if err != nil || len(files) != 1 {
		t.Fatalf("tree %s: %v %v", name, files, err)
	}
	return files[0]
}

func LoadPast(t *testing.T, path string) *replay.Loaded {
	s, err := replay.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	l, err := s.Load(replay.Span{}, 1<<30, func(*replay.Entry) bool { return false })
	if err != nil {
		t.Fatal(err)
	}
	return l
}

var Reports = ProjectRoot + "internal/cluster/state/testdata/reports/"

func LoadReport(t *testing.T, name string) *state.File {
	t.Helper()
	return labtest.LoadTree(t, Reports+name)
}

const (
	PastedHead    = "Topic: jobs\tPartitionCount: 2\tReplicationFactor: 2\tConfigs: min.insync.replicas=2\n"
	PastedWell    = "\tTopic: jobs\tPartition: 0\tLeader: 1\tReplicas: 2,1\tIsr: 1,2\n"
	pastedOffline = "\tTopic: jobs\tPartition: 1\tLeader: none\tReplicas: 3,1\tIsr: 3\n"
	Pasted        = PastedHead + PastedWell + pastedOffline
)

func Registration(id int32) []byte {
	return model.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9090 + id}}}, 5, -1, 0)
}

var MigrationTrees = ProjectRoot + "internal/ops/migrate/testdata/trees/"
