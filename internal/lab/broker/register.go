package broker

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"kstate/model"

	"github.com/go-zookeeper/zk"
)

// errRegistered: another session owns the broker's znode.
var errRegistered = errors.New("is registered by another session")

// keepRegistered registers the broker in each session that the client gets. The
// outcome of the first one goes to first.
// Kafka: KafkaZkClient.registerBroker, KafkaController (RegisterBrokerAndReelect).
func (r *process) keepRegistered(first chan<- error) {
	s := r.session
	var opened, done, previous int64 // sessions: the last one, the last dealt with, the last registered in
	for {
		select {
		case <-r.ctx.Done():
			return
		case <-s.notify:
		}
		if s.expired.Swap(false) {
			r.emit(Event{Kind: SessionExpired})
		}
		id := s.conn.SessionID()
		if s.conn.State() != zk.StateHasSession || id == 0 || id == done {
			continue
		}
		if id != opened {
			opened = id
			r.emit(Event{Kind: SessionOpened})
		}
		epoch, err := r.register(id, previous)
		switch {
		case isConnectionError(err):
			continue // the client connects again, and says so
		case err == nil:
			previous = id
			r.broker.cluster.update(func() {
				if r.alive() {
					r.replicas.Registered(epoch)
					r.broker.emit(Event{Kind: Registered, Epoch: epoch})
				}
			})
		case first == nil:
			r.emit(Event{Kind: RegistrationFailed, Err: err})
		}
		done = id
		if first != nil {
			first <- err
			first = nil
		}
	}
}

// isConnectionError tells the errors of a connection that went away.
func isConnectionError(err error) bool {
	return errors.Is(err, zk.ErrConnectionClosed) || errors.Is(err, zk.ErrSessionExpired) || errors.Is(err, zk.ErrNoServer) ||
		errors.Is(err, zk.ErrClosing) || errors.Is(err, zk.ErrSessionMoved)
}

// register creates the broker's znode and returns its czxid. A znode of this
// session is taken for a lost reply, one of this process' previous session is
// replaced, one of anybody else's is an error.
func (r *process) register(session, previous int64) (int64, error) {
	if err := r.ensureTopLevelPaths(); err != nil {
		return 0, err
	}
	path := r.path(model.BrokerIDPath(r.broker.id))
	data := r.broker.registration()
	for {
		res, err := r.session.conn.Multi(
			&zk.CreateRequest{Path: path, Acl: zk.WorldACL(zk.PermAll), Flags: zk.FlagEphemeral},
			&zk.SetDataRequest{Path: path, Data: data, Version: 0})
		if err == nil {
			return res[1].Stat.Czxid, nil
		}
		if !errors.Is(err, zk.ErrNodeExists) {
			return 0, fmt.Errorf("create %s: %w", path, err)
		}
		exists, stat, gone, err := r.session.conn.ExistsW(path)
		switch {
		case err != nil:
			return 0, fmt.Errorf("look at %s: %w", path, err)
		case !exists:
			continue
		case stat.EphemeralOwner == session:
			return stat.Czxid, nil
		case stat.EphemeralOwner == previous && previous != 0:
			if err := r.session.conn.Delete(path, stat.Version); err != nil && !errors.Is(err, zk.ErrNoNode) {
				return 0, fmt.Errorf("delete %s of the previous session: %w", path, err)
			}
		default:
			err := fmt.Errorf("create %s: it %w, 0x%x", path, errRegistered, stat.EphemeralOwner)
			if previous != 0 || !r.broker.settings.AwaitOldRegistration {
				return 0, err
			}
			r.emit(Event{Kind: RegistrationFailed, Err: err})
			select {
			case <-gone:
			case <-r.ctx.Done():
				return 0, r.ctx.Err()
			}
		}
	}
}

// readvertise writes the broker's addresses to its registration again. If it is not registered, the next
// registration has them. Kafka: KafkaZkClient.updateBrokerInfo.
func (r *process) readvertise() {
	r.advertiseMu.Lock()
	defer r.advertiseMu.Unlock()
	_, _ = r.session.conn.Set(r.path(model.BrokerIDPath(r.broker.id)), r.broker.registration(), -1)
}

// path puts a path below the chroot.
func (r *process) path(p string) string { return model.JoinChroot(r.broker.cluster.cfg.Chroot, p) }

// ensureTopLevelPaths makes the persistent znodes and the cluster id, if that was not done
// yet; they are gone when ZooKeeper was started anew.
// Kafka: KafkaZkClient.createTopLevelPaths, createOrGetClusterId.
func (r *process) ensureTopLevelPaths() error {
	known := false
	r.broker.cluster.withLock(func() { known = r.broker.cluster.id != "" })
	if known {
		ok, _, err := r.session.conn.Exists(r.path(model.BrokerIDsPath))
		if err != nil {
			return fmt.Errorf("look at %s: %w", r.path(model.BrokerIDsPath), err)
		}
		if ok {
			return nil
		}
	}
	for _, p := range model.PersistentPaths() {
		if err := r.makePath(r.path(p), nil); err != nil {
			return err
		}
	}
	id, err := r.createOrGetClusterID()
	if err != nil {
		return err
	}
	r.broker.cluster.update(func() { r.broker.cluster.id = id })
	return nil
}

// makePath creates a persistent znode and what is missing above it; an existing
// one is left as it is.
func (r *process) makePath(path string, data []byte) error {
	_, err := r.session.conn.Create(path, data, 0, zk.WorldACL(zk.PermAll))
	if errors.Is(err, zk.ErrNoNode) {
		if err := r.makePath(model.ParentPath(path), nil); err != nil {
			return err
		}
		_, err = r.session.conn.Create(path, data, 0, zk.WorldACL(zk.PermAll))
	}
	if err != nil && !errors.Is(err, zk.ErrNodeExists) {
		return fmt.Errorf("create %s: %w", path, err)
	}
	return nil
}

func (r *process) createOrGetClusterID() (string, error) {
	path := r.path(model.ClusterIDPath)
	if err := r.makePath(path, model.EncodeClusterID(r.broker.cluster.cfg.ClusterID)); err != nil {
		return "", err
	}
	data, _, err := r.session.conn.Get(path)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", path, err)
	}
	return model.DecodeClusterID(path, data)
}

// registration is the content of the broker's znode.
func (b *Broker) registration() []byte {
	e, _ := b.Address()
	reg := model.Broker{ID: b.id, Rack: b.settings.Rack, Endpoints: []model.Endpoint{e}}
	for _, name := range b.settings.Aliases {
		e.Listener = name
		reg.Endpoints = append(reg.Endpoints, e)
	}
	forClients := reg.Endpoints
	if b.settings.ClientListener != "" {
		e, _ = b.ClientAddress()
		reg.Endpoints = slices.Insert(reg.Endpoints, 0, e)
		forClients = reg.Endpoints[:1]
	}
	if b.Behavior().Mode == model.Misadvertised {
		for i := range forClients {
			forClients[i].Port = 0 // no other program can listen there
		}
	}
	return model.EncodeBroker(&reg, b.settings.InterBrokerProtocol.BrokerZnodeVersion(), -1, time.Now().UnixMilli())
}
