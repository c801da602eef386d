package debugger_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

const twinBrokers = 4

// logCluster is a cluster in memory whose brokers keep records. A producer writes with acks=all. Its methods need
// outside.mu while a session runs.
type logCluster struct {
	*outside
	partitions []model.TopicPartition
	sessions   map[int32]int64 // of the brokers that are up
	epochs     map[int32]int64
	logs       map[model.Replica][]int
	told       map[model.Replica]model.LeaderAndIsr // what each running replica has last heard
	acked      map[model.TopicPartition][]int
	lastRecord int
	requests   uint64
}

func newLogCluster(random *rand.Rand) *logCluster {
	c := &logCluster{outside: &outside{store: server.NewStore(server.Options{FirstZxid: 1})}, sessions: map[int32]int64{}, epochs: map[int32]int64{},
		logs: map[model.Replica][]int{}, told: map[model.Replica]model.LeaderAndIsr{}, acked: map[model.TopicPartition][]int{}}
	c.world = world.New(world.Options{Store: c.store, Respond: c.respond})
	for _, path := range model.PersistentPaths() {
		c.put(path, nil)
	}
	for id := range int32(twinBrokers) {
		c.toggle(id)
	}
	for _, topic := range []string{"a", "b", "c"} {
		a := model.TopicAssignment{Version: 3}
		copy(a.ID[1:], topic)
		for n := range int32(2) {
			a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: someBrokers(random)}})
			c.partitions = append(c.partitions, model.TP(topic, n))
		}
		unclean := fmt.Sprintf(`{"version":1,"config":{%q:"%t"}}`, model.UncleanSetting, random.IntN(3) == 0)
		c.put(model.TopicConfigPath(topic), []byte(unclean))
		c.put(model.TopicPath(topic), model.EncodeTopic(a))
	}
	return c
}

func someBrokers(random *rand.Rand) (ids []int32) {
	for _, id := range random.Perm(twinBrokers)[:1+random.IntN(3)] {
		ids = append(ids, int32(id))
	}
	return ids
}

func (c *logCluster) isUp(id int32) bool { return c.sessions[id] != 0 }

// toggle kills a broker that is up, or starts one that is down.
func (c *logCluster) toggle(id int32) {
	if c.isUp(id) {
		c.store.Expire(c.sessions[id])
		delete(c.sessions, id)
		maps.DeleteFunc(c.told, func(r model.Replica, _ model.LeaderAndIsr) bool { return r.Broker == id })
		return
	}
	c.sessions[id], _ = c.store.CreateSession(time.Hour)
	broker := &model.Broker{ID: id, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9092 + id}}}
	c.store.Multi(c.sessions[id], []server.Op{server.Create(model.BrokerIDPath(id), model.EncodeBroker(broker, 5, -1, 1), server.Ephemeral)})
	stat, _ := c.store.Exists(model.BrokerIDPath(id))
	c.epochs[id] = stat.Czxid
}

// respond ignores what is meant for a broker that is down, or for an earlier life of one.
func (c *logCluster) respond(id int32, request model.ControlRequest) (model.ControlResponse, bool) {
	isCurrent := func(h model.RequestHeader) bool { return c.isUp(id) && h.BrokerEpoch == c.epochs[id] }
	switch r := request.(type) {
	case *model.LeaderAndIsrRequest:
		if !isCurrent(r.RequestHeader) {
			return model.ControlResponse{}, false
		}
		for _, e := range r.Entries {
			c.told[model.Replica{TopicPartition: e.TopicPartition, Broker: id}] = e.Leadership.LeaderAndIsr
			c.truncate(e.TopicPartition)
		}
	case *model.StopReplicaRequest:
		if !isCurrent(r.RequestHeader) {
			return model.ControlResponse{}, false
		}
		for _, e := range r.Entries {
			replica := model.Replica{TopicPartition: e.TopicPartition, Broker: id}
			delete(c.told, replica)
			if e.Delete {
				delete(c.logs, replica)
			}
		}
	}
	return world.Obey(id, request)
}

// follows reports whether a replica has heard of a leader that knows that it leads.
func (c *logCluster) follows(r model.Replica) (leader model.Replica, ok bool) {
	heard, running := c.told[r]
	leader = model.Replica{TopicPartition: r.TopicPartition, Broker: heard.Leader}
	own, leads := c.told[leader]
	return leader, running && leads && own.Leader == heard.Leader
}

// truncate makes the followers of a partition drop the records that their leader lacks.
func (c *logCluster) truncate(tp model.TopicPartition) {
	for id := range int32(twinBrokers) {
		r := model.Replica{TopicPartition: tp, Broker: id}
		if leader, ok := c.follows(r); ok {
			c.logs[r] = slices.DeleteFunc(slices.Clone(c.logs[r]), func(record int) bool { return !slices.Contains(c.logs[leader], record) })
		}
	}
}

// state is nil if the partition has none in ZooKeeper.
func (c *logCluster) state(tp model.TopicPartition) *model.LeaderAndIsr {
	path := model.TopicPartitionStatePath(tp)
	data, stat, code := c.store.Get(path)
	if code != server.OK {
		return nil
	}
	l, _, _ := model.DecodePartitionState(path, data)
	l.PartitionEpoch = stat.Version
	return &l.LeaderAndIsr
}

// produce writes one record to each partition whose ISR can take it.
func (c *logCluster) produce() {
	for _, tp := range c.partitions {
		s := c.state(tp)
		if s == nil || slices.ContainsFunc(s.ISR, func(id int32) bool {
			leader, ok := c.follows(model.Replica{TopicPartition: tp, Broker: id})
			return !ok || leader.Broker != s.Leader
		}) {
			continue
		}
		c.lastRecord++
		c.acked[tp] = append(c.acked[tp], c.lastRecord)
		for _, id := range s.ISR {
			r := model.Replica{TopicPartition: tp, Broker: id}
			c.logs[r] = append(c.logs[r], c.lastRecord)
		}
	}
}

// catchUp lets the followers copy their leaders' logs, and the leaders ask for larger ISRs.
func (c *logCluster) catchUp() {
	for _, tp := range c.partitions {
		s := c.state(tp)
		if s == nil {
			continue
		}
		isr := slices.Clone(s.ISR)
		for id := range int32(twinBrokers) {
			r := model.Replica{TopicPartition: tp, Broker: id}
			if leader, ok := c.follows(r); ok && leader.Broker == s.Leader && !slices.Contains(isr, id) {
				c.logs[r], isr = slices.Clone(c.logs[leader]), append(isr, id)
			}
		}
		if len(isr) > len(s.ISR) {
			entry := model.AlterPartitionEntry{TopicPartition: tp, ISR: isr, LeaderEpoch: s.LeaderEpoch, PartitionEpoch: s.PartitionEpoch}
			c.ask(&model.AlterPartition{BrokerID: s.Leader, BrokerEpoch: c.epochs[s.Leader], Partitions: []model.AlterPartitionEntry{entry}})
		}
	}
}

func (c *logCluster) ask(r model.Request) {
	c.requests++
	c.world.Push(&model.Asked{ID: c.requests, Request: r})
}

// runSuccessor ends the session of the last controller, and lets a new one do all that there is to do.
func (c *logCluster) runSuccessor() {
	c.world.Expire()
	c.world = world.New(world.Options{Store: c.store, Respond: c.respond})
	cfg := engine.DefaultConfig(1001)
	cfg.AutoRebalance = false
	successor := engine.New(cfg)
	defer successor.Close()
	c.world.Push(&model.Started{Session: c.world.Session})
	for step, _ := c.world.TakeStep(successor); step != nil; step, _ = c.world.TakeStep(successor) {
	}
}

// harm is what has become of a partition.
type harm struct {
	lost    int // acknowledged records
	offline bool
}

// harmTo looks at the leader's log, or without a leader at those that an election would take.
func (c *logCluster) harmTo(tp model.TopicPartition) harm {
	s := c.state(tp)
	if s == nil {
		return harm{len(c.acked[tp]), true}
	}
	_, leads := c.follows(model.Replica{TopicPartition: tp, Broker: s.Leader})
	h, holders := harm{offline: !leads}, s.ISR
	if leads {
		holders = []int32{s.Leader}
	}
	for _, record := range c.acked[tp] {
		lacks := func(id int32) bool {
			return !slices.Contains(c.logs[model.Replica{TopicPartition: tp, Broker: id}], record)
		}
		if slices.ContainsFunc(holders, lacks) {
			h.lost++
		}
	}
	return h
}
