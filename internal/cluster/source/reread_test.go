package source_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// A snapshot takes many requests, and the cluster may change between them. These tests read a
// busyCluster (see busy_cluster_test.go), which runs on a simulated clock. Its partitions are online
// and in sync after every transaction, so a snapshot that shows anything else is inconsistent.

// noSkew makes ZooKeeper's clock agree with kstate's.
const noSkew = 0

// Each part of a snapshot must be either consistent or listed in UnstablePaths.
func TestSnapshotOfChangingClusterIsConsistent(t *testing.T) {
	for seed := range uint64(rounds.Of(60, 2000)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			withBusyCluster(t, noSkew, func(t *testing.T, c *busyCluster) {
				r := rand.New(rand.NewPCG(seed, 0))
				changes := 1 + r.IntN(4)
				go func() {
					for range changes {
						time.Sleep(time.Duration(r.IntN(1500)) * time.Millisecond)
						c.changeAtRandom(r)
					}
				}()

				cluster := state.ClusterOf(c.mustSnapshot())

				if changes == 1 && cluster.UnstablePaths() != nil {
					t.Errorf("after a single change: got unstable paths %s, want none", cluster.UnstablePaths())
				}
				checkStablePartsAreConsistent(t, cluster)
			})
		})
	}
}

func checkStablePartsAreConsistent(t *testing.T, cluster *state.Cluster) {
	t.Helper()
	unstable := cluster.UnstablePaths()
	for topic := range cluster.SettingsWithoutTopic() {
		if !unstable.Topic(topic) {
			t.Errorf("the snapshot has the config of %s, but not the topic", topic)
		}
	}

	for topic := range cluster.View().Topics() {
		for n, p := range topic.Partitions() {
			tp := model.TP(topic.Name, n)
			if unstable.Partition(tp) {
				continue
			}
			if !p.IsOnline() {
				t.Fatalf("%s: got state %s, want online", tp, p.State)
			}
			if !slices.Equal(p.ISR(), p.Assignment.Replicas) {
				t.Fatalf("%s: got ISR %v, want the replicas %v", tp, p.ISR(), p.Assignment.Replicas)
			}
		}
	}
}

func TestTopicThatKeepsChangingIsSavedAsUnstable(t *testing.T) {
	withBusyCluster(t, noSkew, func(t *testing.T, c *busyCluster) {
		changing := model.TP(topicName(3), 0)
		quiet := model.TP(topicName(2), 0)
		go keepMoving(c, changing.Topic)

		saved, err := state.ReadSnapshot(mustWriteTreeFile(t, c.mustSnapshot()))
		if err != nil {
			t.Fatal(err)
		}

		if !saved.UnstablePaths.Partition(changing) {
			t.Errorf("got unstable paths %v, want them to cover %s", saved.UnstablePaths, changing)
		}
		if saved.UnstablePaths.Partition(quiet) {
			t.Errorf("got unstable paths %v, want them not to cover %s", saved.UnstablePaths, quiet)
		}
	})
}

func TestUnstablePathsNeedFileFormat6(t *testing.T) {
	withBusyCluster(t, noSkew, func(t *testing.T, c *busyCluster) {
		go keepMoving(c, topicName(3))

		file := mustWriteTreeFile(t, c.mustSnapshot())

		if want := `{"format": 6,`; !bytes.HasPrefix(file.Bytes(), []byte(want)) {
			t.Errorf("the file begins with %.40s, want %s", file, want)
		}
	})
}

// keepMoving moves a topic from broker to broker for 20 seconds, which is longer than a snapshot takes.
func keepMoving(c *busyCluster, topic string) {
	for i := range 2000 {
		c.commit(c.moveTopicOps(topic, c.brokers[i%len(c.brokers)])...)
		time.Sleep(10 * time.Millisecond)
	}
}

func mustWriteTreeFile(t *testing.T, snap *state.Snapshot) *bytes.Buffer {
	t.Helper()
	var file bytes.Buffer
	if err := state.Write(&file, snap.File()); err != nil {
		t.Fatal(err)
	}
	return &file
}
