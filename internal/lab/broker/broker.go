package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/command"
)

// A Broker is a simulated Kafka broker. Its settings and disk persist across restarts, while its
// in-memory state lasts only as long as it is running.
type Broker struct {
	cluster  *Cluster
	id       int32
	settings Settings

	// The remaining fields are guarded by the cluster's lock.
	process    *process // nil while the broker is down
	disk       *Disk
	port       int32 // of Settings.Listener
	clientPort int32 // of Settings.ClientListener

	behavior      Behavior
	cutFrom       map[int32]bool // the leaders that the broker can't fetch from
	lastThrottled throttledFetch // uses up the replication quota that its partitions share
}

// isUp reports whether the broker has finished starting and its request handlers haven't stopped.
func (b *Broker) isUp() bool {
	return b.process != nil && (b.process.phase == phaseServing || b.process.phase == phaseShuttingDown)
}

// isResponsive reports whether the broker is up and not frozen.
func (b *Broker) isResponsive() bool {
	return b.isUp() && b.behavior.Mode != command.Frozen
}

var errKilledDuringStart = errors.New("it was killed before it was up")

// Start opens the broker's listeners, registers it in ZooKeeper and starts serving requests. It
// returns once the broker is up. ctx applies only to startup.
//
// Kafka: KafkaServer.startup.
func (b *Broker) Start(ctx context.Context) error {
	proc := newProcess(b)
	registered := make(chan error, 1)

	var err error
	b.cluster.update(func() { err = b.launch(proc, registered) })
	if err != nil {
		return fmt.Errorf("broker %d does not start: %w", b.id, err)
	}

	select {
	case err = <-registered:
	case <-ctx.Done():
		err = ctx.Err()
	case <-proc.ctx.Done():
		err = errKilledDuringStart
	}

	b.cluster.update(func() {
		if err == nil {
			err = proc.startServing()
		} else if proc.alive() {
			proc.end()
		}
	})
	if err != nil {
		return fmt.Errorf("broker %d does not start: %w", b.id, err)
	}
	return nil
}

// launch makes proc the broker's process, opens its listeners and starts to register it in
// ZooKeeper. The result of the registration is sent on registered. The caller must hold the lock.
func (b *Broker) launch(proc *process, registered chan<- error) error {
	if b.cluster.closed {
		proc.cancel()
		return errors.New("cluster is closed")
	}
	if b.process != nil {
		proc.cancel()
		return errors.New("it is already up")
	}

	b.process = proc
	b.disk.Mount(b.cluster.clock.Now())
	proc.replicas = NewReplicas(b.id, b.disk, b.settings.FileDeleteDelay)
	proc.replicas.cache.pool = b.cluster.metadataPool

	if err := proc.listen(); err != nil {
		proc.end()
		return err
	}
	if err := proc.openSession(); err != nil {
		proc.end()
		return err
	}
	b.cluster.spawn(func() { proc.keepRegistered(registered) })
	return nil
}

// Kill stops the broker abruptly, like kill -9. Its sockets close and its in-memory state is lost,
// but its disk is kept and its ZooKeeper session lasts until the server expires it. Kill does
// nothing if the broker is already down.
func (b *Broker) Kill() {
	b.cluster.update(func() { b.terminate(Killed, nil) })
}

// terminate ends the broker's process, if it has one, and emits an event of the given kind. The
// caller must hold the lock.
func (b *Broker) terminate(kind Kind, reason error) {
	if b.process == nil {
		return
	}
	b.process.end()
	b.emit(Event{Kind: kind, Err: reason})
}

// Install gives a broker that is down another release and inter-broker protocol.
func (b *Broker) Install(release, protocol model.InterBrokerProtocol) (err error) {
	b.cluster.update(func() { err = b.install(release, protocol) })
	return err
}

func (b *Broker) install(release, protocol model.InterBrokerProtocol) error {
	if b.process != nil {
		return fmt.Errorf("broker %d is up", b.id)
	}

	settings := b.settings
	settings.Release = release
	settings.InterBrokerProtocol = protocol
	if err := settings.validate(); err != nil {
		return err
	}

	b.settings.Release = release
	b.settings.InterBrokerProtocol = protocol
	return nil
}

// Address returns the endpoint that the broker listens on, and whether the broker is up.
func (b *Broker) Address() (e model.Endpoint, up bool) {
	e = model.Endpoint{Listener: b.settings.Listener, Protocol: "PLAINTEXT", Host: b.settings.Host}
	b.cluster.withLock(func() {
		e.Port = b.port
		up = b.isUp()
	})
	return e, up
}

// ClientAddress returns the endpoint on which the broker listens for clients, and whether the
// broker is up. The endpoint may differ from the advertised one.
func (b *Broker) ClientAddress() (model.Endpoint, bool) {
	e, up := b.Address()
	if b.settings.ClientListener != "" {
		e.Listener = b.settings.ClientListener
		b.cluster.withLock(func() { e.Port = b.clientPort })
	}
	return e, up
}

// SessionID returns the broker's ZooKeeper session ID, or 0 if it has no session.
func (b *Broker) SessionID() int64 { return b.Status().Session }

// FailLogDir simulates the failure of a log directory, given by a path from Snapshot. The
// directory's replicas go offline and the controller is notified through ZooKeeper. If no working
// directory remains, the broker dies.
//
// Kafka: ReplicaManager.handleLogDirFailure.
func (b *Broker) FailLogDir(path string) (err error) {
	b.cluster.update(func() { err = b.failLogDir(path) })
	return err
}

func (b *Broker) failLogDir(path string) error {
	if !b.isUp() {
		return fmt.Errorf("broker %d is down", b.id)
	}
	failed, fatal := b.process.replicas.FailDir(path)
	if !failed {
		return fmt.Errorf("broker %d has no working log directory %s; there are %v", b.id, path, b.disk.paths())
	}

	b.emit(Event{Kind: DirFailed, Dir: path})
	if fatal {
		b.terminate(Killed, fmt.Errorf("all log directories of broker %d have failed", b.id))
		return nil
	}
	b.cluster.spawn(b.process.announceDirFailure)
	return nil
}

// RepairLogDir repairs a failed log directory. The repair takes effect the next time the broker starts.
func (b *Broker) RepairLogDir(path string) (err error) {
	b.cluster.update(func() { err = b.disk.Repair(path) })
	return err
}

// EraseLogDir deletes all the logs in a log directory. It returns an error unless the directory has
// failed or the broker is down.
func (b *Broker) EraseLogDir(path string) (err error) {
	b.cluster.update(func() { err = b.eraseLogDir(path) })
	return err
}

func (b *Broker) eraseLogDir(path string) error {
	i := slices.Index(b.disk.paths(), path)
	if i < 0 {
		return fmt.Errorf("no log directory %s; there are %v", path, b.disk.paths())
	}
	dir := b.disk.dirs[i]
	if b.process != nil && !dir.failed {
		return fmt.Errorf("broker %d uses %s", b.id, path)
	}

	clear(dir.logs)
	b.disk.refreshLost()
	return nil
}
