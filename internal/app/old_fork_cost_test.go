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
)

// observed is a cluster as an observer has it. The last brokers are dead. Each partition has three replicas,
// on the first hosts brokers.
func observed(brokers, dead, hosts, topics, partitions int32) (*model.Frame, snapshotFunc) {
	tree, live := znodes.New(), func(id int32) bool { return id <= brokers-dead }
	tree.Make(model.ControllerEpochPath).Data = model.EncodeControllerEpoch(1)
	for id := int32(1); live(id); id++ {
		b := model.Broker{ID: id, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 1}}}
		n := tree.Make(model.BrokerIDPath(id))
		n.Data, n.Owner, n.Czxid = model.EncodeBroker(&b, 5, -1, 1), int64(id), int64(id)
	}
	for i := range topics {
		topic, a := fmt.Sprintf("load-%05d", i), model.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(i >> 8), byte(i)}}
		for n := range partitions {
			s := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: model.NoLeader, LeaderEpoch: 3}, ControllerEpoch: 1}
			var replicas []int32
			for r := range int32(3) {
				id := (i+n+r)%hosts + 1
				if replicas = append(replicas, id); live(id) {
					s.ISR = append(s.ISR, id)
					s.Leader = s.ISR[0]
				}
			}
			if s.ISR == nil {
				s.ISR = replicas[2:]
			}
			a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
			tree.Make(model.TopicPartitionStatePath(model.TP(topic, n))).Data = model.EncodePartitionState(s)
		}
		tree.Make(model.TopicPath(topic)).Data = model.EncodeTopic(a)
		tree.Make(model.TopicConfigPath(topic)).Data = model.EncodeConfig(nil)
	}
	snap := state.SnapshotOf(tree, nil)
	v := state.ClusterOf(snap).View()
	f := &model.Frame{Mode: model.ObserveMode, View: v, Brokers: v.BrokerStatuses(), History: model.NewHistory(0).Snapshot()}
	return f, func(context.Context) (*state.Snapshot, error) { return snap, nil }
}

// startCopy returns a lab on a copy of a cluster. Its controller has not done anything yet.
func startCopy(t *testing.T, now snapshotFunc, change func(*LabOptions)) *Lab {
	snap, _ := now(t.Context())
	opt := LabOptions{KeepLeaders: true, Paused: true, Cluster: lab.Options{Brokers: 1, Znodes: LabZnodes(snap), BuryAfter: time.Millisecond}}
	change(&opt)
	l, err := StartLab(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}

// after gives a command, and waits until the cluster is like that and all brokers have been told.
func after(t *testing.T, l *Lab, c model.Command, holds func(*model.View) bool) {
	t.Helper()
	ctx, cancel := l.clock.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := l.Session().Execute(ctx, c); err != nil {
		t.Fatal(err)
	}
	for {
		select {
		case f := <-l.Session().Frames():
			if holds(f.View) && f.At == nil && f.QueueLen == 0 && countCaughtUp(&f) == len(f.Channels) {
				return
			}
		case <-ctx.Done():
			t.Fatalf("%#v has not had its effect", c)
		}
	}
}

func underReplicated(v *model.View) (n int) {
	for t := range v.Topics() {
		for _, p := range t.Partitions() {
			if len(p.ISR()) < len(p.Assignment.Replicas) {
				n++
			}
		}
	}
	return n
}
