package sim

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/zk/server"
	"kstate/model"
)

const (
	fileDelete        = time.Minute
	lagTime           = 30 * time.Second
	fetchPause        = 500_000          // µs between two fetches of a follower that has caught up
	resendPause       = 50_000           // µs
	lookupBackoff     = 100_000          // µs between two attempts to find the controller
	isrCheck          = 2_500_000        // µs
	isrLinger         = 5 * time.Second  // without a change, until changes are announced
	isrMaxDelay       = 60 * time.Second // since the last announcement, at most
	controllerTimeout = 30 * second      // µs to wait for the controller's answer
	shutdownTry       = 3                // attempts
	shutdownGap       = 5 * second       // µs between two attempts
	registerTry       = second           // µs between two attempts to register
)

// A node is a simulated broker. Its process can stop and restart, while its disk persists.
type node struct {
	s    *Sim
	id   int32
	disk *broker.Disk

	incarnation    int
	running        bool // the process is running
	up             bool // registered, and serving requests
	stopping       bool
	session        int64
	sessionExpired bool // the session has ended, but the process is still running
	replicas       *broker.Replicas
	lags           broker.Lags
	alteringISR    bool // a proposal for an ISR change is on its way
	isrChanges     *broker.Announcements

	cutFromController map[int32]bool // controllers that this broker can't reach, nor they it
	cutFromZooKeeper  bool           // from ZooKeeper
	silentUntil       int64          // it answers nothing until then
	maxExtraDelay     int64          // extra µs for each request, at most
	resetPercent      int            // percentage of requests whose connection breaks
}

func newNode(s *Sim, id int32) *node {
	return &node{s: s, id: id, disk: broker.NewDisk(fmt.Sprintf("/sim/broker-%d", id), s.plan.logDirs), cutFromController: map[int32]bool{}}
}

func (s *Sim) node(id int32) *node {
	if id < 1 || int(id) > len(s.nodes) {
		return nil
	}
	return s.nodes[id-1]
}

// start starts the broker's process, unless it is running.
func (n *node) start() {
	if n.running {
		return
	}
	n.incarnation++
	n.running, n.stopping, n.sessionExpired, n.alteringISR = true, false, false, false
	n.disk.Mount(n.s.clock())
	n.replicas = broker.NewReplicas(n.id, n.disk, fileDelete)
	n.lags = broker.Lags{}
	n.isrChanges = broker.NewAnnouncements(n.s.clock())
	n.session, _ = n.s.store.CreateSession(0)
	n.s.tracef("broker %d starts, session 0x%x", n.id, n.session)
	n.later(n.s.latency(), n.register)
}

// later calls do after a time, if the process has not ended by then.
func (n *node) later(d int64, do func()) {
	life := n.incarnation
	n.s.after(d, func() {
		if n.incarnation == life && n.running {
			do()
		}
	})
}

// register creates the broker's znode. If the znode of an earlier session still exists,
// it tries again later.
func (n *node) register() {
	if n.cutFromZooKeeper || n.sessionExpired {
		n.later(registerTry, n.register)
		return
	}
	b := model.Broker{ID: n.id, Endpoints: []model.Endpoint{{Listener: listener, Protocol: listener, Host: "127.0.0.1", Port: 9_000 + n.id}}}
	path := model.BrokerIDPath(n.id)
	data := model.EncodeBroker(&b, n.s.plan.ibp.BrokerZnodeVersion(), -1, n.s.unixMillis())
	rs, _ := n.s.store.Multi(n.session, []server.Op{server.Create(path, nil, server.Ephemeral), server.Set(path, data, 0)})
	if rs[0].Code != server.OK {
		n.later(registerTry, n.register)
		return
	}
	epoch := rs[1].Stat.Czxid
	n.later(n.s.latency(), func() {
		n.s.tracef("broker %d is registered with epoch %d", n.id, epoch)
		n.replicas.Registered(epoch)
		n.up = true
		n.touchAll()
	})
}

// die ends the process. Its ZooKeeper session ends after the given time in µs.
func (n *node) die(session int64) {
	if !n.running {
		return
	}
	n.touchAll()
	n.incarnation++
	n.running, n.up = false, false
	id := n.session
	n.s.tracef("broker %d is gone", n.id)
	n.s.after(session, func() { n.s.store.Expire(id) })
}

// expire ends the session of a running broker. The broker registers again when it can.
func (n *node) expire() {
	if !n.running || n.sessionExpired {
		return
	}
	n.sessionExpired = true
	n.s.tracef("broker %d: session 0x%x expires", n.id, n.session)
	n.s.store.Expire(n.session)
	n.renew()
}

func (n *node) renew() {
	if n.cutFromZooKeeper {
		n.later(registerTry, n.renew)
		return
	}
	n.later(n.s.latency(), func() {
		n.session, _ = n.s.store.CreateSession(0)
		n.sessionExpired = false
		n.register()
	})
}

// touchAll has all replicas on this broker checked: who follows whom may have changed.
func (n *node) touchAll() {
	for _, h := range n.replicas.Hosted() {
		n.replicas.Touch(h.TopicPartition)
	}
	n.s.settleTouched(n)
}

func (n *node) handlingTime() int64 { return n.s.upTo(1_000) + n.s.upTo(n.maxExtraDelay) }

// rollReset decides at random whether the connection breaks now.
func (n *node) rollReset() bool {
	if n.resetPercent == 0 || !n.s.percent(n.resetPercent) {
		return false
	}
	n.s.stats.countFault(BrokerReset)
	return true
}

// hostedReplica describes a replica on this broker.
func (n *node) hostedReplica(tp model.TopicPartition) (broker.Hosted, bool) {
	if !n.running {
		return broker.Hosted{}, false
	}
	all := n.replicas.Hosted()
	i, ok := slices.BinarySearchFunc(all, tp, func(h broker.Hosted, tp model.TopicPartition) int { return h.TopicPartition.Compare(tp) })
	if !ok {
		return broker.Hosted{}, false
	}
	return all[i], true
}

// fetches reports whether a broker follows the given leader.
func (s *Sim) fetches(id int32, tp model.TopicPartition, leader, epoch int32) bool {
	n := s.node(id)
	return n != nil && n.up && n.replicas.Follows(tp, leader, epoch)
}

func (s *Sim) catchUp(int32) time.Duration {
	return time.Duration(s.upTo(s.plan.maxCatchUp)) * time.Microsecond
}

// updateReplication lets the brokers react to whatever has just happened: replicas catch up or fall
// behind, and leaders propose changes of ISRs.
func (s *Sim) updateReplication() {
	for again := true; again; {
		again = false
		for _, n := range s.nodes {
			if n.running && s.settleTouched(n) {
				again = true
			}
		}
	}
	for _, n := range s.nodes {
		if n.up && !n.alteringISR && len(n.replicas.Proposals()) > 0 {
			n.alteringISR = true
			if s.plan.ibp.AlterPartition() {
				n.propose()
			} else {
				n.writeISR()
			}
		}
	}
}

// settleTouched makes all leaders check the partitions that have changed on a broker. It
// returns true if there were any.
func (s *Sim) settleTouched(n *node) bool {
	tps := n.replicas.Touched()
	for _, tp := range tps {
		for _, l := range s.nodes {
			if l.up {
				s.replication.Review(l.replicas, l.lags, lagTime, tp, func(d time.Duration, do func()) { l.later(d.Microseconds(), do) })
			}
		}
	}
	return len(tps) > 0
}

// propose asks the controller to change ISRs. One request contains all changes that are
// waiting.
// Kafka: DefaultAlterPartitionManager.
func (n *node) propose() {
	batch := n.replicas.Proposals()
	if len(batch) == 0 || !n.up {
		n.alteringISR = false
		return
	}
	version := int16(1)
	if n.s.plan.ibp.TopicIDs() {
		version = 2
	}
	for _, x := range batch {
		if x.TopicID.IsZero() {
			version = 1
		}
	}
	epoch, _ := n.replicas.Epochs()
	ask := &model.AlterPartition{Version: version, BrokerID: n.id, BrokerEpoch: epoch}
	for _, x := range batch {
		ask.Partitions = append(ask.Partitions, model.AlterPartitionEntry{TopicPartition: x.TopicPartition, TopicID: x.TopicID, ISR: x.To.ISR,
			LeaderEpoch: x.To.LeaderEpoch, PartitionEpoch: x.To.PartitionEpoch, Recovery: x.To.Recovery})
	}
	n.askController(ask, func(a model.Response) {
		pause := int64(0)
		if a == nil || n.takeProposals(batch, a.(*model.AlterPartitionResponse)) {
			pause = resendPause
		}
		if a == nil {
			pause = lookupBackoff
		}
		n.later(pause, n.propose)
	})
}

// takeProposals applies the controller's answer. It returns true if the next request must
// wait a little.
func (n *node) takeProposals(batch []*broker.Proposal, a *model.AlterPartitionResponse) (pause bool) {
	if a.Error != model.ErrNone {
		return true
	}
	got := map[model.TopicPartition]broker.Decision{}
	for _, x := range batch {
		for _, r := range a.Partitions {
			if r.TopicPartition == x.TopicPartition || r.Topic == "" && r.TopicID == x.TopicID && r.Partition == x.Partition {
				d := broker.Decision{Code: int16(r.Error)}
				if r.Error == model.ErrNone {
					d.State = r.Leadership.LeaderAndIsr
				}
				got[x.TopicPartition] = d
			}
		}
	}
	pause, rolledBack := n.replicas.Decided(batch, got)
	for _, tp := range rolledBack {
		n.later(fetchPause, func() { n.replicas.Touch(tp) })
	}
	return pause
}

// writeISR writes a new ISR to ZooKeeper, as leaders did before there was AlterPartition.
// Kafka: ReplicationUtils.updateLeaderAndIsr.
func (n *node) writeISR() {
	batch := n.replicas.Proposals()
	if len(batch) == 0 || !n.up {
		n.alteringISR = false
		return
	}
	if n.cutFromZooKeeper || n.sessionExpired {
		n.later(lookupBackoff, n.writeISR)
		return
	}
	x := batch[0]
	n.later(n.s.latency(), func() {
		if n.cutFromZooKeeper || n.sessionExpired {
			n.writeISR()
			return
		}
		record := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: x.To, ControllerEpoch: x.ControllerEpoch}
		r, _ := n.s.store.Apply(n.session, server.Set(model.TopicPartitionStatePath(x.TopicPartition), model.EncodePartitionState(record), x.To.PartitionEpoch))
		n.s.markActivity()
		n.later(n.s.latency(), func() {
			written := r.Code == server.OK
			n.replicas.Written(x, r.Stat.Version, written)
			if written && n.isrChanges.Add(x.TopicPartition, n.s.clock()) {
				n.later(isrCheck, n.announceISR)
			}
			n.writeISR()
		})
	})
}

// announceISR announces ISR changes when there are no new ones for a while, or after a
// minute at the latest.
// Kafka: ZkAlterPartitionManager.maybePropagateIsrChanges.
func (n *node) announceISR() {
	if !n.cutFromZooKeeper && !n.sessionExpired {
		if tps := n.isrChanges.Due(n.s.clock(), isrLinger, isrMaxDelay); tps != nil {
			n.announce(model.IsrChangePath(""), model.EncodeIsrChange(tps))
			return
		}
	}
	n.later(isrCheck, n.announceISR)
}

// announce creates a sequential znode, which notifies the controller.
func (n *node) announce(path string, data []byte) {
	if n.cutFromZooKeeper || n.sessionExpired {
		n.later(lookupBackoff, func() { n.announce(path, data) })
		return
	}
	n.s.store.Apply(n.session, server.Create(path, data, server.Sequential))
	n.s.markActivity()
}

// failDir makes one log directory fail. If no good one is left, the broker dies. It
// returns false if nothing could fail.
func (n *node) failDir() bool {
	var good []string
	for _, d := range n.disk.Dirs() {
		if !d.Failed {
			good = append(good, d.Path)
		}
	}
	if !n.up || len(good) == 0 {
		return false
	}
	path := good[n.s.rng.IntN(len(good))]
	n.s.tracef("broker %d: log directory %s fails", n.id, path)
	if _, fatal := n.replicas.FailDir(path); fatal {
		n.die(n.s.upTo(n.s.plan.sessionTimeout))
		return true
	}
	n.later(n.s.latency(), func() { n.announce(model.LogDirEventPath(""), model.EncodeLogDirEvent(n.id)) })
	return true
}

// repairDirs repairs all log directories. The broker uses them again after a restart.
func (n *node) repairDirs() (needed bool) {
	for _, d := range n.disk.Dirs() {
		if d.Failed {
			needed = true
			n.disk.Repair(d.Path)
		}
	}
	return needed
}

// shutDown starts a controlled shutdown. then is called when the process has ended.
// Kafka: KafkaServer.controlledShutdown.
func (n *node) shutDown(then func()) {
	if !n.up || n.stopping {
		return
	}
	n.stopping = true
	n.replicas.ShutDown()
	n.tryShutDown(shutdownTry, then)
}

func (n *node) tryShutDown(left int, then func()) {
	if left == 0 {
		n.s.stats.Uncontrolled++
		n.die(0)
		then()
		return
	}
	epoch, _ := n.replicas.Epochs()
	if !n.s.plan.ibp.AtLeast(model.IBP_2_2_IV0) {
		epoch = -1
	}
	n.askController(&model.ControlledShutdown{BrokerID: n.id, BrokerEpoch: epoch}, func(a model.Response) {
		if x, ok := a.(*model.ControlledShutdownResponse); ok && x.Error == model.ErrNone && len(x.Remaining) == 0 {
			n.die(0)
			then()
			return
		}
		n.later(shutdownGap, func() { n.tryShutDown(left-1, then) })
	})
}
