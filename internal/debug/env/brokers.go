package env

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"kstate/internal/kafka/wire"
	"kstate/model"
)

// brokers tracks the brokers known to the controller and the API versions that they support. A
// client's request that doesn't need the controller can be relayed to any of them.
type brokers struct {
	dial      wire.Dialer
	listener  string        // name of the listener on which brokers are contacted
	dialCount atomic.Uint64 // drives dialAny's round robin

	// These control the background goroutines.
	ctx        context.Context
	cancel     context.CancelFunc
	background sync.WaitGroup

	mu          sync.Mutex // guards the fields below
	byID        map[int32]*linkedBroker
	cancelProbe context.CancelFunc // cancels the latest probeProtocol
}

// A linkedBroker is a broker to which the controller has a channel.
type linkedBroker struct {
	broker      model.Broker
	versions    map[int16]model.VersionRange // by API key; nil until the broker has responded
	cancelQuery context.CancelFunc           // cancels the query for versions
}

func (l *linkedBroker) hasResponded() bool { return l.versions != nil }

func newBrokers(dial wire.Dialer, listener string) *brokers {
	ctx, cancel := context.WithCancel(context.Background())
	return &brokers{
		dial:        dial,
		listener:    listener,
		ctx:         ctx,
		cancel:      cancel,
		byID:        map[int32]*linkedBroker{},
		cancelProbe: func() {},
	}
}

// inBackground runs work in the background. The close method cancels it and waits for it to return.
func (b *brokers) inBackground(work func(context.Context)) {
	b.background.Go(func() { work(b.ctx) })
}

func (b *brokers) close() {
	b.cancel()
	b.background.Wait()
}

// updateLink handles the controller connecting to or disconnecting from a broker. It starts querying
// a new broker for its API versions, and forgets a broker that has gone away.
func (b *brokers) updateLink(link *model.Link) {
	b.mu.Lock()
	defer b.mu.Unlock()

	id := link.Broker.ID
	if old := b.byID[id]; old != nil {
		old.cancelQuery()
		delete(b.byID, id)
	}
	endpoint, hasListener := link.Broker.Endpoint(b.listener)
	if !link.Up || !hasListener {
		return
	}

	ctx, cancel := context.WithCancel(b.ctx)
	linked := &linkedBroker{broker: link.Broker, cancelQuery: cancel}
	b.byID[id] = linked
	b.background.Go(func() {
		defer cancel()
		b.queryVersions(ctx, linked, endpoint)
	})
}

// queryVersions queries a broker for its API versions until it responds, and stores them in linked.
func (b *brokers) queryVersions(ctx context.Context, linked *linkedBroker, endpoint model.Endpoint) {
	versions, err := wire.AskUntilAnswered(ctx, b.dial, endpoint)
	if err != nil {
		return // the broker has gone away, or kstate is exiting
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	linked.versions = versions
}

// commonVersions returns the API versions supported by all brokers that have responded so far.
func (b *brokers) commonVersions() map[int16]model.VersionRange {
	b.mu.Lock()
	defer b.mu.Unlock()

	var perBroker []map[int16]model.VersionRange
	for _, linked := range b.byID {
		if linked.hasResponded() {
			perBroker = append(perBroker, linked.versions)
		}
	}
	return wire.CommonVersions(perBroker)
}

// responsive returns the brokers that have reported their API versions, sorted by ID.
func (b *brokers) responsive() []model.Broker {
	b.mu.Lock()
	defer b.mu.Unlock()

	var list []model.Broker
	for _, id := range slices.Sorted(maps.Keys(b.byID)) {
		if linked := b.byID[id]; linked.hasResponded() {
			list = append(list, linked.broker)
		}
	}
	return list
}

// dialAny connects to a broker chosen in round-robin order and returns the connection and the broker's ID.
func (b *brokers) dialAny(ctx context.Context) (net.Conn, int32, error) {
	candidates := b.responsive()
	if len(candidates) == 0 {
		return nil, model.NoBroker, fmt.Errorf("no registered broker has answered on listener %s", b.listener)
	}

	turn := b.dialCount.Add(1)
	chosen := candidates[turn%uint64(len(candidates))]
	endpoint, _ := chosen.Endpoint(b.listener) // updateLink has checked that it exists
	conn, err := b.dial(ctx, endpoint)
	return conn, chosen.ID, err
}

// probeProtocol queries the brokers at the given endpoints in the background. It passes the newest
// inter-broker protocol that they all support to onLearned. Any previous probe that is still running
// is cancelled.
func (b *brokers) probeProtocol(endpoints []model.Endpoint, onLearned func(model.InterBrokerProtocol)) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.cancelProbe()
	if len(endpoints) == 0 {
		return
	}

	ctx, cancel := context.WithCancel(b.ctx)
	b.cancelProbe = cancel
	b.background.Go(func() {
		defer cancel()
		if ibp, err := wire.AskProtocol(ctx, b.dial, endpoints); err == nil {
			onLearned(ibp)
		}
	})
}
