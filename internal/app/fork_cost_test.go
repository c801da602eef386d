package app

import (
	"context"
	"fmt"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/cost"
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

// Three brokers have all replicas. Others only hear of them, and that must cost nothing for each partition.
func TestBrokersThatOnlyListenAllocateNothingForAPartition(t *testing.T) {
	const partitions, few, many = 1800, 3, 30
	events := []struct {
		name    string
		command model.Command
		holds   func(*model.View) bool
	}{
		{"a takeover", model.Continue{}, func(v *model.View) bool { return v.PartitionCounts[model.OnlinePartition] == partitions }},
		{"a death", model.KillBroker{Broker: 1}, func(v *model.View) bool { return !v.IsLive(1) }},
		{"a return", model.StartBroker{Broker: 1}, func(v *model.View) bool { return underReplicated(v) == 0 }},
		{"an election", model.RunElection{Strategy: model.PreferredStrategy}, func(v *model.View) bool { return v.Leads(1) == partitions/3 }},
	}
	objects := map[int32][]int{}
	for _, brokers := range []int32{few, many} {
		_, now := observed(brokers, 0, few, 6, partitions/6)
		l := startCopy(t, now, func(o *LabOptions) {
			o.Cluster.Setup = func(_ int32, s *broker.Settings) { s.CatchUp, s.CatchUpJitter = 0, 0 }
		})
		for _, e := range events {
			n, _ := cost.Allocations(func() { after(t, l, e.command, e.holds) })
			objects[brokers] = append(objects[brokers], n)
		}
		l.Close()
	}
	for i, e := range events {
		t.Logf("%s: %d objects with %d brokers, %d with %d", e.name, objects[few][i], few, objects[many][i], many)
		if objects[many][i]-objects[few][i] > (many-few)*partitions {
			t.Errorf("%s costs more than an object for each partition and broker", e.name)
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

// BenchmarkCopyIntoTheLab is the key L, until a new controller has told all brokers.
func BenchmarkCopyIntoTheLab(b *testing.B) {
	for _, size := range [][2]int32{{1000, 100}, {50_000, 2}} {
		b.Run(fmt.Sprintf("%d topics x %d", size[0], size[1]), func(b *testing.B) {
			shown, now := observed(30, 3, 30, size[0], size[1])
			b.ReportAllocs()
			for b.Loop() {
				ctx, discard := context.WithCancel(b.Context())
				if f, err := startCopyAt(ctx, now, shown, TimeOptions{HistoryBytes: 128 << 20}); err != nil || f.greeting.level != model.Info {
					b.Fatal(f.greeting.text, err)
				}
				discard()
			}
		})
	}
}
