package debugger_test

import (
	"slices"
	"time"

	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// twinBroker is a broker of a logCluster. A record is a number.
type twinBroker struct {
	zkSession int64 // 0 while it is down
	epoch     int64
	logs      map[model.TopicPartition][]int
	replicas  map[model.TopicPartition]*activeReplica

	lostSession  bool // its registration has ended, and a held controller may not know that
	lostRecords  bool // it has lost records then
	lagging      bool
	stopping     bool
	diskFailed   bool
	diskRepaired bool // its disk works again after a restart
	unreachable  bool // from the controller
	backlog      []model.ControlRequest
}

// activeReplica is what a broker knows of a partition.
type activeReplica struct {
	model.LeaderAndIsr
	assignment  []int32
	proposedISR []int32 // the ISR that the leader has asked the controller for; nil if none
}

func (c *twinCluster) isUp(id int32) bool      { return c.brokers[id].zkSession != 0 }
func (c *twinCluster) isHealthy(id int32) bool { return c.isUp(id) && !c.brokers[id].diskFailed }

func (c *twinCluster) start(id int32) {
	b := &c.brokers[id]
	if c.isUp(id) {
		return
	}
	b.replicas = map[model.TopicPartition]*activeReplica{}
	b.diskFailed = b.diskFailed && !b.diskRepaired
	c.register(id)
}

func (c *twinCluster) register(id int32) {
	b := &c.brokers[id]
	b.zkSession, _ = c.store.CreateSession(time.Hour)
	broker := &model.Broker{ID: id, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9092 + id}}}
	c.store.Multi(b.zkSession, []server.Op{server.Create(model.BrokerIDPath(id), model.EncodeBroker(broker, 5, -1, 1), server.Ephemeral)})
	b.epoch = c.znode(model.BrokerIDPath(id)).Stat.Czxid
}

func (c *twinCluster) kill(id int32) {
	b := &c.brokers[id]
	if !c.isUp(id) {
		return
	}
	c.store.Expire(b.zkSession)
	b.zkSession = 0
	b.replicas = nil
	b.stopping = false
	b.backlog = nil
	b.lostSession = true
	c.forgetCallsFrom(id)
}

// cutPower kills a broker, which loses the newer half of its logs. It keeps those of which it is the last replica in
// sync: no controller can save their records (KIP-966).
func (c *twinCluster) cutPower(id int32) {
	b := &c.brokers[id]
	if !c.isUp(id) {
		return
	}
	for tp, log := range b.logs {
		if c.hasOtherReplicaInSync(tp, id) {
			b.logs[tp] = slices.Clone(log[:len(log)/2])
			b.lostRecords = true
		}
	}
	c.kill(id)
}

func (c *twinCluster) hasOtherReplicaInSync(tp model.TopicPartition, id int32) bool {
	s := c.state(tp)
	if s == nil {
		return false
	}
	isr := s.ISR
	if r := c.brokers[id].replicas[tp]; r != nil && r.Leader == id && c.isMarkedForDeletion(tp.Topic) {
		isr = r.ISR // a deletion shrinks the one in ZooKeeper
	}
	return slices.ContainsFunc(isr, func(other int32) bool {
		isTrusted := !c.brokers[other].lostSession || c.deathEndsPause // --dead-man accepts the risk of a second failure
		return other != id && c.isHealthy(other) && isTrusted && len(c.missingOn(other, tp)) == 0
	})
}

// renewSession ends the registration of a broker that keeps running, and registers it again.
func (c *twinCluster) renewSession(id int32) {
	if c.isUp(id) {
		c.store.Expire(c.brokers[id].zkSession)
		c.brokers[id].lostSession = true
		c.register(id)
	}
}

func (c *twinCluster) failDisk(id int32) {
	b := &c.brokers[id]
	if !c.isHealthy(id) {
		return
	}
	b.diskFailed = true
	b.diskRepaired = false
	clear(b.replicas)
	c.store.Apply(0, server.Create(model.LogDirEventPath(""), model.EncodeLogDirEvent(id), server.Sequential))
}

// heal lets a broker replicate again, and delivers the controller's requests that have waited.
func (c *twinCluster) heal(id int32) {
	b := &c.brokers[id]
	backlog := b.backlog
	b.lagging = false
	b.unreachable = false
	b.backlog = nil
	for _, request := range backlog {
		if response, answered := c.handleControlRequest(id, request); answered {
			c.world.Push(&model.Responded{Broker: id, Request: request, Response: response})
		}
	}
}

// handleControlRequest ignores what is meant for a broker that is down, or for an earlier life of one.
func (c *twinCluster) handleControlRequest(id int32, request model.ControlRequest) (model.ControlResponse, bool) {
	b := &c.brokers[id]
	if !c.isUp(id) {
		return model.ControlResponse{}, false
	}
	if b.unreachable {
		b.backlog = append(b.backlog, request)
		return model.ControlResponse{}, false
	}
	response, _ := world.Obey(id, request)
	if b.diskFailed {
		for i := range response.Partitions {
			response.Partitions[i].Error = model.ErrKafkaStorageError
		}
		return response, true
	}
	switch r := request.(type) {
	case *model.LeaderAndIsrRequest:
		if r.BrokerEpoch != b.epoch {
			return model.ControlResponse{}, false
		}
		for _, e := range r.Entries {
			if known := b.replicas[e.TopicPartition]; known == nil || e.Leadership.LeaderEpoch > known.LeaderEpoch {
				b.replicas[e.TopicPartition] = &activeReplica{LeaderAndIsr: e.Leadership.LeaderAndIsr, assignment: e.Assignment.Replicas}
			}
			c.truncateFollowers(e.TopicPartition)
		}
	case *model.StopReplicaRequest:
		if r.BrokerEpoch != b.epoch {
			return model.ControlResponse{}, false
		}
		for _, e := range r.Entries {
			delete(b.replicas, e.TopicPartition)
			if e.Delete {
				delete(b.logs, e.TopicPartition)
			}
		}
	}
	return response, true
}

// fetches reports whether a broker is a leader itself, or fetches from it in the same leader epoch.
func (c *twinCluster) fetches(id, leader int32, tp model.TopicPartition) bool {
	r := c.brokers[id].replicas[tp]
	if r == nil || !c.actsAsLeader(leader, tp) {
		return false
	}
	return id == leader || (r.LeaderEpoch == c.brokers[leader].replicas[tp].LeaderEpoch && !c.brokers[id].lagging)
}

// eachLeader calls do for each replica that believes that it leads.
func (c *twinCluster) eachLeader(do func(tp model.TopicPartition, leader int32, r *activeReplica)) {
	for _, tp := range c.partitions {
		for id := range int32(twinBrokers) {
			if c.actsAsLeader(id, tp) {
				do(tp, id, c.brokers[id].replicas[tp])
			}
		}
	}
}

// shutDown asks the controller, and stops the broker once it leads nothing that can move.
func (c *twinCluster) shutDown(id int32) {
	if !c.isUp(id) {
		return
	}
	c.brokers[id].stopping = true
	request := &model.ControlledShutdown{BrokerID: id, BrokerEpoch: c.brokers[id].epoch}
	c.send(&clientCall{from: id, request: request, onResponse: func(response model.Response) {
		answer := response.(*model.ControlledShutdownResponse)
		if answer.Error == model.ErrNone && len(answer.Remaining) == 0 {
			c.kill(id)
		}
	}})
}
