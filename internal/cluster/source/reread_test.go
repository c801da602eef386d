package source_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A snapshot takes many requests, and the cluster may change between them. These tests read a
// busyCluster (see busy_cluster_test.go), which runs on a simulated clock. Its partitions are online
// and in sync after every transaction, so a snapshot that shows anything else is inconsistent.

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
		go func() {
			for i := range 2000 {
				c.commit(c.moveTopicOps(changing.Topic, c.brokers[i%3])...)
				time.Sleep(10 * time.Millisecond)
			}
		}()

		// Unstable paths need format 6 of the tree file.
		var file bytes.Buffer
		if err := state.Write(&file, c.mustSnapshot().File()); err != nil {
			t.Fatal(err)
		}
		if want := `{"format": 6,`; !bytes.HasPrefix(file.Bytes(), []byte(want)) {
			t.Errorf("the file begins with %.40s, want %s", &file, want)
		}

		saved, err := state.ReadSnapshot(&file)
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

// If the controller might be stuck, Decode reads the cluster again. A write between the two reads
// shows how far ZooKeeper's clock is off.
func TestDecodeAllowsForClockSkew(t *testing.T) {
	tests := []struct {
		name              string
		skew              time.Duration // of ZooKeeper's clock
		age               time.Duration // of a deletion request
		writeBetweenReads bool
		want              state.TaskStatus // of the deletion
	}{
		{name: "recent request", age: time.Minute, want: state.InProgress},
		{name: "old request", age: 2 * time.Minute, want: state.Stuck},
		{name: "ZooKeeper is behind and busy", skew: -time.Hour, writeBetweenReads: true, want: state.InProgress},
		{name: "ZooKeeper is ahead and idle", skew: time.Hour, age: 2 * time.Minute, want: state.AgeUnknown},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			withBusyCluster(t, tt.skew, func(t *testing.T, c *busyCluster) {
				deletion := state.TaskID{Kind: state.DeleteTopic, Topic: topicName(0)}
				c.commit(createEmpty(model.DeleteTopicPath(deletion.Topic)))
				time.Sleep(tt.age)
				first := c.mustSnapshot()
				if tt.writeBetweenReads {
					c.commit(c.moveTopicOps(topicName(1), 3)...)
				}

				_, cluster, err := source.Decode(t.Context(), c.live, first)
				if err != nil {
					t.Fatal(err)
				}

				if got := cluster.Backlog().Status(deletion); got != tt.want {
					t.Errorf("got status %d, want %d", got, tt.want)
				}
			})
		})
	}
}

// An edit of /controller just before the second read is too recent to judge, so Decode must read a third time.
func TestDecodeReadsAgainAfterNewSuspicion(t *testing.T) {
	withBusyCluster(t, noSkew, func(t *testing.T, c *busyCluster) {
		// An old deletion request causes the second read.
		c.commit(createEmpty(model.DeleteTopicPath(topicName(0))))
		time.Sleep(2 * time.Minute)
		first := c.mustSnapshot()

		// A single write would count as harmless, so make two.
		edit := server.Set(model.ControllerPath, first.Znodes.Znode(model.ControllerPath).Data, server.AnyVersion)
		time.AfterFunc(2*time.Second, func() { c.commit(edit, edit) })

		_, cluster, err := source.Decode(t.Context(), c.live, first)
		if err != nil {
			t.Fatal(err)
		}

		if cluster.Backlog().ControllerEdited() == state.RoleUnedited {
			t.Error("ControllerEdited: got RoleUnedited, want the edit to be reported")
		}
	})
}
