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

	mu       sync.Mutex
	brokers  map[int32]*Broker
	order    []int32 // ids, sorted
	touched  []model.TopicPartition
	agenda   agenda
	alarm    func() bool // takes back the clock's next call
	alarmAt  time.Time
	events   []Event
	draining bool
	closed   bool
	id       string // of the cluster in ZooKeeper; "" until a broker has read it
	wg       sync.WaitGroup

	properties map[string]string
	metadata   metadataPool
	// leaders are the ids, in order, of the brokers that led a partition when it was last reviewed, or
	// have begun to since.
	leaders     map[model.TopicPartition][]int32
	written     map[model.TopicPartition]bool // the logs of all others are empty
	replication Replication

	// decodeMu is held from decoding a controller's request to carrying it out. Otherwise all brokers would queue
	// for mu with theirs decoded, which is several times as large.
	decodeMu sync.Mutex
	statuses atomic.Pointer[[]Status]
	recent   recentUpdates // has a lock of its own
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
	c := &Cluster{cfg: cfg, clock: cfg.Clock, brokers: map[int32]*Broker{}, metadata: metadataPool{},
		leaders: map[model.TopicPartition][]int32{}, written: map[model.TopicPartition]bool{}, recent: recentUpdates{clock: cfg.Clock}}
	c.statuses.Store(new([]Status))
	c.replication = Replication{Now: c.clock.Now, CatchUp: c.catchUp, Fetches: c.fetches}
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
	c.do(func() {
		switch {
		case c.closed:
			err = errors.New("cluster is closed")
		case c.brokers[id] != nil:
			err = fmt.Errorf("broker %d already exists", id)
		default:
			c.brokers[id] = b
			c.order = append(c.order, id)
			slices.Sort(c.order)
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
	c.withLock(func() { ids = slices.Clone(c.order) })
	return ids
}

// Start starts the given brokers concurrently, or all stopped brokers if ids is empty. It waits
// until each one is registered and serving requests, or has failed to start.
func (c *Cluster) Start(ctx context.Context, ids ...int32) error {
	if len(ids) == 0 {
		c.withLock(func() {
			for _, id := range c.order {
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
	c.do(func() {
		c.closed = true
		for _, id := range c.order {
			c.brokers[id].die(Killed, nil)
		}
	})
	c.wg.Wait()
}

// do changes the state under the lock and then lets everything follow from it:
// replication, ISR proposals, alarms, events.
func (c *Cluster) do(f func()) {
	defer c.clock.Work()()
	c.mu.Lock()
	f()
	c.settle()
	c.publishStatuses()
	c.mu.Unlock()
	c.drain()
}

// withLock reads the state under the lock.
func (c *Cluster) withLock(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

// settle runs under the lock until nothing follows from anything.
func (c *Cluster) settle() {
	for {
		tps := c.touched
		c.touched = nil
		for b := range c.running() {
			c.noteLeader(b)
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
		b.process.settle()
	}
	c.setAlarm()
}

// running goes over the brokers that are up, in order.
func (c *Cluster) running() func(func(*Broker) bool) {
	return func(yield func(*Broker) bool) {
		for _, id := range c.order {
			if b := c.brokers[id]; b.process != nil && b.process.up {
				if !yield(b) {
					return
				}
			}
		}
	}
}

// noteLeader finds what a broker has begun to lead: it has touched that.
func (c *Cluster) noteLeader(b *Broker) {
	for _, tp := range b.process.replicas.touched {
		if b.process.replicas.leads(tp) == nil {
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
		return r == nil || r.replicas.leads(tp) == nil
	})
	if len(leaders) == 0 {
		delete(c.leaders, tp)
	} else if len(leaders) < len(before) {
		c.leaders[tp] = leaders
	}
	for _, id := range leaders {
		l := c.brokers[id]
		if !l.works() {
			continue
		}
		p := l.process.replicas.leads(tp)
		c.markThrottled(l, p)
		c.replication.Review(l.process.replicas, l.process.lagCheck, l.settings.ReplicaLagTime, tp, func(d time.Duration, f func()) {
			l.process.later(d, func() {
				if !l.works() {
					l.process.overdue = append(l.process.overdue, f)
					return
				}
				f()
				if l.process.replicas.leads(tp) == p { // a follower may have caught up
					c.replicate(l, p)
				}
			})
		})
		c.replicate(l, p)
	}
}

// fetches: that broker is up and fetches the partition from that leader.
func (c *Cluster) fetches(id int32, tp model.TopicPartition, leader, epoch int32) bool {
	b := c.brokers[id]
	return b != nil && b.works() && b.behavior.Mode != model.Lagging && !b.cutFrom[leader] && b.process.replicas.Follows(tp, leader, epoch)
}

// catchUp draws how long that broker takes to catch up with a leader.
func (c *Cluster) catchUp(id int32) time.Duration {
	b := c.brokers[id]
	return b.settings.CatchUp + c.jitter(b.settings.CatchUpJitter)
}

func (c *Cluster) jitter(upTo time.Duration) time.Duration {
	if c.cfg.Rand == nil || upTo <= 0 {
		return 0
	}
	return time.Duration(c.cfg.Rand.Int64N(int64(upTo) + 1))
}

// setAlarm has the clock call for the first entry of the agenda.
func (c *Cluster) setAlarm() {
	at, ok := c.agenda.next()
	if c.closed {
		ok = false
	}
	if c.alarm != nil {
		if ok && at.Equal(c.alarmAt) {
			return
		}
		c.alarm()
		c.alarm = nil
	}
	if ok {
		c.alarmAt = at
		c.alarm = c.clock.AfterFunc(at.Sub(c.clock.Now()), c.ring)
	}
}

func (c *Cluster) ring() {
	c.do(func() {
		c.alarm = nil
		if c.closed {
			return
		}
		for now := c.clock.Now(); ; {
			f, ok := c.agenda.due(now)
			if !ok {
				return
			}
			f()
		}
	})
}

// drain hands events to the observer. Whoever comes while another one is at it
// leaves its events to that one, so they stay in order and an observer may call
// the cluster.
func (c *Cluster) drain() {
	for {
		c.mu.Lock()
		if c.draining || len(c.events) == 0 {
			c.mu.Unlock()
			return
		}
		batch := c.events
		c.events, c.draining = nil, true
		c.mu.Unlock()
		for _, e := range batch {
			c.cfg.Observe(e)
		}
		c.mu.Lock()
		c.draining = false
		c.mu.Unlock()
	}
}

// spawn runs f on a goroutine that Close waits for. The lock is held, or a
// goroutine of the cluster calls.
func (c *Cluster) spawn(f func()) { c.wg.Go(f) }

// clusterID is the id in ZooKeeper.
func (c *Cluster) clusterID() string { return c.id }
