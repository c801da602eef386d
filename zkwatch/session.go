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
	c      *Conn
	client *zk.Conn
	made   chan struct{} // client is set
	ended  chan struct{} // go-zookeeper's goroutines have ended
	ctx    context.Context
	cancel context.CancelFunc // stops dialling and waiting

	turn      sync.Mutex // held while a request is passed to go-zookeeper, to keep the order
	announced atomic.Pointer[flight]

	mu        sync.Mutex
	changed   chan struct{} // closed and replaced when link or over changes
	link      *link         // the one that is ready, or nil
	socket    *link         // the last one that was dialled, ready or not
	over      bool          // the session has ended
	id        int64
	granted   time.Duration
	upAt      time.Time          // when a link was last ready
	rejected  int                // handshakes in a row that the server didn't answer
	unwanted  int                // those of them that count towards giving the session up
	stranger  *WrongClusterError // see checkForeignCluster
	lastZxid  int64
	watches   watchTable
	firstLink bool // a link has been ready before
}

// errOver is the error for a client that tries to connect after its session has ended.
var errOver = errors.New("the ZooKeeper session is over")

// newSession starts a client, which looks for a server in the background.
func newSession(c *Conn) (*session, error) {
	s := &session{c: c, made: make(chan struct{}), ended: make(chan struct{}), changed: make(chan struct{}), upAt: time.Now(), watches: newWatchTable()}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	client, events, err := zk.Connect(slices.Clone(c.address.Servers), c.opt.SessionTimeout,
		zk.WithDialer(s.dial), zk.WithHostProvider(&hosts{s: s}), zk.WithEventCallback(s.clientEvent),
		zk.WithLogger(clientLog{c}), zk.WithLogInfo(false), zk.WithMaxConnBufferSize(maxRequest+64<<10))
	if err != nil {
		s.cancel()
		return nil, fmt.Errorf("ZooKeeper %s: %w", c.address, err)
	}
	s.client = client
	close(s.made)
	go func() {
		// We use the callback for events, because this channel drops them when it is full.
		// It only tells us when the client has ended.
		for range events {
		}
		close(s.ended)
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
	if s.isOver() {
		return nil, errOver
	}
	try := s.c.nextAttempt(address)
	s.c.noteServer(try.server)
	if try.exchange, try.anonymous = s.c.beginLogin(s.ctx, try.server); try.anonymous != nil && !s.c.opt.SASLOptional {
		s.loginFailed(try.anonymous, false)
		return nil, try.anonymous
	}
	conn, err := s.c.dialSocket(s.ctx, network, &try)
	if err != nil {
		if refused := s.certificateRefused(try.server, err); refused != nil {
			return nil, refused
		}
		err = fmt.Errorf("cannot connect to ZooKeeper %s: %w", try.server, err)
		if s.c.State().Phase != AuthFailed { // a server that is down must not hide why the others refuse
			s.c.noteError(err)
		}
		return nil, err
	}
	l := newLink(s, conn, try)
	s.mu.Lock()
	s.socket = l
	over := s.over
	s.mu.Unlock()
	if over {
		l.Close()
		return nil, errOver
	}
	return l, nil
}

// mayGreet checks a connect request of go-zookeeper. Only the first one may ask for a new
// session.
func (s *session) mayGreet(body []byte) error {
	d := decoder{b: body}
	d.int32() // protocol version
	d.int64() // last zxid seen
	d.int32() // timeout
	asked := d.int64()
	s.mu.Lock()
	defer s.mu.Unlock()
	if d.err != nil || s.over || asked != s.id {
		return errOver
	}
	return nil
}

// shook handles the server's answer to the handshake.
func (s *session) shook(h handshake) error {
	s.mu.Lock()
	known := s.id
	s.rejected, s.unwanted, s.stranger = 0, 0, nil
	if h.session != 0 && (known == 0 || h.session == known) {
		s.id = h.session
		s.granted = time.Duration(h.timeoutMillis) * time.Millisecond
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

// turnedAway counts handshakes without an answer. If a server is behind what the client has
// already seen, it closes the connection every time. go-zookeeper would try again forever,
// and so would the Java client. We give up the session after twice its timeout.
//
// A server without a quorum does the same, but the session is still there when the quorum returns.
// One that was given up would then hold /controller until it expires. So a controller counts only
// the refusals of a server that says it is serving.
func (s *session) turnedAway(server string, err error) {
	s.mu.Lock()
	s.rejected++
	overdue := s.id != 0 && time.Since(s.upAt) > 2*s.granted
	n, resumes := s.rejected, s.id != 0
	s.mu.Unlock()
	s.c.noteError(err)
	if resumes && s.c.opt.ClusterID != "" && bits.OnesCount(uint(n)) == 1 { // ever more rarely
		go s.checkForeignCluster(server)
	}
	counts := s.c.opt.Gate.mode != gateController || overdue && s.c.isServing(s.ctx, server)
	s.mu.Lock()
	if counts {
		s.unwanted++
	}
	stuck := overdue && s.unwanted >= minRejections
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
	if !s.finish() {
		return
	}
	s.c.opt.logf("%v", err)
	go func() {
		<-s.made
		s.client.Close()
	}()
	s.c.sessionEnded(s, err)
}

// close closes the session and waits for go-zookeeper's goroutines.
func (s *session) close() {
	<-s.made
	s.mu.Lock()
	up := s.link != nil
	s.mu.Unlock()
	if !up {
		s.cancel() // there is no server to tell
	}
	s.client.Close() // waits up to a second for the answer
	s.finish()
	<-s.ended
}

// finish marks the session as ended and cuts its connection. It returns false if the session
// had ended before.
func (s *session) finish() bool {
	s.mu.Lock()
	if s.over {
		s.mu.Unlock()
		return false
	}
	s.over, s.link = true, nil
	l := s.socket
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

func (s *session) isOver() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.over
}

func (s *session) zxid() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastZxid
}

// ready waits for a usable link. It returns nil if the session ends, or ctx does.
func (s *session) ready(ctx context.Context) *link {
	for {
		s.mu.Lock()
		l, over, changed := s.link, s.over, s.changed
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
	if s.over {
		s.mu.Unlock()
		return
	}
	first := !s.firstLink
	s.firstLink, s.upAt = true, time.Now()
	s.mu.Unlock()
	s.c.linkUp(s, l, first) // before anybody can get a result from the link
	s.mu.Lock()
	if !s.over {
		s.link = l
	}
	up := s.link == l
	s.notifyLocked()
	s.mu.Unlock()
	if up {
		s.c.tellMirrors(mirrorMessage{up: l})
	}
}

// linkDown handles a broken link. useless means that it has answered no request, although
// there were some.
func (s *session) linkDown(l *link, useless bool, err error) {
	s.mu.Lock()
	was := s.link == l
	if was {
		s.link = nil
		s.upAt = time.Now()
		s.notifyLocked()
	}
	over := s.over
	s.mu.Unlock()
	if err == nil {
		err = fmt.Errorf("ZooKeeper %s: connection closed", l.server)
	}
	if !over {
		s.c.linkDown(was, useless, err)
	}
}

// A step is one of the setup requests (the preamble) that are sent on each new connection to a server.
type step struct {
	op   int32
	body func(*encoder)
	done func(answer)
}

// watchChunk is the size of the paths in one setWatches, as in the Java client. A server
// refuses frames of more than 1 MiB.
const watchChunk = 128 << 10

// preamble is the first thing to send on a new link: the credentials, the watches to
// re-arm, and a test for multiRead if we don't know the server yet. If something has
// changed in the meantime, the server answers the watches with events.
func (s *session) preamble(l *link) []step {
	var steps []step
	if s.c.opt.SASL != nil {
		steps = append(steps, loginStep)
	}
	if digest := s.c.opt.Digest; digest != "" {
		steps = append(steps, step{op: opAuth, body: func(e *encoder) {
			e.int32(0)
			e.str("digest")
			e.bytes([]byte(digest))
		}, done: func(a answer) {
			if !a.lost && a.code != model.CodeOK {
				err := fmt.Errorf("ZooKeeper %s refuses the digest login: %s", l.server, a.code)
				s.c.authRefused(err)
				l.close(err)
			}
		}})
	}
	if s.c.opt.ClusterID != "" {
		steps = append(steps, s.clusterIDStep(l))
	}
	s.mu.Lock()
	zxid, chunks := s.lastZxid, s.watches.chunks(watchChunk)
	s.mu.Unlock()
	for _, w := range chunks {
		steps = append(steps, step{op: opSetWatches, body: func(e *encoder) {
			e.int64(zxid)
			e.strs(w.data)
			e.strs(w.exist)
			e.strs(w.child)
		}, done: func(a answer) {
			if !a.lost && a.code != model.CodeOK {
				l.close(fmt.Errorf("ZooKeeper %s refuses to restore the watches: %s", l.server, a.code))
			}
		}})
	}
	able, known := s.c.abilities.of(l.server)
	l.multiRead = able
	if !known {
		steps = append(steps, step{op: opMultiRead, body: func(e *encoder) {
			e.multiHeader(opGetData, false)
			e.str("/")
			e.bool(false)
			e.multiHeader(opError, true)
		}, done: func(a answer) {
			if err := decodeMultiRead(a, make([]read, 1), make([]value, 1)); err != nil {
				l.broken(err)
				return
			}
			l.multiRead = s.c.abilities.learn(l.server, a)
		}})
	}
	return steps
}

// frameCame counts a frame and updates the newest zxid. Events and pings don't count for
// the zxid, because the answers that show their changes may still be on the way.
func (s *session) frameCame(h replyHeader) uint64 {
	if h.xid != xidEvent && h.xid != xidPing {
		s.mu.Lock()
		s.lastZxid = max(s.lastZxid, h.zxid)
		s.mu.Unlock()
	}
	s.c.heard.Store(time.Now().UnixMilli())
	return s.c.seq.Add(1)
}

// answered notes the watch that a read has armed, before the next frame is read.
func (s *session) answered(f *flight, code model.Code) {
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

// eventCame removes the watch that has fired. It returns false if there is none, for
// example because an earlier connection has already delivered the event.
func (s *session) eventCame(ev event) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return ev.kind != 0 && s.watches.fire(ev)
}

// clientEvent is called by go-zookeeper for each event, on the reading goroutine, before
// the next frame is read.
func (s *session) clientEvent(ev zk.Event) {
	if ev.Type < zk.EventNodeCreated || ev.Type > zk.EventNodeChildrenChanged {
		return
	}
	path, ok := model.StripChroot(s.c.address.Chroot, ev.Path)
	if !ok {
		return
	}
	s.c.watchFired(path, model.WatchKind(ev.Type), s.c.seq.Load(), s.zxid())
}

// announcedFor finds the flight that belongs to a frame of go-zookeeper, or nil.
func (s *session) announcedFor(op int32, body []byte) *flight {
	f := s.announced.Load()
	if f == nil || !f.matches(op, body) {
		return nil
	}
	s.announced.Store(nil)
	return f
}

// launch gives a flight to go-zookeeper and waits until it is sent, or has failed. So
// requests are sent in the order of the launches, and while there is no connection, at most
// one waits inside go-zookeeper.
func (s *session) launch(f *flight) {
	s.turn.Lock()
	defer s.turn.Unlock()
	s.announced.Store(f)
	go f.fly(s.client)
	select {
	case <-f.sent:
	case <-f.done:
	}
	s.announced.Store(nil)
}

// launchInWindow is launch, but it first waits until fewer requests than the window allows
// are in flight.
func (s *session) launchInWindow(f *flight) {
	s.c.window <- struct{}{}
	s.launch(f)
	go func() {
		<-f.done
		<-s.c.window
	}()
}
