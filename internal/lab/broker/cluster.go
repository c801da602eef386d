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

	// Replication. A partition is touched when its replication may have started or stopped, and
	// stays so until it has been reviewed.
	replication Replication
	touched     []model.TopicPartition
	hasRecords  map[model.TopicPartition]bool // the logs of all other partitions are empty
	// leaders lists, sorted, the brokers that led a partition at its last review or have started to
	// lead it since. There can be several, because a former leader may not know of its successor.
	leaders map[model.TopicPartition][]int32

	// Scheduled tasks. One timer is set for the earliest task.
	tasks     taskQueue
	timerAt   time.Time
	stopTimer func() bool // nil if the timer is not set

	// Events that have yet to be passed to Config.Observe.
	events     []Event
	delivering bool // a goroutine is passing events to the observer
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
		leaders:      map[model.TopicPartition][]int32{},
	}
	c.statuses.Store(new([]Status))
	c.replication = Replication{Now: c.clock.Now, CatchUp: c.drawCatchUpTime, Fetches: c.fetchesFrom}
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

// propagate reviews the touched partitions until none is left, since one review can call for
// another. It then starts or schedules the work that has resulted.
func (c *Cluster) propagate() {
	for {
		for b := range c.upBrokers() {
			c.recordLeaderships(b)
		}
		touched := c.takeTouched()
		if len(touched) == 0 {
			break
		}
		for _, tp := range touched {
			c.review(tp)
		}
	}

	for b := range c.upBrokers() {
		b.process.startPendingWork()
	}
	c.resetTimer()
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

// recordLeaderships adds b to c.leaders for the partitions that it has started to lead. These are
// among its touched partitions.
func (c *Cluster) recordLeaderships(b *Broker) {
	replicas := b.process.replicas
	for _, tp := range replicas.touched {
		if replicas.ledPartition(tp) == nil {
			continue
		}
		if i, found := slices.BinarySearch(c.leaders[tp], b.id); !found {
			c.leaders[tp] = slices.Insert(c.leaders[tp], i, b.id)
		}
	}
}

// takeTouched removes and returns the touched partitions of the cluster and of its running brokers,
// sorted and without duplicates.
func (c *Cluster) takeTouched() []model.TopicPartition {
	touched := c.touched
	c.touched = nil
	for b := range c.upBrokers() {
		replicas := b.process.replicas
		if touched == nil {
			touched = replicas.touched // saves copying a list that can be long
		} else {
			touched = append(touched, replicas.touched...)
		}
		replicas.touched = nil
	}

	slices.SortFunc(touched, model.TopicPartition.Compare)
	return slices.Compact(touched)
}

// review tells each leader of a partition which of its followers are fetching, and lets those
// followers replicate.
func (c *Cluster) review(tp model.TopicPartition) {
	c.removeFormerLeaders(tp)
	for _, id := range c.leaders[tp] {
		leader := c.brokers[id]
		if !leader.isResponsive() {
			continue
		}

		proc := leader.process
		p := proc.replicas.ledPartition(tp)
		schedule := func(delay time.Duration, task func()) {
			proc.schedule(delay, func() { c.runReviewTask(leader, p, task) })
		}
		c.markThrottled(leader, p)
		c.replication.Review(proc.replicas, proc.lagChecks, leader.settings.ReplicaLagTime, tp, schedule)
		c.replicate(leader, p)
	}
}

// removeFormerLeaders removes from c.leaders the brokers that are down or have stopped leading tp.
func (c *Cluster) removeFormerLeaders(tp model.TopicPartition) {
	before := c.leaders[tp]
	leaders := slices.DeleteFunc(before, func(id int32) bool {
		proc := c.brokers[id].process
		return proc == nil || proc.replicas.ledPartition(tp) == nil
	})
	if len(leaders) == 0 {
		delete(c.leaders, tp)
	} else if len(leaders) < len(before) {
		c.leaders[tp] = leaders
	}
}

// runReviewTask runs a task that a review of p has scheduled, or defers it if the leader isn't active.
func (c *Cluster) runReviewTask(leader *Broker, p *partition, task func()) {
	proc := leader.process
	if !leader.isResponsive() {
		proc.deferredTasks = append(proc.deferredTasks, task)
		return
	}

	task()
	// The task may have marked a follower as caught up, which gives it the rest of the log.
	if proc.replicas.ledPartition(p.tp) == p {
		c.replicate(leader, p)
	}
}

// fetchesFrom reports whether broker id is fetching tp from leader in the given leader epoch.
func (c *Cluster) fetchesFrom(id int32, tp model.TopicPartition, leader, epoch int32) bool {
	b := c.brokers[id]
	if b == nil || !b.isResponsive() {
		return false
	}
	blocked := b.behavior.Mode == model.Lagging || b.cutFrom[leader]
	return !blocked && b.process.replicas.Follows(tp, leader, epoch)
}

// drawCatchUpTime returns how long broker id takes to catch up with a leader, with random jitter.
func (c *Cluster) drawCatchUpTime(id int32) time.Duration {
	s := &c.brokers[id].settings
	if c.cfg.Rand == nil || s.CatchUpJitter <= 0 {
		return s.CatchUp
	}
	jitter := time.Duration(c.cfg.Rand.Int64N(int64(s.CatchUpJitter) + 1))
	return s.CatchUp + jitter
}
