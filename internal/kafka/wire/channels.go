package wire

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"kstate/internal/util/clock"
	"kstate/model"
)

// Defaults of Options. Kafka: request.timeout.ms, controller.socket.timeout.ms,
// RequestSendThread.
const (
	DefaultRequestTimeout = 30 * time.Second
	DefaultRetryPause     = 100 * time.Millisecond
)

// A Dialer connects to a broker endpoint, using TLS and SASL if the endpoint's security protocol
// requires them.
type Dialer func(context.Context, model.Endpoint) (net.Conn, error)

// DialPlain is a Dialer for PLAINTEXT endpoints. It returns an error for any other protocol.
func DialPlain(ctx context.Context, e model.Endpoint) (net.Conn, error) {
	if e.Protocol != "PLAINTEXT" {
		return nil, fmt.Errorf("connect to %s: the protocol %s needs settings for TLS or SASL", e, e.Protocol)
	}
	var d net.Dialer
	return d.DialContext(ctx, "tcp", net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))))
}

// Options configures Channels. OnInput and Listener are required.
type Options struct {
	ControllerID int32
	Listener     string // the name of the listener on which the brokers are contacted
	Dialer       Dialer // defaults to DialPlain

	OnInput   func(model.Input)           // receives each *model.Responded
	Intercept Interceptor                 // may be nil
	OnFailure func(broker int32, _ error) // receives each failed attempt, for logging; may be nil

	RequestTimeout time.Duration // limits connecting, and then the wait for a response; default 30 s
	RetryPause     time.Duration // the pause after a failed attempt; default 100 ms
	Clock          *clock.Clock  // a simulated clock; nil means the wall clock
	Now            func() int64  // returns Unix milliseconds; defaults to Clock's time
}

var (
	errNoChannel = errors.New("there is no connection to this broker")
	errClosed    = errors.New("all connections are closed")
)

// Channels manages the controller's connections to the brokers. Each broker has an unbounded queue,
// one connection and at most one request in flight. A request is retried until the broker responds
// or is removed. Requests are never merged, skipped or reordered. Kafka: ControllerChannelManager,
// RequestSendThread.
type Channels struct {
	opt Options

	// Link opens a broker's link when the controller learns of the broker. SendAhead may open it
	// earlier, and then it stays in aheadLinks until Link takes it over.
	mu         sync.Mutex
	links      map[int32]*link        // by broker ID
	aheadLinks map[registration]*link // by broker ID and epoch
	closed     bool
	senders    sync.WaitGroup // one goroutine for each link

	topicsCache topicsCache
}

// NewChannels returns a Channels with no brokers. Use Link to add them.
func NewChannels(opt Options) *Channels {
	if opt.Dialer == nil {
		opt.Dialer = DialPlain
	}
	if opt.RequestTimeout <= 0 {
		opt.RequestTimeout = DefaultRequestTimeout
	}
	if opt.RetryPause <= 0 {
		opt.RetryPause = DefaultRetryPause
	}
	if opt.Now == nil {
		opt.Now = func() int64 { return opt.Clock.Now().UnixMilli() }
	}
	return &Channels{opt: opt, links: map[int32]*link{}, aheadLinks: map[registration]*link{}}
}

// Link opens the channel to broker b if up is true and closes it otherwise. Opening fails if b has
// no endpoint for the controller's listener.
//
// Closing discards the queued requests. It blocks only if the channel is in the middle of an
// OnInput call. Once Link returns, the closed channel delivers no more responses.
func (c *Channels) Link(b model.Broker, up bool) error {
	if up {
		return c.addBroker(b)
	}
	c.removeBroker(b.ID)
	return nil
}

func (c *Channels) addBroker(b model.Broker) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.links[b.ID] != nil {
		return nil
	}

	l, err := c.findAheadOrStart(b)
	if err != nil {
		return err
	}
	delete(c.aheadLinks, registrationOf(b))
	c.links[b.ID] = l
	return nil
}

func (c *Channels) removeBroker(id int32) {
	c.mu.Lock()
	l := c.links[id]
	delete(c.links, id)
	c.mu.Unlock()

	if l != nil {
		l.drop()
	}
}

// findAheadOrStart returns the link that SendAhead has opened to b, or else starts a new one. The
// caller must hold c.mu.
func (c *Channels) findAheadOrStart(b model.Broker) (*link, error) {
	if l := c.aheadLinks[registrationOf(b)]; l != nil {
		return l, nil
	}
	if c.closed {
		return nil, fmt.Errorf("open the channel to broker %d: %w", b.ID, errClosed)
	}
	endpoint, ok := b.Endpoint(c.opt.Listener)
	if !ok {
		return nil, fmt.Errorf("open the channel to broker %d: it has no endpoint for listener %s, only %v",
			b.ID, c.opt.Listener, b.Endpoints)
	}

	l := newLink(c.opt, b.ID, endpoint)
	l.brokerEpoch = b.Epoch
	c.senders.Go(l.run)
	return l, nil
}

// Send queues a request for a broker. It returns an error if there is no channel to the broker.
// Kafka: ControllerChannelManager.sendRequest.
func (c *Channels) Send(broker int32, r model.ControlRequest) error {
	c.mu.Lock()
	l := c.links[broker]
	c.mu.Unlock()
	if l == nil {
		return fmt.Errorf("%s to broker %d was not sent: %w", r.Kind(), broker, errNoChannel)
	}

	q := queuedRequest{request: r}
	if um, ok := r.(*model.UpdateMetadataRequest); ok {
		q.topics = c.topicsCache.forRequest(um)
	}
	l.enqueue(q)
	return nil
}

// AfterDelivery arranges for f to be called once the broker has responded to all the requests that
// are queued for it now. If that takes longer than limit, f is called at the limit instead.
// AfterDelivery doesn't block, and f must not block either.
func (c *Channels) AfterDelivery(broker int32, limit time.Duration, f func()) {
	c.mu.Lock()
	l := c.links[broker]
	c.mu.Unlock()

	callOnce := sync.OnceFunc(f)
	stopTimer := c.opt.Clock.AfterFunc(limit, callOnce)
	delivered := func() {
		stopTimer()
		callOnce()
	}

	if l == nil {
		delivered()
		return
	}
	if waiting := l.callAfterQueued(delivered); !waiting {
		delivered()
	}
}

// Snapshot returns the current state of each channel, sorted by broker ID.
func (c *Channels) Snapshot() []model.Channel {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := make([]model.Channel, 0, len(c.links))
	for _, id := range slices.Sorted(maps.Keys(c.links)) {
		out = append(out, c.links[id].snapshot())
	}
	return out
}

// Close closes all channels and waits for their goroutines to exit.
func (c *Channels) Close() {
	c.mu.Lock()
	c.closed = true
	links := c.links
	c.links = map[int32]*link{}
	ahead := c.aheadLinks
	c.aheadLinks = nil
	c.mu.Unlock()

	for _, l := range ahead {
		l.drop()
	}
	for _, id := range slices.Sorted(maps.Keys(links)) {
		links[id].drop()
	}
	c.senders.Wait()
}
