package broker

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/util/clock"
	"kstate/model"
)

// Config configures a Cluster.
type Config struct {
	ZooKeeper []string // addresses, HOST:PORT
	Chroot    string   // "" or /path; created if missing

	// Dial opens connections to ZooKeeper. The default is net.DialTimeout.
	Dial func(network, address string, timeout time.Duration) (net.Conn, error)

	// ClusterID is written to /cluster/id if that znode doesn't exist. The default is a fixed ID.
	ClusterID string

	Clock   Clock       // the default is a new clock.Clock
	Rand    *rand.Rand  // the source of jitter, or nil for no jitter
	Observe func(Event) // receives the brokers' events, if it is not nil

	// Znode returns the data of a znode, or nil. The brokers call it under the cluster's lock to read
	// their dynamic configs, so it must return at once. If Znode is nil, there are no dynamic configs.
	Znode func(path string) []byte
}

// A Cluster is a set of simulated brokers that replicate from each other. A single lock guards the state of
// all the brokers, so each sees the others' changes immediately. The lock is never held during I/O.
type Cluster struct {
	cfg          Config
	clock        Clock
	wg           sync.WaitGroup           // counts the goroutines that spawn has started
	statuses     atomic.Pointer[[]Status] // see Statuses
	deduplicator updateDeduplicator       // has a lock of its own

	// decodeMu is held from decoding a controller's request until it has been executed. Otherwise
	// each broker would wait for mu with a decoded request, which is several times as large.
	decodeMu sync.Mutex

	mu           sync.Mutex // "the lock" in this package's comments; guards the fields below
	brokers      map[int32]*Broker
	ids          []int32 // the keys of brokers, sorted
	closed       bool
	id           string            // the cluster ID in ZooKeeper; "" until a broker has read it
	properties   map[string]string // see SetProperties
	metadataPool metadataPool
	hasRecords   map[model.TopicPartition]bool // the logs of all other partitions are empty
	reviews      reviewState
	tasks        taskQueue
	timer        taskTimer
	events       eventQueue
}

// New returns a cluster with no brokers.
func New(cfg Config) *Cluster {
	if cfg.Clock == nil {
		cfg.Clock = clock.New()
	}
	if cfg.Dial == nil {
		cfg.Dial = net.DialTimeout
	}
	if cfg.Znode == nil {
		cfg.Znode = func(string) []byte { return nil }
	}
	if cfg.ClusterID == "" {
		cfg.ClusterID = base64.RawURLEncoding.EncodeToString([]byte("kstate-lab-clust"))
	}

	c := &Cluster{
		cfg:          cfg,
		clock:        cfg.Clock,
		deduplicator: updateDeduplicator{clock: cfg.Clock},
		brokers:      map[int32]*Broker{},
		metadataPool: metadataPool{},
		hasRecords:   map[model.TopicPartition]bool{},
	}
	c.statuses.Store(new([]Status))
	c.reviews = reviewState{
		replication: Replication{Now: c.clock.Now, CatchUp: c.drawCatchUpTime, Fetches: c.fetchesFrom},
		leaders:     map[model.TopicPartition][]int32{},
	}
	return c
}

// Add adds a broker to the cluster without starting it.
func (c *Cluster) Add(id int32, s Settings) (*Broker, error) {
	s, err := s.withDefaults()
	if err != nil {
		return nil, fmt.Errorf("broker %d: %w", id, err)
	}
	if id < 0 {
		return nil, fmt.Errorf("broker id %d is negative", id)
	}

	b := &Broker{
		cluster:  c,
		id:       id,
		settings: s,
		disk:     NewDisk(fmt.Sprintf("/lab/broker-%d", id), s.LogDirs),
		port:     s.Port,
		cutFrom:  map[int32]bool{},
	}
	b.disk.addInitialLogs(s.Logs, s.LostLogs)

	c.update(func() {
		switch {
		case c.closed:
			err = errors.New("cluster is closed")
		case c.brokers[id] != nil:
			err = fmt.Errorf("broker %d already exists", id)
		default:
			c.brokers[id] = b
			c.ids = append(c.ids, id)
			slices.Sort(c.ids)
		}
	})
	if err != nil {
		return nil, err
	}
	return b, nil
}

// Broker returns the broker with the given ID, or nil if there is none.
func (c *Cluster) Broker(id int32) (b *Broker) {
	c.withLock(func() { b = c.brokers[id] })
	return b
}

// IDs returns the sorted IDs of all brokers, including stopped ones.
func (c *Cluster) IDs() (ids []int32) {
	c.withLock(func() { ids = slices.Clone(c.ids) })
	return ids
}

// Start starts the given brokers concurrently, or all stopped brokers if ids is empty. It waits
// until each one is registered and serving requests, or has failed to start.
func (c *Cluster) Start(ctx context.Context, ids ...int32) error {
	if len(ids) == 0 {
		c.withLock(func() {
			for _, id := range c.ids {
				if c.brokers[id].process == nil {
					ids = append(ids, id)
				}
			}
		})
	}

	errs := make([]error, len(ids))
	var wg sync.WaitGroup
	for i, id := range ids {
		b := c.Broker(id)
		if b == nil {
			errs[i] = fmt.Errorf("no broker %d", id)
			continue
		}
		wg.Go(func() { errs[i] = b.Start(ctx) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// Close kills all the brokers and waits for their goroutines to exit.
func (c *Cluster) Close() {
	c.update(func() {
		c.closed = true
		for _, id := range c.ids {
			c.brokers[id].terminate(Killed, nil)
		}
	})
	c.wg.Wait()
}

// spawn runs f on a goroutine that Close waits for. The caller must hold the lock, or be such a
// goroutine itself.
func (c *Cluster) spawn(f func()) { c.wg.Go(f) }

// withLock calls f with the lock held. Use update instead if other brokers may have to react to f.
func (c *Cluster) withLock(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

// update calls f with the lock held, and then applies the consequences of f's changes: replication,
// ISR changes, timers and events.
func (c *Cluster) update(f func()) {
	workDone := c.clock.Work()
	defer workDone()

	c.mu.Lock()
	f()
	c.propagate()
	c.publishStatuses()
	c.mu.Unlock()

	c.deliverEvents()
}

// upBrokers iterates over the brokers that are up, in order of ID.
func (c *Cluster) upBrokers() iter.Seq[*Broker] {
	return func(yield func(*Broker) bool) {
		for _, id := range c.ids {
			b := c.brokers[id]
			if b.isUp() && !yield(b) {
				return
			}
		}
	}
}
