package lab

import (
	"cmp"
	"context"
	crand "crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/lab/hosted"
	"kstate/internal/util/clock"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Options configures a Lab. The zero value starts a ZooKeeper server with no brokers.
type Options struct {
	// Brokers is the number of brokers to start, with IDs from 1. If it is 0, only ZooKeeper runs.
	// With Znodes, any positive number starts the registered brokers instead.
	Brokers   int
	NoTopics  bool    // start without Topics or the default topics
	Spare     []int32 // additional brokers, which are created but not started
	NoBrokers []int32 // IDs that get no broker even if replicas are assigned to them

	// Znodes, if not nil, are loaded instead of creating topics. Simulated brokers replace the
	// registered ones and keep their IDs. If Brokers is 0, the znodes are served unchanged.
	Znodes []server.Znode
	// ClusterID applies unless the znodes contain one. The default is the constant ClusterID.
	ClusterID string
	// Listener is the name of the controller's listener when Znodes is set. The default is a name
	// that all the brokers have.
	Listener string

	Port     int           // the ZooKeeper server's port, or 0 for any free one
	TickTime time.Duration // the ZooKeeper server's tick; the default is 2 s
	DataDir  string        // where the ZooKeeper server keeps its log, or "" to use only memory

	// RiskyTopic names the default topic that allows unclean elections. The default is "unclean".
	RiskyTopic string
	// Wipe deletes what the data directory or the host already holds.
	Wipe bool

	// OnBrokerEvent, if not nil, is called for each event of a simulated broker.
	OnBrokerEvent func(broker.Event)
	// Log, if not nil, is called when the ZooKeeper server can't save its data or has lost some. It
	// must not block.
	Log func(string)

	// Topics are created at the start. If it is nil, the default topics are created.
	Topics []model.CreateTopic
	// Records is how many records each partition of those topics starts with.
	Records int64

	// Setup, if not nil, may change a broker's settings before the broker is created.
	Setup func(id int32, s *broker.Settings)
	// SessionTimeout is the brokers' ZooKeeper session timeout. The default is two ticks.
	SessionTimeout time.Duration
	// BuryAfter is how long a killed broker's session stays alive, or 0 to let it time out.
	BuryAfter time.Duration

	// Clock measures all of the lab's times, and must be shared with its controller. If it is nil,
	// the lab creates one.
	Clock *clock.Clock
	// Seed makes the lab's random choices repeatable: topic IDs, and how long followers take to
	// catch up. If it is 0, the choices differ each time.
	Seed uint64

	// Host, if not nil, replaces the embedded server, so Znodes, Port and DataDir must not be set.
	// The caller closes it.
	Host *Host
}

// brokerSessionTicks is the default session timeout of simulated brokers. It is the shortest that the
// server allows, so that a killed broker is noticed soon.
const brokerSessionTicks = 2

// ClusterID is the default of Options.ClusterID.
const ClusterID = "a3N0YXRlLWxhYi1jbHVzdA"

// A Lab is a running cluster of simulated brokers and their ZooKeeper.
type Lab struct {
	opt    Options
	random lockedReader
	closed atomic.Bool

	// ZooKeeper. A hosted lab has no store or server, and its zk is Options.Host.
	zk     ZooKeeper
	addr   string
	store  *server.Store
	server *server.Server
	faults connectionFaults

	// The brokers.
	brokers  *broker.Cluster
	standIns map[int32]standIn // what they inherit from a copied cluster, by broker ID
	listener string            // name of the listener that the controller and the brokers share

	mu           sync.Mutex // guards the fields below
	rivalSession int64      // the rival controller's ZooKeeper session, or 0 if there is no rival
	highestID    int32      // the highest broker ID so far
	reservedID   int32      // the ID of a controller that is not a broker, or model.NoBroker
}

// Start starts the ZooKeeper server unless opt.Host is set, writes the initial znodes and starts the brokers.
func Start(ctx context.Context, opt Options) (*Lab, error) {
	if opt.TickTime == 0 {
		opt.TickTime = 2 * time.Second
	}
	if opt.Clock == nil {
		opt.Clock = clock.New()
	}
	l := &Lab{
		opt:        opt,
		random:     lockedReader{from: newRandomSource(opt.Seed)},
		listener:   defaultListener,
		reservedID: model.NoBroker,
	}

	if opt.Host != nil && opt.Wipe {
		if err := opt.Host.Wipe(ctx); err != nil {
			return nil, err
		}
	}
	cfg, err := l.connect()
	if err != nil {
		return nil, err
	}

	l.brokers = broker.New(cfg)
	if err := l.populate(ctx); err != nil {
		l.Close()
		return nil, err
	}
	return l, nil
}

// newRandomSource returns a generator whose output is determined by seed. If seed is 0, the output
// differs each time.
func newRandomSource(seed uint64) *rand.ChaCha8 {
	var key [32]byte
	if seed == 0 {
		_, _ = crand.Read(key[:]) // never returns an error: it ends the process instead
	} else {
		binary.LittleEndian.PutUint64(key[:], seed)
	}
	return rand.NewChaCha8(key)
}

// Random returns the lab's source of random bytes. It is safe for concurrent use, and reads never fail.
func (l *Lab) Random() io.Reader { return &l.random }

type lockedReader struct {
	mu   sync.Mutex
	from *rand.ChaCha8
}

func (r *lockedReader) Read(b []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.from.Read(b)
}

// onBrokerEvent forwards a broker's event to Options.OnBrokerEvent. If the broker was killed, it also
// schedules the end of its session.
func (l *Lab) onBrokerEvent(e broker.Event) {
	if l.opt.OnBrokerEvent != nil {
		l.opt.OnBrokerEvent(e)
	}
	if e.Kind == broker.Killed && l.opt.BuryAfter != 0 {
		l.opt.Clock.AfterFunc(l.opt.BuryAfter, func() { l.expireKilledBroker(e.Broker) })
	}
}

// expireKilledBroker ends a broker's session, unless the broker has been started again.
func (l *Lab) expireKilledBroker(id int32) {
	if b := l.brokers.Broker(id); b != nil && b.Status().Up {
		return
	}
	// On a host, the znode may already belong to the next lab's broker.
	if l.closed.Load() {
		return
	}
	l.expireOwner(model.BrokerIDPath(id))
}

// expireOwner ends the session that owns an ephemeral znode, and reports whether it did. It also
// returns that session, or 0 if there is none, and the result of looking up the znode.
func (l *Lab) expireOwner(path string) (session int64, code server.Code, ended bool) {
	stat, code := l.zk.Exists(path)
	session = stat.EphemeralOwner
	if code != server.OK || session == 0 {
		return session, code, false
	}
	return session, code, l.zk.Expire(session)
}

// ReserveID reserves and returns an ID for a standalone controller, so that the lab won't assign
// the same ID to a broker. It picks the first unused broker ID, starting at from.
func (l *Lab) ReserveID(from int32) int32 {
	ids := l.brokers.IDs()
	for slices.Contains(ids, from) {
		from++
	}
	l.mu.Lock()
	l.reservedID = from
	l.mu.Unlock()
	return from
}

// addBroker creates a broker but does not start it. It does nothing if the broker exists.
func (l *Lab) addBroker(id int32) error {
	l.mu.Lock()
	taken := id == l.reservedID
	if !taken {
		l.highestID = max(l.highestID, id)
	}
	l.mu.Unlock()
	if taken {
		return fmt.Errorf("id %d is the controller's", id)
	}

	if l.brokers.Broker(id) != nil {
		return nil
	}
	if l.opt.Host != nil && len(l.brokers.IDs()) >= hosted.MaxBrokers {
		return ErrTooManyBrokers
	}

	settings := l.settings(id)
	if l.opt.Setup != nil {
		l.opt.Setup(id, &settings)
	}
	_, err := l.brokers.Add(id, settings)
	return err
}

// settings returns a broker's settings before Options.Setup is applied.
func (l *Lab) settings(id int32) broker.Settings {
	inherited := l.standIns[id]
	return broker.Settings{
		Listener:                  l.listener,
		Aliases:                   inherited.aliases,
		Rack:                      inherited.rack,
		SessionTimeout:            l.SessionTimeout(),
		AwaitOldRegistration:      true,
		CatchUp:                   400 * time.Millisecond,
		CatchUpJitter:             200 * time.Millisecond,
		ReplicaLagTime:            2 * time.Second,
		ControlledShutdownBackoff: time.Second,
		ControllerSocketTimeout:   shutdownTimeout,
	}
}

// SessionTimeout returns the ZooKeeper session timeout for the brokers and the controller.
func (l *Lab) SessionTimeout() time.Duration {
	if l.opt.SessionTimeout > 0 {
		return l.opt.SessionTimeout
	}
	return brokerSessionTicks * l.opt.TickTime
}

// Addr returns the embedded ZooKeeper's address as host:port. For a hosted lab, it returns the
// external servers' address, including the lab's chroot.
func (l *Lab) Addr() string { return l.addr }

// Store returns the embedded ZooKeeper's data tree for use by tests and tools, or nil for a hosted lab.
func (l *Lab) Store() *server.Store { return l.store }

// Cluster returns the lab's simulated brokers.
func (l *Lab) Cluster() *broker.Cluster { return l.brokers }

// Close stops the brokers and the embedded ZooKeeper. It also expires the brokers' sessions, so
// that their registrations don't remain in the data directory.
func (l *Lab) Close() error {
	l.closed.Store(true)

	var sessions []int64
	for _, id := range l.brokers.IDs() {
		if s := l.brokers.Broker(id).SessionID(); s != 0 {
			sessions = append(sessions, s)
		}
	}
	l.brokers.Close()
	for _, s := range sessions {
		l.zk.Expire(s)
	}

	if l.opt.Host != nil {
		return nil
	}
	return errors.Join(l.server.Close(), l.store.Close())
}

// Brokers returns the status of every broker, including stopped ones, sorted by ID. It combines the
// controller's view v with the simulated brokers' actual state.
func (l *Lab) Brokers(v *model.View) []model.BrokerStatus {
	simulated := l.brokers.Statuses()
	out := make([]model.BrokerStatus, 0, len(simulated)+1)
	for _, b := range simulated {
		out = append(out, l.statusOf(b, v.BrokerStatus(b.ID)))
	}

	// The controller may know brokers that the lab doesn't simulate.
	for _, b := range v.Brokers() {
		if !slices.ContainsFunc(simulated, func(s broker.Status) bool { return s.ID == b.ID }) {
			out = append(out, v.BrokerStatus(b.ID))
		}
	}

	slices.SortFunc(out, func(a, b model.BrokerStatus) int { return cmp.Compare(a.ID, b.ID) })
	return out
}

// statusOf combines a simulated broker's actual state b with s, the controller's view of it.
func (l *Lab) statusOf(b broker.Status, s model.BrokerStatus) model.BrokerStatus {
	switch {
	case b.Up && s.State == model.BrokerDead:
		s.State = model.BrokerRunning // running, but the controller has not seen it register, or has lost its role
	case !b.Up && s.State == model.BrokerLive:
		s.State = model.BrokerKilled // still registered: its session has not ended yet
	case !b.Up:
		s.State = model.BrokerDown
	}

	s.Lost = b.Lost
	s.Behavior, s.BrokenBy = behaviorOf(b.ID, b.Behavior)
	s.BrokenBy = append(s.BrokenBy, l.lifecycleCommands(b)...)
	if b.Repaired {
		s.BrokenBy = append(s.BrokenBy, model.RepairLogDirs{Broker: b.ID})
	}
	return s
}
