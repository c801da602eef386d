package security

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// A saslSession holds the client side of a SASL session and the first message to send.
type saslSession struct {
	mechanism Mechanism
	session   sasl.Session
	first     []byte
}

func (c *Credential) begin(ctx context.Context, host string) (l saslSession, err error) {
	begin := plain.Auth{User: c.User, Pass: c.Password}.AsMechanism().Authenticate
	switch l.mechanism = c.Mechanism; c.Mechanism {
	case GSSAPI:
		begin = c.beginGSSAPI
	case ScramSHA256:
		begin = scram.Auth{User: c.User, Pass: c.Password}.AsSha256Mechanism().Authenticate
	case ScramSHA512:
		begin = scram.Auth{User: c.User, Pass: c.Password}.AsSha512Mechanism().Authenticate
	}
	l.session, l.first, err = begin(ctx, host)
	return l, err
}

// A LoginError reports a failure to authenticate with a broker. Its message includes the identity
// that was used.
type LoginError struct {
	identity string
	cause    error
}

func (e *LoginError) Error() string {
	return fmt.Sprintf("cannot authenticate with %s: %v", e.identity, e.cause)
}

// Dial connects to the host:port address and performs the TLS and SASL handshakes that the protocol
// requires. The context covers both the connection attempt and the handshakes.
func (c *Channel) Dial(ctx context.Context, address string) (net.Conn, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	var l saslSession
	if c.Credential != nil { // before connecting, so that the broker is not blamed for a slow KDC
		if l, err = c.Credential.begin(ctx, host); err != nil {
			return nil, &LoginError{c.Credential.describeWithOrigin(), err}
		}
	}
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	if c.OnConnect != nil {
		c.OnConnect()
	}
	secured, err := c.handshake(ctx, conn, host, l)
	if err != nil {
		conn.Close()
		if ctx.Err() != nil { // the context closed the connection
			return nil, fmt.Errorf("%w (%w)", ctx.Err(), err)
		}
		return nil, err
	}
	return secured, nil
}

func (c *Channel) handshake(ctx context.Context, conn net.Conn, host string, l saslSession) (net.Conn, error) {
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	if c.TLS != nil {
		config := c.TLS.Clone()
		config.ServerName = host
		ExpectOwnName(config, host)
		encrypted := tls.Client(conn, config)
		if err := encrypted.HandshakeContext(ctx); err != nil {
			return nil, fmt.Errorf("TLS with %s: %w", host, err)
		}
		conn = encrypted
	}
	if c.Credential != nil {
		if err := authenticate(conn, l); err != nil {
			return nil, &LoginError{c.Credential.describeWithOrigin(), err}
		}
	}
	return conn, nil
}

// authenticate uses SaslHandshake version 1 and SaslAuthenticate version 0, which brokers
// know since 1.0. Kafka: SaslClientAuthenticator.
func authenticate(conn net.Conn, l saslSession) error {
	hello := kmsg.NewPtrSASLHandshakeRequest()
	hello.Version, hello.Mechanism = 1, string(l.mechanism)
	answer := hello.ResponseKind().(*kmsg.SASLHandshakeResponse)
	if err := roundTrip(conn, hello, answer, 0); err != nil {
		return err
	}
	if answer.ErrorCode != 0 {
		if len(answer.SupportedMechanisms) == 0 {
			return errors.New("this listener does not use SASL")
		}
		return fmt.Errorf("the broker refuses the mechanism; it accepts %s", strings.Join(answer.SupportedMechanisms, ", "))
	}
	var err error
	message := l.first
	for id, done := int32(1), false; ; id++ {
		if message == nil && done {
			return nil
		}
		q := kmsg.NewPtrSASLAuthenticateRequest()
		q.SASLAuthBytes = message
		a := q.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		if err := roundTrip(conn, q, a, id); err != nil {
			return err
		}
		if a.ErrorCode != 0 {
			why := fmt.Sprintf("error %d", a.ErrorCode)
			if a.ErrorMessage != nil {
				why = *a.ErrorMessage
			}
			return fmt.Errorf("the broker refuses it: %s", why)
		}
		if done {
			return nil
		}
		if done, message, err = l.session.Challenge(a.SASLAuthBytes); err != nil {
			return err
		}
	}
}

// maxHandshakeBytes is the longest answer that is read before authentication, in bytes.
// Kafka: BrokerSecurityConfigs.SASL_SERVER_MAX_RECEIVE_SIZE.
const maxHandshakeBytes = 512 << 10

// roundTrip writes a request and reads its answer, and not a byte more.
func roundTrip(conn net.Conn, q kmsg.Request, a kmsg.Response, id int32) error {
	frame := kmsg.NewRequestFormatter(kmsg.FormatterClientID("kstate")).AppendRequest(nil, q, id)
	if _, err := conn.Write(frame); err != nil {
		return err
	}
	var head [8]byte
	if _, err := io.ReadFull(conn, head[:]); err != nil {
		if errors.Is(err, io.EOF) {
			return errors.New("the broker closed the connection: is this listener one with SASL?")
		}
		return err
	}
	n := int32(binary.BigEndian.Uint32(head[:]))
	if n < 4 || n > maxHandshakeBytes {
		return fmt.Errorf("the answer claims to have %d bytes: this listener does not use SASL, or it uses TLS", n)
	}
	if got := int32(binary.BigEndian.Uint32(head[4:])); got != id {
		return fmt.Errorf("the broker answered request %d instead of %d", got, id)
	}
	body := make([]byte, n-4)
	if _, err := io.ReadFull(conn, body); err != nil {
		return err
	}
	a.SetVersion(q.GetVersion())
	return a.ReadFrom(body)
}
