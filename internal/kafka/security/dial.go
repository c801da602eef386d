package security

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
)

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

	// Begin the login before connecting, so that the broker is not blamed for a slow KDC.
	var login saslSession
	if c.Credential != nil {
		if login, err = c.Credential.beginSASL(ctx, host); err != nil {
			return nil, &LoginError{identity: c.Credential.describeWithOrigin(), cause: err}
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

	secured, err := c.handshake(ctx, conn, host, login)
	if err != nil {
		conn.Close()
		if ctx.Err() != nil { // the context closed the connection
			return nil, fmt.Errorf("%w (%w)", ctx.Err(), err)
		}
		return nil, err
	}
	return secured, nil
}

// handshake sets up TLS and then SASL on conn, as far as the channel uses them, and returns the
// connection to use from then on. It closes conn if ctx ends in the meantime.
func (c *Channel) handshake(ctx context.Context, conn net.Conn, host string, login saslSession) (net.Conn, error) {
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
		if err := authenticate(conn, login); err != nil {
			return nil, &LoginError{identity: c.Credential.describeWithOrigin(), cause: err}
		}
	}
	return conn, nil
}
