package lab

import (
	"cmp"
	"context"
	crand "crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/lab/hosted"
	"kstate/internal/util/clock"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Options configures a Lab. The zero value starts a ZooKeeper server with no brokers.
type Options struct {
	Brokers   int     // ids are 1 to n; 0: only the ZooKeeper server
	NoTopics  bool    // start without the default topics
	Spare     []int32 // further brokers, which are not started
	NoBrokers []int32 // ids that get no broker even if replicas are assigned to them
	// Znodes, if not nil, are loaded instead of creating topics. Simulated brokers
	// replace the registered ones and keep their ids. If Brokers is 0, the znodes are
	// served unchanged.
	Znodes        []server.Znode
	ClusterID     string        // unless the znodes have one; empty: the constant ClusterID
	Listener      string        // with Znodes: the one for the controller; empty: one that all brokers have
	Port          int           // of the ZooKeeper server; 0: any
	TickTime      time.Duration // 0: 2 s
	DataDir       string        // where the ZooKeeper server keeps its log; empty: in memory only
	RiskyTopic    string        // the name of the default topic that allows unclean elections; empty: unclean
	Wipe          bool          // delete what the data directory or the host holds
	OnBrokerEvent func(broker.Event)
	// Log is told when the ZooKeeper server cannot save its data, or has lost some. It must
	// return at once; may be nil.
	Log func(string)
	// Topics are created at the start; nil: the default topics.
	Topics []model.CreateTopic
	// Records is how many records each partition of those topics starts with.
	Records int64
	// Setup may change the settings of a broker before the broker is created.
	Setup func(id int32, s *broker.Settings)
	// SessionTimeout is that of the brokers; 0: two ticks. BuryAfter is how long the
	// session of a killed broker stays alive; 0: until it times out.
	SessionTimeout, BuryAfter time.Duration
	// Clock measures all of the lab's times; nil: a new one. Its controller needs the same.
	Clock *clock.Clock
	// Seed makes the lab's random choices repeatable: topic ids, and how long followers
	// take to catch up. 0: different ones each time.
	Seed uint64
	// Host, if set, replaces the embedded server, so Znodes, Port and DataDir must not be set. The caller closes it.
	Host *Host
}

// brokerSessionTicks is the session timeout of simulated brokers, in ticks. It is the shortest
// that the server allows, so that a killed broker is noticed soon.
const brokerSessionTicks = 2

// ClusterID is the default of Options.ClusterID.
const ClusterID = "a3N0YXRlLWxhYi1jbHVzdA"

// A Lab is a running cluster of simulated brokers and their ZooKeeper.
type Lab struct {
	opt     Options
	zk      ZooKeeper
	store   *server.Store // nil on a host, as is server
	server  *server.Server
	brokers *broker.Cluster
	addr    string
	faults  connectionFaults
	closed  atomic.Bool
	random  lockedReader

	standIns map[int32]standIn // by broker id: what to keep of the real registrations
	listener string            // name of the listener that controller and brokers use between them

	mu           sync.Mutex
	rivalSession int64 // ZooKeeper session of the rival controller; 0: there is none
	highestID    int32 // highest broker id so far
	reservedID   int32 // id of a controller that is not a broker; -1: none
}

// Start starts the ZooKeeper server unless opt.Host is set, writes the initial znodes and starts the brokers.
func Start(ctx context.Context, opt Options) (*Lab, error) {
	if opt.TickTime == 0 {
		opt.TickTime = 2 * time.Second
	}
	if opt.Clock == nil {
		opt.Clock = clock.New()
	}
	l := &Lab{opt: opt, reservedID: -1, listener: defaultListener, random: lockedReader{from: newRandomSource(opt.Seed)}}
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

// newRandomSource returns a source of random numbers. The same seed gives the same numbers, but
// seed 0 gives different ones each time.
func newRandomSource(seed uint64) *rand.ChaCha8 {
	var key [32]byte
	if seed == 0 {
		_, _ = crand.Read(key[:]) // never returns an error: it ends the process instead
	}
	binary.LittleEndian.PutUint64(key[:], seed^binary.LittleEndian.Uint64(key[:]))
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

// onBrokerEvent passes a broker's event on. When a broker was killed, it also ends the broker's
// session after BuryAfter, unless the broker runs again by then.
func (l *Lab) onBrokerEvent(e broker.Event) {
	if l.opt.OnBrokerEvent != nil {
		l.opt.OnBrokerEvent(e)
	}
	if e.Kind != broker.Killed || l.opt.BuryAfter == 0 {
		return
	}
	l.opt.Clock.AfterFunc(l.opt.BuryAfter, func() {
		if b := l.brokers.Broker(e.Broker); b != nil && b.Status().Up {
			return
		}
		if !l.closed.Load() { // on a host, the znode may be that of the next cluster's broker
			l.expireOwner(model.BrokerIDPath(e.Broker))
		}
	})
}

// expireOwner ends the session that owns a znode. The code tells whether the znode
// exists; ended is false if no session has ended.
func (l *Lab) expireOwner(path string) (session int64, code server.Code, ended bool) {
	st, code := l.zk.Exists(path)
	ended = code == server.OK && st.EphemeralOwner != 0 && l.zk.Expire(st.EphemeralOwner)
	return st.EphemeralOwner, code, ended
}

// populate writes the first znodes, unless the data directory already holds a cluster,
// and starts the brokers.
func (l *Lab) populate(ctx context.Context) error {
	fresh := l.isFresh()
	if l.opt.Brokers == 0 {
		if !fresh {
			return nil
		}
		return l.load(ctx, l.opt.Znodes)
	}
	ids := make([]int32, 0, l.opt.Brokers)
	for i := range l.opt.Brokers {
		ids = append(ids, int32(i+1))
	}
	if l.opt.Znodes != nil {
		if !fresh {
			return l.opt.notEmpty()
		}
		var znodes []server.Znode
		ids, znodes = l.adoptBrokers(l.opt.Znodes)
		if err := l.load(ctx, znodes); err != nil {
			return err
		}
	}
	for _, path := range model.PersistentPaths() {
		if err := l.ensureZnode(path, nil); err != nil {
			return err
		}
	}
	if fresh && !l.opt.NoTopics && l.opt.Znodes == nil {
		if err := l.createInitialTopics(ids); err != nil {
			return err
		}
		l.preloadRecords()
	}
	return l.startBrokers(ctx, ids)
}

func (l *Lab) load(ctx context.Context, znodes []server.Znode) error {
	task := progress.Begin(ctx, "filling the lab's ZooKeeper", progress.Znodes)
	defer task.End()
	return l.store.LoadCounting(znodes, func(done int) error {
		task.Set(done, len(znodes))
		return ctx.Err()
	})
}

// startBrokers starts those, and adds the others that the lab needs.
func (l *Lab) startBrokers(ctx context.Context, ids []int32) error {
	others := slices.DeleteFunc(model.Without(append(l.assignedBrokers(), l.opt.Spare...), l.opt.NoBrokers), func(id int32) bool { return id < 0 })
	all := model.Distinct(slices.Concat(ids, others))
	task := progress.Begin(ctx, "starting", progress.Brokers)
	defer task.End()
	for i, id := range all {
		task.Set(i, len(all))
		if err := cmp.Or(ctx.Err(), l.addBroker(id)); err != nil {
			return err
		}
	}
	if task.Set(len(all), len(all)); len(ids) == 0 {
		return nil
	}
	return l.brokers.Start(ctx, ids...)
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

// addBroker creates a broker, but does not start it. It does nothing if the broker exists.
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
	set := l.settings(id)
	if l.opt.Setup != nil {
		l.opt.Setup(id, &set)
	}
	_, err := l.brokers.Add(id, set)
	return err
}

// assignedBrokers lists the ids of all brokers that have replicas. It skips topic znodes that it
// cannot read.
func (l *Lab) assignedBrokers() []int32 {
	ids := map[int32]bool{}
	l.eachReplica(func(r model.Replica) { ids[r.Broker] = true })
	return slices.Sorted(maps.Keys(ids))
}

// preloadRecords gives each assigned replica a log with Options.Records records. The brokers must not run yet.
func (l *Lab) preloadRecords() {
	if l.opt.Records == 0 {
		return
	}

	l.eachReplica(func(r model.Replica) {
		if b := l.brokers.Broker(r.Broker); b != nil {
			b.Preload(r.TopicPartition, l.opt.Records)
		}
	})
}

// eachReplica calls visit for each assigned replica. It skips topic znodes that it cannot read.
func (l *Lab) eachReplica(visit func(model.Replica)) {
	for _, topic := range l.topics() {
		a, err := l.readTopic(topic)
		if err != nil {
			continue
		}

		for i := range a.Partitions {
			p := &a.Partitions[i]
			for _, id := range p.Replicas {
				visit(model.Replica{TopicPartition: model.TP(topic, p.Partition), Broker: id})
			}
		}
	}
}

func (l *Lab) settings(id int32) broker.Settings {
	own := l.standIns[id]
	return broker.Settings{Listener: l.listener, Aliases: own.aliases, Rack: own.rack, SessionTimeout: l.SessionTimeout(), AwaitOldRegistration: true,
		CatchUp: 400 * time.Millisecond, CatchUpJitter: 200 * time.Millisecond, ReplicaLagTime: 2 * time.Second, ControlledShutdownBackoff: time.Second,
		ControllerSocketTimeout: shutdownTimeout}
}

// createInitialTopics creates the topics that the lab starts with.
func (l *Lab) createInitialTopics(ids []int32) error {
	if l.opt.Topics == nil {
		return l.createDefaultTopics(len(ids))
	}
	for _, t := range l.opt.Topics {
		if t.Assignment == nil {
			var err error
			if t.Assignment, err = assignRoundRobin(ids, 0, t.Partitions, t.ReplicationFactor); err != nil {
				return fmt.Errorf("topic %s: %w", t.Topic, err)
			}
		}
		if _, err := l.createTopic(t); err != nil {
			return err
		}
	}
	return nil
}

// SessionTimeout returns the ZooKeeper session timeout for the brokers and the controller.
func (l *Lab) SessionTimeout() time.Duration {
	if l.opt.SessionTimeout > 0 {
		return l.opt.SessionTimeout
	}
	return brokerSessionTicks * l.opt.TickTime
}

// createDefaultTopics creates orders (3 partitions, 3 replicas each), clicks (2 partitions, 2
// replicas each) and the RiskyTopic (1 partition, 2 replicas, unclean leader election allowed).
// With fewer brokers there are fewer replicas.
func (l *Lab) createDefaultTopics(brokers int) error {
	fit := func(replicas ...int32) []int32 {
		return slices.DeleteFunc(replicas, func(id int32) bool { return int(id) > brokers })
	}
	topics := []model.CreateTopic{
		{Topic: "orders", Assignment: [][]int32{fit(1, 2, 3), fit(2, 3, 1), fit(3, 1, 2)}},
		{Topic: "clicks", Assignment: [][]int32{fit(1, 2), fit(2, 1)}},
		{Topic: cmp.Or(l.opt.RiskyTopic, "unclean"), Assignment: [][]int32{fit(2, 3)}, Config: map[string]string{model.UncleanSetting: "true"}},
	}
	for _, t := range topics {
		for i, replicas := range t.Assignment {
			if len(replicas) == 0 {
				t.Assignment[i] = []int32{1}
			}
		}
		if _, err := l.createTopic(t); err != nil {
			return err
		}
	}
	return nil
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
	for _, b := range v.Brokers() {
		if !slices.ContainsFunc(simulated, func(s broker.Status) bool { return s.ID == b.ID }) {
			out = append(out, v.BrokerStatus(b.ID))
		}
	}
	slices.SortFunc(out, func(a, b model.BrokerStatus) int { return cmp.Compare(a.ID, b.ID) })
	return out
}

// statusOf adds to s, which is what the controller knows of a simulated broker.
func (l *Lab) statusOf(b broker.Status, s model.BrokerStatus) model.BrokerStatus {
	switch {
	case b.Up && s.State == model.BrokerDead:
		s.State = model.BrokerRunning // running, but the controller has not seen it register, or has lost its role
	case !b.Up && s.State == model.BrokerLive:
		s.State = model.BrokerKilled // still registered: its session has not ended yet
	case !b.Up:
		s.State = model.BrokerDown
	}
	s.Behavior, s.BrokenBy = behaviorOf(b.ID, b.Behavior)
	s.BrokenBy, s.Lost = append(s.BrokenBy, l.lifecycleCommands(b)...), b.Lost
	if b.Repaired {
		s.BrokenBy = append(s.BrokenBy, model.RepairLogDirs{Broker: b.ID})
	}
	return s
}
