package broker

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"kstate/model"
)

// A Broker is a simulated Kafka broker. Its settings and disk persist across restarts, while its
// in-memory state lasts only as long as it is running.
type Broker struct {
	cluster  *Cluster
	id       int32
	settings Settings

	// Under the cluster's lock.
	port       int32
	clientPort int32 // of Settings.ClientListener
	disk       *Disk
	behavior   Behavior
	cutFrom    map[int32]bool // the leaders that it can't fetch from
	process    *process       // nil: down

	throttledUntil time.Time // it has used up its replication quota until then
}

// A process holds a broker's state from one start until it stops or is killed. Goroutines and callbacks
// that belong to a run must call alive before changing anything, so that a killed broker has no
// further effects.
type process struct {
	broker           *Broker
	ctx              context.Context
	cancel           context.CancelFunc
	cluster          *Cluster
	phase            phase
	replicas         *Replicas
	session          *session
	listeners        map[string]net.Listener // by name
	thawed           chan struct{}           // closes when it is frozen no more; nil: nobody waits for that
	conns            map[*serverConn]struct{}
	outgoing         map[net.Conn]struct{}
	heldResponses    []chan struct{} // each closes when its answer may go
	deferredTasks    []func()        // what fell due while it was frozen
	sendingProposals bool            // proposals are on their way
	link             *link
	announcements    *Announcements
	lagChecks        Lags

	advertiseMu sync.Mutex // so that the newest addresses are written last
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

// isUp reports whether the broker has finished starting and its request handlers haven't stopped.
func (b *Broker) isUp() bool {
	return b.process != nil && (b.process.phase == phaseServing || b.process.phase == phaseShuttingDown)
}

// updateIfAlive is like Cluster.update, but doesn't call f if the process has ended.
func (r *process) updateIfAlive(f func()) {
	r.cluster.update(func() {
		if r.alive() {
			f()
		}
	})
}

func (r *process) alive() bool { return r.broker.process == r }

// isActive tells whether the broker does anything at all.
func (b *Broker) isActive() bool {
	return b.isUp() && b.behavior.Mode != model.Frozen
}

// Start opens the broker's listeners, registers it in ZooKeeper and starts serving requests. It
// returns once the broker is up. ctx applies only to startup.
//
// Kafka: KafkaServer.startup.
func (b *Broker) Start(ctx context.Context) error {
	r := &process{broker: b, cluster: b.cluster, announcements: NewAnnouncements(b.cluster.clock.Now()), conns: map[*serverConn]struct{}{}, outgoing: map[net.Conn]struct{}{}, lagChecks: Lags{}}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	first := make(chan error, 1)
	var err error
	b.cluster.update(func() {
		switch {
		case b.cluster.closed:
			err = errors.New("cluster is closed")
		case b.process != nil:
			err = errors.New("it is already up")
		default:
			b.process = r
			b.disk.Mount(b.cluster.clock.Now())
			r.replicas = NewReplicas(b.id, b.disk, b.settings.FileDeleteDelay)
			r.replicas.cache.pool = b.cluster.metadataPool
			err = r.listen()
		}
		if err == nil {
			err = r.openSession()
		}
		switch {
		case err == nil:
			b.cluster.spawn(func() { r.keepRegistered(first) })
		case r.alive():
			r.end()
		default:
			r.cancel()
		}
	})
	if err != nil {
		return fmt.Errorf("broker %d does not start: %w", b.id, err)
	}
	select {
	case err = <-first:
	case <-ctx.Done():
		err = ctx.Err()
	case <-r.ctx.Done():
		err = errors.New("it was killed before it was up")
	}
	b.cluster.update(func() {
		if err == nil && !r.alive() {
			err = errors.New("it was killed before it was up")
		}
		if err != nil {
			if r.alive() {
				r.end()
			}
			return
		}
		r.phase = phaseServing
		b.emit(Event{Kind: Started})
		for name, l := range r.listeners {
			b.cluster.spawn(func() { r.accept(name, l) })
		}
	})
	if err != nil {
		return fmt.Errorf("broker %d does not start: %w", b.id, err)
	}
	return nil
}

// listen opens the broker's listeners.
func (r *process) listen() error {
	b := r.broker
	r.listeners = map[string]net.Listener{}
	err := r.bind(b.settings.Listener, &b.port, b.settings.Port != 0)
	if err == nil && b.settings.ClientListener != "" {
		err = r.bind(b.settings.ClientListener, &b.clientPort, false)
	}
	return err
}

// bind takes the port that a listener had before. If that is in use and not fixed, it takes any.
func (r *process) bind(name string, port *int32, fixed bool) error {
	host := r.broker.settings.Host
	l, err := net.Listen("tcp", fmt.Sprintf("%s:%d", host, *port))
	if err != nil && !fixed && *port != 0 {
		l, err = net.Listen("tcp", host+":0")
	}
	if err != nil {
		return fmt.Errorf("listen: %w", err)
	}
	r.listeners[name] = l
	*port = int32(l.Addr().(*net.TCPAddr).Port)
	return nil
}

// Kill stops the broker abruptly, like kill -9. Its sockets close and its in-memory state is lost,
// but its disk is kept and its ZooKeeper session lasts until the server expires it. Kill does
// nothing if the broker is already down.
func (b *Broker) Kill() { b.cluster.update(func() { b.terminate(Killed, nil) }) }

// terminate ends the current run. The lock is held.
func (b *Broker) terminate(kind Kind, why error) {
	if b.process == nil {
		return
	}
	b.process.end()
	b.emit(Event{Kind: kind, Err: why})
}

// end takes the run down: everything of it that blocks is let go. The lock is
// held; what takes time goes on elsewhere.
func (r *process) end() {
	b := r.broker
	b.process = nil
	r.phase = phaseEnded
	r.cancel()
	for _, l := range r.listeners {
		l.Close()
	}
	for c := range r.conns {
		c.conn.Close()
	}
	for c := range r.outgoing {
		c.Close()
	}
	if s := r.session; s != nil {
		b.cluster.spawn(s.drop)
	}
	if !b.cluster.closed {
		r.touchAll()
	}
}

// touchAll has all partitions of the broker reviewed. The lock is held.
func (r *process) touchAll() {
	r.broker.cluster.touched = slices.AppendSeq(r.broker.cluster.touched, maps.Keys(r.replicas.partitions))
}

// Address returns the endpoint that the broker listens on, and whether the broker is up.
func (b *Broker) Address() (model.Endpoint, bool) {
	var port int32
	up := false
	b.cluster.withLock(func() { port, up = b.port, b.isUp() })
	return b.endpoint(port), up
}

// ClientAddress returns the endpoint on which the broker listens for clients, and whether the
// broker is up. The endpoint may differ from the advertised one.
func (b *Broker) ClientAddress() (model.Endpoint, bool) {
	e, up := b.Address()
	if b.settings.ClientListener != "" {
		b.cluster.withLock(func() { e.Listener, e.Port = b.settings.ClientListener, b.clientPort })
	}
	return e, up
}

func (b *Broker) endpoint(port int32) model.Endpoint {
	return model.Endpoint{Listener: b.settings.Listener, Protocol: "PLAINTEXT", Host: b.settings.Host, Port: port}
}

// SessionID returns the broker's ZooKeeper session ID, or 0 if it has no session.
func (b *Broker) SessionID() int64 { return b.Status().Session }

// schedule does f after a time, if the process then still lives. The lock is held
// now, and when f runs.
func (r *process) schedule(d time.Duration, f func()) {
	c := r.broker.cluster
	c.tasks.add(c.clock.Now().Add(d), func() {
		if r.alive() {
			f()
		}
	})
}

// sleep waits on the cluster's clock; false when the process has ended.
func (r *process) sleep(d time.Duration) bool {
	rung := make(chan struct{})
	stop := r.broker.cluster.clock.AfterFunc(d, func() { close(rung) })
	select {
	case <-rung:
		return true
	case <-r.ctx.Done():
		stop()
		return false
	}
}

// startPendingWork sees to what the replicas ask for: sending proposals, checking lag,
// purging deleted logs. The lock is held.
func (r *process) startPendingWork() {
	for _, due := range r.replicas.purgeTimes {
		r.broker.cluster.tasks.add(due, func() { r.broker.disk.purge(r.broker.cluster.clock.Now()) })
	}
	r.replicas.purgeTimes = nil
	if len(r.replicas.queued) > 0 && !r.sendingProposals && r.broker.isActive() {
		r.sendingProposals = true
		if r.broker.settings.InterBrokerProtocol.AlterPartition() {
			r.broker.cluster.spawn(r.sendProposals)
		} else {
			r.broker.cluster.spawn(r.writeProposals)
		}
	}
}

// FailLogDir simulates the failure of a log directory, given by a path from Snapshot. The
// directory's replicas go offline and the controller is notified through ZooKeeper. If no working
// directory remains, the broker dies.
//
// Kafka: ReplicaManager.handleLogDirFailure.
func (b *Broker) FailLogDir(path string) error {
	var err error
	b.cluster.update(func() {
		r := b.process
		if !b.isUp() {
			err = fmt.Errorf("broker %d is down", b.id)
			return
		}
		failed, fatal := r.replicas.FailDir(path)
		if !failed {
			err = fmt.Errorf("broker %d has no working log directory %s; there are %v", b.id, path, b.disk.paths())
			return
		}
		b.emit(Event{Kind: DirFailed, Dir: path})
		if fatal {
			b.terminate(Killed, fmt.Errorf("all log directories of broker %d have failed", b.id))
			return
		}
		b.cluster.spawn(r.announceDirFailure)
	})
	return err
}

// RepairLogDir repairs a failed log directory. The repair takes effect the next time the broker starts.
func (b *Broker) RepairLogDir(path string) error {
	var err error
	b.cluster.update(func() { err = b.disk.Repair(path) })
	return err
}

// EraseLogDir deletes all the logs in a log directory. It returns an error unless the directory has
// failed or the broker is down.
func (b *Broker) EraseLogDir(path string) (err error) {
	b.cluster.update(func() {
		switch i := slices.Index(b.disk.paths(), path); {
		case i < 0:
			err = fmt.Errorf("no log directory %s; there are %v", path, b.disk.paths())
		case b.process != nil && !b.disk.dirs[i].failed:
			err = fmt.Errorf("broker %d uses %s", b.id, path)
		default:
			clear(b.disk.dirs[i].logs)
			b.disk.refreshLost()
		}
	})
	return err
}
