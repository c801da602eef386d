package security

import (
	"crypto/tls"
	"errors"
	"fmt"
	"strings"
)

// Protocol is a security.protocol of Kafka.
type Protocol string

const (
	Plaintext     Protocol = "PLAINTEXT"
	SSL           Protocol = "SSL"
	SASLPlaintext Protocol = "SASL_PLAINTEXT"
	SASLSSL       Protocol = "SASL_SSL"
)

// ParseProtocol reads a security.protocol, in capitals or not.
func ParseProtocol(s string) (Protocol, error) {
	switch p := Protocol(strings.ToUpper(strings.TrimSpace(s))); p {
	case Plaintext, SSL, SASLPlaintext, SASLSSL:
		return p, nil
	}
	return "", fmt.Errorf("%q is not one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL", Excerpt(s))
}

// TLS tells whether the protocol encrypts.
func (p Protocol) TLS() bool { return p == SSL || p == SASLSSL }

// SASL tells whether the protocol authenticates by SASL.
func (p Protocol) SASL() bool { return p == SASLPlaintext || p == SASLSSL }

// Channel says how to secure a connection to a broker.
type Channel struct {
	Protocol   Protocol
	TLS        *tls.Config // nil without TLS; Dial sets the ServerName
	Credential *Credential // nil without SASL
	OnConnect  func()      // called when a connection is established, before any handshake; may be nil

	certificate string // whose it is; "" if there is none
}

// String is the protocol and the identity, without secrets.
func (c Channel) String() string {
	switch {
	case c.Credential != nil:
		return fmt.Sprintf("%s, %s", c.Protocol, c.Credential)
	case c.certificate != "":
		return fmt.Sprintf("%s with %s", c.Protocol, c.certificate)
	case c.TLS != nil && len(c.TLS.Certificates) == 0:
		return fmt.Sprintf("%s without a client certificate", c.Protocol)
	}
	return string(c.Protocol)
}

// Describe is String for the place beside an error. It doesn't repeat the identity if that names it.
func (c Channel) Describe(err error) string {
	if _, ok := errors.AsType[*LoginError](err); ok {
		return string(c.Protocol)
	}
	return c.String()
}

// ClientChannel reads Kafka's client settings. Without security.protocol the connection is
// PLAINTEXT. Kafka: CommonClientConfigs, SslConfigs, SaslConfigs.
func ClientChannel(s Settings) (c Channel, err error) {
	const setting = "security.protocol"
	if err := s.resolved(setting); err != nil {
		return c, err
	}
	p := Plaintext
	if text, given := s.Values[setting]; given {
		if p, err = ParseProtocol(text); err != nil {
			return c, s.bad(setting, "%v", err)
		}
	}
	if c, err = newChannel(s, p); err == nil && p.SASL() {
		c.Credential, err = clientCredential(s)
	}
	return c, err
}

// BrokerChannel reads how a broker with these settings connects to a listener of the other
// brokers. Kafka: ChannelBuilders.clientChannelBuilder.
func BrokerChannel(s Settings, listener string, p Protocol) (Channel, error) {
	s = s.forListener(listener)
	c, err := newChannel(s, p)
	if err == nil && p.SASL() {
		c.Credential, err = brokerCredential(s, listener)
	}
	return c, err
}

// newChannel is a channel without its SASL.
func newChannel(s Settings, p Protocol) (c Channel, err error) {
	if c.Protocol = p; p.TLS() {
		c.TLS, c.certificate, err = clientTLS(s, &tls.Config{})
	}
	return c, err
}
