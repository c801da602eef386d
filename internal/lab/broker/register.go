package broker

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"kstate/model"

	"github.com/go-zookeeper/zk"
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
	// Each of these holds the ID of a session, or noSession.
	var (
		lastOpened     int64 // the last one reported in a SessionOpened event
		lastHandled    int64 // the last one in which registration succeeded or failed for good
		lastRegistered int64 // the last one in which it succeeded
	)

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
		if s.conn.State() != zk.StateHasSession || id == noSession || id == lastHandled {
			continue
		}
		if id != lastOpened {
			lastOpened = id
			proc.emitIfAlive(Event{Kind: SessionOpened})
		}

		epoch, err := proc.register(id, lastRegistered)
		if isConnectionError(err) {
			continue // the client signals s.notify when it has reconnected
		}
		isFirst := lastHandled == noSession
		lastHandled = id

		if err == nil {
			lastRegistered = id
			proc.updateIfAlive(func() {
				proc.replicas.SetBrokerEpoch(epoch)
				proc.broker.emit(Event{Kind: Registered, Epoch: epoch})
			})
		}
		if isFirst {
			firstResult <- err
		} else if err != nil {
			proc.emitIfAlive(Event{Kind: RegistrationFailed, Err: err})
		}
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
	path := proc.withChroot(model.BrokerIDPath(proc.broker.id))
	data := proc.broker.registration()
	isFirst := previousSession == noSession
	for {
		// A create doesn't return the znode's stat, so the data is set in a second operation.
		results, err := conn.Multi(
			&zk.CreateRequest{Path: path, Acl: zk.WorldACL(zk.PermAll), Flags: zk.FlagEphemeral},
			&zk.SetDataRequest{Path: path, Data: data, Version: 0})
		if err == nil {
			return results[1].Stat.Czxid, nil
		}
		if !errors.Is(err, zk.ErrNodeExists) {
			return 0, fmt.Errorf("create %s: %w", path, err)
		}

		// What to do about an existing znode depends on which session owns it.
		exists, stat, changed, err := conn.ExistsW(path)
		if err != nil {
			return 0, fmt.Errorf("look at %s: %w", path, err)
		}
		if !exists {
			continue
		}
		if stat.EphemeralOwner == session {
			// An earlier attempt succeeded, but its response was lost.
			return stat.Czxid, nil
		}
		if !isFirst && stat.EphemeralOwner == previousSession {
			err := conn.Delete(path, stat.Version)
			if err != nil && !errors.Is(err, zk.ErrNoNode) {
				return 0, fmt.Errorf("delete %s of the previous session: %w", path, err)
			}
			continue
		}

		err = fmt.Errorf("create %s: it %w, 0x%x", path, errOwnedByOtherSession, stat.EphemeralOwner)
		if !isFirst || !proc.broker.settings.AwaitOldRegistration {
			return 0, err
		}
		proc.emitIfAlive(Event{Kind: RegistrationFailed, Err: err})
		select {
		case <-changed:
		case <-proc.ctx.Done():
			return 0, proc.ctx.Err()
		}
	}
}

// readvertise writes the broker's current addresses to its registration. It ignores errors: if the
// broker is not registered, its next registration has the addresses.
//
// Kafka: KafkaZkClient.updateBrokerInfo.
func (proc *process) readvertise() {
	proc.advertiseMu.Lock()
	defer proc.advertiseMu.Unlock()
	path := proc.withChroot(model.BrokerIDPath(proc.broker.id))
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
	clientEndpoints := endpoints
	if b.settings.ClientListener != "" {
		clientAddress, _ := b.ClientAddress()
		endpoints = slices.Insert(endpoints, 0, clientAddress)
		clientEndpoints = endpoints[:1]
	}
	if b.Behavior().Mode == model.Misadvertised {
		for i := range clientEndpoints {
			clientEndpoints[i].Port = 0 // no other program can be listening on this port
		}
	}

	info := model.Broker{ID: b.id, Rack: b.settings.Rack, Endpoints: endpoints}
	version := b.settings.InterBrokerProtocol.BrokerZnodeVersion()
	return model.EncodeBroker(&info, version, noJMXPort, time.Now().UnixMilli())
}

// withChroot prefixes a znode's path with the cluster's chroot.
func (proc *process) withChroot(p string) string { return model.JoinChroot(proc.cluster.cfg.Chroot, p) }

// ensureTopLevelPaths creates Kafka's persistent znodes and the cluster ID. If a broker has done so
// before, it only checks that they still exist, because ZooKeeper may have restarted without its data.
//
// Kafka: KafkaZkClient.createTopLevelPaths, createOrGetClusterId.
func (proc *process) ensureTopLevelPaths() error {
	c := proc.cluster
	var createdBefore bool
	c.withLock(func() { createdBefore = c.id != "" })
	if createdBefore {
		path := proc.withChroot(model.BrokerIDsPath)
		exists, _, err := proc.session.conn.Exists(path)
		if err != nil {
			return fmt.Errorf("look at %s: %w", path, err)
		}
		if exists {
			return nil
		}
	}

	for _, p := range model.PersistentPaths() {
		if err := proc.makePath(proc.withChroot(p), nil); err != nil {
			return err
		}
	}
	id, err := proc.createOrGetClusterID()
	if err != nil {
		return err
	}
	c.update(func() { c.id = id })
	return nil
}

func (proc *process) createOrGetClusterID() (string, error) {
	path := proc.withChroot(model.ClusterIDPath)
	if err := proc.makePath(path, model.EncodeClusterID(proc.cluster.cfg.ClusterID)); err != nil {
		return "", err
	}
	data, _, err := proc.session.conn.Get(path)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", path, err)
	}
	return model.DecodeClusterID(path, data)
}

// makePath creates a persistent znode and any missing ancestors. It leaves an existing znode unchanged.
func (proc *process) makePath(path string, data []byte) error {
	_, err := proc.session.conn.Create(path, data, zk.FlagPersistent, zk.WorldACL(zk.PermAll))
	if errors.Is(err, zk.ErrNoNode) {
		if err := proc.makePath(model.ParentPath(path), nil); err != nil {
			return err
		}
		_, err = proc.session.conn.Create(path, data, zk.FlagPersistent, zk.WorldACL(zk.PermAll))
	}
	if err != nil && !errors.Is(err, zk.ErrNodeExists) {
		return fmt.Errorf("create %s: %w", path, err)
	}
	return nil
}
