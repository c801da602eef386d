package app

import (
	"context"
	"fmt"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file makes up clusters for the tests that copy an observed cluster into a lab.

// A clusterShape describes a cluster. Its brokers are numbered from 1, its topics are named
// load-00000, load-00001 and so on, and each partition has three replicas.
type clusterShape struct {
	brokers        int32
	deadBrokers    int32 // the last ones are not registered
	hostingBrokers int32 // only the first ones have replicas
	topics         int32
	partitions     int32 // per topic
}

// observe returns the cluster as observe mode has it: the frame on the dashboard, and the function
// that takes a snapshot.
func (c clusterShape) observe() (*frame.Frame, snapshotFunc) {
	tree := znodes.New()
	tree.Make(znode.ControllerEpochPath).Data = znode.EncodeControllerEpoch(1)
	for id := int32(1); c.isLive(id); id++ {
		node := tree.Make(znode.BrokerIDPath(id))
		node.Data = brokerRegistration(1) // a copy replaces the port
		node.Owner = int64(id)
		node.Czxid = int64(id)
	}

	for i := range c.topics {
		name := fmt.Sprintf("load-%05d", i)
		topic := znode.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(i >> 8), byte(i)}}
		for n := range c.partitions {
			replicas := c.replicasFrom(i + n)
			topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
				Partition:         n,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
			})
			tree.Make(znode.TopicPartitionStatePath(model.TP(name, n))).Data = c.partitionState(replicas)
		}
		tree.Make(znode.TopicPath(name)).Data = znode.EncodeTopic(topic)
		tree.Make(znode.TopicConfigPath(name)).Data = znode.EncodeConfig(nil)
	}

	snap := state.SnapshotOf(tree, nil)
	view := state.ClusterOf(snap).View()
	f := &frame.Frame{
		Mode:    frame.ObserveMode,
		View:    view,
		Brokers: history.BrokerStatuses(view),
		History: history.New(0).Snapshot(),
	}
	return f, func(context.Context) (*state.Snapshot, error) { return snap, nil }
}

func (c clusterShape) isLive(id int32) bool { return id <= c.brokers-c.deadBrokers }

// replicasFrom assigns three replicas round-robin, starting at the given offset.
func (c clusterShape) replicasFrom(offset int32) []int32 {
	var replicas []int32
	for i := range int32(3) {
		replicas = append(replicas, (offset+i)%c.hostingBrokers+1)
	}
	return replicas
}

// partitionState returns the data of a state znode in which the live replicas are in sync, and the
// first of them leads.
func (c clusterShape) partitionState(replicas []int32) []byte {
	var live []int32
	for _, id := range replicas {
		if c.isLive(id) {
			live = append(live, id)
		}
	}

	current := model.LeaderAndIsr{Leader: model.NoLeader, LeaderEpoch: 3, ISR: replicas[2:]}
	if len(live) > 0 {
		current.Leader = live[0]
		current.ISR = live
	}
	return znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: current, ControllerEpoch: 1})
}

// startPausedCopy starts a lab on a copy of the cluster, with the controller paused before its first
// step. adjust may change the options.
func startPausedCopy(t *testing.T, shape clusterShape, adjust func(*LabOptions)) *Lab {
	_, snapshot := shape.observe()
	snap, _ := snapshot(t.Context())
	opt := LabOptions{
		KeepLeaders: true,
		Paused:      true,
		Cluster:     lab.Options{Brokers: 1, Znodes: LabZnodes(snap), BuryAfter: time.Millisecond},
	}
	adjust(&opt)

	l, err := StartLab(t.Context(), opt)
	must(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

// executeAndWait executes a command, and waits until done is true, the controller is idle and the
// brokers have responded to its requests.
func executeAndWait(t *testing.T, l *Lab, cmd command.Command, done func(*model.View) bool) {
	t.Helper()
	ctx, cancel := l.clock.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, err := l.Session().Execute(ctx, cmd)
	must(t, err)

	for {
		select {
		case f := <-l.Session().Frames():
			idle := f.PendingStep == nil && f.QueueLen == 0
			if done(f.View) && idle && countCaughtUp(&f) == len(f.Channels) {
				return
			}
		case <-ctx.Done():
			t.Fatalf("timed out waiting for the effect of %#v", cmd)
		}
	}
}

func countUnderReplicated(view *model.View) int {
	count := 0
	for topic := range view.Topics() {
		for _, partition := range topic.Partitions() {
			if len(partition.ISR()) < len(partition.Assignment.Replicas) {
				count++
			}
		}
	}
	return count
}
