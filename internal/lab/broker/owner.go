package broker

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// What an owner of Replicas needs who has no Cluster: a simulation on virtual
// time brings its own network, clock and ZooKeeper, and the same replicas.

// HandleFrame handles an encoded controller request and returns the encoded response. Both include
// the length prefix. The request must be LeaderAndIsr, StopReplica or UpdateMetadata, in a version
// that the given release supports. Otherwise HandleFrame returns an error, where a real broker
// would close the connection.
func (r *Replicas) HandleFrame(now time.Time, release model.InterBrokerProtocol, frame []byte) ([]byte, error) {
	if len(frame) < 4 {
		return nil, fmt.Errorf("a frame of %d bytes has no length", len(frame))
	}
	resp, correlation, err := r.decodeAndHandle(now, release, encodedRequest{frame: frame[4:]})
	if err != nil {
		return nil, err
	}
	response := appendResponse(nil, resp, correlation)
	if response == nil {
		return nil, errors.New("a string of the response is too long")
	}
	return response, nil
}

func (r *Replicas) decodeAndHandle(now time.Time, release model.InterBrokerProtocol, x encodedRequest) (_ kmsg.Response, correlation int32, _ error) {
	h, body, err := parseHeader(x.frame)
	if err != nil {
		return nil, 0, err
	}
	if limit, ok := maxVersion(release, h.key); !ok || h.version < 0 || h.version > limit {
		return nil, 0, fmt.Errorf("request key %d version %d: %w", h.key, h.version, errVersion)
	}
	req, shared, err := x.decode(h, body)
	if err != nil {
		return nil, 0, err
	}
	resp := r.handle(now, req, shared)
	if resp == nil {
		return nil, 0, fmt.Errorf("request key %d is not a controller's", h.key)
	}
	return resp, h.correlation, nil
}

// Touched returns the sorted partitions whose replication may have started or stopped since the
// previous call. The caller should pass each one to Replication.Review.
func (r *Replicas) Touched() []model.TopicPartition {
	tps := r.touched
	r.touched = nil
	slices.SortFunc(tps, model.TopicPartition.Compare)
	return slices.Compact(tps)
}

// Hosted returns a description of each replica on the broker, sorted by partition.
func (r *Replicas) Hosted() []Hosted {
	var out []Hosted
	for _, tp := range r.sortedPartitions() {
		out = append(out, r.describe(r.partitions[tp]))
	}
	return out
}

// Epochs returns the epoch of the broker's current registration and the highest controller epoch
// that it has seen since starting.
func (r *Replicas) Epochs() (broker int64, controller int32) { return r.brokerEpoch, r.controllerEpoch }

// Controller returns the controller ID in the broker's metadata cache, or model.NoLeader if there is none.
func (r *Replicas) Controller() int32 { return r.cache.controller }

// Cached describes one partition in a broker's metadata cache.
type Cached struct {
	model.TopicPartition
	Leader, LeaderEpoch, PartitionEpoch int32
	ISR                                 []int32
}

// Cached returns the partitions in the broker's metadata cache, in sorted order.
func (r *Replicas) Cached() []Cached {
	var out []Cached
	for _, topic := range r.cache.topicNames() {
		for _, p := range r.cache.find(topic).allPartitions() {
			out = append(out, Cached{model.TP(topic, p.Partition), p.Leader, p.LeaderEpoch, p.ZKVersion, p.ISR})
		}
	}
	return out
}

// Replication simulates followers catching up and leaders adjusting their ISRs accordingly. Its
// callbacks run on the caller's goroutine.
type Replication struct {
	Now     func() time.Time
	Fetches func(id int32, tp model.TopicPartition, leader, epoch int32) bool // does that broker follow?
	CatchUp func(id int32) time.Duration                                      // how long it takes from nothing
}

// Lags records, for each partition, when its leader will next check for lagging followers. It must
// be initialized before use.
type Lags map[model.TopicPartition]time.Time

// Review records which followers of tp have started or stopped fetching and proposes any resulting
// ISR change. It does nothing unless broker l leads tp. The lag argument is the broker's
// replica.lag.time.max.ms. Review schedules work by calling later, which must run the callback
// after the given delay unless the broker has stopped.
func (x *Replication) Review(l *Replicas, lags Lags, lag time.Duration, tp model.TopicPartition, later func(time.Duration, func())) {
	p := l.ledPartition(tp)
	if p == nil {
		return
	}
	now := x.Now()
	for _, f := range p.followers {
		id := f.id
		on := x.Fetches(id, tp, l.id, p.leaderEpoch)
		session, in := l.setFetching(now, tp, id, on, func() time.Duration { return x.CatchUp(id) })
		if in > 0 {
			later(in, func() { l.markCaughtUp(x.Now(), tp, id, session) })
		}
	}
	l.maybeExpandISR(p)
	x.checkLag(l, lags, lag, tp, later)
}

// checkLag takes laggards out of the ISR now or when they are due.
func (x *Replication) checkLag(l *Replicas, lags Lags, lag time.Duration, tp model.TopicPartition, later func(time.Duration, func())) {
	next := l.maybeShrinkISR(x.Now(), tp, lag)
	if at, ok := lags[tp]; next.IsZero() || ok && !at.After(next) {
		return
	}
	lags[tp] = next
	later(next.Sub(x.Now()), func() {
		delete(lags, tp)
		x.checkLag(l, lags, lag, tp, later)
	})
}
