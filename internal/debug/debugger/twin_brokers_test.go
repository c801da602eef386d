package debugger_test

import (
	"slices"
	"time"

	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// logBroker is a broker of a logCluster. A record is a number.
type logBroker struct {
	session int64 // 0 while it is down
	epoch   int64
	logs    map[model.TopicPartition][]int
	running map[model.TopicPartition]*runningReplica

	hasGone    bool // its registration has ended, and a held controller may not know that
	lostTail   bool // it has lost records then
	lags       bool
	stopping   bool
	diskFailed bool
	repaired   bool // its disk works again after a restart
	cutOff     bool // from the controller
	backlog    []model.ControlRequest
}

// runningReplica is what a broker knows of a partition.
type runningReplica struct {
	model.LeaderAndIsr
	replicas []int32
	proposed []int32 // the ISR that the leader has asked the controller for; nil if none
}

func (c *logCluster) isUp(id int32) bool  { return c.brokers[id].session != 0 }
func (c *logCluster) works(id int32) bool { return c.isUp(id) && !c.brokers[id].diskFailed }

func (c *logCluster) start(id int32) {
	b := &c.brokers[id]
	if c.isUp(id) {
		return
	}
	b.running = map[model.TopicPartition]*runningReplica{}
	b.diskFailed = b.diskFailed && !b.repaired
	c.register(id)
}

func (c *logCluster) register(id int32) {
	b := &c.brokers[id]
	b.session, _ = c.store.CreateSession(time.Hour)
	broker := &model.Broker{ID: id, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9092 + id}}}
	c.store.Multi(b.session, []server.Op{server.Create(model.BrokerIDPath(id), model.EncodeBroker(broker, 5, -1, 1), server.Ephemeral)})
	b.epoch = c.znode(model.BrokerIDPath(id)).Stat.Czxid
}

func (c *logCluster) kill(id int32) {
	b := &c.brokers[id]
	if !c.isUp(id) {
		return
	}
	c.store.Expire(b.session)
	b.session = 0
	b.running = nil
	b.stopping = false
	b.backlog = nil
	b.hasGone = true
	c.hangUp(id)
}

// cutPower kills a broker, which loses the newer half of its logs. It keeps those of which it is the last replica in
// sync: no controller can save their records (KIP-966).
func (c *logCluster) cutPower(id int32) {
	b := &c.brokers[id]
	if !c.isUp(id) {
		return
	}
	for tp, log := range b.logs {
		if c.hasOtherReplicaInSync(tp, id) {
			b.logs[tp] = slices.Clone(log[:len(log)/2])
			b.lostTail = true
		}
	}
	c.kill(id)
}

func (c *logCluster) hasOtherReplicaInSync(tp model.TopicPartition, id int32) bool {
	s := c.state(tp)
	if s == nil {
		return false
	}
	isr := s.ISR
	if r := c.brokers[id].running[tp]; r != nil && r.Leader == id && c.isMarked(tp.Topic) {
		isr = r.ISR // a deletion shrinks the one in ZooKeeper
	}
	return slices.ContainsFunc(isr, func(other int32) bool {
		isTrusted := !c.brokers[other].hasGone || c.deathEndsPause // --dead-man accepts the risk of a second failure
		return other != id && c.works(other) && isTrusted && len(c.missingOn(other, tp)) == 0
	})
}

// renewSession ends the registration of a broker that keeps running, and registers it again.
func (c *logCluster) renewSession(id int32) {
	if c.isUp(id) {
		c.store.Expire(c.brokers[id].session)
		c.brokers[id].hasGone = true
		c.register(id)
	}
}

func (c *logCluster) failDisk(id int32) {
	b := &c.brokers[id]
	if !c.works(id) {
		return
	}
	b.diskFailed = true
	b.repaired = false
	clear(b.running)
	c.store.Apply(0, server.Create(model.LogDirEventPath(""), model.EncodeLogDirEvent(id), server.Sequential))
}

// heal lets a broker replicate again, and delivers the controller's requests that have waited.
func (c *logCluster) heal(id int32) {
	b := &c.brokers[id]
	backlog := b.backlog
	b.lags = false
	b.cutOff = false
	b.backlog = nil
	for _, request := range backlog {
		if response, answered := c.respond(id, request); answered {
			c.world.Push(&model.Responded{Broker: id, Request: request, Response: response})
		}
	}
}

// respond ignores what is meant for a broker that is down, or for an earlier life of one.
func (c *logCluster) respond(id int32, request model.ControlRequest) (model.ControlResponse, bool) {
	b := &c.brokers[id]
	if !c.isUp(id) {
		return model.ControlResponse{}, false
	}
	if b.cutOff {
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
			if known := b.running[e.TopicPartition]; known == nil || e.Leadership.LeaderEpoch > known.LeaderEpoch {
				b.running[e.TopicPartition] = &runningReplica{LeaderAndIsr: e.Leadership.LeaderAndIsr, replicas: e.Assignment.Replicas}
			}
			c.truncate(e.TopicPartition)
		}
	case *model.StopReplicaRequest:
		if r.BrokerEpoch != b.epoch {
			return model.ControlResponse{}, false
		}
		for _, e := range r.Entries {
			delete(b.running, e.TopicPartition)
			if e.Delete {
				delete(b.logs, e.TopicPartition)
			}
		}
	}
	return response, true
}

// leads reports whether a broker believes that it leads a partition.
func (c *logCluster) leads(id int32, tp model.TopicPartition) bool {
	return id != model.NoLeader && c.brokers[id].running[tp] != nil && c.brokers[id].running[tp].Leader == id
}

// fetches reports whether a broker is a leader itself, or fetches from it in the same leader epoch.
func (c *logCluster) fetches(id, leader int32, tp model.TopicPartition) bool {
	r := c.brokers[id].running[tp]
	if r == nil || !c.leads(leader, tp) {
		return false
	}
	return id == leader || (r.LeaderEpoch == c.brokers[leader].running[tp].LeaderEpoch && !c.brokers[id].lags)
}

// eachLeader calls do for each replica that believes that it leads.
func (c *logCluster) eachLeader(do func(tp model.TopicPartition, leader int32, r *runningReplica)) {
	for _, tp := range c.partitions {
		for id := range int32(twinBrokers) {
			if c.leads(id, tp) {
				do(tp, id, c.brokers[id].running[tp])
			}
		}
	}
}

// truncate makes the followers of a partition drop the records that their leader lacks.
func (c *logCluster) truncate(tp model.TopicPartition) {
	for id := range int32(twinBrokers) {
		b := &c.brokers[id]
		if r := b.running[tp]; r != nil && c.fetches(id, r.Leader, tp) {
			isUnknown := func(record int) bool { return !slices.Contains(c.brokers[r.Leader].logs[tp], record) }
			b.logs[tp] = slices.DeleteFunc(slices.Clone(b.logs[tp]), isUnknown)
		}
	}
}

// produce writes a record with acks=all to each partition whose ISR can take it.
func (c *logCluster) produce() {
	c.lastRecord++
	c.eachLeader(func(tp model.TopicPartition, leader int32, r *runningReplica) {
		isr := slices.Concat(r.ISR, model.Without(r.proposed, r.ISR))
		if slices.ContainsFunc(isr, func(id int32) bool { return !c.fetches(id, leader, tp) }) {
			return
		}
		c.acked[tp] = append(c.acked[tp], c.lastRecord)
		for _, id := range isr {
			c.brokers[id].logs[tp] = append(slices.Clone(c.brokers[id].logs[tp]), c.lastRecord)
		}
	})
}

// replicate lets the followers copy their leaders' logs. Each leader then changes its ISR to those that fetch.
func (c *logCluster) replicate() {
	c.eachLeader(func(tp model.TopicPartition, leader int32, r *runningReplica) {
		var isr []int32
		for _, id := range slices.Concat(r.ISR, model.Without(r.replicas, r.ISR)) {
			if c.fetches(id, leader, tp) {
				c.brokers[id].logs[tp] = c.brokers[leader].logs[tp]
				isr = append(isr, id)
			}
		}
		switch {
		case r.proposed != nil || slices.Equal(isr, r.ISR):
		case c.protocol.AlterPartition():
			c.proposeISR(tp, r, isr)
		default:
			c.writeISR(tp, r, isr)
		}
	})
}

// writeISR is what a leader does before inter-broker protocol 2.7.
func (c *logCluster) writeISR(tp model.TopicPartition, r *runningReplica, isr []int32) {
	next := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: r.LeaderAndIsr, ControllerEpoch: 1}
	next.ISR = isr
	written, _ := c.store.Apply(0, server.Set(model.TopicPartitionStatePath(tp), model.EncodePartitionState(next), r.PartitionEpoch))
	if written.Code != server.OK {
		return
	}
	r.ISR = isr
	r.PartitionEpoch = written.Stat.Version
	c.store.Apply(0, server.Create(model.IsrChangePath(""), model.EncodeIsrChange([]model.TopicPartition{tp}), server.Sequential))
}

func (c *logCluster) proposeISR(tp model.TopicPartition, r *runningReplica, isr []int32) {
	r.proposed = isr
	entry := model.AlterPartitionEntry{TopicPartition: tp, ISR: isr, LeaderEpoch: r.LeaderEpoch, PartitionEpoch: r.PartitionEpoch}
	request := &model.AlterPartition{BrokerID: r.Leader, BrokerEpoch: c.brokers[r.Leader].epoch, Partitions: []model.AlterPartitionEntry{entry}}
	c.send(&clientCall{from: r.Leader, request: request, done: func(response model.Response) {
		answer := response.(*model.AlterPartitionResponse)
		if answer.Error != model.ErrNone {
			r.proposed = nil
			return
		}
		switch p := answer.Partitions[0]; p.Error {
		case model.ErrNone:
			r.LeaderAndIsr = p.Leadership.LeaderAndIsr
			r.proposed = nil
		case model.ErrIneligibleReplica, model.ErrOperationNotAttempted:
			r.proposed = nil
		} // after any other error, the leader waits for a LeaderAndIsr request
	}})
}

// shutDown asks the controller, and stops the broker once it leads nothing that can move.
func (c *logCluster) shutDown(id int32) {
	if !c.isUp(id) {
		return
	}
	c.brokers[id].stopping = true
	request := &model.ControlledShutdown{BrokerID: id, BrokerEpoch: c.brokers[id].epoch}
	c.send(&clientCall{from: id, request: request, done: func(response model.Response) {
		answer := response.(*model.ControlledShutdownResponse)
		if answer.Error == model.ErrNone && len(answer.Remaining) == 0 {
			c.kill(id)
		}
	}})
}
