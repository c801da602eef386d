package zkwatch

import (
	"context"
	"errors"
	"fmt"
	"math/bits"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/model"
	"kstate/model/znode"
)

// A session is a single ZooKeeper session. Each session has its own go-zookeeper client, because a
// reused client would send the old session's queued requests in the new one.
//
// The client connects and reconnects by itself. Each time, it calls dial, which wraps the socket in
// a link. The link reports back to the session: recordHandshake when the server has responded,
// linkUp when the connection is ready for requests, and linkDown when it has closed. This repeats
// until end or close is called. A session that has ended is never used again.
type session struct {
	c          *Conn
	client     *zk.Conn
	clientSet  chan struct{} // closed once client is set; the client's callbacks may run earlier
	clientDone chan struct{} // closed when the client's goroutines have ended
	ctx        context.Context
	cancel     context.CancelFunc // stops dialing and waiting

	submitMu   sync.Mutex                    // held while a request is passed to the client, to keep the order
	submitting atomic.Pointer[clientRequest] // that request, until the link claims it

	mu sync.Mutex // guards the fields below

	// The connection.
	link         *link         // the link that is ready for requests; nil while disconnected
	lastDialed   *link         // the latest link, whether it is ready or not
	wasConnected bool          // some link has been ready
	lastUpAt     time.Time     // when a link last became ready or stopped being ready
	ended        bool          // the session has expired, or was closed or given up
	changed      chan struct{} // closed and replaced when link or ended changes

	// The session's state on the server.
	id             int64 // 0 until a server has granted the session
	grantedTimeout time.Duration
	lastZxid       int64
	watches        watchTable

	// The handshakes that servers have rejected since one last responded. See handshakeRejected.
	rejections        int
	countedRejections int                // the ones that count toward giving up the session
	foreignCluster    *WrongClusterError // set by checkForeignCluster
}

// errSessionEnded is the error for a client that tries to connect after its session has ended.
var errSessionEnded = errors.New("the ZooKeeper session is over")

// clientBufferBytes is the size of go-zookeeper's send buffer, which must fit the largest request.
const clientBufferBytes = maxRequestBytes + 64<<10

// newSession starts a client, which looks for a server in the background.
func newSession(c *Conn) (*session, error) {
	s := &session{
		c:          c,
		clientSet:  make(chan struct{}),
		clientDone: make(chan struct{}),
		changed:    make(chan struct{}),
		lastUpAt:   time.Now(),
		watches:    newWatchTable(),
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())

	client, events, err := zk.Connect(slices.Clone(c.address.Servers), c.opt.SessionTimeout,
		zk.WithDialer(s.dial),
		zk.WithHostProvider(&hostProvider{s: s}),
		zk.WithEventCallback(s.onClientEvent),
		zk.WithLogger(clientLog{c}),
		zk.WithLogInfo(false),
		zk.WithMaxConnBufferSize(clientBufferBytes),
	)
	if err != nil {
		s.cancel()
		return nil, fmt.Errorf("ZooKeeper %s: %w", c.address, err)
	}
	s.client = client
	close(s.clientSet)

	// Events are handled by the callback, because the channel drops them when it is full. The
	// channel only tells us when the client has ended.
	go func() {
		for range events {
		}
		close(s.clientDone)
	}()
	return s, nil
}

// clientLog forwards go-zookeeper's log messages to Options.Log.
type clientLog struct{ c *Conn }

func (l clientLog) Printf(format string, args ...any) {
	l.c.opt.logf("ZooKeeper client: "+format, args...)
}

// dial opens a connection for go-zookeeper. It ignores go-zookeeper's time limit of one
// second, which is too short for TLS over a long distance.
func (s *session) dial(network, address string, _ time.Duration) (net.Conn, error) {
	if s.hasEnded() {
		return nil, errSessionEnded
	}
	try := s.c.nextAttempt(address)
	s.c.recordServer(try.server)

	try.exchange, try.loginErr = s.c.beginLogin(s.ctx, try.server)
	if try.loginErr != nil && !s.c.opt.SASLOptional {
		s.loginFailed(try.loginErr, false)
		return nil, try.loginErr
	}

	conn, err := s.c.dialSocket(s.ctx, network, &try)
	if err != nil {
		return nil, s.dialFailed(try.server, err)
	}

	// The session may have ended while we were dialing.
	l := newLink(s, conn, try)
	s.mu.Lock()
	s.lastDialed = l
	ended := s.ended
	s.mu.Unlock()
	if ended {
		l.Close()
		return nil, errSessionEnded
	}
	return l, nil
}

// dialFailed records that no connection to server could be opened, and returns an error that explains it.
func (s *session) dialFailed(server string, err error) error {
	if alertErr := s.handleTLSAlert(server, err); alertErr != nil {
		return alertErr
	}

	if isHangUp(err) {
		err = hangUpError(server, err)
		s.c.route.recordRejection(server, err)
	} else {
		err = fmt.Errorf("cannot connect to ZooKeeper %s: %w", server, err)
	}

	// A server that is down must not hide the reason why the others reject the login.
	if s.c.State().Phase != AuthFailed {
		s.c.recordError(err)
	}
	return err
}

// checkConnectRequest returns an error unless go-zookeeper's connect request is for this session.
// That keeps the client from opening a new session by itself after an expiry.
func (s *session) checkConnectRequest(body []byte) error {
	d := decoder{b: body}
	d.int32() // protocol version
	d.int64() // last zxid seen
	d.int32() // timeout
	requestedID := d.int64()

	s.mu.Lock()
	defer s.mu.Unlock()
	if d.err != nil || s.ended || requestedID != s.id {
		return errSessionEnded
	}
	return nil
}

// recordHandshake handles the server's response to a connect request. If the session has expired,
// it ends the session and returns nil. It returns an error for a response that makes no sense.
func (s *session) recordHandshake(h handshake) error {
	s.mu.Lock()
	s.rejections = 0
	s.countedRejections = 0
	s.foreignCluster = nil

	requestedID := s.id
	granted := h.session != 0 && (requestedID == 0 || h.session == requestedID)
	if granted {
		s.id = h.session
		s.grantedTimeout = time.Duration(h.timeoutMillis) * time.Millisecond
	}
	s.mu.Unlock()

	switch {
	case granted:
		return nil
	case requestedID == 0:
		return errors.New("the server refuses to open a session")
	case h.session != 0:
		return fmt.Errorf("kstate asked for session 0x%x, but the server opened 0x%x", requestedID, h.session)
	default:
		s.end(fmt.Errorf("ZooKeeper session 0x%x has expired", requestedID))
		return nil
	}
}

// minRejections keeps a single failed handshake after a long outage from ending the session.
const minRejections = 3

// handshakeRejected handles a server that has closed the connection instead of granting the session.
//
// A server does that every time if its data is older than what the client has already seen.
// go-zookeeper would retry forever, as would the Java client. We give up the session once it has
// been disconnected for twice its timeout.
func (s *session) handshakeRejected(server string, err error) {
	s.mu.Lock()
	s.rejections++
	rejections := s.rejections
	resuming := s.id != 0
	overdue := resuming && time.Since(s.lastUpAt) > 2*s.grantedTimeout
	s.mu.Unlock()
	s.c.recordError(err)

	// The server may belong to another ensemble. Check after 1, 2, 4, 8, ... rejections.
	isPowerOfTwo := bits.OnesCount(uint(rejections)) == 1
	if resuming && s.c.opt.ClusterID != "" && isPowerOfTwo {
		go s.checkForeignCluster(server)
	}

	// A server without a quorum also rejects handshakes, but the session is still there when the
	// quorum returns. An abandoned session would then hold /controller until it expired.
	// So a controller counts only the rejections from a server that says it is serving.
	counts := true
	if s.c.opt.Gate.mode == gateController {
		counts = overdue && s.c.isServing(s.ctx, server)
	}

	s.mu.Lock()
	if counts {
		s.countedRejections++
	}
	giveUp := overdue && s.countedRejections >= minRejections
	s.mu.Unlock()
	if giveUp {
		s.end(fmt.Errorf("%w, %d times in a row: kstate opens a new session, "+
			"because this server may have missed what the old one has seen", err, rejections))
	}
}

// end ends the session because of err, and notifies the Conn. It doesn't wait for the client to
// stop. It does nothing if the session has already ended.
func (s *session) end(err error) {
	if !s.markEnded() {
		return
	}

	s.c.opt.logf("%v", err)
	go func() {
		<-s.clientSet
		s.client.Close()
	}()
	s.c.sessionEnded(s, err)
}

// close closes the session on the server, if connected, and waits for the client to stop.
func (s *session) close() {
	<-s.clientSet
	if s.isDown() {
		s.cancel() // there is no server to notify, so stop looking for one
	}
	s.client.Close() // waits up to a second for the server's response
	s.markEnded()
	<-s.clientDone
}

// markEnded marks the session as ended, wakes its waiters and closes its connection. It returns
// false if the session had already ended.
func (s *session) markEnded() bool {
	s.mu.Lock()
	if s.ended {
		s.mu.Unlock()
		return false
	}
	s.ended = true
	s.link = nil
	l := s.lastDialed
	s.notifyLocked()
	s.mu.Unlock()

	s.cancel()
	if l != nil {
		l.Close()
	}
	return true
}

// notifyLocked wakes the callers of awaitLink. The caller must hold s.mu.
func (s *session) notifyLocked() {
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s *session) hasEnded() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ended
}

func (s *session) zxid() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastZxid
}

func (s *session) oneShotWatchCount() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.watches.oneShotCount()
}

// currentLink returns the link that is ready for requests, or nil.
func (s *session) currentLink() *link {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.link
}

// isDown reports whether no link is ready for requests.
func (s *session) isDown() bool { return s.currentLink() == nil }

// awaitLink waits for a link that is ready for requests. It returns nil if the session ends or ctx
// is done first.
func (s *session) awaitLink(ctx context.Context) *link {
	for {
		s.mu.Lock()
		l := s.link
		ended := s.ended
		changed := s.changed
		s.mu.Unlock()
		if ended || l != nil {
			return l
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}

// linkUp makes l available for requests. It runs on the goroutine that reads from l.
func (s *session) linkUp(l *link) {
	s.mu.Lock()
	if s.ended {
		s.mu.Unlock()
		return
	}
	first := !s.wasConnected
	s.wasConnected = true
	s.lastUpAt = time.Now()
	s.mu.Unlock()

	// Update the Conn first, so that nobody gets a result from the link before its state is known.
	s.c.linkUp(s, l, first)

	s.mu.Lock()
	if !s.ended {
		s.link = l
	}
	published := s.link == l
	s.notifyLocked()
	s.mu.Unlock()

	if published {
		s.c.notifyMirrors(mirrorMessage{kind: linkUpMessage, link: l})
	}
}

// linkDown handles a link that has closed. unresponsive means that the link was sent requests but
// served none of them. err may be nil.
func (s *session) linkDown(l *link, unresponsive bool, err error) {
	s.mu.Lock()
	wasReady := s.link == l
	if wasReady {
		s.link = nil
		s.lastUpAt = time.Now()
		s.notifyLocked()
	}
	ended := s.ended
	s.mu.Unlock()

	if ended {
		return
	}
	if err == nil {
		err = fmt.Errorf("ZooKeeper %s: connection closed", l.server)
	}
	s.c.linkDown(wasReady, unresponsive, err)
}

// recordFrame records the arrival of a frame from the server and returns its sequence number.
func (s *session) recordFrame(h replyHeader) uint64 {
	// Ignore the zxids of events and pings. Responses that reflect those transactions may still be
	// on their way.
	if h.xid != xidEvent && h.xid != xidPing {
		s.mu.Lock()
		s.lastZxid = max(s.lastZxid, h.zxid)
		s.mu.Unlock()
	}

	s.c.lastFrameMillis.Store(time.Now().UnixMilli())
	return s.c.frameSeq.Add(1)
}

// recordWatch records the watch that req has set, if any, given the code of its response. The link
// calls it before reading the next frame, which may be the watch's event.
func (s *session) recordWatch(req *clientRequest, code model.Code) {
	if !req.watch {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case req.op == opExists && code == model.CodeNoNode:
		s.watches.exist[req.path] = true
	case code != model.CodeOK:
		// Any other error means that the server set no watch.
	case req.op == opGetChildren2:
		s.watches.child[req.path] = true
	default:
		s.watches.data[req.path] = true
	}
}

// consumeWatch removes the one-shot watches that ev triggers. It returns false if no watch was
// waiting for ev, for example because an earlier connection has already delivered it.
func (s *session) consumeWatch(ev watchEvent) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return ev.kind != 0 && s.watches.fire(ev)
}

// onClientEvent passes znode events to the Conn. go-zookeeper calls it on the goroutine that reads
// the socket, before the next frame is read.
func (s *session) onClientEvent(ev zk.Event) {
	isZnodeEvent := ev.Type >= zk.EventNodeCreated && ev.Type <= zk.EventNodeChildrenChanged
	if !isZnodeEvent {
		return
	}
	path, inChroot := znode.StripChroot(s.c.address.Chroot, ev.Path)
	if !inChroot {
		return
	}
	s.c.watchFired(path, model.WatchKind(ev.Type), s.c.frameSeq.Load(), s.zxid())
}

// claimRequest returns the request being submitted if an outgoing frame from go-zookeeper belongs
// to it, and nil otherwise. A request can be claimed only once.
func (s *session) claimRequest(op int32, body []byte) *clientRequest {
	req := s.submitting.Load()
	if req == nil || !req.matches(op, body) {
		return nil
	}
	s.submitting.Store(nil)
	return req
}

// submit passes req to go-zookeeper and waits until it has been sent or has failed. As a result,
// requests are sent in the order of submission, and at most one waits inside go-zookeeper while
// there is no connection.
func (s *session) submit(req *clientRequest) {
	s.submitMu.Lock()
	defer s.submitMu.Unlock()

	s.submitting.Store(req)
	go req.run(s.client)
	select {
	case <-req.sent:
	case <-req.done:
	}
	s.submitting.Store(nil)
}

// submitInWindow is like submit, but first waits until fewer than Options.Window requests are in flight.
func (s *session) submitInWindow(req *clientRequest) {
	s.c.windowSlots <- struct{}{}
	s.submit(req)
	go func() {
		<-req.done
		<-s.c.windowSlots
	}()
}
