package wire

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

const (
	saslHandshakeKey    int16 = 17
	saslAuthenticateKey int16 = 36

	// refusalPause delays the answer after a failed authentication.
	// Kafka: connection.failed.authentication.delay.ms.
	refusalPause = 100 * time.Millisecond
)

// Anonymous is a client that has not authenticated. Kafka: KafkaPrincipal.ANONYMOUS.
const Anonymous = "ANONYMOUS"

// An identity holds a connection's user and authentication state. Only the connection's reading
// goroutine may access it. Kafka: SaslServerAuthenticator, DefaultKafkaPrincipalBuilder.
type identity struct {
	config *security.Listener // nil for a plaintext listener
	user   string

	deadline         time.Time // when it must have authenticated; zero if it has, or need not
	versionsSent     bool      // its ApiVersions was answered
	exchange         security.Exchange
	rawTokens        bool // messages have no header, after SaslHandshake version 0
	mechanism        string
	reauthenticating bool      // it is authenticating again
	expires          time.Time // when it must have authenticated again; zero for never
}

// pending tells whether the client must authenticate before any request.
func (i *identity) pending() bool { return !i.deadline.IsZero() }

// handshake does the TLS handshake, which may tell who the client is.
func (sc *serverConn) handshake() error {
	i := &sc.identity
	i.user = Anonymous
	if i.config == nil {
		return nil
	}
	i.deadline = time.Now().Add(sc.server.opt.Handshake)
	if encrypted, ok := sc.conn.(*tls.Conn); ok {
		ctx, cancel := context.WithDeadline(context.Background(), i.deadline)
		defer cancel()
		if err := encrypted.HandshakeContext(ctx); err != nil {
			return fmt.Errorf("TLS: %w", err)
		}
		if shown := encrypted.ConnectionState().PeerCertificates; len(shown) > 0 && !i.config.SASL() {
			user, err := i.config.UserOf(shown[0])
			if err != nil {
				return err
			}
			i.user = user
		}
	}
	if i.config.SASL() {
		return nil // it is anonymous until it authenticates, whatever its certificate says
	}
	i.deadline = time.Time{}
	return nil
}

// frameLimits are the limits for the next frame in bytes. Before authentication they are low,
// to protect this process's memory.
func (sc *serverConn) frameLimits() (least, most int) {
	i := &sc.identity
	switch {
	case !i.pending():
		return minRequestFrame, sc.server.opt.MaxFrame
	case i.exchange != nil && i.rawTokens:
		return 0, i.config.MaxReceive
	}
	return minRequestFrame, i.config.MaxReceive
}

// isAuthFrame tells whether a frame is part of an authentication, the first or a later
// one.
func (sc *serverConn) isAuthFrame(frame []byte) bool {
	i := &sc.identity
	if i.pending() {
		return true
	}
	return i.config.SASL() && i.config.Reauthenticate > 0 && int16(binary.BigEndian.Uint16(frame)) == saslHandshakeKey
}

// checkExpiry is an error if the client should have authenticated again.
func (i *identity) checkExpiry() error {
	if i.expires.IsZero() || time.Now().Before(i.expires) {
		return nil
	}
	return fmt.Errorf("%s has not authenticated again within connections.max.reauth.ms", i.user)
}

// authenticate handles one frame of the authentication. An error closes the connection at
// once, a last reply after it was written.
func (sc *serverConn) authenticate(frame []byte, slot chan reply) error {
	i := &sc.identity
	if i.exchange != nil && i.rawTokens {
		return sc.continueSASL(nil, frame, slot)
	}
	switch key := int16(binary.BigEndian.Uint16(frame)); key { // other requests are not even decoded
	case apiVersionsKey, saslHandshakeKey, saslAuthenticateKey:
	default:
		return fmt.Errorf("the client sent a request with key %d before it authenticated", key)
	}
	c, a, err := sc.parse(frame)
	if err != nil {
		return err
	}
	if a.key < 0 && c.request.Key() != apiVersionsKey {
		return fmt.Errorf("the client sent %s version %d before it authenticated", kmsg.NameForKey(c.request.Key()), c.request.GetVersion())
	}
	switch q := c.request.(type) {
	case *kmsg.ApiVersionsRequest:
		if i.versionsSent || i.exchange != nil {
			break
		}
		if a.key < 0 {
			slot <- reply{call: c, response: unsupportedApiVersions()}
			return nil
		}
		out := a.local(c)
		i.versionsSent = out.(*kmsg.ApiVersionsResponse).ErrorCode == int16(model.ErrNone)
		slot <- reply{call: c, response: out}
		return nil
	case *kmsg.SASLHandshakeRequest:
		if i.exchange == nil {
			return sc.beginSASL(c, q, slot)
		}
	case *kmsg.SASLAuthenticateRequest:
		if i.exchange != nil {
			return sc.continueSASL(c, q.SASLAuthBytes, slot)
		}
	}
	return fmt.Errorf("the client sent %s at the wrong moment of the authentication", kmsg.NameForKey(c.request.Key()))
}

// beginSASL begins an authentication with the client's mechanism.
func (sc *serverConn) beginSASL(c *call, q *kmsg.SASLHandshakeRequest, slot chan reply) error {
	i := &sc.identity
	out := q.ResponseKind().(*kmsg.SASLHandshakeResponse)
	for _, m := range i.config.Mechanisms {
		out.SupportedMechanisms = append(out.SupportedMechanisms, string(m))
	}
	x, ok := i.config.Begin(q.Mechanism)
	again := !i.pending()
	if !ok || again && q.Mechanism != i.mechanism {
		out.ErrorCode = int16(errUnsupportedSaslMechanism)
		slot <- reply{call: c, response: out, closeAfter: true}
		return nil
	}
	i.exchange, i.rawTokens, i.mechanism, i.reauthenticating = x, q.Version == 0, q.Mechanism, again
	if again {
		i.deadline = time.Now().Add(sc.server.opt.Handshake)
	}
	slot <- reply{call: c, response: out}
	return nil
}

// continueSASL handles one message of the exchange; c is nil if it had no header.
func (sc *serverConn) continueSASL(c *call, message []byte, slot chan reply) error {
	i := &sc.identity
	answer, done, err := i.exchange.Next(message)
	if err == nil && done && i.reauthenticating && i.exchange.User() != i.user {
		err = &security.Refusal{Text: "Cannot change principals during re-authentication"}
	}
	if err != nil {
		return sc.rejectAuthentication(c, err, slot)
	}
	var lifetime time.Duration
	if done {
		i.user, i.exchange, i.deadline = i.exchange.User(), nil, time.Time{}
		if lifetime = i.config.Reauthenticate; lifetime > 0 {
			i.expires = time.Now().Add(lifetime)
		}
	}
	if c == nil {
		slot <- reply{raw: append([]byte{}, answer...)} // an empty one too
		return nil
	}
	out := c.request.ResponseKind().(*kmsg.SASLAuthenticateResponse)
	out.SASLAuthBytes = append([]byte{}, answer...)
	out.SessionLifetimeMillis = lifetime.Milliseconds()
	slot <- reply{call: c, response: out}
	return nil
}

// rejectAuthentication tells the client after a pause that it failed, and closes the
// connection. Details that the client may not know are only in the log.
func (sc *serverConn) rejectAuthentication(c *call, err error, slot chan reply) error {
	text := "Authentication failed during authentication due to invalid credentials with SASL mechanism " + sc.identity.mechanism
	if r, ok := errors.AsType[*security.Refusal](err); ok {
		text = r.Text
	}
	sc.server.reportFailure(sc.peer(), fmt.Errorf("authentication with %s failed: %w", sc.identity.mechanism, err))
	pause := time.NewTimer(refusalPause)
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
	out.ErrorCode, out.ErrorMessage = int16(errSaslAuthenticationFailed), &text
	out.SASLAuthBytes = []byte{}
	slot <- reply{call: c, response: out, closeAfter: true}
	return nil
}

// saslHandshakeAPI and saslAuthenticateAPI are served before all others. After
// authentication, and on listeners without it, they are refused.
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
		out.ErrorCode, out.ErrorMessage, out.SASLAuthBytes = int16(errIllegalSaslState), &text, []byte{}
		return out
	})
}
