package debugger_test

import (
	"slices"
	"time"

	"kstate/internal/testkit/worldtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// The twin test (see twin_test.go) builds two identical simulated clusters, the twins. It pauses the controller
// of one, crashes that of the other, and lets the same failures happen to both during that pause.
//
// This file simulates their brokers: how they start and fail, and how they respond to the controller.
// twin_replication_test.go has what they do with their logs.

// A twinBroker is a broker that stores records, so that the test can tell which ones are lost.
type twinBroker struct {
	zkSession int64 // 0 while the broker is down
	epoch     int64
	logs      map[model.TopicPartition][]int // a record is just a unique number
	replicas  map[model.TopicPartition]*activeReplica

	// The broker's current troubles.
	lagging      bool // it doesn't fetch from its leaders
	stopping     bool // it has asked for a controlled shutdown
	diskFailed   bool
	diskRepaired bool                   // the disk will work again after a restart
	unreachable  bool                   // the controller's requests don't arrive
	backlog      []model.ControlRequest // those requests

	// What has happened to it since the pause began. A paused controller may not know of it.
	lostSession bool
	lostRecords bool
}

// An activeReplica is a broker's own view of a partition that it leads or follows.
type activeReplica struct {
	model.LeaderAndIsr
	assignment  []int32
	proposedISR []int32 // sent to the controller in AlterPartition, and not yet confirmed; nil if none
}

func (c *twinCluster) isUp(id int32) bool      { return c.brokers[id].zkSession != 0 }
func (c *twinCluster) isHealthy(id int32) bool { return c.isUp(id) && !c.brokers[id].diskFailed }

func (c *twinCluster) start(id int32) {
	if c.isUp(id) {
		return
	}
	b := &c.brokers[id]
	b.replicas = map[model.TopicPartition]*activeReplica{}
	if b.diskRepaired {
		b.diskFailed = false
	}
	c.register(id)
	c.unclean.startedBrokers = append(c.unclean.startedBrokers, id)
}

func (c *twinCluster) register(id int32) {
	b := &c.brokers[id]
	path := znode.BrokerIDPath(id)
	b.zkSession, _ = c.store.CreateSession(time.Hour)
	c.store.Multi(b.zkSession, []server.Op{server.Create(path, brokerRegistration(id), server.Ephemeral)})
	b.epoch = c.czxid(path)
}

// kill stops a broker at once. Its logs survive.
func (c *twinCluster) kill(id int32) {
	if !c.isUp(id) {
		return
	}
	b := &c.brokers[id]
	c.store.Expire(b.zkSession)
	b.zkSession = 0
	b.replicas = nil
	b.stopping = false
	b.backlog = nil
	b.lostSession = true
	c.forgetCallsFrom(id)
}

// shutDown requests a controlled shutdown, and stops the broker if the controller moves all its leaderships.
func (c *twinCluster) shutDown(id int32) {
	if !c.isUp(id) {
		return
	}
	c.brokers[id].stopping = true
	c.send(&clientCall{
		from:    id,
		request: &model.ControlledShutdown{BrokerID: id, BrokerEpoch: c.brokers[id].epoch},
		onResponse: func(r model.Response) {
			response := r.(*model.ControlledShutdownResponse)
			if response.Error == model.ErrNone && len(response.Remaining) == 0 {
				c.kill(id)
			}
		},
	})
}

// cutPower kills a broker, which loses the newer half of each log. It keeps the logs for which it is the
// last in-sync replica, because no controller could save those records (KIP-966).
func (c *twinCluster) cutPower(id int32) {
	if !c.isUp(id) {
		return
	}
	b := &c.brokers[id]
	for tp, log := range b.logs {
		if c.hasOtherReplicaInSync(tp, id) {
			b.logs[tp] = slices.Clone(log[:len(log)/2])
			b.lostRecords = true
		}
	}
	c.kill(id)
}

func (c *twinCluster) powerCycle(id int32) {
	c.cutPower(id)
	c.start(id)
}

// hasOtherReplicaInSync reports whether an ISR member other than broker id could take over tp without a loss.
func (c *twinCluster) hasOtherReplicaInSync(tp model.TopicPartition, id int32) bool {
	state := c.state(tp)
	if state == nil {
		return false
	}

	// A deletion shrinks the ISR in ZooKeeper, so use the leader's own.
	isr := state.ISR
	if c.actsAsLeader(id, tp) && c.isMarkedForDeletion(tp.Topic) {
		isr = c.brokers[id].replicas[tp].ISR
	}

	return slices.ContainsFunc(isr, func(other int32) bool {
		hasAllRecords := len(c.recordsMissingOn(other, tp)) == 0
		return other != id && c.isDependable(other) && hasAllRecords
	})
}

// isDependable reports whether a broker can be counted on to take over a partition. One that has lost its
// session can't be, if the operator has kept the controller paused instead of letting it handle that failure.
func (c *twinCluster) isDependable(id int32) bool {
	hasUnhandledFailure := c.brokers[id].lostSession && c.pauseOutlastsFailures
	return c.isHealthy(id) && !hasUnhandledFailure
}

// renewSession expires the ZooKeeper session of a broker, which keeps running and registers again.
func (c *twinCluster) renewSession(id int32) {
	if !c.isUp(id) {
		return
	}
	c.store.Expire(c.brokers[id].zkSession)
	c.brokers[id].lostSession = true
	c.register(id)
}

func (c *twinCluster) failDisk(id int32) {
	if !c.isHealthy(id) {
		return
	}
	b := &c.brokers[id]
	b.diskFailed = true
	b.diskRepaired = false
	clear(b.replicas)
	c.store.Apply(noZKSession, server.Create(znode.LogDirEventPath(""), znode.EncodeLogDirEvent(id), server.Sequential))
}

func (c *twinCluster) repairDisk(id int32) { c.brokers[id].diskRepaired = true }

func (c *twinCluster) cutOff(id int32) { c.brokers[id].unreachable = true }

// fallBehind makes a broker stop fetching, so that it leaves the ISRs and misses the next record.
func (c *twinCluster) fallBehind(id int32) {
	c.brokers[id].lagging = true
	c.replicate()
	c.produce()
}

// heal undoes cutOff and fallBehind, and delivers the controller's requests that have been waiting.
func (c *twinCluster) heal(id int32) {
	b := &c.brokers[id]
	backlog := b.backlog
	b.lagging = false
	b.unreachable = false
	b.backlog = nil

	for _, request := range backlog {
		if response, ok := c.handleControlRequest(id, request); ok {
			c.world.Push(&model.Responded{Broker: id, Request: request, Response: response})
		}
	}
}

// handleControlRequest lets a broker handle a request from the controller, and reports whether it responds.
// A LeaderAndIsr or StopReplica request for an earlier broker epoch is ignored.
func (c *twinCluster) handleControlRequest(id int32, request model.ControlRequest) (model.ControlResponse, bool) {
	b := &c.brokers[id]
	if !c.isUp(id) {
		return model.ControlResponse{}, false
	}
	if b.unreachable {
		b.backlog = append(b.backlog, request)
		return model.ControlResponse{}, false
	}

	response, _ := worldtest.Obey(id, request) // success for each partition
	if b.diskFailed {
		for i := range response.Partitions {
			response.Partitions[i].Error = model.ErrKafkaStorageError
		}
		return response, true
	}

	switch request := request.(type) {
	case *model.LeaderAndIsrRequest:
		if request.BrokerEpoch != b.epoch {
			return model.ControlResponse{}, false
		}
		c.applyLeaderAndIsr(b, request)
	case *model.StopReplicaRequest:
		if request.BrokerEpoch != b.epoch {
			return model.ControlResponse{}, false
		}
		b.stopReplicas(request)
	}
	return response, true
}

func (c *twinCluster) applyLeaderAndIsr(b *twinBroker, request *model.LeaderAndIsrRequest) {
	for _, entry := range request.Entries {
		tp := entry.TopicPartition
		if current := b.replicas[tp]; current == nil || entry.Leadership.LeaderEpoch > current.LeaderEpoch {
			b.replicas[tp] = &activeReplica{
				LeaderAndIsr: entry.Leadership.LeaderAndIsr,
				assignment:   entry.Assignment.Replicas,
			}
		}
		c.truncateFollowers(tp)
	}
}

func (b *twinBroker) stopReplicas(request *model.StopReplicaRequest) {
	for _, entry := range request.Entries {
		delete(b.replicas, entry.TopicPartition)
		if entry.Delete {
			delete(b.logs, entry.TopicPartition)
		}
	}
}
