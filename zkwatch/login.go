package zkwatch

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"kstate/model"
)

// SASL is the interface for SASL authentication. ZooKeeper authenticates connections rather than
// sessions, so every new connection logs in again.
type SASL interface {
	// Begin prepares a login to host. It is called before connecting, so it may contact a KDC.
	// If it fails and Options.SASLOptional is set, it is retried in the background.
	Begin(ctx context.Context, host string) (SASLExchange, error)
	// String describes the identity and where it is configured. It must not reveal any secrets.
	String() string
}

// A SASLExchange is the client side of a single SASL login.
type SASLExchange interface {
	// Next returns the response to the server's latest challenge. On the first call, challenge is
	// nil. If done is true, there is nothing left to send.
	Next(challenge []byte) (response []byte, done bool, err error)
	// Refused returns the most likely reason why the server rejected the last response. ZooKeeper
	// itself gives no reason.
	Refused() string
}

const (
	// codeSASLRequired is the answer to a client without a login, if the server has
	// sessionRequireClientSASLAuth. ZooKeeper: SESSIONCLOSEDREQUIRESASLAUTH.
	codeSASLRequired model.Code = -124
	// minSilentRefusals is how often a server must close the connection during a login to count as
	// refusing it. ZooKeeper 3.5 does only that, which looks like a network failure.
	minSilentRefusals = 3
	// anonymousPeriod is for how long connections leave out an optional login that was refused.
	anonymousPeriod = time.Minute
	// loginRetryPause is how often an anonymous connection checks whether it can log in.
	loginRetryPause = 5 * time.Second
)

var (
	errNoSASL        = errors.New("the server ignores the login: it has no SASL, or it lets clients in whose login has failed")
	errSilentRefusal = errors.New("the server closed the connection")
	errSlowLogin     = errors.New("it takes too long") // the next attempt may find the ticket there
	errInterrupted   = errors.New("the connection broke")
)

// refusals tracks the login failures since the last successful login.
type loginFailures struct {
	mu        sync.Mutex
	count     int
	giveUpErr error // the last refusal of an optional login, once every server has had its turn
	gaveUpAt  time.Time
}

// add counts a failure, and returns how many there have been.
func (r *loginFailures) add() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.count++
	return r.count
}

// giveUp leaves the login out for anonymousPeriod.
func (r *loginFailures) giveUp(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.giveUpErr, r.gaveUpAt = err, time.Now()
}

func (r *loginFailures) clear() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.count, r.giveUpErr = 0, nil
}

// skipReason is why the login is left out at present, or nil.
func (r *loginFailures) skipReason() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.gaveUpAt) > anonymousPeriod {
		return nil
	}
	return r.giveUpErr
}

// Identity describes the credentials that the connection uses for SASL, digest and TLS client
// authentication. It returns "" if the connection is unauthenticated.
func (c *Conn) Identity() string {
	var all []string
	if c.opt.SASL != nil && c.State().Anonymous == nil {
		all = append(all, c.opt.SASL.String())
	}
	if user, _, ok := strings.Cut(c.opt.Digest, ":"); ok {
		all = append(all, "digest:"+user)
	}
	if certificate := c.opt.certificateName(); certificate != "" {
		all = append(all, certificate)
	}
	return strings.Join(all, " and ")
}

func (o *Options) certificateName() string {
	if o.TLS == nil || len(o.TLS.Certificates) == 0 {
		return ""
	}
	return cmp.Or(o.TLSIdentity, "a client certificate")
}

// A LoginError reports a failed SASL login.
type LoginError struct {
	server, identity string
	cause            error
}

// Error returns a message with the server, the identity and the cause of the failure.
func (e *LoginError) Error() string {
	return fmt.Sprintf("cannot authenticate to ZooKeeper %s as %s: %v", e.server, e.identity, e.cause)
}

// Unwrap returns the underlying error.
func (e *LoginError) Unwrap() error { return e.cause }

func (c *Conn) loginError(server string, why error) error {
	return &LoginError{server, c.opt.SASL.String(), why}
}

// beginLogin returns neither an exchange nor an error if there is no SASL.
func (c *Conn) beginLogin(ctx context.Context, server string) (SASLExchange, error) {
	if c.opt.SASL == nil {
		return nil, nil
	}
	if err := c.loginFailures.skipReason(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, dialLimit(c.opt.SessionTimeout))
	defer cancel()
	host, _, _ := net.SplitHostPort(server) // ParseServers has checked it
	x, err := c.opt.SASL.Begin(ctx, host)
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("%w: %w", errSlowLogin, err)
	}
	if err != nil {
		return nil, c.loginError(server, err)
	}
	return x, nil
}

// loginFailed counts a failure. One server with a wrong key must not keep kstate from the others.
func (s *session) loginFailed(err error, optional bool) {
	c := s.c
	c.route.mu.Lock()
	enough := c.route.serverCount(c.address)
	c.route.mu.Unlock()
	if errors.Is(err, errSilentRefusal) {
		enough = max(enough, minSilentRefusals)
	}
	switch {
	case errors.Is(err, errSlowLogin) || c.loginFailures.add() < enough:
		c.recordError(err)
	case optional:
		c.loginFailures.giveUp(err)
		c.recordError(err)
	default:
		c.failAuth(err)
	}
	// Each handshake keeps the session alive, and with it the znode of a controller that can't work.
	s.mu.Lock()
	stuck := s.wasConnected && s.link == nil && time.Since(s.lastUpAt) > s.grantedTimeout
	s.mu.Unlock()
	if stuck {
		s.end(err)
	}
}

// logIn runs before the preamble, with wmu held: a server that requires SASL closes the connection
// on any other request, even a ping. It returns false if the link is closed.
func (l *link) logIn() bool {
	if l.exchange == nil {
		return true
	}
	err := l.runSASLExchange(l.exchange, func(body func(*encoder), done func(response)) {
		if !l.sendLocked(opSASL, body, done) {
			done(response{lost: true})
		}
	})
	switch c := l.s.c; {
	case err == nil:
	case errors.Is(err, errNoSASL):
		l.loginErr = c.loginError(l.server, err)
	case errors.Is(err, errInterrupted):
		return false
	default:
		err = c.loginError(l.server, err)
		l.s.loginFailed(err, c.opt.SASLOptional)
		l.close(err)
		return false
	}
	return true
}

// logInLater gives an anonymous link its identity as soon as the login can begin, as after a kinit.
func (l *link) logInLater() {
	c := l.s.c
	for {
		if sleep(l.s.ctx, cmp.Or(c.opt.maxRetryPause, loginRetryPause)); l.isClosed() || l.s.hasEnded() {
			return
		}
		x, err := c.beginLogin(l.s.ctx, l.server)
		if err != nil {
			continue
		}
		if l.runSASLExchange(x, func(body func(*encoder), done func(response)) { l.send(opSASL, body, done) }) == nil {
			c.setState(func(st *State) {
				if !l.isClosed() {
					st.Anonymous = nil
				}
			})
		}
		return
	}
}

// runSASLExchange carries out an exchange. ZooKeeper: ZooKeeperServer.processSasl.
func (l *link) runSASLExchange(x SASLExchange, send func(body func(*encoder), done func(response))) error {
	var challenge []byte
	for round := 0; ; round++ {
		token, done, err := x.Next(challenge)
		if done || err != nil {
			return err
		}
		answers := make(chan response, 1)
		send(func(e *encoder) { e.bytes(token) }, func(a response) {
			a.body = bytes.Clone(a.body)
			answers <- a
		})
		a := <-answers
		d := decoder{b: a.body}
		switch challenge = d.buffer(); {
		case a.lost && l.closedByServer():
			return fmt.Errorf("%w: %s", errSilentRefusal, x.Refused())
		case a.lost:
			return errInterrupted
		case a.code != model.CodeOK:
			return errors.New("the server refuses it: " + x.Refused())
		case d.err != nil:
			return malformedResponseError(opSASL, d.err)
		case challenge == nil && round == 0:
			return errNoSASL
		}
	}
}

func (l *link) isClosed() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.closed
}

// awaitsLogin tells whether an xid is that of a login's request.
func (l *link) awaitsLogin(xid int32) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := l.pending[xid]
	return r != nil && r.op == opSASL
}

func (l *link) closedByServer() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, reset := errors.AsType[*os.SyscallError](l.err)
	return reset || errors.Is(l.err, io.EOF)
}

// loginStep is a request of the preamble that any server answers. With it, only the reading goroutine
// makes a link ready, and a server that wants a login has said so by then.
var loginProbeStep = preambleStep{op: opExists, done: func(response) {}, body: func(e *encoder) {
	e.str("/")
	e.bool(false)
}}

// ErrLoginRequired is wrapped by the error returned when a server rejects a client for not using
// SASL authentication.
var ErrLoginRequired = errors.New("requires SASL authentication")

// closeLoginRequired closes the link to a server that requires authentication.
func (l *link) closeLoginRequired() error {
	err := fmt.Errorf("ZooKeeper %s %w. Give the brokers' JAAS file, or another with a section Client, with --jaas", l.server, ErrLoginRequired)
	if l.loginErr != nil {
		err = fmt.Errorf("%w. The server requires authentication", l.loginErr)
	}
	l.close(err)
	l.s.loginFailed(err, false)
	return err
}

// certificateRefused explains an alert of TLS, by which a server says that it does not accept the
// client. It is nil for other errors.
func (s *session) certificateRefused(server string, err error) error {
	if e, ok := errors.AsType[*net.OpError](err); !ok || e.Op != "remote error" {
		return nil
	}
	if own := s.c.opt.certificateName(); own != "" {
		err = fmt.Errorf("ZooKeeper %s refuses TLS with %s (%w). It wants a certificate from an issuer in its trust store", server, own, err)
	} else {
		err = fmt.Errorf("ZooKeeper %s refuses TLS without a client certificate (%w). Give the brokers' with --properties, or another with --zk-tls-config-file or --zookeeper-tls-cert", server, err)
	}
	s.loginFailed(err, false)
	return err
}
