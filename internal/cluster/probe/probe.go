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
	// defaultContactTimeout keeps the cost of a silent broker below 5 s, with the short pause that follows it.
	defaultContactTimeout = 3500 * time.Millisecond
	// defaultRequestTimeout is for a broker that has answered already. Its answers may be large.
	defaultRequestTimeout = 10 * time.Second
)

// A Prober holds the settings for querying brokers. Channel must be set.
type Prober struct {
	Channel security.Channel
	// NoChannel is why Channel is not the one that was wanted. It is the error if no listener suits Channel.
	NoChannel error
	// Bootstrap are addresses of brokers. They choose the listener; each broker is then asked at the
	// address that it advertises for it.
	Bootstrap []string
	// Listener chooses it by name. Without either, it is the first that has the Channel's protocol.
	Listener string
	// Everything asks each broker about all topics and groups, also on a large cluster.
	Everything bool
	// StandIns tells that the brokers simulate those of a copied cluster. They all began with empty logs.
	StandIns bool

	Pause          time.Duration // before the recheck; 0 for the default
	Clock          *clock.Clock  // for these and the other timeouts; nil for the wall's
	ContactTimeout time.Duration // after which a broker counts as silent; 0 for the default
	RequestTimeout time.Duration // for each later request; 0 for the default
}

// A round holds the state of one run of queries, such as a call to Ask.
type round struct {
	*Prober
	snap    *state.Snapshot
	cluster *state.Cluster
	view    *model.View
	brokers []*broker // by id
	byID    map[int32]*broker
	task    *progress.Task
	// disputes holds the disputed partitions from the latest observation; see findDisputes.
	disputes map[model.TopicPartition]state.ReportedPartition
	// leaderIsBehind is nil until the recheck; see findLeadersBehind.
	leaderIsBehind map[model.TopicPartition]bool
}

// eachBroker calls the given function for every broker concurrently and waits for all the calls to return.
func (r *round) eachBroker(do func(*broker)) {
	var wg sync.WaitGroup
	r.task.Set(0, len(r.brokers))
	for _, b := range r.brokers {
		wg.Go(func() {
			do(b)
			r.task.Add(1)
		})
	}
	wg.Wait()
}

// inParallel calls the given function for every item concurrently and concatenates the results in
// the items' order. It returns nil if there are no results.
func inParallel[I, R any](items []I, do func(I) []R) []R {
	var wg sync.WaitGroup
	results := make([][]R, len(items))
	for i, item := range items {
		wg.Go(func() { results[i] = do(item) })
	}
	wg.Wait()
	return slices.Concat(results...)
}

// lastWritten returns the latest modification time of the znodes at paths, in Unix milliseconds.
func (r *round) lastWritten(paths ...string) (at int64) {
	for _, path := range paths {
		if n := r.snap.Znodes.Find(path); n != nil {
			at = max(at, n.Mtime)
		}
	}
	return at
}

func (p *Prober) contactTimeout() time.Duration {
	return cmp.Or(p.ContactTimeout, defaultContactTimeout)
}

func (p *Prober) requestTimeout() time.Duration {
	return cmp.Or(p.RequestTimeout, defaultRequestTimeout)
}

func sortedPartitions[V any](m map[model.TopicPartition]V) []model.TopicPartition {
	return slices.SortedFunc(maps.Keys(m), model.TopicPartition.Compare)
}
