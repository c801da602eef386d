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

// brokers tracks the brokers known to the controller and the API versions that they support. Any of
// them can serve a request that doesn't need the controller.
type brokers struct {
	dial     wire.Dialer
	listener string // the listener for these questions
	ctx      context.Context
	cancel   context.CancelFunc
	done     sync.WaitGroup
	dials    atomic.Uint64 // of dialAny

	mu      sync.Mutex
	known   map[int32]*known
	probing context.CancelFunc // ends the running Probe
}

type known struct {
	broker   model.Broker
	versions map[int16]model.VersionRange // nil until it has answered
	cancel   context.CancelFunc
}

func newBrokers(dial wire.Dialer, listener string) *brokers {
	b := &brokers{dial: dial, listener: listener, known: map[int32]*known{}, probing: func() {}}
	b.ctx, b.cancel = context.WithCancel(context.Background())
	return b
}

// inBackground runs work in the background. The close method cancels it and waits for it to return.
func (b *brokers) inBackground(work func(context.Context)) { b.done.Go(func() { work(b.ctx) }) }

func (b *brokers) close() {
	b.cancel()
	b.done.Wait()
}

// updateLink handles the controller connecting to or disconnecting from a broker. It starts querying a
// new broker for its API versions, and forgets a broker that has gone away.
func (b *brokers) updateLink(s *model.Link) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if k := b.known[s.Broker.ID]; k != nil {
		k.cancel()
		delete(b.known, s.Broker.ID)
	}
	e, ok := s.Broker.Endpoint(b.listener)
	if !s.Up || !ok {
		return
	}
	ctx, cancel := context.WithCancel(b.ctx)
	k := &known{broker: s.Broker, cancel: cancel}
	b.known[s.Broker.ID] = k
	b.done.Go(func() {
		defer cancel()
		versions, err := wire.AskUntilAnswered(ctx, b.dial, e)
		if err != nil {
			return // the broker is gone, or kstate ends
		}
		b.mu.Lock()
		k.versions = versions
		b.mu.Unlock()
	})
}

// versions returns the API versions supported by all brokers that have responded so far.
func (b *brokers) versions() map[int16]model.VersionRange {
	b.mu.Lock()
	defer b.mu.Unlock()
	var of []map[int16]model.VersionRange
	for _, k := range b.known {
		if k.versions != nil {
			of = append(of, k.versions)
		}
	}
	return wire.AllTake(of)
}

// responsive returns the brokers that have reported their API versions, sorted by ID.
func (b *brokers) responsive() (list []model.Broker) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(b.known)) {
		if k := b.known[id]; k.versions != nil {
			list = append(list, k.broker)
		}
	}
	return list
}

// dialAny connects to a broker chosen in round-robin order and returns the connection and the broker's ID.
func (b *brokers) dialAny(ctx context.Context) (net.Conn, int32, error) {
	choices := b.responsive()
	if len(choices) == 0 {
		return nil, model.NoBroker, fmt.Errorf("no registered broker has answered on listener %s", b.listener)
	}
	chosen := choices[b.dials.Add(1)%uint64(len(choices))]
	e, _ := chosen.Endpoint(b.listener) // linked has checked it
	conn, err := b.dial(ctx, e)
	return conn, chosen.ID, err
}

// probeProtocol queries the brokers at the given endpoints in the background. It passes the newest
// inter-broker protocol that they all support to the callback. Any previous query that is still
// running is cancelled.
func (b *brokers) probeProtocol(endpoints []model.Endpoint, tell func(model.InterBrokerProtocol)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.probing()
	ctx, cancel := context.WithCancel(b.ctx)
	b.probing = cancel
	if len(endpoints) == 0 {
		cancel()
		return
	}
	b.done.Go(func() {
		defer cancel()
		if v, err := wire.AskProtocol(ctx, b.dial, endpoints); err == nil {
			tell(v)
		}
	})
}
