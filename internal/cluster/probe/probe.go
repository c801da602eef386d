package probe

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/security"
	"kstate/internal/util/clock"
	"kstate/internal/util/progress"
	"kstate/model"
)

const (
	defaultPause = 3 * time.Second
	// defaultContactTimeout keeps the cost of a silent broker below 5 s, including the short pause
	// that follows the timeout.
	defaultContactTimeout = 3500 * time.Millisecond
	// defaultRequestTimeout applies once a broker has responded. Its responses may be large.
	defaultRequestTimeout = 10 * time.Second
)

// A Prober holds the settings for querying brokers. Channel must be set.
type Prober struct {
	// Channel holds the security protocol and credentials with which to connect.
	Channel security.Channel
	// NoChannel is set if Channel is a fallback, and explains why the intended settings couldn't be
	// used. It is the error that is returned if no listener has Channel's protocol.
	NoChannel error

	// Bootstrap lists broker addresses, which select the listener. Each broker is then queried at the
	// address that it advertises for that listener.
	Bootstrap []string
	// Listener selects the listener by name. Without Listener or Bootstrap, the Prober picks one that
	// has Channel's protocol.
	Listener string

	// Optional is set if nobody asked for the queries. If there is no usable listener, Ask then reports
	// that for each broker instead of failing.
	Optional bool
	// Memory, if set, prevents repeated logins and denials. Probers with the same Channel may share it.
	Memory *Memory

	// Everything makes the Prober query each broker about all topics and groups, even on a large cluster.
	Everything bool
	// StandIns is set if the brokers simulate those of a copied cluster, and so all began with empty logs.
	StandIns bool

	Pause          time.Duration // the wait before the recheck; 0 for the default
	Clock          *clock.Clock  // measures the pause and the timeouts; nil for the wall clock
	ContactTimeout time.Duration // how long a broker may take to respond at first; 0 for the default
	RequestTimeout time.Duration // how long each later request may take; 0 for the default
}

func (p *Prober) fullPause() time.Duration {
	return cmp.Or(p.Pause, defaultPause)
}

func (p *Prober) shortPause() time.Duration {
	return p.fullPause() / 3
}

func (p *Prober) contactTimeout() time.Duration {
	return cmp.Or(p.ContactTimeout, defaultContactTimeout)
}

func (p *Prober) requestTimeout() time.Duration {
	return cmp.Or(p.RequestTimeout, defaultRequestTimeout)
}

// A round holds the state of one run of queries, such as a call to Ask.
type round struct {
	*Prober
	task *progress.Task

	// silentServers are the bootstrap servers that accept connections but don't respond.
	silentServers []string

	// The cluster according to ZooKeeper, as it was read before the round. These are nil in a round
	// from followUpRound.
	snap    *state.Snapshot
	cluster *state.Cluster // decoded from snap
	view    *model.View    // cluster's view

	listener string // the name of the listener on which the brokers are queried

	// The brokers that are queried. In Ask, these are the registered brokers, sorted by ID.
	brokers []*broker
	byID    map[int32]*broker

	// disputes holds the partitions on which every queried broker disagreed with ZooKeeper in the
	// latest pass. See findDisputes.
	disputes map[model.TopicPartition]state.ReportedPartition
	// leaderIsBehind holds the partitions whose leader doesn't know the leader epoch in ZooKeeper. It
	// is empty until the recheck. See findLeadersBehind.
	leaderIsBehind map[model.TopicPartition]bool
}

func (r *round) addBroker(b *broker) {
	r.brokers = append(r.brokers, b)
	r.byID[b.id] = b
}

func (r *round) close() {
	for _, b := range r.brokers {
		b.close()
	}
}

// anyBrokerHas reports whether the attempt to reach some broker had the given outcome.
func (r *round) anyBrokerHas(contact state.Contact) bool {
	return slices.ContainsFunc(r.brokers, func(b *broker) bool { return b.Contact == contact })
}

// eachBroker calls do for every broker concurrently and waits for all the calls to return.
func (r *round) eachBroker(do func(*broker)) {
	r.task.Set(0, len(r.brokers))

	var wg sync.WaitGroup
	for _, b := range r.brokers {
		wg.Go(func() {
			do(b)
			r.task.Add(1)
		})
	}
	wg.Wait()
}

// inParallel calls do for every item concurrently and concatenates the results in the items' order.
// It returns nil if there are no results.
func inParallel[I, R any](items []I, do func(I) []R) []R {
	results := make([][]R, len(items))

	var wg sync.WaitGroup
	for i, item := range items {
		wg.Go(func() { results[i] = do(item) })
	}
	wg.Wait()

	return slices.Concat(results...)
}

// lastWritten returns the latest modification time of the znodes at paths, in Unix milliseconds.
func (r *round) lastWritten(paths ...string) int64 {
	var latest int64
	for _, path := range paths {
		if n := r.snap.Znodes.Find(path); n != nil {
			latest = max(latest, n.Mtime)
		}
	}
	return latest
}

// sortedPartitions returns the keys of m, sorted by topic and partition.
func sortedPartitions[V any](m map[model.TopicPartition]V) []model.TopicPartition {
	return slices.SortedFunc(maps.Keys(m), model.TopicPartition.Compare)
}

// addPartitions adds the keys of from to set.
func addPartitions[V any](set map[model.TopicPartition]bool, from map[model.TopicPartition]V) {
	for tp := range from {
		set[tp] = true
	}
}

// appendByTopic adds tp to a map from topics to partition numbers, which may be nil, and returns the map.
func appendByTopic(byTopic map[string][]int32, tp model.TopicPartition) map[string][]int32 {
	if byTopic == nil {
		byTopic = map[string][]int32{}
	}
	byTopic[tp.Topic] = append(byTopic[tp.Topic], tp.Partition)
	return byTopic
}
