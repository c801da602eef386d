package broker

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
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
	// Dial opens connections to ZooKeeper; nil means net.DialTimeout.
	Dial func(network, address string, timeout time.Duration) (net.Conn, error)
	// ClusterID is written to /cluster/id if there is none; default: one for labs.
	ClusterID string
	Clock     Clock       // nil: a new clock.Clock
	Rand      *rand.Rand  // source of jitter; nil: no jitter
	Observe   func(Event) // nil: nobody looks
	// Znode returns the data of a znode at once, or nil. The brokers read their dynamic settings with
	// it, under the cluster's lock. Nil: there are none.
	Znode func(path string) []byte
}

// A Cluster is a set of simulated brokers that replicate from each other. A single lock guards the state of
// all the brokers, so each sees the others' changes immediately. The lock is never held during I/O.
type Cluster struct {
	cfg   Config
	clock Clock

	mu         sync.Mutex
	brokers    map[int32]*Broker
	ids        []int32 // ids, sorted
	touched    []model.TopicPartition
	tasks      taskQueue
	stopTimer  func() bool // takes back the clock's next call
	timerAt    time.Time
	events     []Event
	delivering bool
	closed     bool
	id         string // of the cluster in ZooKeeper; "" until a broker has read it
	wg         sync.WaitGroup

	properties   map[string]string
	metadataPool metadataPool
	// leaders are the ids, in order, of the brokers that led a partition when it was last reviewed, or
	// have begun to since.
	leaders     map[model.TopicPartition][]int32
	hasRecords  map[model.TopicPartition]bool // the logs of all others are empty
	replication Replication

	// decodeMu is held from decoding a controller's request to carrying it out. Otherwise all brokers would queue
	// for mu with theirs decoded, which is several times as large.
	decodeMu sync.Mutex
	statuses atomic.Pointer[[]Status]
	updates  updateDeduplicator // has a lock of its own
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
	c := &Cluster{cfg: cfg, clock: cfg.Clock, brokers: map[int32]*Broker{}, metadataPool: metadataPool{},
		leaders: map[model.TopicPartition][]int32{}, hasRecords: map[model.TopicPartition]bool{}, updates: updateDeduplicator{clock: cfg.Clock}}
	c.statuses.Store(new([]Status))
	c.replication = Replication{Now: c.clock.Now, CatchUp: c.drawCatchUpTime, Fetches: c.isFetching}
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
	b := &Broker{cluster: c, id: id, settings: s, port: s.Port, cutFrom: map[int32]bool{},
		disk: NewDisk(fmt.Sprintf("/lab/broker-%d", id), s.LogDirs)}
	b.disk.fill(s.Logs, s.LostLogs)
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

// update changes the state under the lock and then lets everything follow from it:
// replication, ISR proposals, alarms, events.
func (c *Cluster) update(f func()) {
	defer c.clock.Work()()
	c.mu.Lock()
	f()
	c.propagate()
	c.publishStatuses()
	c.mu.Unlock()
	c.deliverEvents()
}

// withLock reads the state under the lock.
func (c *Cluster) withLock(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

// propagate runs under the lock until nothing follows from anything.
func (c *Cluster) propagate() {
	for {
		tps := c.touched
		c.touched = nil
		for b := range c.running() {
			c.recordLeaderships(b)
			if tps == nil {
				tps = b.process.replicas.touched
			} else {
				tps = append(tps, b.process.replicas.touched...)
			}
			b.process.replicas.touched = nil
		}
		if len(tps) == 0 {
			break
		}
		slices.SortFunc(tps, model.TopicPartition.Compare)
		for _, tp := range slices.Compact(tps) {
			c.review(tp)
		}
	}
	for b := range c.running() {
		b.process.startPendingWork()
	}
	c.resetTimer()
}

// running goes over the brokers that are up, in order.
func (c *Cluster) running() func(func(*Broker) bool) {
	return func(yield func(*Broker) bool) {
		for _, id := range c.ids {
			if b := c.brokers[id]; b.isUp() {
				if !yield(b) {
					return
				}
			}
		}
	}
}

// recordLeaderships finds what a broker has begun to lead: it has touched that.
func (c *Cluster) recordLeaderships(b *Broker) {
	for _, tp := range b.process.replicas.touched {
		if b.process.replicas.ledPartition(tp) == nil {
			continue
		}
		if i, found := slices.BinarySearch(c.leaders[tp], b.id); !found {
			c.leaders[tp] = slices.Insert(c.leaders[tp], i, b.id)
		}
	}
}

// review tells the leader of a partition which of its followers fetch, and lets them copy.
func (c *Cluster) review(tp model.TopicPartition) {
	before := c.leaders[tp]
	leaders := slices.DeleteFunc(before, func(id int32) bool {
		r := c.brokers[id].process
		return r == nil || r.replicas.ledPartition(tp) == nil
	})
	if len(leaders) == 0 {
		delete(c.leaders, tp)
	} else if len(leaders) < len(before) {
		c.leaders[tp] = leaders
	}
	for _, id := range leaders {
		l := c.brokers[id]
		if !l.isActive() {
			continue
		}
		p := l.process.replicas.ledPartition(tp)
		c.markThrottled(l, p)
		c.replication.Review(l.process.replicas, l.process.lagChecks, l.settings.ReplicaLagTime, tp, func(d time.Duration, f func()) {
			l.process.schedule(d, func() {
				if !l.isActive() {
					l.process.deferredTasks = append(l.process.deferredTasks, f)
					return
				}
				f()
				if l.process.replicas.ledPartition(tp) == p { // a follower may have caught up
					c.replicate(l, p)
				}
			})
		})
		c.replicate(l, p)
	}
}

// fetches: that broker is up and fetches the partition from that leader.
func (c *Cluster) isFetching(id int32, tp model.TopicPartition, leader, epoch int32) bool {
	b := c.brokers[id]
	return b != nil && b.isActive() && b.behavior.Mode != model.Lagging && !b.cutFrom[leader] && b.process.replicas.Follows(tp, leader, epoch)
}

// drawCatchUpTime draws how long that broker takes to catch up with a leader.
func (c *Cluster) drawCatchUpTime(id int32) time.Duration {
	b := c.brokers[id]
	return b.settings.CatchUp + c.jitter(b.settings.CatchUpJitter)
}

func (c *Cluster) jitter(upTo time.Duration) time.Duration {
	if c.cfg.Rand == nil || upTo <= 0 {
		return 0
	}
	return time.Duration(c.cfg.Rand.Int64N(int64(upTo) + 1))
}

// resetTimer has the clock call for the first entry of the agenda.
func (c *Cluster) resetTimer() {
	at, ok := c.tasks.nextTime()
	if c.closed {
		ok = false
	}
	if c.stopTimer != nil {
		if ok && at.Equal(c.timerAt) {
			return
		}
		c.stopTimer()
		c.stopTimer = nil
	}
	if ok {
		c.timerAt = at
		c.stopTimer = c.clock.AfterFunc(at.Sub(c.clock.Now()), c.runDueTasks)
	}
}

func (c *Cluster) runDueTasks() {
	c.update(func() {
		c.stopTimer = nil
		if c.closed {
			return
		}
		for now := c.clock.Now(); ; {
			f, ok := c.tasks.popDue(now)
			if !ok {
				return
			}
			f()
		}
	})
}

// deliverEvents hands events to the observer. Whoever comes while another one is at it
// leaves its events to that one, so they stay in order and an observer may call
// the cluster.
func (c *Cluster) deliverEvents() {
	for {
		c.mu.Lock()
		if c.delivering || len(c.events) == 0 {
			c.mu.Unlock()
			return
		}
		batch := c.events
		c.events, c.delivering = nil, true
		c.mu.Unlock()
		for _, e := range batch {
			c.cfg.Observe(e)
		}
		c.mu.Lock()
		c.delivering = false
		c.mu.Unlock()
	}
}

// spawn runs f on a goroutine that Close waits for. The lock is held, or a
// goroutine of the cluster calls.
func (c *Cluster) spawn(f func()) { c.wg.Go(f) }

// createOrGetClusterID is the id in ZooKeeper.
func (c *Cluster) clusterID() string { return c.id }
