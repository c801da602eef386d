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
	opt                 Options
	address             Address
	route               route
	support             serverSupport
	loginFailures       loginFailures
	readLimiter         rateLimiter
	frameSeq            atomic.Uint64 // counts the frames of all sessions, to tell what came first
	lastFrameMillis     atomic.Int64  // when the last frame was read, ms since 1970
	multiReadLostMillis atomic.Int64  // when a multiRead was last lost with its connection, ms since 1970
	ensemble            atomic.Pointer[model.Ensemble]
	windowSlots         chan struct{} // has a token for each request in flight

	mu                sync.Mutex
	sess              *session
	renewed           bool // sess is not the first session
	awaitingProceed   bool // sess has ended, and the next one waits for Proceed
	closed            bool
	state             State
	outageStart       time.Time // when the last useful link broke
	mirrors           []*Mirror
	gaveUp            error     // see GaveUp
	ensembleQueriedAt time.Time // see Ensemble

	stateQueue *inbox[State]
	fatalErr   chan error // gets the error if the credentials or the cluster are refused
	done       chan struct{}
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
	c := &Conn{opt: opt, address: address, windowSlots: make(chan struct{}, opt.Window), stateQueue: newInbox[State](),
		fatalErr: make(chan error, 1), done: make(chan struct{})}
	c.support = serverSupport{multiRead: map[string]bool{}, lostProbes: map[string]int{}}
	c.route.rotations = map[string]*rotation{}
	c.readLimiter.perSecond = opt.ReadRate
	c.state = State{Phase: Connecting, Since: time.Now()}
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

func (c *Conn) awaitSession(ctx context.Context) error {
	if _, bounded := ctx.Deadline(); !bounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.opt.SessionTimeout)
		defer cancel()
	}
	began := time.Now()
	up := make(chan *link, 1)
	wait, cancel := context.WithCancel(ctx)
	defer cancel()
	s := c.session()
	go func() {
		l := s.awaitLink(wait)
		if l != nil && !c.answersRequests(wait, l) {
			l = nil
		}
		up <- l
	}()
	go func() {
		if c.awaitLostQuorum(wait) {
			cancel()
		}
	}()
	select {
	case err := <-c.fatalErr:
		return err
	case l := <-up:
		if l != nil {
			return nil
		}
	}
	if c.ensemble.Load().LacksQuorum() {
		return c.noQuorumError()
	}
	st, took := c.State(), time.Since(began).Round(10*time.Millisecond)
	if st.Err == nil {
		return fmt.Errorf("ZooKeeper %s has not answered within %v (%w)", c.address, took, ctx.Err())
	}
	if len(c.address.Servers) > 1 {
		return fmt.Errorf("no connection to %s within %v; the last error: %w", c.address, took, cmp.Or(c.route.lastRejection(), st.Err))
	}
	return fmt.Errorf("%w; gave up after %v", st.Err, took)
}

// answersRequests reports whether the server answers requests, and doesn't only open sessions. If it
// has multiRead, it has already answered one.
func (c *Conn) answersRequests(ctx context.Context, l *link) bool {
	if l.multiRead {
		return true
	}
	err := c.crawl(ctx, crawlSpec{initial: []read{{path: "/"}}, onResult: func(read, *readResult) []read { return nil }})
	_, answered := errors.AsType[*PathError](err)
	return err == nil || answered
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
	c.awaitingProceed, c.renewed, c.sess = false, true, s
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
	s, mirrors := c.sess, slices.Clone(c.mirrors)
	c.mu.Unlock()
	for _, m := range mirrors {
		m.Close()
	}
	s.close()
	c.setState(func(st *State) { st.Phase, st.SessionID = Closed, 0 })
	c.stateQueue.close()
	close(c.done)
}

// setState changes the state and queues it for OnState.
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

func (c *Conn) deliverStates() {
	for {
		list, open := c.stateQueue.wait(context.Background())
		for _, st := range list {
			if c.opt.OnState != nil {
				c.opt.OnState(st)
			}
		}
		if !open {
			return
		}
	}
}

func (c *Conn) recordServer(server string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.state.Server = server
}

// recordError remembers the last error, for State and for Dial.
func (c *Conn) recordError(err error) {
	c.setState(func(st *State) { st.Err = err })
}

func (c *Conn) failAuth(err error) {
	c.setState(func(st *State) { st.Phase, st.Err = AuthFailed, err })
	select {
	case c.fatalErr <- err:
	default:
	}
}

// linkUp handles a link that has become ready. Nobody can use the link before it returns.
func (c *Conn) linkUp(s *session, l *link, first bool) {
	s.mu.Lock()
	id, granted := s.id, s.grantedTimeout
	s.mu.Unlock()
	c.setState(func(st *State) {
		*st = State{Phase: Connected, Since: st.Since, Server: l.server, SessionID: id, Timeout: granted, MultiRead: l.multiRead, Err: st.Err, Anonymous: l.loginErr}
	})
	if l.loginErr == nil {
		c.loginFailures.clear()
	} else if c.opt.OnAnonymous != nil {
		c.opt.OnAnonymous(l.loginErr)
	}
	if l.loginErr != nil && l.exchange == nil && c.loginFailures.skipReason() == nil { // another refusal would close the link
		go l.logInLater()
	}
	c.mu.Lock()
	renewed := first && c.renewed
	c.mu.Unlock()
	if renewed && c.opt.OnInput != nil {
		c.opt.OnInput(&model.SessionRenewed{Session: id})
	}
}

func (c *Conn) notifyMirrors(n mirrorMessage) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range c.mirrors {
		m.inbox.post(n)
	}
}

// linkDown handles a link that broke. was tells whether it had been ready. A useless link
// doesn't end the outage before it, unless it has lasted: then there was nothing to ask.
func (c *Conn) linkDown(was, useless bool, err error) {
	c.mu.Lock()
	closed := c.closed
	lasted := time.Since(c.state.Since) > 2*c.state.Timeout
	if was && (!useless || lasted || c.outageStart.IsZero()) {
		c.outageStart = time.Now()
	}
	since := c.outageStart
	c.mu.Unlock()
	if closed {
		return
	}
	if !was {
		c.recordError(err)
		return
	}
	c.setState(func(st *State) { st.Phase, st.Since, st.Err = Disconnected, since, err })
	c.notifyMirrors(mirrorMessage{err: err})
}

// sessionEnded reports the end of a session. With OnInput set, the next one waits for
// Proceed.
func (c *Conn) sessionEnded(s *session, err error) {
	c.mu.Lock()
	if c.closed || c.sess != s {
		c.mu.Unlock()
		return
	}
	c.awaitingProceed = true
	c.mu.Unlock()
	c.setState(func(st *State) { st.Phase, st.SessionID, st.Err = Expired, 0, err })
	c.notifyMirrors(mirrorMessage{err: err})
	if c.opt.OnInput == nil {
		c.Proceed()
		return
	}
	c.opt.OnInput(&model.SessionExpired{})
}

// watchFired runs on the reading goroutine, so that the event comes before any later
// answer.
func (c *Conn) watchFired(path string, kind model.WatchKind, seq uint64, zxid int64) {
	if c.opt.OnInput != nil {
		c.opt.OnInput(&model.WatchFired{Path: path, Kind: kind})
		return
	}
	c.notifyMirrors(mirrorMessage{path: path, watchKind: kind, seq: seq, zxid: zxid})
}
