package lab

import (
	"cmp"
	"context"
	crand "crypto/rand"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/util/clock"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A Lab is a running cluster of simulated brokers and their ZooKeeper.
type Lab struct {
	opt    Options
	random lockedReader
	closed atomic.Bool

	zk       ZooKeeper // embedded.store or Options.Host
	addr     string
	embedded embeddedZooKeeper // unused in a hosted lab

	brokers  *broker.Cluster
	standIns map[int32]standIn // what the brokers inherit from a copied cluster, by broker ID
	listener string            // name of the listener that the controller and the brokers share

	mu           sync.Mutex // guards the fields below
	rivalSession int64      // the rival controller's ZooKeeper session, or noSession
	highestID    int32      // the highest broker ID so far
	reservedID   int32      // the ID of a controller that is not a broker, or model.NoBroker
}

// embeddedZooKeeper is the ZooKeeper server that runs inside the lab's process.
type embeddedZooKeeper struct {
	store  *server.Store
	server *server.Server
	faults connectionFaults
}

// isHosted reports whether the lab runs on an external ZooKeeper instead of the embedded one.
func (l *Lab) isHosted() bool { return l.opt.Host != nil }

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
	cfg, err := l.setUpZooKeeper()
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
func (l *Lab) Store() *server.Store { return l.embedded.store }

// Cluster returns the lab's simulated brokers.
func (l *Lab) Cluster() *broker.Cluster { return l.brokers }

// Close stops the brokers and the embedded ZooKeeper. It also expires the brokers' sessions, so
// that their registrations don't remain in the data directory.
func (l *Lab) Close() error {
	l.closed.Store(true)

	var sessions []int64
	for _, id := range l.brokers.IDs() {
		if s := l.brokers.Broker(id).SessionID(); s != noSession {
			sessions = append(sessions, s)
		}
	}
	l.brokers.Close()
	for _, s := range sessions {
		l.zk.Expire(s)
	}

	if l.isHosted() {
		return nil
	}
	return errors.Join(l.embedded.server.Close(), l.embedded.store.Close())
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

// Listener returns the name of the listener that the controller and the brokers use to communicate.
// Every broker has a listener with this name.
func (l *Lab) Listener() string { return l.listener }

// ClusterID returns the ID stored in /cluster/id or, if there is none yet, the ID that the lab's
// brokers will write there.
func (l *Lab) ClusterID() string {
	if data, _, code := l.zk.Get(znode.ClusterIDPath); code == server.OK {
		if id, err := znode.DecodeClusterID(znode.ClusterIDPath, data); err == nil {
			return id
		}
	}
	return cmp.Or(l.opt.ClusterID, ClusterID)
}
