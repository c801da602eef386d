//go:build real

package realkafka

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kstate/internal/zk/server"
)

// Kafka's own controller and brokers must give the same results on kstate's embedded ZooKeeper as in
// the recording, which was made on a real one. The test runs the script in tour.go. If it fails, the
// cause is the embedded server, this package or the machine.
func TestRealKafkaRunsOnEmbeddedZooKeeper(t *testing.T) {
	jars := Require(t, Versions[0])
	cluster := StartCluster(t, jars, Options{ZooKeeper: startEmbeddedZooKeeper(t)})
	if id := cluster.ControllerID(); id != 1 {
		t.Fatalf("the controller is broker %d, want 1, which the tour never stops", id)
	}

	want := Golden(t, jars.Version)
	got := Run(t, cluster, Tour(), RunOptions{})

	diffs := Compare(want, got)
	for _, diff := range diffs {
		t.Error(diff)
	}
	t.Logf("%d of %d steps equal", len(want)-len(diffs), len(want))
}

// startEmbeddedZooKeeper starts an empty embedded ZooKeeper with the same tick time as StartZooKeeper,
// and returns its address.
func startEmbeddedZooKeeper(t *testing.T) string {
	t.Helper()
	store := server.NewStore(server.Options{})
	zooKeeper := server.NewServer(store, server.ServerOptions{TickTime: zkTickMillis * time.Millisecond})
	t.Cleanup(func() { zooKeeper.Close() })

	addr, err := zooKeeper.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return addr.String()
}

// This test covers the methods of Cluster and ZooKeeper that send admin requests and pause processes.
func TestRealPauseAndAdmin(t *testing.T) {
	cluster := StartCluster(t, Require(t, Versions[0]), Options{
		Brokers:    2,
		BrokerConf: map[string]string{"delete.topic.enable": "false"},
	})

	// Admin requests return the controller's errors.
	cluster.CreateTopic("t", [][]int32{{1, 2}}, nil)
	if err := cluster.AddPartitions("t", 1, [][]int32{{2, 1}}); err != nil {
		t.Error(err)
	}
	if err := cluster.AddPartitions("t", 2, [][]int32{{9}}); !errors.Is(err, kerr.InvalidReplicaAssignment) {
		t.Errorf("AddPartitions on an unknown broker = %v, want %v", err, kerr.InvalidReplicaAssignment)
	}
	if err := cluster.DeleteTopic("t"); !errors.Is(err, kerr.TopicDeletionDisabled) {
		t.Errorf("DeleteTopic with delete.topic.enable=false = %v, want %v", err, kerr.TopicDeletionDisabled)
	}

	// A paused broker loses its session, and registers again when it resumes.
	cluster.PauseBroker(2)
	awaitRegistered(t, cluster, "1")
	cluster.ResumeBroker(2)
	awaitRegistered(t, cluster, "1", "2")

	// ZooKeeper serves only while it is neither paused nor stopped.
	cluster.ZooKeeper.Pause()
	if err := checkServing(cluster.ZKAddr); err == nil {
		t.Error("ZooKeeper still serves after Pause")
	}
	cluster.ZooKeeper.Resume()
	if err := checkServing(cluster.ZKAddr); err != nil {
		t.Errorf("ZooKeeper doesn't serve after Resume: %v", err)
	}
	cluster.ZooKeeper.Stop()
	if err := checkServing(cluster.ZKAddr); err == nil {
		t.Error("ZooKeeper still serves after Stop")
	}
}

// awaitRegistered waits until exactly the wanted brokers are registered.
func awaitRegistered(t *testing.T, cluster *Cluster, want ...string) {
	t.Helper()
	await(t, 60*time.Second, "the registered brokers", nil, func() error {
		snapshot, err := Snapshot(cluster.Conn, cluster.Chroot)
		if err != nil {
			return err
		}
		if !slices.Equal(snapshot.Brokers, want) {
			return fmt.Errorf("got %v, want %v", snapshot.Brokers, want)
		}
		return nil
	})
}
