package security

import (
	"crypto/tls"
	"errors"
	"fmt"
	"strings"
)

// A Protocol is a value of Kafka's security.protocol config.
type Protocol string

const (
	Plaintext     Protocol = "PLAINTEXT"
	SSL           Protocol = "SSL"
	SASLPlaintext Protocol = "SASL_PLAINTEXT"
	SASLSSL       Protocol = "SASL_SSL"
)

// ParseProtocol parses a security.protocol value, ignoring case.
func ParseProtocol(s string) (Protocol, error) {
	p := Protocol(strings.ToUpper(strings.TrimSpace(s)))
	switch p {
	case Plaintext, SSL, SASLPlaintext, SASLSSL:
		return p, nil
	}
	return "", fmt.Errorf("%q is not one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL", Excerpt(s))
}

// TLS reports whether the protocol uses TLS.
func (p Protocol) TLS() bool { return p == SSL || p == SASLSSL }

// SASL reports whether the protocol uses SASL authentication.
func (p Protocol) SASL() bool { return p == SASLPlaintext || p == SASLSSL }

// A Channel holds the TLS and SASL configuration for connecting to a broker.
type Channel struct {
	Protocol   Protocol
	TLS        *tls.Config // nil without TLS; Dial sets the ServerName
	Credential *Credential // nil without SASL
	OnConnect  func()      // called when a connection is established, before any handshake; may be nil

	certificateInfo string // describes the client certificate in messages; "" if there is none
}

// String describes the channel's protocol and client identity without revealing secrets.
func (c Channel) String() string {
	switch {
	case c.Credential != nil:
		return fmt.Sprintf("%s, %s", c.Protocol, c.Credential)
	case c.certificateInfo != "":
		return fmt.Sprintf("%s with %s", c.Protocol, c.certificateInfo)
	case c.TLS != nil && len(c.TLS.Certificates) == 0:
		return fmt.Sprintf("%s without a client certificate", c.Protocol)
	}
	return string(c.Protocol)
}

// UsesKerberos reports whether the channel logs in with GSSAPI.
func (c Channel) UsesKerberos() bool { return c.Credential != nil && c.Credential.Mechanism == GSSAPI }

// Describe is like String, but for a description that will be shown next to err. If err is a
// LoginError, Describe omits the client identity because the error already includes it.
func (c Channel) Describe(err error) string {
	if _, ok := errors.AsType[*LoginError](err); ok {
		return string(c.Protocol)
	}
	return c.String()
}

// ClientChannel returns the Channel described by Kafka client settings. If security.protocol is
// unset, it defaults to PLAINTEXT. Kafka: CommonClientConfigs, SslConfigs, SaslConfigs.
func ClientChannel(s Settings) (c Channel, err error) {
	const setting = "security.protocol"
	if err := s.checkResolved(setting); err != nil {
		return c, err
	}
	p := Plaintext
	if text, given := s.Values[setting]; given {
		if p, err = ParseProtocol(text); err != nil {
			return c, s.settingError(setting, "%v", err)
		}
	}

	c, err = newChannel(s, p)
	if err == nil && p.SASL() {
		c.Credential, err = clientCredential(s)
	}
	return c, err
}

// BrokerChannel returns the Channel that a broker with settings s would use to connect to the named
// listener on other brokers. Kafka: ChannelBuilders.clientChannelBuilder.
func BrokerChannel(s Settings, listener string, p Protocol) (Channel, error) {
	s = s.forListener(listener)
	c, err := newChannel(s, p)
	if err == nil && p.SASL() {
		c.Credential, err = brokerCredential(s, listener)
	}
	return c, err
}

// newChannel returns a channel with its TLS configuration. The caller adds the SASL credential.
func newChannel(s Settings, p Protocol) (c Channel, err error) {
	c.Protocol = p
	if p.TLS() {
		c.TLS, c.certificateInfo, err = clientTLS(s, &tls.Config{})
	}
	return c, err
}
