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
)

// A session is a single ZooKeeper session. Each session has its own go-zookeeper client, because a
// reused client would send the old session's queued requests in the new one.
type session struct {
	c          *Conn
	client     *zk.Conn
	clientSet  chan struct{} // client is set
	clientDone chan struct{} // go-zookeeper's goroutines have ended
	ctx        context.Context
	cancel     context.CancelFunc // stops dialling and waiting

	submitMu   sync.Mutex // held while a request is passed to go-zookeeper, to keep the order
	submitting atomic.Pointer[clientRequest]

	mu                sync.Mutex
	changed           chan struct{} // closed and replaced when link or over changes
	link              *link         // the one that is ready, or nil
	lastDialed        *link         // the last one that was dialled, ready or not
	ended             bool          // the session has ended
	id                int64
	grantedTimeout    time.Duration
	lastUpAt          time.Time          // when a link was last ready
	rejections        int                // handshakes in a row that the server didn't answer
	countedRejections int                // those of them that count towards giving the session up
	foreignCluster    *WrongClusterError // see checkForeignCluster
	lastZxid          int64
	watches           watchTable
	wasConnected      bool // a link has been ready before
}

// errOver is the error for a client that tries to connect after its session has ended.
var errSessionEnded = errors.New("the ZooKeeper session is over")

// newSession starts a client, which looks for a server in the background.
func newSession(c *Conn) (*session, error) {
	s := &session{c: c, clientSet: make(chan struct{}), clientDone: make(chan struct{}), changed: make(chan struct{}), lastUpAt: time.Now(), watches: newWatchTable()}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	client, events, err := zk.Connect(slices.Clone(c.address.Servers), c.opt.SessionTimeout,
		zk.WithDialer(s.dial), zk.WithHostProvider(&hostProvider{s: s}), zk.WithEventCallback(s.onClientEvent),
		zk.WithLogger(clientLog{c}), zk.WithLogInfo(false), zk.WithMaxConnBufferSize(maxRequestBytes+64<<10))
	if err != nil {
		s.cancel()
		return nil, fmt.Errorf("ZooKeeper %s: %w", c.address, err)
	}
	s.client = client
	close(s.clientSet)
	go func() {
		// We use the callback for events, because this channel drops them when it is full.
		// It only tells us when the client has ended.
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
	if try.exchange, try.loginErr = s.c.beginLogin(s.ctx, try.server); try.loginErr != nil && !s.c.opt.SASLOptional {
		s.loginFailed(try.loginErr, false)
		return nil, try.loginErr
	}
	conn, err := s.c.dialSocket(s.ctx, network, &try)
	if err != nil {
		if refused := s.certificateRefused(try.server, err); refused != nil {
			return nil, refused
		}
		err = fmt.Errorf("cannot connect to ZooKeeper %s: %w", try.server, err)
		if s.c.State().Phase != AuthFailed { // a server that is down must not hide why the others refuse
			s.c.recordError(err)
		}
		return nil, err
	}
	l := newLink(s, conn, try)
	s.mu.Lock()
	s.lastDialed = l
	over := s.ended
	s.mu.Unlock()
	if over {
		l.Close()
		return nil, errSessionEnded
	}
	return l, nil
}

// checkConnectRequest checks a connect request of go-zookeeper. Only the first one may ask for a new
// session.
func (s *session) checkConnectRequest(body []byte) error {
	d := decoder{b: body}
	d.int32() // protocol version
	d.int64() // last zxid seen
	d.int32() // timeout
	asked := d.int64()
	s.mu.Lock()
	defer s.mu.Unlock()
	if d.err != nil || s.ended || asked != s.id {
		return errSessionEnded
	}
	return nil
}

// recordHandshake handles the server's answer to the handshake.
func (s *session) recordHandshake(h handshake) error {
	s.mu.Lock()
	known := s.id
	s.rejections, s.countedRejections, s.foreignCluster = 0, 0, nil
	if h.session != 0 && (known == 0 || h.session == known) {
		s.id = h.session
		s.grantedTimeout = time.Duration(h.timeoutMillis) * time.Millisecond
		s.mu.Unlock()
		return nil
	}
	s.mu.Unlock()
	switch {
	case known == 0:
		return errors.New("the server refuses to open a session")
	case h.session != 0:
		return fmt.Errorf("kstate asked for session 0x%[2]x, but the server opened 0x%[1]x", h.session, known)
	}
	s.end(fmt.Errorf("ZooKeeper session 0x%x has expired", known))
	return nil
}

// handshakeRejected counts handshakes without an answer. If a server is behind what the client has
// already seen, it closes the connection every time. go-zookeeper would try again forever,
// and so would the Java client. We give up the session after twice its timeout.
//
// A server without a quorum does the same, but the session is still there when the quorum returns.
// One that was given up would then hold /controller until it expires. So a controller counts only
// the refusals of a server that says it is serving.
func (s *session) handshakeRejected(server string, err error) {
	s.mu.Lock()
	s.rejections++
	overdue := s.id != 0 && time.Since(s.lastUpAt) > 2*s.grantedTimeout
	n, resumes := s.rejections, s.id != 0
	s.mu.Unlock()
	s.c.recordError(err)
	if resumes && s.c.opt.ClusterID != "" && bits.OnesCount(uint(n)) == 1 { // ever more rarely
		go s.checkForeignCluster(server)
	}
	counts := s.c.opt.Gate.mode != gateController || overdue && s.c.isServing(s.ctx, server)
	s.mu.Lock()
	if counts {
		s.countedRejections++
	}
	stuck := overdue && s.countedRejections >= minRejections
	s.mu.Unlock()
	if stuck {
		s.end(fmt.Errorf("%w, %d times in a row: kstate opens a new session, because this server may have missed what the old one has seen", err, n))
	}
}

// minRejections makes sure that one failed handshake after a long outage doesn't end the
// session.
const minRejections = 3

// end marks the session as ended and wakes everybody who waits for it.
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

// close closes the session and waits for go-zookeeper's goroutines.
func (s *session) close() {
	<-s.clientSet
	s.mu.Lock()
	up := s.link != nil
	s.mu.Unlock()
	if !up {
		s.cancel() // there is no server to tell
	}
	s.client.Close() // waits up to a second for the answer
	s.markEnded()
	<-s.clientDone
}

// markEnded marks the session as ended and cuts its connection. It returns false if the session
// had ended before.
func (s *session) markEnded() bool {
	s.mu.Lock()
	if s.ended {
		s.mu.Unlock()
		return false
	}
	s.ended, s.link = true, nil
	l := s.lastDialed
	s.notifyLocked()
	s.mu.Unlock()
	s.cancel()
	if l != nil {
		l.Close()
	}
	return true
}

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

// awaitLink waits for a usable link. It returns nil if the session ends, or ctx does.
func (s *session) awaitLink(ctx context.Context) *link {
	for {
		s.mu.Lock()
		l, over, changed := s.link, s.ended, s.changed
		s.mu.Unlock()
		if over || l != nil {
			return l
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}

// linkUp makes a link usable. It runs on the link's reading goroutine.
func (s *session) linkUp(l *link) {
	s.mu.Lock()
	if s.ended {
		s.mu.Unlock()
		return
	}
	first := !s.wasConnected
	s.wasConnected, s.lastUpAt = true, time.Now()
	s.mu.Unlock()
	s.c.linkUp(s, l, first) // before anybody can get a result from the link
	s.mu.Lock()
	if !s.ended {
		s.link = l
	}
	up := s.link == l
	s.notifyLocked()
	s.mu.Unlock()
	if up {
		s.c.notifyMirrors(mirrorMessage{link: l})
	}
}

// linkDown handles a broken link. useless means that it has answered no request, although
// there were some.
func (s *session) linkDown(l *link, useless bool, err error) {
	s.mu.Lock()
	was := s.link == l
	if was {
		s.link = nil
		s.lastUpAt = time.Now()
		s.notifyLocked()
	}
	over := s.ended
	s.mu.Unlock()
	if err == nil {
		err = fmt.Errorf("ZooKeeper %s: connection closed", l.server)
	}
	if !over {
		s.c.linkDown(was, useless, err)
	}
}

// A step is one of the setup requests (the preamble) that are sent on each new connection to a server.
type preambleStep struct {
	op   int32
	body func(*encoder)
	done func(response)
}

// watchChunk is the size of the paths in one setWatches, as in the Java client. A server
// refuses frames of more than 1 MiB.
const watchChunkBytes = 128 << 10

// preamble is the first thing to send on a new link: the credentials, the watches to
// re-arm, and a test for multiRead if we don't know the server yet. If something has
// changed in the meantime, the server answers the watches with events.
func (s *session) preamble(l *link) []preambleStep {
	var steps []preambleStep
	if s.c.opt.SASL != nil {
		steps = append(steps, loginProbeStep)
	}
	if digest := s.c.opt.Digest; digest != "" {
		steps = append(steps, preambleStep{op: opAuth, body: func(e *encoder) {
			e.int32(0)
			e.str("digest")
			e.bytes([]byte(digest))
		}, done: func(a response) {
			if !a.lost && a.code != model.CodeOK {
				err := fmt.Errorf("ZooKeeper %s refuses the digest login: %s", l.server, a.code)
				s.c.failAuth(err)
				l.close(err)
			}
		}})
	}
	if s.c.opt.ClusterID != "" {
		steps = append(steps, s.clusterIDStep(l))
	}
	s.mu.Lock()
	zxid, chunks := s.lastZxid, s.watches.chunks(watchChunkBytes)
	s.mu.Unlock()
	for _, w := range chunks {
		steps = append(steps, preambleStep{op: opSetWatches, body: func(e *encoder) {
			e.int64(zxid)
			e.strs(w.data)
			e.strs(w.exist)
			e.strs(w.child)
		}, done: func(a response) {
			if !a.lost && a.code != model.CodeOK {
				l.close(fmt.Errorf("ZooKeeper %s refuses to restore the watches: %s", l.server, a.code))
			}
		}})
	}
	able, known := s.c.support.lookup(l.server)
	l.multiRead = able
	if !known {
		steps = append(steps, preambleStep{op: opMultiRead, body: func(e *encoder) {
			e.multiHeader(opGetData, false)
			e.str("/")
			e.bool(false)
			e.multiHeader(opError, true)
		}, done: func(a response) {
			if err := decodeMultiRead(a, make([]read, 1), make([]readResult, 1)); err != nil {
				l.closeMalformed(err)
				return
			}
			l.multiRead = s.c.support.learn(l.server, a)
		}})
	}
	return steps
}

// recordFrame counts a frame and updates the newest zxid. Events and pings don't count for
// the zxid, because the answers that show their changes may still be on the way.
func (s *session) recordFrame(h replyHeader) uint64 {
	if h.xid != xidEvent && h.xid != xidPing {
		s.mu.Lock()
		s.lastZxid = max(s.lastZxid, h.zxid)
		s.mu.Unlock()
	}
	s.c.lastFrameMillis.Store(time.Now().UnixMilli())
	return s.c.frameSeq.Add(1)
}

// recordWatch notes the watch that a read has armed, before the next frame is read.
func (s *session) recordWatch(f *clientRequest, code model.Code) {
	if !f.watch {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case f.op == opExists && code == model.CodeNoNode:
		s.watches.exist[f.path] = true
	case code != model.CodeOK:
	case f.op == opGetChildren2:
		s.watches.child[f.path] = true
	default:
		s.watches.data[f.path] = true
	}
}

// consumeWatch removes the watch that has fired. It returns false if there is none, for
// example because an earlier connection has already delivered the event.
func (s *session) consumeWatch(ev watchEvent) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return ev.kind != 0 && s.watches.fire(ev)
}

// onClientEvent is called by go-zookeeper for each event, on the reading goroutine, before
// the next frame is read.
func (s *session) onClientEvent(ev zk.Event) {
	if ev.Type < zk.EventNodeCreated || ev.Type > zk.EventNodeChildrenChanged {
		return
	}
	path, ok := model.StripChroot(s.c.address.Chroot, ev.Path)
	if !ok {
		return
	}
	s.c.watchFired(path, model.WatchKind(ev.Type), s.c.frameSeq.Load(), s.zxid())
}

// claimRequest finds the flight that belongs to a frame of go-zookeeper, or nil.
func (s *session) claimRequest(op int32, body []byte) *clientRequest {
	f := s.submitting.Load()
	if f == nil || !f.matches(op, body) {
		return nil
	}
	s.submitting.Store(nil)
	return f
}

// submit gives a flight to go-zookeeper and waits until it is sent, or has failed. So
// requests are sent in the order of the launches, and while there is no connection, at most
// one waits inside go-zookeeper.
func (s *session) submit(f *clientRequest) {
	s.submitMu.Lock()
	defer s.submitMu.Unlock()
	s.submitting.Store(f)
	go f.run(s.client)
	select {
	case <-f.sent:
	case <-f.done:
	}
	s.submitting.Store(nil)
}

// submitInWindow is launch, but it first waits until fewer requests than the window allows
// are in flight.
func (s *session) submitInWindow(f *clientRequest) {
	s.c.windowSlots <- struct{}{}
	s.submit(f)
	go func() {
		<-f.done
		<-s.c.windowSlots
	}()
}
