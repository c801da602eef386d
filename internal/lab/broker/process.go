package broker

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"time"
)

// A process holds a broker's state from one start until it stops or is killed. Goroutines and
// callbacks that belong to a process must call alive before changing anything, so that a killed
// broker has no further effects.
//
// Unless stated otherwise, the fields that change are guarded by the cluster's lock, and the methods
// in this file require it.
type process struct {
	broker  *Broker
	cluster *Cluster
	ctx     context.Context // is canceled when the process ends
	cancel  context.CancelFunc
	phase   phase

	replicas  *Replicas
	lagChecks LagChecks
	sockets   sockets
	blocked   blockedWork

	session     *session   // the ZooKeeper client
	advertiseMu sync.Mutex // serializes readvertise, so that the newest addresses are written last

	sendingProposals   bool  // a goroutine is sending ISR changes to the controller or to ZooKeeper
	alterPartitionLink *link // only that goroutine uses it, without the lock
	announcements      *Announcements
}

// sockets holds the Kafka sockets that must be closed when a process ends.
type sockets struct {
	listeners    map[string]net.Listener // by listener name
	accepted     map[*serverConn]struct{}
	toController map[net.Conn]struct{}
}

// blockedWork is the work that waits for a simulated fault to end. Broker.applyBehavior releases it.
type blockedWork struct {
	heldResponses []chan struct{} // closing one releases a response of a silent broker
	thawed        chan struct{}   // is closed when the broker stops being frozen; nil if nobody waits
	deferredTasks []func()        // tasks that became due while the broker was frozen
}

// A phase is a stage in the life of a process. A process goes through the phases in order, but
// skips to phaseEnded if it is killed or fails to start.
type phase uint8

const (
	phaseStarting     phase = iota // registering in ZooKeeper, not yet accepting connections
	phaseServing                   // registered and handling requests
	phaseShuttingDown              // still handling requests, during the controlled shutdown
	phaseClosing                   // the request handlers have stopped, but the sockets are still open
	phaseEnded
)

func newProcess(b *Broker) *process {
	ctx, cancel := context.WithCancel(context.Background())
	return &process{
		broker:        b,
		cluster:       b.cluster,
		ctx:           ctx,
		cancel:        cancel,
		lagChecks:     LagChecks{},
		announcements: NewAnnouncements(b.cluster.clock.Now()),
		sockets: sockets{
			listeners:    map[string]net.Listener{},
			accepted:     map[*serverConn]struct{}{},
			toController: map[net.Conn]struct{}{},
		},
	}
}

// alive reports whether proc is still its broker's current process.
func (proc *process) alive() bool { return proc.broker.process == proc }

// anyPort lets the operating system choose a port.
const anyPort = 0

// listen opens the broker's listeners. It tries the ports from the last start first, so that a
// restarted broker keeps its addresses. Only a port from Settings has no fallback.
func (proc *process) listen() error {
	b := proc.broker
	l, err := b.listenOn(b.port)
	if err != nil && b.port != anyPort && b.settings.Port == anyPort {
		l, err = b.listenOn(anyPort)
	}
	if err != nil {
		return err
	}
	proc.sockets.listeners[b.settings.Listener] = l
	b.port = portOf(l)

	if b.settings.ClientListener == "" {
		return nil
	}
	l, err = b.listenOn(b.clientPort)
	if err != nil && b.clientPort != anyPort {
		l, err = b.listenOn(anyPort)
	}
	if err != nil {
		return err
	}
	proc.sockets.listeners[b.settings.ClientListener] = l
	b.clientPort = portOf(l)
	return nil
}

func (b *Broker) listenOn(port int32) (net.Listener, error) {
	l, err := net.Listen("tcp", fmt.Sprintf("%s:%d", b.settings.Host, port))
	if err != nil {
		return nil, fmt.Errorf("listen: %w", err)
	}
	return l, nil
}

func portOf(l net.Listener) int32 { return int32(l.Addr().(*net.TCPAddr).Port) }

// startServing starts to accept connections, once the broker has registered.
func (proc *process) startServing() error {
	if !proc.alive() {
		return errKilledDuringStart
	}

	proc.phase = phaseServing
	proc.broker.emit(Event{Kind: Started})
	for name, l := range proc.sockets.listeners {
		proc.cluster.spawn(func() { proc.accept(name, l) })
	}
	return nil
}

// end stops the process and unblocks its goroutines. Dropping the ZooKeeper session takes time, so
// that continues in the background.
func (proc *process) end() {
	proc.broker.process = nil
	proc.phase = phaseEnded
	proc.cancel()

	for _, l := range proc.sockets.listeners {
		l.Close()
	}
	for c := range proc.sockets.accepted {
		c.conn.Close()
	}
	for c := range proc.sockets.toController {
		c.Close()
	}
	if proc.session != nil {
		proc.cluster.spawn(proc.session.abandon)
	}

	if !proc.cluster.closed {
		proc.touchAll()
	}
}

// touchAll makes the cluster review the replication of each of the broker's partitions.
func (proc *process) touchAll() {
	proc.cluster.reviews.touched = slices.AppendSeq(proc.cluster.reviews.touched, maps.Keys(proc.replicas.partitions))
}

// startPendingWork starts the work that Replicas leaves to its owner: purging deleted logs and
// sending ISR changes.
func (proc *process) startPendingWork() {
	b := proc.broker
	for _, at := range proc.replicas.purgeTimes {
		proc.cluster.tasks.add(at, func() { b.disk.purge(proc.cluster.clock.Now()) })
	}
	proc.replicas.purgeTimes = nil

	if len(proc.replicas.sendQueue) == 0 || proc.sendingProposals || !b.isResponsive() {
		return
	}
	proc.sendingProposals = true
	if b.settings.InterBrokerProtocol.AlterPartition() {
		proc.cluster.spawn(proc.sendProposals)
	} else {
		proc.cluster.spawn(proc.writeProposals)
	}
}

// schedule calls f with the lock held after a delay, unless the process has ended by then.
func (proc *process) schedule(delay time.Duration, f func()) {
	c := proc.cluster
	c.tasks.add(c.clock.Now().Add(delay), func() {
		if proc.alive() {
			f()
		}
	})
}

// updateIfAlive is like Cluster.update, but doesn't call f if the process has ended. The caller must
// not hold the lock.
func (proc *process) updateIfAlive(f func()) {
	proc.cluster.update(func() {
		if proc.alive() {
			f()
		}
	})
}

// sleep waits for d on the cluster's clock. It returns false if the process ends first. The caller
// must not hold the lock.
func (proc *process) sleep(d time.Duration) bool {
	elapsed := make(chan struct{})
	stop := proc.cluster.clock.AfterFunc(d, func() { close(elapsed) })
	select {
	case <-elapsed:
		return true
	case <-proc.ctx.Done():
		stop()
		return false
	}
}
