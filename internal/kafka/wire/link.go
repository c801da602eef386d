package wire

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"kstate/model"
)

// A queuedRequest value is a control request waiting in a broker's send queue.
type queuedRequest struct {
	request       model.ControlRequest
	shared        *sharedTopics
	queuedAt      int64    // ms since 1970
	afterResponse []func() // are called when it is answered
	ahead         bool     // it is not the controller's; see SendAhead
}

// A link is the controller's channel to one broker. Only the goroutine that executes its run method
// uses the connection.
type link struct {
	opt         Options
	broker      int32
	brokerEpoch int64
	endpoint    model.Endpoint
	ctx         context.Context
	cancel      context.CancelFunc

	mu        sync.Mutex
	queue     []queuedRequest
	headSince int64
	sent      uint64
	wake      chan struct{}

	connected atomic.Bool

	// deliveryMu is locked while an answer is passed on, and when the link is dropped.
	deliveryMu sync.Mutex
	dropped    bool

	conn          *brokerConn
	correlationID int32
	endWork       func() // tells the clock that the work has ended
}

func newLink(opt Options, broker int32, e model.Endpoint) *link {
	l := &link{opt: opt, broker: broker, endpoint: e, wake: make(chan struct{}, 1), endWork: func() {}}
	l.ctx, l.cancel = context.WithCancel(context.Background())
	return l
}

func (l *link) enqueue(q queuedRequest) {
	l.mu.Lock()
	q.queuedAt = l.opt.Now()
	l.queue = append(l.queue, q)
	l.sent++
	if len(l.queue) == 1 {
		l.headSince = q.queuedAt
	}
	l.mu.Unlock()
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// awaitHead waits for a request; false if the link was dropped.
func (l *link) awaitHead() (queuedRequest, bool) {
	for l.ctx.Err() == nil {
		l.mu.Lock()
		if len(l.queue) > 0 {
			q := l.queue[0]
			l.mu.Unlock()
			return q, true
		}
		l.mu.Unlock()
		l.endWork()
		select {
		case <-l.wake:
		case <-l.ctx.Done():
		}
	}
	return queuedRequest{}, false
}

// finish removes the first request from the queue and passes on its answer, unless the
// link was dropped meanwhile.
func (l *link) finish(q queuedRequest, answer model.ControlResponse) {
	l.deliveryMu.Lock()
	defer l.deliveryMu.Unlock()
	if l.dropped {
		return
	}
	l.mu.Lock()
	then := l.queue[0].afterResponse
	l.queue[0] = queuedRequest{} // frees the request
	l.queue = l.queue[1:]
	l.headSince = l.opt.Now()
	l.mu.Unlock()
	if !q.ahead {
		l.opt.OnInput(&model.Responded{Broker: l.broker, Request: q.request, Response: answer})
	}
	for _, f := range then {
		f()
	}
}

// afterQueue calls f when the requests that are queued now have been answered; false if there are none.
func (l *link) afterQueue(f func()) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue) == 0 {
		return false
	}
	last := &l.queue[len(l.queue)-1]
	last.afterResponse = append(last.afterResponse, f)
	return true
}

// drop ends the link. After it has returned, no more answers are passed on.
func (l *link) drop() {
	l.cancel()
	l.deliveryMu.Lock()
	l.dropped = true
	l.deliveryMu.Unlock()
	l.mu.Lock()
	l.queue = nil
	l.mu.Unlock()
}

func (l *link) snapshot() model.Channel {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := model.Channel{Broker: l.broker, Connected: l.connected.Load(), Depth: len(l.queue), Sent: l.sent}
	if c.Depth > 0 {
		c.Head, c.HeadSince, c.Waited = l.queue[0].request.String(), l.headSince, l.headSince-l.queue[0].queuedAt
	}
	return c
}

// run sends the queued requests one after the other until the link is dropped.
func (l *link) run() {
	defer l.disconnect()
	defer func() { l.endWork() }()
	for {
		q, ok := l.awaitHead()
		if !ok {
			return
		}
		for {
			answer, err := l.attempt(q)
			if err == nil {
				l.finish(q, answer)
				break
			}
			l.disconnect()
			if l.ctx.Err() != nil {
				return
			}
			if l.opt.OnFailure != nil {
				l.opt.OnFailure(l.broker, err)
			}
			if !l.pause(l.opt.RetryPause) {
				return
			}
		}
	}
}

// beginWork tells the clock that a piece of work begins, in place of the one before.
func (l *link) beginWork() {
	before := l.endWork
	l.endWork = l.opt.Clock.Work()
	before()
}

// pause waits; false if the link was dropped.
func (l *link) pause(d time.Duration) bool {
	if d <= 0 {
		return l.ctx.Err() == nil
	}
	l.endWork()
	return l.opt.Clock.Sleep(l.ctx, d)
}

// awaitRelease waits until hold is closed; false if the link was dropped.
func (l *link) awaitRelease(hold <-chan struct{}) bool {
	if hold == nil {
		return true
	}
	l.endWork()
	select {
	case <-hold:
		return l.ctx.Err() == nil
	case <-l.ctx.Done():
		return false
	}
}

// attempt sends a request once and waits for its answer.
func (l *link) attempt(q queuedRequest) (model.ControlResponse, error) {
	if q.ahead {
		answer, err := l.exchange(q)
		return answer, l.wrapError(q, "sending", err)
	}
	if answer, err := l.injectFault(func(i Interceptor) Fault { return i.Request(l.broker, q.request) }); answer != nil || err != nil {
		return deref(answer), l.wrapError(q, "sending", err)
	}
	answer, err := l.exchange(q)
	if err != nil {
		return answer, l.wrapError(q, "sending", err)
	}
	instead, err := l.injectFault(func(i Interceptor) Fault { return i.Response(l.broker, q.request, &answer) })
	if instead != nil {
		answer = *instead
	}
	return answer, l.wrapError(q, "receive the answer to", err)
}

func deref(answer *model.ControlResponse) model.ControlResponse {
	if answer == nil {
		return model.ControlResponse{}
	}
	return *answer
}

func (l *link) wrapError(q queuedRequest, doing string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s %s, broker %d at %s: %w", doing, q.request.Kind(), l.broker, l.endpoint, err)
}

// injectFault carries out a fault.
func (l *link) injectFault(ask func(Interceptor) Fault) (*model.ControlResponse, error) {
	if l.opt.Intercept == nil {
		return nil, nil
	}
	f := ask(l.opt.Intercept)
	switch {
	case !l.pause(f.Delay) || !l.awaitRelease(f.Hold):
		return nil, l.ctx.Err()
	case f.Drop:
		return nil, errDropped
	}
	return f.Answer, nil
}

// exchange connects if necessary, writes the request and reads the answer.
func (l *link) exchange(q queuedRequest) (model.ControlResponse, error) {
	l.beginWork()
	p, err := encodePayload(q.request, q.shared)
	if err != nil {
		return model.ControlResponse{}, err
	}
	if err := l.connect(); err != nil {
		return model.ControlResponse{}, err
	}
	h, err := headerOf(q.request)
	if err != nil {
		return model.ControlResponse{}, err
	}
	h.ControllerID = l.opt.ControllerID // the client id is that of this process
	l.correlationID++
	id := l.correlationID
	head, err := appendFrameHeader(nil, controlAPIs[q.request.Kind()], h, id, p.size())
	if err != nil {
		return model.ControlResponse{}, err
	}
	frame, err := l.roundTrip(p.withHeader(head))
	if err != nil {
		return model.ControlResponse{}, err
	}
	return DecodeResponse(q.request, id, frame)
}

// connect opens a connection if there is none that still works.
func (l *link) connect() error {
	if l.conn != nil {
		select {
		case <-l.conn.ended:
			l.disconnect() // the broker closed it between two requests
		default:
			return nil
		}
	}
	ctx, cancel := l.opt.Clock.WithTimeout(l.ctx, l.opt.RequestTimeout)
	defer cancel()
	c, err := l.opt.Dialer(ctx, l.endpoint)
	if err != nil {
		return fmt.Errorf("connecting: %w", err)
	}
	l.conn = newBrokerConn(l.ctx, l.opt.Clock.Conn(c), &l.connected)
	return nil
}

func (l *link) disconnect() {
	if l.conn != nil {
		l.conn.close()
		l.conn = nil
	}
}

// A brokerConn is a broker connection with a dedicated goroutine that reads responses, so that a
// disconnect is detected even while the connection is idle.
type brokerConn struct {
	net.Conn
	stopCloseOnDrop func() bool // ends the closing with the link
	responses       chan []byte
	closing         chan struct{} // closed by close
	ended           chan struct{} // closed after the last read
	err             error         // the reason; set before ended is closed
}

func newBrokerConn(ctx context.Context, c net.Conn, connected *atomic.Bool) *brokerConn {
	b := &brokerConn{Conn: c, responses: make(chan []byte), closing: make(chan struct{}), ended: make(chan struct{})}
	b.stopCloseOnDrop = context.AfterFunc(ctx, func() { c.Close() })
	connected.Store(true)
	go func() {
		defer close(b.ended)
		b.err = b.read()
		connected.Store(false)
	}()
	return b
}

func (b *brokerConn) read() error {
	r := bufio.NewReaderSize(b.Conn, 16<<10)
	for {
		frame, err := readFrame(r, 4, MaxFrameSize)
		if err != nil {
			return err
		}
		select {
		case b.responses <- frame:
		case <-b.closing:
			return net.ErrClosed
		}
	}
}

// roundTrip writes a request and waits for the next answer.
func (l *link) roundTrip(request net.Buffers) ([]byte, error) {
	b, timeout := l.conn, l.opt.RequestTimeout
	late, cancel := l.opt.Clock.WithTimeout(context.Background(), timeout)
	defer cancel()
	if err := b.SetWriteDeadline(time.Now().Add(timeout)); err != nil {
		return nil, err
	}
	if _, err := request.WriteTo(b.Conn); err != nil {
		return nil, fmt.Errorf("write the request: %w", err)
	}
	l.endWork() // whether the broker works or hangs is for the broker to say
	select {
	case frame := <-b.responses:
		l.beginWork()
		return frame, nil
	case <-b.ended:
		if errors.Is(b.err, io.EOF) {
			return nil, errors.New("the broker closed the connection before it answered")
		}
		return nil, fmt.Errorf("read the answer: %w", b.err)
	case <-late.Done():
		return nil, fmt.Errorf("no answer within %v", timeout)
	}
}

// close ends the connection and its goroutine.
func (b *brokerConn) close() {
	b.stopCloseOnDrop()
	close(b.closing)
	b.Conn.Close()
	<-b.ended
}
