package sim

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

const (
	fileDeleteDelay = time.Minute // file.delete.delay.ms

	zooKeeperBackoff = 100 * time.Millisecond // between two attempts to write while ZooKeeper is out of reach
	registerBackoff  = time.Second            // between two attempts to open a session or to register

	shutdownAttempts = 3
	shutdownBackoff  = 5 * time.Second

	noJMXPort          = -1
	unknownBrokerEpoch = -1
)

// A node is a simulated broker. Its process can stop and restart, while its disk persists. This
// file has its life cycle, node_isr.go its work as a partition leader, and node_faults.go its faults.
type node struct {
	s    *Sim
	id   int32
	disk *broker.Disk

	// The process. Its incarnation increases at each start and stop, so that a scheduled action can
	// find out whether the process that it was meant for is gone.
	state        nodeState
	incarnation  int
	shuttingDown bool // a controlled shutdown has begun

	// Its ZooKeeper session.
	session        int64
	sessionExpired bool // the process has yet to open a new one

	// Its replicas.
	replicas    *broker.Replicas
	lags        broker.LagChecks
	alteringISR bool                  // it is working through its proposed ISR changes
	isrChanges  *broker.Announcements // written to ZooKeeper, but not yet announced to the controller

	nodeFaults
}

// A broker goes through these states in order, and may stop at any time. It keeps serving if its
// session expires.
type nodeState int

const (
	nodeStopped  nodeState = iota
	nodeStarting           // running, but not yet registered in ZooKeeper
	nodeServing
)

func newNode(s *Sim, id int32) *node {
	return &node{
		s:          s,
		id:         id,
		disk:       broker.NewDisk(fmt.Sprintf("/sim/broker-%d", id), s.plan.logDirs),
		nodeFaults: noNodeFaults(),
	}
}

// node returns the broker with the given id, or nil. Broker ids start at 1.
func (s *Sim) node(id int32) *node {
	if id < 1 || int(id) > len(s.nodes) {
		return nil
	}
	return s.nodes[id-1]
}

func (n *node) running() bool { return n.state != nodeStopped }

func (n *node) serving() bool { return n.state == nodeServing }

func (n *node) canUseZooKeeper() bool { return !n.cutFromZooKeeper && !n.sessionExpired }

// afterIfAlive calls do after a delay, unless the process has ended by then.
func (n *node) afterIfAlive(delay time.Duration, do func()) {
	incarnation := n.incarnation
	n.s.after(delay, func() {
		if n.incarnation == incarnation && n.running() {
			do()
		}
	})
}

// start starts the broker's process, unless it is running.
func (n *node) start() {
	if n.running() {
		return
	}
	n.state = nodeStarting
	n.incarnation++
	n.shuttingDown = false

	n.disk.Mount(n.s.clock())
	n.replicas = broker.NewReplicas(n.id, n.disk, fileDeleteDelay)
	n.lags = broker.LagChecks{}
	n.alteringISR = false
	n.isrChanges = broker.NewAnnouncements(n.s.clock())

	n.openSession()
	n.s.tracef("broker %d starts, session 0x%x", n.id, n.session)
	n.afterIfAlive(n.s.latency(), n.register)
}

func (n *node) openSession() {
	n.session, _ = n.s.store.CreateSession(noTimeout)
	n.sessionExpired = false
}

// register creates the broker's znode. It retries while ZooKeeper is out of reach or the znode of
// an earlier session still exists.
func (n *node) register() {
	if !n.canUseZooKeeper() {
		n.afterIfAlive(registerBackoff, n.register)
		return
	}

	// Like Kafka, set the data in a second operation. Its result has the czxid, which serves as the
	// broker epoch.
	const initialVersion = 0
	info := model.Broker{ID: n.id, Endpoints: localEndpoints(brokerPortBase + n.id)}
	path := znode.BrokerIDPath(n.id)
	data := znode.EncodeBroker(&info, n.s.plan.ibp.BrokerZnodeVersion(), noJMXPort, n.s.unixMillis())
	results, _ := n.s.store.Multi(n.session, []server.Op{
		server.Create(path, nil, server.Ephemeral),
		server.Set(path, data, initialVersion),
	})
	if results[0].Code != server.OK {
		n.afterIfAlive(registerBackoff, n.register)
		return
	}
	epoch := results[1].Stat.Czxid

	n.afterIfAlive(n.s.latency(), func() {
		n.s.tracef("broker %d is registered with epoch %d", n.id, epoch)
		n.replicas.SetBrokerEpoch(epoch)
		n.state = nodeServing
		n.reviewHostedPartitions()
	})
}

// die ends the process. Its ZooKeeper session ends after expiryDelay.
func (n *node) die(expiryDelay time.Duration) {
	if !n.running() {
		return
	}
	n.reviewHostedPartitions()
	n.state = nodeStopped
	n.incarnation++
	n.s.tracef("broker %d is gone", n.id)

	session := n.session
	n.s.after(expiryDelay, func() { n.s.store.Expire(session) })
}

// stop ends the process and closes its session without delay.
func (n *node) stop() { n.die(0) }

// expire ends the session of a running broker. The broker registers again when it can.
func (n *node) expire() {
	if !n.running() || n.sessionExpired {
		return
	}
	n.sessionExpired = true
	n.s.tracef("broker %d: session 0x%x expires", n.id, n.session)
	n.s.store.Expire(n.session)
	n.renewSession()
}

func (n *node) renewSession() {
	if n.cutFromZooKeeper {
		n.afterIfAlive(registerBackoff, n.renewSession)
		return
	}
	n.afterIfAlive(n.s.latency(), func() {
		n.openSession()
		n.register()
	})
}

// shutDown starts a controlled shutdown, and calls onStopped when the process has ended.
// Kafka: KafkaServer.controlledShutdown.
func (n *node) shutDown(onStopped func()) {
	if !n.serving() || n.shuttingDown {
		return
	}
	n.shuttingDown = true
	n.replicas.ShutDown()
	n.tryShutDown(shutdownAttempts, onStopped)
}

// tryShutDown asks the controller to move the broker's leaderships away. The broker stops once
// that has succeeded, or when it has no attempts left.
func (n *node) tryShutDown(attemptsLeft int, onStopped func()) {
	if attemptsLeft == 0 {
		n.s.stats.Uncontrolled++
		n.stop()
		onStopped()
		return
	}

	epoch, _ := n.replicas.Epochs()
	if !n.s.plan.ibp.AtLeast(model.IBP_2_2_IV0) {
		epoch = unknownBrokerEpoch
	}
	n.askController(&model.ControlledShutdown{BrokerID: n.id, BrokerEpoch: epoch}, func(r model.Response) {
		response, ok := r.(*model.ControlledShutdownResponse)
		if ok && response.Error == model.ErrNone && len(response.Remaining) == 0 {
			n.stop()
			onStopped()
			return
		}
		n.afterIfAlive(shutdownBackoff, func() { n.tryShutDown(attemptsLeft-1, onStopped) })
	})
}

// notifyController creates a sequential znode in a folder that the controller watches. It retries
// while ZooKeeper is out of reach.
func (n *node) notifyController(pathPrefix string, data []byte) {
	if !n.canUseZooKeeper() {
		n.afterIfAlive(zooKeeperBackoff, func() { n.notifyController(pathPrefix, data) })
		return
	}
	n.s.store.Apply(n.session, server.Create(pathPrefix, data, server.Sequential))
	n.s.markActivity()
}

// hostedReplica returns the broker's replica of a partition, if it is running and has one.
func (n *node) hostedReplica(tp model.TopicPartition) (broker.Hosted, bool) {
	if !n.running() {
		return broker.Hosted{}, false
	}
	hosted := n.replicas.Hosted()
	i, found := slices.BinarySearchFunc(hosted, tp, func(h broker.Hosted, tp model.TopicPartition) int {
		return h.TopicPartition.Compare(tp)
	})
	if !found {
		return broker.Hosted{}, false
	}
	return hosted[i], true
}
