package source_test

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// busyCluster changes only in transactions after which each ISR is the assignment, on brokers that are up. Its
// clock is simulated.
type busyCluster struct {
	t       *testing.T
	store   *server.Store
	session int64
	live    source.Live
	on      map[string]int32 // the one broker of each topic
	brokers []int32
	created int
}

const busyPartitions = 10

func withBusyCluster(t *testing.T, skew time.Duration, test func(*busyCluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &busyCluster{t: t, on: map[string]int32{}}
		c.store = server.NewStore(server.Options{FirstZxid: 1, Now: func() time.Time { return time.Now().Add(skew) }})
		c.session, _ = c.store.CreateSession(time.Hour)
		for _, path := range []string{model.BrokersPath, model.BrokerIDsPath, model.TopicsPath, model.AdminPath, model.DeleteTopicsPath,
			model.ConfigPath, model.ConfigTopicsPath} {
			c.write(server.Create(path, nil, 0))
		}
		c.write(c.register(), c.register(), c.register(), server.Create(model.ControllerEpochPath, []byte("1"), 0),
			server.Create(model.ControllerPath, []byte(`{"version":1,"brokerid":1,"timestamp":"1"}`), server.Ephemeral))
		for range 6 {
			c.write(c.create(2)...)
		}
		zk := server.NewServer(c.store, server.ServerOptions{})
		c.live.ZooKeeper = zkwatch.Options{Servers: "127.0.0.1:2181", ReadRate: 100,
			Dialer: func(context.Context, string, string) (net.Conn, error) { return zk.Dial("kstate") }}
		defer time.Sleep(time.Minute) // until go-zookeeper has ended
		defer zk.Close()
		test(c)
	})
}

func (c *busyCluster) write(ops ...server.Op) {
	results, _ := c.store.Multi(c.session, ops)
	for _, r := range results {
		if r.Code != server.OK {
			c.t.Errorf("a write has failed: %v", r.Code)
		}
	}
}

func (c *busyCluster) register() server.Op {
	id := slices.Max(append([]int32{0}, c.brokers...)) + 1
	c.brokers = append(c.brokers, id)
	return server.Create(model.BrokerIDPath(id), fmt.Appendf(nil, `{"version":1,"host":"b%d","port":9092,"jmx_port":-1}`, id), server.Ephemeral)
}

func topicZnodes(topic string) []string {
	paths := []string{model.TopicConfigPath(topic), model.TopicPath(topic), model.TopicPartitionsPath(topic)}
	for n := range int32(busyPartitions) {
		paths = append(paths, model.TopicPartitionPath(model.TP(topic, n)), model.TopicPartitionStatePath(model.TP(topic, n)))
	}
	return paths
}

func (c *busyCluster) create(broker int32) (ops []server.Op) {
	topic := topicName(c.created)
	c.created++
	for _, path := range topicZnodes(topic) {
		ops = append(ops, server.Create(path, nil, 0))
	}
	return append(ops, c.move(topic, broker)...)
}

func (c *busyCluster) move(topic string, broker int32) (ops []server.Op) {
	c.on[topic] = broker
	var a model.TopicAssignment
	led := model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: broker, ISR: []int32{broker}}})
	for n := range int32(busyPartitions) {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{broker}}})
		ops = append(ops, server.Set(model.TopicPartitionStatePath(model.TP(topic, n)), led, -1))
	}
	return append(ops, server.Set(model.TopicPath(topic), model.EncodeTopic(a), -1))
}

func (c *busyCluster) changeAtRandom(r *rand.Rand) {
	topic := topicName(r.IntN(c.created))
	broker := c.brokers[r.IntN(len(c.brokers))]
	var ops []server.Op
	switch kind := r.IntN(4); {
	case kind == 0 || c.on[topic] == 0:
		ops = c.create(broker)
	case kind == 1:
		delete(c.on, topic)
		for _, path := range slices.Backward(topicZnodes(topic)) {
			ops = append(ops, server.Delete(path, -1))
		}
	case kind == 2:
		ops = c.move(topic, broker)
	default: // another broker replaces this one
		ops = []server.Op{c.register(), server.Delete(model.BrokerIDPath(broker), -1)}
		c.brokers = model.Without(c.brokers, []int32{broker})
		for name, on := range c.on {
			if on == broker {
				ops = append(ops, c.move(name, slices.Max(c.brokers))...)
			}
		}
	}
	c.write(ops...)
}

func (c *busyCluster) read() *state.Snapshot {
	snap, err := c.live.Snapshot(c.t.Context(), source.ControllerZnodes)
	if err != nil {
		c.t.Fatal(err)
	}
	return snap
}

func TestAReadingIsConsistent(t *testing.T) {
	for seed := range uint64(rounds.Of(60, 2000)) {
		withBusyCluster(t, 0, func(c *busyCluster) {
			r := rand.New(rand.NewPCG(seed, 0))
			changes := 1 + r.IntN(4)
			go func() {
				for range changes {
					time.Sleep(time.Duration(r.IntN(1500)) * time.Millisecond)
					c.changeAtRandom(r)
				}
			}()
			s := state.ClusterOf(c.read())
			if changes == 1 && s.UnstablePaths() != nil {
				t.Errorf("seed %d: after one change, %s", seed, s.UnstablePaths())
			}
			for topic := range s.SettingsWithoutTopic() {
				if !s.UnstablePaths().Topic(topic) {
					t.Errorf("seed %d: only the settings of %s were read", seed, topic)
				}
			}
			for topic := range s.View().Topics() {
				for n, p := range topic.Partitions() {
					tp := model.TP(topic.Name, n)
					if !s.UnstablePaths().Partition(tp) && (!p.IsOnline() || !slices.Equal(p.ISR(), p.Assignment.Replicas)) {
						t.Errorf("seed %d: %s is %s, on %v with the ISR %v", seed, tp, p.State, p.Assignment.Replicas, p.ISR())
						return
					}
				}
			}
		})
	}
}

func TestWhatKeepsChangingIsNamedAndSaved(t *testing.T) {
	withBusyCluster(t, 0, func(c *busyCluster) {
		go func() {
			for i := range 2000 {
				c.write(c.move(topicName(3), c.brokers[i%3])...)
				time.Sleep(10 * time.Millisecond)
			}
		}()
		var file bytes.Buffer
		if err := state.Write(&file, c.read().File()); err != nil || !bytes.HasPrefix(file.Bytes(), []byte(`{"format": 6,`)) {
			t.Errorf("%v: %.40s", err, &file)
		}
		saved, err := state.ReadSnapshot(&file)
		if err != nil {
			c.t.Fatal(err)
		}
		if got := saved.UnstablePaths; !got.Partition(model.TP(topicName(3), 0)) || got.Partition(model.TP(topicName(2), 0)) {
			t.Errorf("changing: %v", got)
		}
	})
}

func TestTheSecondLookAllowsForClocksThatDiffer(t *testing.T) {
	for name, want := range map[string]struct {
		skew, wait time.Duration
		busy       bool
		status     state.TaskStatus
	}{
		"young":                          {0, time.Minute, false, state.InProgress},
		"old":                            {0, 2 * time.Minute, false, state.Stuck},
		"ZooKeeper is behind, and busy":  {-time.Hour, 0, true, state.InProgress},
		"ZooKeeper is ahead, and silent": {time.Hour, 2 * time.Minute, false, state.AgeUnknown},
	} {
		withBusyCluster(t, want.skew, func(c *busyCluster) {
			c.write(server.Create(model.DeleteTopicPath(topicName(0)), nil, 0))
			time.Sleep(want.wait)
			first := c.read()
			if want.busy {
				c.write(c.move(topicName(1), 3)...)
			}
			_, s, err := source.Decode(c.t.Context(), c.live, first)
			if err != nil {
				c.t.Fatal(err)
			}
			if got := s.Backlog().Status(state.TaskID{Kind: state.DeleteTopic, Topic: topicName(0)}); got != want.status {
				t.Errorf("%s: status %d, want %d", name, got, want.status)
			}
		})
	}
}

func TestWhatHappensBetweenTwoLooksGetsAThird(t *testing.T) {
	withBusyCluster(t, 0, func(c *busyCluster) {
		c.write(server.Create(model.DeleteTopicPath(topicName(0)), nil, 0))
		time.Sleep(2 * time.Minute)
		first := c.read()
		edit := server.Set(model.ControllerPath, first.Znodes.Znode(model.ControllerPath).Data, server.AnyVersion)
		time.AfterFunc(2*time.Second, func() { c.write(edit, edit) })
		_, s, err := source.Decode(c.t.Context(), c.live, first)
		if err != nil {
			c.t.Fatal(err)
		}
		if s.Backlog().ControllerEdited() == state.RoleUnedited {
			t.Error("the edit is taken for harmless because it is young")
		}
	})
}
