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

// Anonymous is the user name of a client that has not authenticated. Kafka: KafkaPrincipal.ANONYMOUS.
const Anonymous = "ANONYMOUS"

// An authState holds a connection's user and authentication state. Only the connection's reading
// goroutine may access it. Kafka: SaslServerAuthenticator, DefaultKafkaPrincipalBuilder.
type authState struct {
	listener *security.Listener // nil for a plaintext listener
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

// mustAuthenticate reports whether the client must finish authenticating before it sends other requests.
func (i *authState) mustAuthenticate() bool { return !i.deadline.IsZero() }

// handshake starts the authentication deadline and performs the TLS handshake, if the listener uses
// TLS. Without SASL that completes the authentication, and a client certificate, if any,
// names the user.
func (sc *serverConn) handshake() error {
	id := &sc.auth
	id.user = Anonymous
	if id.listener == nil {
		return nil
	}

	id.deadline = time.Now().Add(sc.server.opt.HandshakeTimeout)
	if tlsConn, ok := sc.conn.(*tls.Conn); ok {
		ctx, cancel := context.WithDeadline(context.Background(), id.deadline)
		defer cancel()
		if err := tlsConn.HandshakeContext(ctx); err != nil {
			return fmt.Errorf("TLS: %w", err)
		}

		if certificates := tlsConn.ConnectionState().PeerCertificates; len(certificates) > 0 && !id.listener.SASL() {
			user, err := id.listener.UserOf(certificates[0])
			if err != nil {
				return err
			}
			id.user = user
		}
	}

	if id.listener.SASL() {
		return nil // the client is anonymous until it authenticates, whatever its certificate says
	}
	id.deadline = time.Time{}
	return nil
}

// frameLimits returns the allowed size of the next frame, in bytes. The maximum is low during
// authentication, to protect this process's memory.
func (sc *serverConn) frameLimits() (minSize, maxSize int) {
	id := &sc.auth
	switch {
	case !id.mustAuthenticate():
		return minRequestFrame, sc.server.opt.MaxFrame
	case id.exchange != nil && id.rawTokens:
		return 0, id.listener.MaxReceive
	}
	return minRequestFrame, id.listener.MaxReceive
}

// isAuthFrame reports whether frame continues an authentication or starts a re-authentication.
func (sc *serverConn) isAuthFrame(frame []byte) bool {
	id := &sc.auth
	if id.mustAuthenticate() {
		return true
	}
	return id.listener.SASL() && id.listener.Reauthenticate > 0 && requestKey(frame) == saslHandshakeKey
}

// checkExpiry returns an error if the client should have re-authenticated by now.
func (i *authState) checkExpiry() error {
	if i.expires.IsZero() || time.Now().Before(i.expires) {
		return nil
	}
	return fmt.Errorf("%s has not authenticated again within connections.max.reauth.ms", i.user)
}

// authenticate handles one frame of an authentication. An error closes the connection at once. A
// failure that must be reported to the client is instead sent as a reply with closeAfter set.
func (sc *serverConn) authenticate(frame []byte, ready chan reply) error {
	id := &sc.auth
	if id.exchange != nil && id.rawTokens {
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
		if id.versionsSent || id.exchange != nil {
			break
		}
		if a.isUnsupported() {
			ready <- reply{call: c, response: unsupportedApiVersions()}
			return nil
		}
		out := a.local(c)
		id.versionsSent = out.(*kmsg.ApiVersionsResponse).ErrorCode == int16(model.ErrNone)
		ready <- reply{call: c, response: out}
		return nil

	case *kmsg.SASLHandshakeRequest:
		if id.exchange == nil {
			return sc.beginSASL(c, q, ready)
		}

	case *kmsg.SASLAuthenticateRequest:
		if id.exchange != nil {
			return sc.continueSASL(c, q.SASLAuthBytes, ready)
		}
	}
	return fmt.Errorf("the client sent %s at the wrong moment of the authentication", kmsg.NameForKey(c.request.Key()))
}

// beginSASL starts an exchange with the mechanism that the client has chosen.
func (sc *serverConn) beginSASL(c *call, q *kmsg.SASLHandshakeRequest, ready chan reply) error {
	id := &sc.auth
	out := q.ResponseKind().(*kmsg.SASLHandshakeResponse)
	for _, m := range id.listener.Mechanisms {
		out.SupportedMechanisms = append(out.SupportedMechanisms, string(m))
	}

	exchange, supported := id.listener.Begin(q.Mechanism)
	reauthenticating := !id.mustAuthenticate()
	if !supported || (reauthenticating && q.Mechanism != id.mechanism) {
		out.ErrorCode = int16(errUnsupportedSaslMechanism)
		ready <- reply{call: c, response: out, closeAfter: true}
		return nil
	}

	id.exchange = exchange
	id.rawTokens = q.Version == 0
	id.mechanism = q.Mechanism
	id.reauthenticating = reauthenticating
	if reauthenticating {
		id.deadline = time.Now().Add(sc.server.opt.HandshakeTimeout)
	}
	ready <- reply{call: c, response: out}
	return nil
}

// continueSASL handles one of the client's tokens. c is nil if the token came as a raw frame.
func (sc *serverConn) continueSASL(c *call, token []byte, ready chan reply) error {
	id := &sc.auth
	serverToken, done, err := id.exchange.Next(token)
	if err == nil && done && id.reauthenticating && id.exchange.User() != id.user {
		err = &security.Refusal{Text: "Cannot change principals during re-authentication"}
	}
	if err != nil {
		return sc.rejectAuthentication(c, err, ready)
	}

	var lifetime time.Duration
	if done {
		id.user = id.exchange.User()
		id.exchange = nil
		id.deadline = time.Time{}
		lifetime = id.listener.Reauthenticate
		if lifetime > 0 {
			id.expires = time.Now().Add(lifetime)
		}
	}

	// The copies are not nil even if the token is empty, because an empty token must be sent too.
	if c == nil {
		ready <- reply{raw: append([]byte{}, serverToken...)}
		return nil
	}
	out := c.request.ResponseKind().(*kmsg.SASLAuthenticateResponse)
	out.SASLAuthBytes = append([]byte{}, serverToken...)
	out.SessionLifetimeMillis = lifetime.Milliseconds()
	ready <- reply{call: c, response: out}
	return nil
}

// rejectAuthentication pauses, tells the client that it failed, and has the connection closed. Only
// the text of a security.Refusal is meant for the client, so other details are just logged. If c is
// nil, nothing is sent, because a raw token can't carry an error.
func (sc *serverConn) rejectAuthentication(c *call, err error, ready chan reply) error {
	text := "Authentication failed during authentication due to invalid credentials with SASL mechanism " + sc.auth.mechanism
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
	ready <- reply{call: c, response: out, closeAfter: true}
	return nil
}

// saslHandshakeAPI and saslAuthenticateAPI reject SASL requests that arrive after authentication or
// on a listener without SASL. During an authentication, serverConn.authenticate handles them instead.
// Kafka: KafkaApis.handleSaslHandshakeRequest, handleSaslAuthenticateRequest.
func saslHandshakeAPI() api {
	return localAPI(0, 1, func(_ *call, q *kmsg.SASLHandshakeRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.SASLHandshakeResponse)
		out.ErrorCode = int16(errIllegalSaslState)
		return out
	})
}

func saslAuthenticateAPI() api {
	return localAPI(0, 2, func(_ *call, q *kmsg.SASLAuthenticateRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		text := "SaslAuthenticate request received after successful authentication"
		out.ErrorCode = int16(errIllegalSaslState)
		out.ErrorMessage = &text
		out.SASLAuthBytes = []byte{}
		return out
	})
}
