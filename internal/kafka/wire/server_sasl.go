package wire

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// This file authenticates a Server's clients. On a SASL listener, a client must send these requests
// before any other:
//
//  1. ApiVersions, which is optional and may succeed only once.
//  2. SaslHandshake, to choose a mechanism.
//  3. The mechanism's tokens, each in a SaslAuthenticate request. After version 0 of SaslHandshake,
//     they are sent as raw frames without a request header instead.
//
// If the listener limits a session's lifetime, the client re-authenticates by repeating steps 2
// and 3 with the same mechanism and user.

const (
	saslHandshakeKey    int16 = 17
	saslAuthenticateKey int16 = 36

	// failedAuthDelay delays the response to a failed authentication.
	// Kafka: connection.failed.authentication.delay.ms.
	failedAuthDelay = 100 * time.Millisecond
)

// invalidCredentialsText is Kafka's message for a failed authentication. The mechanism's name
// follows it.
const invalidCredentialsText = "Authentication failed during authentication due to invalid credentials with SASL mechanism "

// Anonymous is the user name of a client that has not authenticated. Kafka: KafkaPrincipal.ANONYMOUS.
const Anonymous = "ANONYMOUS"

// An authState holds a connection's user and authentication state. Only the connection's reading
// goroutine may access it. Kafka: SaslServerAuthenticator, DefaultKafkaPrincipalBuilder.
type authState struct {
	listener *security.Listener // the listener's TLS and SASL settings; nil for plaintext
	user     string

	deadline     time.Time // when the authentication in progress times out; zero if there is none
	expires      time.Time // when the client must have re-authenticated; zero for never
	versionsSent bool      // the client has used its one ApiVersions request

	// SaslHandshake sets these fields.
	exchange         security.Exchange // reset to nil when the authentication succeeds
	mechanism        string
	rawTokens        bool // tokens have no request header
	reauthenticating bool
}

// mustAuthenticate reports whether the client must finish authenticating before it sends other
// requests.
func (a *authState) mustAuthenticate() bool { return !a.deadline.IsZero() }

// handshake starts the authentication deadline and performs the TLS handshake, if the listener uses
// TLS. Without SASL that completes the authentication, and a client certificate, if any,
// names the user.
func (sc *serverConn) handshake() error {
	auth := &sc.auth
	auth.user = Anonymous
	if auth.listener == nil {
		return nil
	}

	auth.deadline = time.Now().Add(sc.server.opt.HandshakeTimeout)
	if tlsConn, ok := sc.conn.(*tls.Conn); ok {
		ctx, cancel := context.WithDeadline(context.Background(), auth.deadline)
		defer cancel()
		if err := tlsConn.HandshakeContext(ctx); err != nil {
			return fmt.Errorf("TLS: %w", err)
		}

		if certificates := tlsConn.ConnectionState().PeerCertificates; len(certificates) > 0 && !auth.listener.SASL() {
			user, err := auth.listener.UserOf(certificates[0])
			if err != nil {
				return err
			}
			auth.user = user
		}
	}

	if auth.listener.SASL() {
		return nil // the client is anonymous until it authenticates, whatever its certificate says
	}
	auth.deadline = time.Time{}
	return nil
}

// frameLimits returns the allowed size of the next frame, in bytes. The maximum is low during
// authentication, to protect this process's memory.
func (sc *serverConn) frameLimits() (minSize, maxSize int) {
	auth := &sc.auth
	switch {
	case !auth.mustAuthenticate():
		return minRequestFrame, sc.server.opt.MaxFrame
	case auth.exchange != nil && auth.rawTokens:
		return 0, auth.listener.MaxReceive
	}
	return minRequestFrame, auth.listener.MaxReceive
}

// isAuthFrame reports whether frame continues an authentication or starts a re-authentication.
func (sc *serverConn) isAuthFrame(frame []byte) bool {
	auth := &sc.auth
	if auth.mustAuthenticate() {
		return true
	}
	return auth.listener.SASL() && auth.listener.Reauthenticate > 0 && requestKey(frame) == saslHandshakeKey
}

// checkExpiry returns an error if the client should have re-authenticated by now.
func (a *authState) checkExpiry() error {
	if a.expires.IsZero() || time.Now().Before(a.expires) {
		return nil
	}
	return fmt.Errorf("%s has not authenticated again within connections.max.reauth.ms", a.user)
}

// authenticate handles one frame of an authentication. An error closes the connection at once. A
// failure that must be reported to the client is instead sent as a reply with closeAfter set.
func (sc *serverConn) authenticate(frame []byte, ready chan reply) error {
	auth := &sc.auth
	if auth.exchange != nil && auth.rawTokens {
		return sc.continueSASL(nil, frame, ready)
	}

	switch key := requestKey(frame); key {
	case apiVersionsKey, saslHandshakeKey, saslAuthenticateKey:
	default: // all other requests are rejected without even being decoded
		return fmt.Errorf("the client sent a request with key %d before it authenticated", key)
	}
	c, a, err := sc.parse(frame)
	if err != nil {
		return err
	}
	if a.isUnsupported() && c.request.Key() != apiVersionsKey {
		return fmt.Errorf("the client sent %s version %d before it authenticated",
			kmsg.NameForKey(c.request.Key()), c.request.GetVersion())
	}

	// Each request is allowed only at its own step. Otherwise, it gets the error at the end.
	switch q := c.request.(type) {
	case *kmsg.ApiVersionsRequest:
		if auth.versionsSent || auth.exchange != nil {
			break
		}
		if a.isUnsupported() {
			ready <- localReply{call: c, response: unsupportedApiVersions()}
			return nil
		}
		out := a.local(c)
		auth.versionsSent = out.(*kmsg.ApiVersionsResponse).ErrorCode == int16(model.ErrNone)
		ready <- localReply{call: c, response: out}
		return nil

	case *kmsg.SASLHandshakeRequest:
		if auth.exchange == nil {
			return sc.beginSASL(c, q, ready)
		}

	case *kmsg.SASLAuthenticateRequest:
		if auth.exchange != nil {
			return sc.continueSASL(c, q.SASLAuthBytes, ready)
		}
	}
	return fmt.Errorf("the client sent %s at the wrong moment of the authentication", kmsg.NameForKey(c.request.Key()))
}

// beginSASL starts an exchange with the mechanism that the client has chosen.
func (sc *serverConn) beginSASL(c *call, q *kmsg.SASLHandshakeRequest, ready chan reply) error {
	auth := &sc.auth
	out := q.ResponseKind().(*kmsg.SASLHandshakeResponse)
	for _, m := range auth.listener.Mechanisms {
		out.SupportedMechanisms = append(out.SupportedMechanisms, string(m))
	}

	exchange, supported := auth.listener.Begin(q.Mechanism)
	reauthenticating := !auth.mustAuthenticate()
	if !supported || (reauthenticating && q.Mechanism != auth.mechanism) {
		out.ErrorCode = int16(errUnsupportedSaslMechanism)
		ready <- localReply{call: c, response: out, closeAfter: true}
		return nil
	}

	auth.exchange = exchange
	auth.rawTokens = q.Version == 0
	auth.mechanism = q.Mechanism
	auth.reauthenticating = reauthenticating
	if reauthenticating {
		auth.deadline = time.Now().Add(sc.server.opt.HandshakeTimeout)
	}
	ready <- localReply{call: c, response: out}
	return nil
}

// continueSASL handles one of the client's tokens. c is nil if the token came as a raw frame.
func (sc *serverConn) continueSASL(c *call, token []byte, ready chan reply) error {
	auth := &sc.auth
	serverToken, done, err := auth.exchange.Next(token)
	if err == nil && done && auth.reauthenticating && auth.exchange.User() != auth.user {
		err = &security.Refusal{Text: "Cannot change principals during re-authentication"}
	}
	if err != nil {
		return sc.rejectAuthentication(c, err, ready)
	}

	var lifetime time.Duration
	if done {
		auth.user = auth.exchange.User()
		auth.exchange = nil
		auth.deadline = time.Time{}
		lifetime = auth.listener.Reauthenticate
		if lifetime > 0 {
			auth.expires = time.Now().Add(lifetime)
		}
	}

	// The token is sent even if it is empty.
	if c == nil {
		ready <- rawReply(append([]byte{}, serverToken...))
		return nil
	}
	out := c.request.ResponseKind().(*kmsg.SASLAuthenticateResponse)
	out.SASLAuthBytes = append([]byte{}, serverToken...)
	out.SessionLifetimeMillis = lifetime.Milliseconds()
	ready <- localReply{call: c, response: out}
	return nil
}

// rejectAuthentication pauses, tells the client that it failed, and has the connection closed. Only
// the text of a security.Refusal is meant for the client, so other details are just logged. If c is
// nil, nothing is sent, because a raw token can't carry an error.
func (sc *serverConn) rejectAuthentication(c *call, err error, ready chan reply) error {
	text := invalidCredentialsText + sc.auth.mechanism
	if r, ok := errors.AsType[*security.Refusal](err); ok {
		text = r.Text
	}
	sc.server.reportFailure(sc.peer(), fmt.Errorf("authentication with %s failed: %w", sc.auth.mechanism, err))

	pause := time.NewTimer(failedAuthDelay)
	defer pause.Stop()
	select {
	case <-pause.C:
	case <-sc.closing:
		return err
	}

	if c == nil {
		return err
	}
	out := c.request.ResponseKind().(*kmsg.SASLAuthenticateResponse)
	out.ErrorCode = int16(errSaslAuthenticationFailed)
	out.ErrorMessage = &text
	out.SASLAuthBytes = []byte{}
	ready <- localReply{call: c, response: out, closeAfter: true}
	return nil
}
