package zkwatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// A Phase is a stage in the life cycle of a Conn's session.
type Phase uint8

// The phases of a Conn:
//   - Connecting: no session has been established yet.
//   - Connected: the server is responding.
//   - Disconnected: the connection was lost, but the session may still be alive.
//   - Expired: the session has ended and has not been replaced yet.
//   - AuthFailed: the server rejected the credentials.
//   - Closed: Close has been called.
const (
	Connecting Phase = iota
	Connected
	Disconnected
	Expired
	AuthFailed
	Closed
)

var phaseNames = [...]string{"connecting", "connected", "disconnected", "expired", "auth failed", "closed"}

// String returns the phase's name, such as "connected" or "auth failed".
func (p Phase) String() string { return phaseNames[p] }

// A State describes a Conn's current phase and connection details, for display to the user.
type State struct {
	Phase     Phase
	Since     time.Time
	Server    string        // host:port of the most recently tried server
	SessionID int64         // 0 if there is no session
	Timeout   time.Duration // session timeout granted by the server
	MultiRead bool          // whether the server supports multiRead and addWatch (ZooKeeper 3.6 or later)
	Err       error         // most recent connection error, kept after reconnecting
	Anonymous error         // why the connection is not authenticated with Options.SASL, or nil
}

// A Conn is a connection to a ZooKeeper ensemble. It has one session at a time and opens a new
// session when the current one ends. Its methods are safe for concurrent use but must not be called
// from the callbacks in [Options].
type Conn struct {
	opt     Options
	address Address

	// What the Conn has learned about the servers. It outlives each session.
	route         route
	support       serverSupport
	loginFailures loginFailures
	ensemble      atomic.Pointer[model.Ensemble] // the servers' last known status

	// Limits on the load that the Conn puts on a server.
	readLimiter rateLimiter
	windowSlots chan struct{} // holds a token for each request in flight; see Options.Window

	frameSeq            atomic.Uint64 // numbers the incoming frames of all sessions, in order of arrival
	lastFrameMillis     atomic.Int64  // Unix time at which the last frame arrived
	multiReadLostMillis atomic.Int64  // Unix time at which a multiRead was last lost with its connection

	stateQueue *inbox[State] // states that have yet to be passed to OnState
	fatalErr   chan error    // makes Dial fail early if the credentials or the cluster ID are wrong
	done       chan struct{} // closed when Close has finished

	mu                sync.Mutex // guards the fields below
	sess              *session
	renewed           bool // sess is not the first session
	awaitingProceed   bool // sess has ended, and Proceed hasn't replaced it yet
	closed            bool
	state             State
	outageStart       time.Time // when the latest outage began; see linkDown
	mirrors           []*Mirror
	gaveUp            error     // the result of GaveUp
	ensembleQueriedAt time.Time // when Ensemble last started a refresh
}

// Dial connects to ZooKeeper and opens a session. It fails if the options are invalid or the server
// rejects the credentials. It also fails if no server has responded to a request by the time ctx is
// done, in which case the error describes the last failed attempt.
//
// If ctx has no deadline, Dial gives up after the session timeout. It gives up early if the servers
// report that they have no quorum.
func Dial(ctx context.Context, opt Options) (*Conn, error) {
	address, err := opt.normalize()
	if err != nil {
		return nil, err
	}

	c := &Conn{
		opt:         opt,
		address:     address,
		route:       route{rotations: map[string]*rotation{}},
		support:     serverSupport{multiRead: map[string]bool{}, lostProbes: map[string]int{}},
		readLimiter: rateLimiter{perSecond: opt.ReadRate},
		windowSlots: make(chan struct{}, opt.Window),
		stateQueue:  newInbox[State](),
		fatalErr:    make(chan error, 1),
		done:        make(chan struct{}),
		state:       State{Phase: Connecting, Since: time.Now()},
	}
	go c.deliverStates()

	c.mu.Lock()
	c.sess, err = newSession(c)
	c.mu.Unlock()
	if err != nil {
		close(c.done)
		return nil, err
	}

	if err := c.awaitSession(ctx); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// awaitSession waits until the first session is usable, or returns the reason why it isn't.
func (c *Conn) awaitSession(ctx context.Context) error {
	if _, hasDeadline := ctx.Deadline(); !hasDeadline {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.opt.SessionTimeout)
		defer cancel()
	}
	start := time.Now()

	// One goroutine waits for a server that responds. The other cuts the wait short if the
	// ensemble has no quorum.
	usable := make(chan bool, 1)
	waitCtx, stopWaiting := context.WithCancel(ctx)
	defer stopWaiting()
	s := c.session()
	go func() {
		l := s.awaitLink(waitCtx)
		usable <- l != nil && c.answersRequests(waitCtx, l)
	}()
	go func() {
		if c.awaitLostQuorum(waitCtx) {
			stopWaiting()
		}
	}()

	select {
	case err := <-c.fatalErr:
		return err
	case ok := <-usable:
		if ok {
			return nil
		}
		return c.dialError(ctx, start)
	}
}

// dialError explains why a Dial that began at start has found no usable server.
func (c *Conn) dialError(ctx context.Context, start time.Time) error {
	if c.ensemble.Load().LacksQuorum() {
		return c.noQuorumError()
	}

	lastErr := c.State().Err
	elapsed := time.Since(start).Round(10 * time.Millisecond)
	if lastErr == nil {
		return fmt.Errorf("ZooKeeper %s has not answered within %v (%w)", c.address, elapsed, ctx.Err())
	}
	if len(c.address.Servers) > 1 {
		lastErr = cmp.Or(c.route.lastRejection(), lastErr)
		return fmt.Errorf("no connection to %s within %v; the last error: %w", c.address, elapsed, lastErr)
	}
	return fmt.Errorf("%w; gave up after %v", lastErr, elapsed)
}

// answersRequests reports whether the server responds to requests. A broken server may grant
// sessions and do nothing else.
func (c *Conn) answersRequests(ctx context.Context, l *link) bool {
	if l.multiRead {
		return true // it has already responded to the request that tests for multiRead
	}

	err := c.crawl(ctx, crawlSpec{
		initial:  []read{{path: "/"}},
		onResult: func(read, *readResult) []read { return nil },
	})
	_, gotErrorCode := errors.AsType[*PathError](err)
	return err == nil || gotErrorCode
}

func (c *Conn) session() *session {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sess
}

// Proceed allows the Conn to open a new session after it has delivered a SessionExpired input. Subsequent
// calls wait for the new session instead of failing. Proceed does nothing at any other time.
func (c *Conn) Proceed() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.awaitingProceed || c.closed {
		return
	}

	s, err := newSession(c)
	if err != nil {
		c.opt.logf("%v", err)
		return
	}
	c.sess = s
	c.renewed = true
	c.awaitingProceed = false
}

// EndSession closes the current session, which makes the server delete its ephemeral znodes. To the
// caller, this looks like a session expiry: calls in flight fail with SESSIONEXPIRED, and a
// SessionExpired input follows. EndSession returns an error if the Conn is not connected.
func (c *Conn) EndSession() error {
	s := c.session()
	st := c.State()
	if s.hasEnded() || st.Phase != Connected {
		return fmt.Errorf("ZooKeeper %s: there is no session to end: %s", c.address, st.Phase)
	}

	<-s.clientSet
	s.client.Close() // waits up to a second for the server
	s.end(fmt.Errorf("ZooKeeper session 0x%x was ended on request", st.SessionID))
	return nil
}

// State returns the connection's current state.
func (c *Conn) State() State {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state
}

// GaveUp returns an error that explains why [Conn.Do] most recently ended a session because
// ZooKeeper had stopped responding. It returns nil if that has never happened.
func (c *Conn) GaveUp() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.gaveUp
}

// Heard returns the time at which the last frame arrived from the server, in Unix milliseconds, or
// 0 if none has. Because of pings, a healthy connection receives a frame at least once every third
// of the session timeout.
func (c *Conn) Heard() int64 { return c.lastFrameMillis.Load() }

// Zxid returns the highest transaction ID seen in a response during the current session.
func (c *Conn) Zxid() int64 { return c.session().zxid() }

// Address returns the ensemble's parsed address.
func (c *Conn) Address() Address { return c.address }

// joinChroot converts a path as Kafka sees it to the path on the server.
func (c *Conn) joinChroot(path string) string { return znode.JoinChroot(c.address.Chroot, path) }

// stripChroot is the inverse of joinChroot. It returns "" for a path outside the chroot.
func (c *Conn) stripChroot(fullPath string) string {
	path, _ := znode.StripChroot(c.address.Chroot, fullPath)
	return path
}

// Gate returns the gate that checks the connection's writes.
func (c *Conn) Gate() *Gate { return c.opt.Gate }

// Close closes the session, stops the mirror if there is one and unblocks all pending calls.
func (c *Conn) Close() {
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		<-c.done
		return
	}
	c.closed = true
	s := c.sess
	mirrors := slices.Clone(c.mirrors)
	c.mu.Unlock()

	for _, m := range mirrors {
		m.Close()
	}
	s.close()

	c.setState(func(st *State) {
		st.Phase = Closed
		st.SessionID = 0
	})
	c.stateQueue.close()
	close(c.done)
}

// setState applies change to the state and queues the result for OnState. If change alters the
// phase but not Since, setState sets Since to the current time.
func (c *Conn) setState(change func(*State)) {
	c.mu.Lock()
	defer c.mu.Unlock()

	old := c.state
	change(&c.state)
	if c.state.Phase != old.Phase && c.state.Since.Equal(old.Since) {
		c.state.Since = time.Now()
	}
	c.stateQueue.post(c.state)
}

// deliverStates passes the queued states to OnState until the Conn is closed.
func (c *Conn) deliverStates() {
	for {
		states, open := c.stateQueue.wait(context.Background())
		for _, st := range states {
			if c.opt.OnState != nil {
				c.opt.OnState(st)
			}
		}
		if !open {
			return
		}
	}
}

// recordServer sets State.Server without calling OnState.
func (c *Conn) recordServer(server string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.state.Server = server
}

// recordError sets State.Err, which Dial also reports if it gives up.
func (c *Conn) recordError(err error) {
	c.setState(func(st *State) { st.Err = err })
}

// failAuth enters the AuthFailed phase.
func (c *Conn) failAuth(err error) {
	c.setState(func(st *State) {
		st.Phase = AuthFailed
		st.Err = err
	})
	c.abortDial(err)
}

// abortDial makes Dial fail with err, if it is still waiting for a session.
func (c *Conn) abortDial(err error) {
	select {
	case c.fatalErr <- err:
	default:
	}
}

// linkUp enters the Connected phase when a link (a connection to one server) has become ready.
// Nobody can use the link before linkUp returns.
func (c *Conn) linkUp(s *session, l *link, firstOfSession bool) {
	s.mu.Lock()
	sessionID := s.id
	timeout := s.grantedTimeout
	s.mu.Unlock()

	c.setState(func(st *State) {
		st.Phase = Connected
		st.Server = l.server
		st.SessionID = sessionID
		st.Timeout = timeout
		st.MultiRead = l.multiRead
		st.Anonymous = l.loginErr
	})

	if l.loginErr == nil {
		c.loginFailures.clear()
	} else {
		if c.opt.OnAnonymous != nil {
			c.opt.OnAnonymous(l.loginErr)
		}
		// If the login couldn't even begin, keep trying in the background. Don't retry a login
		// that the servers have rejected, because another rejection would close the link.
		if l.exchange == nil && c.loginFailures.skipReason() == nil {
			go l.logInLater()
		}
	}

	c.mu.Lock()
	renewed := firstOfSession && c.renewed
	c.mu.Unlock()
	if renewed && c.opt.OnInput != nil {
		c.opt.OnInput(&model.SessionRenewed{Session: sessionID})
	}
}

func (c *Conn) notifyMirrors(msg mirrorMessage) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range c.mirrors {
		m.inbox.post(msg)
	}
}

// linkDown handles a link that has closed. If the link had been ready, the Conn enters the
// Disconnected phase. unresponsive means that the link was sent requests but served none of them.
func (c *Conn) linkDown(wasReady, unresponsive bool, err error) {
	c.mu.Lock()
	closed := c.closed
	// An unresponsive link continues the previous outage instead of starting a new one. The
	// exception is a link that lasted long, which must have been idle rather than broken.
	lastedLong := time.Since(c.state.Since) > 2*c.state.Timeout
	continuesOutage := unresponsive && !lastedLong && !c.outageStart.IsZero()
	if wasReady && !continuesOutage {
		c.outageStart = time.Now()
	}
	outageStart := c.outageStart
	c.mu.Unlock()

	if closed {
		return
	}
	if !wasReady {
		c.recordError(err)
		return
	}

	c.setState(func(st *State) {
		st.Phase = Disconnected
		st.Since = outageStart
		st.Err = err
	})
	c.notifyMirrors(mirrorMessage{kind: linkDownMessage, err: err})
}

// sessionEnded enters the Expired phase. If OnInput is set, the next session waits for Proceed.
// Otherwise it is opened at once.
func (c *Conn) sessionEnded(s *session, err error) {
	c.mu.Lock()
	if c.closed || c.sess != s {
		c.mu.Unlock()
		return
	}
	c.awaitingProceed = true
	c.mu.Unlock()

	c.setState(func(st *State) {
		st.Phase = Expired
		st.SessionID = 0
		st.Err = err
	})
	c.notifyMirrors(mirrorMessage{kind: linkDownMessage, err: err})

	if c.opt.OnInput == nil {
		c.Proceed()
		return
	}
	c.opt.OnInput(&model.SessionExpired{})
}

// watchFired passes a watch event to OnInput, or else to the mirror. It runs on the goroutine that
// reads the socket, so the event is delivered before any later response.
func (c *Conn) watchFired(path string, kind model.WatchKind, seq uint64, zxid int64) {
	if c.opt.OnInput != nil {
		c.opt.OnInput(&model.WatchFired{Path: path, Kind: kind})
		return
	}
	c.notifyMirrors(mirrorMessage{kind: watchMessage, path: path, watchKind: kind, seq: seq, zxid: zxid})
}
