package broker

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

const (
	noSession  = 0  // the session ID of a ZooKeeper client that has no session
	anyVersion = -1 // makes a write to ZooKeeper unconditional
	noJMXPort  = -1
)

// errOwnedByOtherSession means that another session owns the broker's znode.
var errOwnedByOtherSession = errors.New("is registered by another session")

// keepRegistered registers the broker once in each ZooKeeper session, until the process ends. It
// sends the result of the first registration on firstResult, for Broker.Start.
//
// Kafka: KafkaZkClient.registerBroker, KafkaController (RegisterBrokerAndReelect).
func (proc *process) keepRegistered(firstResult chan<- error) {
	r := registrar{proc: proc, firstResult: firstResult}
	s := proc.session
	for {
		select {
		case <-proc.ctx.Done():
			return
		case <-s.notify:
		}

		if s.expired.Swap(false) {
			proc.emitIfAlive(Event{Kind: SessionExpired})
		}
		id := s.conn.SessionID()
		hasSession := s.conn.State() == zk.StateHasSession && id != noSession
		if hasSession && id != r.finishedSession {
			r.registerIn(id)
		}
	}
}

// A registrar remembers how far registration has come in a process's ZooKeeper sessions. Each
// session field holds the ID of the latest session that got so far, or noSession.
type registrar struct {
	proc        *process
	firstResult chan<- error

	openedSession     int64 // it was reported in a SessionOpened event
	finishedSession   int64 // registration succeeded or failed for good
	registeredSession int64 // registration succeeded
}

// registerIn makes one attempt to register in a session, and reports the outcome.
func (r *registrar) registerIn(session int64) {
	proc := r.proc
	if session != r.openedSession {
		r.openedSession = session
		proc.emitIfAlive(Event{Kind: SessionOpened})
	}

	epoch, err := proc.register(session, r.registeredSession)
	if isConnectionError(err) {
		return // keepRegistered tries again when the client has reconnected
	}
	isFirst := r.finishedSession == noSession
	r.finishedSession = session

	if err == nil {
		r.registeredSession = session
		proc.updateIfAlive(func() {
			proc.replicas.SetBrokerEpoch(epoch)
			proc.broker.emit(Event{Kind: Registered, Epoch: epoch})
		})
	}
	if isFirst {
		r.firstResult <- err
	} else if err != nil {
		proc.emitIfAlive(Event{Kind: RegistrationFailed, Err: err})
	}
}

// isConnectionError reports whether err means that the connection to ZooKeeper or its session was lost.
func isConnectionError(err error) bool {
	return errors.Is(err, zk.ErrConnectionClosed) ||
		errors.Is(err, zk.ErrSessionExpired) ||
		errors.Is(err, zk.ErrNoServer) ||
		errors.Is(err, zk.ErrClosing) ||
		errors.Is(err, zk.ErrSessionMoved)
}

// register creates the broker's znode in the given session and returns the broker epoch, which is
// the znode's czxid. previousSession is the one in which this process last registered, or noSession.
func (proc *process) register(session, previousSession int64) (epoch int64, err error) {
	if err := proc.ensureTopLevelPaths(); err != nil {
		return 0, err
	}

	conn := proc.session.conn
	path := proc.withChroot(znode.BrokerIDPath(proc.broker.id))
	data := proc.broker.registration()
	isStartup := previousSession == noSession
	for {
		epoch, err := createRegistration(conn, path, data)
		if !errors.Is(err, zk.ErrNodeExists) {
			return epoch, err
		}

		// What to do about an existing znode depends on which session owns it.
		exists, stat, changed, err := conn.ExistsW(path)
		if err != nil {
			return 0, fmt.Errorf("look at %s: %w", path, err)
		}
		if !exists {
			continue
		}

		owner := stat.EphemeralOwner
		conflict := fmt.Errorf("create %s: it %w, 0x%x", path, errOwnedByOtherSession, owner)
		switch {
		case owner == session: // an earlier attempt succeeded, but its response was lost
			return stat.Czxid, nil

		case !isStartup && owner == previousSession:
			err := conn.Delete(path, stat.Version)
			if err != nil && !errors.Is(err, zk.ErrNoNode) {
				return 0, fmt.Errorf("delete %s of the previous session: %w", path, err)
			}

		case isStartup && proc.broker.settings.AwaitOldRegistration:
			proc.emitIfAlive(Event{Kind: RegistrationFailed, Err: conflict})
			select {
			case <-changed:
			case <-proc.ctx.Done():
				return 0, proc.ctx.Err()
			}

		default:
			return 0, conflict
		}
	}
}

// createRegistration creates an ephemeral znode and returns its czxid. A create doesn't return the
// znode's stat, so the data is set in a second operation, which does.
func createRegistration(conn *zk.Conn, path string, data []byte) (czxid int64, err error) {
	results, err := conn.Multi(
		&zk.CreateRequest{Path: path, Acl: zk.WorldACL(zk.PermAll), Flags: zk.FlagEphemeral},
		&zk.SetDataRequest{Path: path, Data: data, Version: 0})
	if err != nil {
		return 0, fmt.Errorf("create %s: %w", path, err)
	}
	setResult := results[1]
	return setResult.Stat.Czxid, nil
}

// readvertise writes the broker's current addresses to its registration. It ignores errors: if the
// broker is not registered, its next registration has the addresses.
//
// Kafka: KafkaZkClient.updateBrokerInfo.
func (proc *process) readvertise() {
	proc.advertiseMu.Lock()
	defer proc.advertiseMu.Unlock()
	path := proc.withChroot(znode.BrokerIDPath(proc.broker.id))
	_, _ = proc.session.conn.Set(path, proc.broker.registration(), anyVersion)
}

// registration returns the data for the broker's znode.
func (b *Broker) registration() []byte {
	address, _ := b.Address()
	endpoints := []model.Endpoint{address}
	for _, name := range b.settings.Aliases {
		alias := address
		alias.Listener = name
		endpoints = append(endpoints, alias)
	}

	// Clients use the client listener if there is one, and otherwise any of the endpoints.
	// clientEndpoints shares its elements with endpoints, so a change to it affects both.
	clientEndpoints := endpoints
	if b.settings.ClientListener != "" {
		clientAddress, _ := b.ClientAddress()
		endpoints = slices.Insert(endpoints, 0, clientAddress)
		clientEndpoints = endpoints[:1]
	}
	if b.Behavior().Mode == command.Misadvertised {
		for i := range clientEndpoints {
			clientEndpoints[i].Port = 0 // no other program can be listening on this port
		}
	}

	info := model.Broker{ID: b.id, Rack: b.settings.Rack, Endpoints: endpoints}
	version := b.settings.InterBrokerProtocol.BrokerZnodeVersion()
	return znode.EncodeBroker(&info, version, noJMXPort, time.Now().UnixMilli())
}
