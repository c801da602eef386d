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
	// User returns the name that the login claims: a user name, or a Kerberos principal with its
	// realm. It returns "" if that is unknown.
	User() string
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
	// codeSASLRequired is the response to a client that hasn't logged in, if the server has
	// sessionRequireClientSASLAuth. ZooKeeper: SESSIONCLOSEDREQUIRESASLAUTH.
	codeSASLRequired model.Code = -124
	// minSilentRefusals is how many times the connection must be closed during a login before that
	// counts as a rejection. ZooKeeper 3.5 rejects a login this way, which looks like a network failure.
	minSilentRefusals = 3
	// anonymousPeriod is how long new connections skip an optional login after it was rejected.
	anonymousPeriod = time.Minute
	// loginRetryPause is how often an anonymous connection checks whether it can log in.
	loginRetryPause = 5 * time.Second
)

// The causes of a failed login that get special treatment.
var (
	errNoSASL        = errors.New("the server ignores the login: it has no SASL, or it lets clients in whose login has failed")
	errSilentRefusal = errors.New("the server closed the connection")
	errSlowLogin     = errors.New("it takes too long")
	errInterrupted   = errors.New("the connection broke")
)

// loginFailures tracks the login failures since the last successful login.
type loginFailures struct {
	mu    sync.Mutex
	count int

	// These are set when an optional login has failed often enough to be skipped for a while.
	giveUpErr error
	gaveUpAt  time.Time
}

// add counts a failure and returns the new total.
func (f *loginFailures) add() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.count++
	return f.count
}

// giveUp makes new connections skip the login for anonymousPeriod.
func (f *loginFailures) giveUp(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.giveUpErr = err
	f.gaveUpAt = time.Now()
}

func (f *loginFailures) clear() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.count = 0
	f.giveUpErr = nil
}

// skipReason returns the reason why the login is currently skipped, or nil if it isn't.
func (f *loginFailures) skipReason() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.gaveUpAt) > anonymousPeriod {
		return nil
	}
	return f.giveUpErr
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

// certificateName describes the TLS client certificate, or returns "" if there is none.
func (o *Options) certificateName() string {
	if o.TLS == nil || len(o.TLS.Certificates) == 0 {
		return ""
	}
	return cmp.Or(o.TLSIdentity, "a client certificate")
}

// A LoginError reports a failed SASL login.
type LoginError struct {
	server   string
	identity string
	cause    error
}

// Error returns a message with the server, the identity and the cause of the failure.
func (e *LoginError) Error() string {
	return fmt.Sprintf("cannot authenticate to ZooKeeper %s as %s: %v", e.server, e.identity, e.cause)
}

// Unwrap returns the underlying error.
func (e *LoginError) Unwrap() error { return e.cause }

func (c *Conn) loginError(server string, cause error) error {
	return &LoginError{server: server, identity: c.opt.SASL.String(), cause: cause}
}

// beginLogin prepares a SASL login to server. It returns nil, nil if SASL isn't configured.
func (c *Conn) beginLogin(ctx context.Context, server string) (SASLExchange, error) {
	if c.opt.SASL == nil {
		return nil, nil
	}
	if err := c.loginFailures.skipReason(); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, dialLimit(c.opt.SessionTimeout))
	defer cancel()
	host, _, _ := net.SplitHostPort(server) // ParseServers has validated it
	exchange, err := c.opt.SASL.Begin(ctx, host)
	if err != nil {
		if ctx.Err() != nil {
			err = fmt.Errorf("%w: %w", errSlowLogin, err)
		}
		return nil, c.loginError(server, err)
	}
	return exchange, nil
}

// loginFailed records a failed login. After enough failures, an optional login is skipped for a
// while, and a required one puts the Conn in the AuthFailed phase.
func (s *session) loginFailed(err error, optional bool) {
	c := s.c

	// Allow one failure per server, so that one server with a wrong key doesn't rule out the others.
	c.route.mu.Lock()
	maxFailures := c.route.serverCount(c.address)
	c.route.mu.Unlock()
	if errors.Is(err, errSilentRefusal) {
		maxFailures = max(maxFailures, minSilentRefusals)
	}

	// A slow login doesn't count, because the Kerberos ticket may be ready for the next attempt.
	exhausted := false
	if !errors.Is(err, errSlowLogin) {
		exhausted = c.loginFailures.add() >= maxFailures
	}
	switch {
	case !exhausted:
		c.recordError(err)
	case optional:
		c.loginFailures.giveUp(err)
		c.recordError(err)
	default:
		c.failAuth(err)
	}

	// Each handshake keeps the session alive even if the login then fails. End a session that has
	// been unusable for its whole timeout, or a controller that can't work would keep /controller.
	s.mu.Lock()
	stuck := s.wasConnected && s.link == nil && time.Since(s.lastUpAt) > s.grantedTimeout
	s.mu.Unlock()
	if stuck {
		s.end(err)
	}
}

// logIn performs the SASL login on a new connection, if there is one to perform. It returns false
// if the login failed or was interrupted, in which case the connection is closed.
//
// The caller must hold l.writeMu throughout, because a server that requires SASL closes the
// connection if any other request comes first, even a ping.
func (l *link) logIn() bool {
	if l.exchange == nil {
		return true
	}

	send := func(body func(*encoder), done func(response)) {
		if !l.sendLocked(opSASL, body, done) {
			done(response{lost: true})
		}
	}
	err := l.runSASLExchange(l.exchange, send)

	c := l.s.c
	switch {
	case err == nil:
		return true
	case errors.Is(err, errNoSASL):
		l.loginErr = c.loginError(l.server, err) // continue anonymously
		return true
	case errors.Is(err, errInterrupted):
		return false
	default:
		err = c.loginError(l.server, err)
		l.s.loginFailed(err, c.opt.SASLOptional)
		l.close(err)
		return false
	}
}

// logInLater waits until a login can begin, for example because the user has run kinit. It then
// makes one attempt to authenticate the anonymous connection.
func (l *link) logInLater() {
	c := l.s.c
	send := func(body func(*encoder), done func(response)) { l.send(opSASL, body, done) }

	for {
		sleep(l.s.ctx, cmp.Or(c.opt.maxRetryPause, loginRetryPause))
		if l.isClosed() || l.s.hasEnded() {
			return
		}
		exchange, err := c.beginLogin(l.s.ctx, l.server)
		if err != nil {
			continue
		}

		if err := l.runSASLExchange(exchange, send); err == nil {
			c.setState(func(st *State) {
				if !l.isClosed() {
					st.Anonymous = nil
				}
			})
		}
		return
	}
}

// runSASLExchange responds to the server's challenges until the login succeeds or fails. It calls
// send for each SASL request. ZooKeeper: ZooKeeperServer.processSasl.
func (l *link) runSASLExchange(exchange SASLExchange, send func(body func(*encoder), done func(response))) error {
	var challenge []byte
	for round := 0; ; round++ {
		token, done, err := exchange.Next(challenge)
		if done || err != nil {
			return err
		}

		responses := make(chan response, 1)
		send(func(e *encoder) { e.bytes(token) }, func(resp response) {
			resp.body = bytes.Clone(resp.body) // the original is valid only during this callback
			responses <- resp
		})
		resp := <-responses

		d := decoder{b: resp.body}
		challenge = d.buffer()
		switch {
		case resp.lost && l.closedByServer():
			return fmt.Errorf("%w: %s", errSilentRefusal, exchange.Refused())
		case resp.lost:
			return errInterrupted
		case resp.code != model.CodeOK:
			return errors.New("the server refuses it: " + exchange.Refused())
		case d.err != nil:
			return malformedResponseError(opSASL, d.err)
		case challenge == nil && round == 0:
			return errNoSASL
		}
	}
}

// awaitsLogin reports whether xid identifies a SASL request that is awaiting its response.
func (l *link) awaitsLogin(xid int32) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	req := l.pending[xid]
	return req != nil && req.op == opSASL
}

// closedByServer reports whether the connection ended because the server closed or reset it.
func (l *link) closedByServer() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, reset := errors.AsType[*os.SyscallError](l.err)
	return reset || errors.Is(l.err, io.EOF)
}

// loginProbeStep is a trivial read that follows the login on a new connection. A server that still
// wants a login says so in its response. The read also ensures that there is a response to wait
// for, so that it is always the reading goroutine that makes the connection ready.
var loginProbeStep = preambleStep{
	op: opExists,
	body: func(e *encoder) {
		e.str("/")
		e.bool(false) // no watch
	},
	done: func(response) {},
}

// ErrLoginRequired is wrapped by the error returned when a server rejects a client for not using
// SASL authentication.
var ErrLoginRequired = errors.New("requires SASL authentication")

// closeLoginRequired closes the connection to a server that requires authentication, and returns
// the error to show.
func (l *link) closeLoginRequired() error {
	err := fmt.Errorf("ZooKeeper %s %w. Give the brokers' JAAS file, or another with a section Client, with --jaas",
		l.server, ErrLoginRequired)
	if l.loginErr != nil {
		err = fmt.Errorf("%w. The server requires authentication", l.loginErr)
	}

	l.close(err)
	l.s.loginFailed(err, false)
	return err
}

// handleTLSAlert checks whether err is a TLS alert, by which a server rejects the client. If so, it
// records a failed login and returns an error that explains the alert. Otherwise it returns nil.
func (s *session) handleTLSAlert(server string, err error) error {
	if !isTLSAlert(err) {
		return nil
	}

	if certificate := s.c.opt.certificateName(); certificate != "" {
		err = fmt.Errorf("ZooKeeper %s refuses TLS with %s (%w). "+
			"It wants a certificate from an issuer in its trust store", server, certificate, err)
	} else {
		err = fmt.Errorf("ZooKeeper %s refuses TLS without a client certificate (%w). "+
			"Give the brokers' with --properties, or another with --zk-tls-config-file or --zookeeper-tls-cert",
			server, err)
	}
	s.loginFailed(err, false)
	return err
}

// isTLSAlert reports whether err is a TLS alert from the server.
func isTLSAlert(err error) bool {
	opErr, ok := errors.AsType[*net.OpError](err)
	return ok && opErr.Op == "remote error" // crypto/tls reports the peer's alerts with this Op
}
