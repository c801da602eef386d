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

// Phase is the state of a Conn's session.
type Phase uint8

// Connecting: there has been no session yet. Connected: the server answers. Disconnected:
// the connection is lost, but the session may still be alive. Expired: the session has
// ended, and there is no new one yet. AuthFailed: the server refused the credentials.
// Closed: Close was called.
const (
	Connecting Phase = iota
	Connected
	Disconnected
	Expired
	AuthFailed
	Closed
)

var phaseNames = [...]string{"connecting", "connected", "disconnected", "expired", "auth failed", "closed"}

// String is the phase in one or two words.
func (p Phase) String() string { return phaseNames[p] }

// State is the phase of a Conn, with details for the operator.
type State struct {
	Phase     Phase
	Since     time.Time
	Server    string        // host:port of the server that was tried last
	SessionID int64         // 0 if there is none
	Timeout   time.Duration // as granted by the server
	MultiRead bool          // the server has multiRead and addWatch (ZooKeeper 3.6)
	Err       error         // why it is not connected, or why it last was not
	Anonymous error         // why the connection is without the login of Options.SASL
}

// Conn is a connection to a ZooKeeper ensemble. It has one session at a time, and opens a
// new one when that ends. Its methods may be called from any goroutine, but not from the
// callbacks in Options.
type Conn struct {
	opt       Options
	address   Address
	route     route
	abilities abilities
	refusals  refusals
	pace      pace
	seq       atomic.Uint64 // counts the frames of all sessions, to tell what came first
	heard     atomic.Int64  // when the last frame was read, ms since 1970
	readLost  atomic.Int64  // when a multiRead was last lost with its connection, ms since 1970
	ensemble  atomic.Pointer[model.Ensemble]
	window    chan struct{} // has a token for each request in flight

	mu      sync.Mutex
	sess    *session
	renewed bool // sess is not the first session
	held    bool // sess has ended, and the next one waits for Proceed
	closed  bool
	state   State
	outage  time.Time // when the last useful link broke
	mirrors []*Mirror
	gaveUp  error     // see GaveUp
	askedAt time.Time // see Ensemble

	states *inbox[State]
	failed chan error // gets the error if the credentials or the cluster are refused
	done   chan struct{}
}

// Dial opens a session. It fails if the options are wrong, the server refuses the
// credentials, or no server answers a request before ctx ends. The error then names the last
// server that was tried, and its answer. If ctx has no deadline, Dial gives up after the
// session timeout. It does so sooner if the servers say that they have no quorum.
func Dial(ctx context.Context, opt Options) (*Conn, error) {
	address, err := opt.check()
	if err != nil {
		return nil, err
	}
	c := &Conn{opt: opt, address: address, window: make(chan struct{}, opt.Window), states: newInbox[State](),
		failed: make(chan error, 1), done: make(chan struct{})}
	c.abilities = abilities{able: map[string]bool{}, silent: map[string]int{}}
	c.route.names = map[string]*rotation{}
	c.pace.perSecond = opt.ReadRate
	c.state = State{Phase: Connecting, Since: time.Now()}
	go c.tellStates()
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
		l := s.ready(wait)
		if l != nil && !c.answers(wait, l) {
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
	case err := <-c.failed:
		return err
	case l := <-up:
		if l != nil {
			return nil
		}
	}
	if c.ensemble.Load().LacksQuorum() {
		return c.noQuorum()
	}
	st, took := c.State(), time.Since(began).Round(10*time.Millisecond)
	if st.Err == nil {
		return fmt.Errorf("ZooKeeper %s has not answered within %v (%w)", c.address, took, ctx.Err())
	}
	if len(c.address.Servers) > 1 {
		return fmt.Errorf("no connection to %s within %v; the last error: %w", c.address, took, cmp.Or(c.route.lastClose(), st.Err))
	}
	return fmt.Errorf("%w; gave up after %v", st.Err, took)
}

// answers reports whether the server answers requests, and doesn't only open sessions. If it
// has multiRead, it has already answered one.
func (c *Conn) answers(ctx context.Context, l *link) bool {
	if l.multiRead {
		return true
	}
	err := c.crawl(ctx, crawling{first: []read{{path: "/"}}, land: func(read, *value) []read { return nil }})
	_, answered := errors.AsType[*PathError](err)
	return err == nil || answered
}

func (c *Conn) session() *session {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sess
}

// Proceed lets the Conn open a new session after a SessionExpired input. From then on,
// calls wait for the new session instead of failing. At other times it does nothing.
func (c *Conn) Proceed() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.held || c.closed {
		return
	}
	s, err := newSession(c)
	if err != nil {
		c.opt.logf("%v", err)
		return
	}
	c.held, c.renewed, c.sess = false, true, s
}

// EndSession closes the session, so that the server deletes its ephemeral znodes. For the
// caller it looks as if the session had expired: calls in flight fail with SESSIONEXPIRED,
// and a SessionExpired input follows. It returns an error if there is no connected session.
func (c *Conn) EndSession() error {
	s := c.session()
	st := c.State()
	if s.isOver() || st.Phase != Connected {
		return fmt.Errorf("ZooKeeper %s: there is no session to end: %s", c.address, st.Phase)
	}
	<-s.made
	s.client.Close() // waits up to a second for the server
	s.end(fmt.Errorf("ZooKeeper session 0x%x was ended on request", st.SessionID))
	return nil
}

// State is the current state of the connection.
func (c *Conn) State() State {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state
}

// GaveUp is why a call has ended the session, because nothing was answered, or nil.
func (c *Conn) GaveUp() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.gaveUp
}

// Heard is when the last frame came from the server, in ms since 1970, or 0. Because of the
// pings, this is at most a third of the session timeout ago if the connection works.
func (c *Conn) Heard() int64 { return c.heard.Load() }

// Zxid is the newest transaction that an answer in this session has mentioned.
func (c *Conn) Zxid() int64 { return c.session().zxid() }

// Address is the parsed address of the ensemble.
func (c *Conn) Address() Address { return c.address }

// Gate is the gate that decides on the writes of this connection.
func (c *Conn) Gate() *Gate { return c.opt.Gate }

// Close ends the session, the mirror, and all calls that are waiting.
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
	c.states.close()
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
	c.states.post(c.state)
}

func (c *Conn) tellStates() {
	for {
		list, open := c.states.wait(context.Background())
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

func (c *Conn) noteServer(server string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.state.Server = server
}

// noteError remembers the last error, for State and for Dial.
func (c *Conn) noteError(err error) {
	c.setState(func(st *State) { st.Err = err })
}

func (c *Conn) authRefused(err error) {
	c.setState(func(st *State) { st.Phase, st.Err = AuthFailed, err })
	select {
	case c.failed <- err:
	default:
	}
}

// linkUp handles a link that has become ready. Nobody can use the link before it returns.
func (c *Conn) linkUp(s *session, l *link, first bool) {
	s.mu.Lock()
	id, granted := s.id, s.granted
	s.mu.Unlock()
	c.setState(func(st *State) {
		*st = State{Phase: Connected, Since: st.Since, Server: l.server, SessionID: id, Timeout: granted, MultiRead: l.multiRead, Err: st.Err, Anonymous: l.anonymous}
	})
	if l.anonymous == nil {
		c.refusals.clear()
	} else if c.opt.OnAnonymous != nil {
		c.opt.OnAnonymous(l.anonymous)
	}
	if l.anonymous != nil && l.exchange == nil && c.refusals.recent() == nil { // another refusal would close the link
		go l.logInLater()
	}
	c.mu.Lock()
	renewed := first && c.renewed
	c.mu.Unlock()
	if renewed && c.opt.OnInput != nil {
		c.opt.OnInput(&model.SessionRenewed{Session: id})
	}
}

func (c *Conn) tellMirrors(n mirrorMessage) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range c.mirrors {
		m.box.post(n)
	}
}

// linkDown handles a link that broke. was tells whether it had been ready. A useless link
// doesn't end the outage before it, unless it has lasted: then there was nothing to ask.
func (c *Conn) linkDown(was, useless bool, err error) {
	c.mu.Lock()
	closed := c.closed
	lasted := time.Since(c.state.Since) > 2*c.state.Timeout
	if was && (!useless || lasted || c.outage.IsZero()) {
		c.outage = time.Now()
	}
	since := c.outage
	c.mu.Unlock()
	if closed {
		return
	}
	if !was {
		c.noteError(err)
		return
	}
	c.setState(func(st *State) { st.Phase, st.Since, st.Err = Disconnected, since, err })
	c.tellMirrors(mirrorMessage{down: err})
}

// sessionEnded reports the end of a session. With OnInput set, the next one waits for
// Proceed.
func (c *Conn) sessionEnded(s *session, err error) {
	c.mu.Lock()
	if c.closed || c.sess != s {
		c.mu.Unlock()
		return
	}
	c.held = true
	c.mu.Unlock()
	c.setState(func(st *State) { st.Phase, st.SessionID, st.Err = Expired, 0, err })
	c.tellMirrors(mirrorMessage{down: err})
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
	c.tellMirrors(mirrorMessage{path: path, kind: kind, seq: seq, zxid: zxid})
}
