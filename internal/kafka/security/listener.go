package security

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ScramLookup finds a user's SCRAM credential for a mechanism; false if there is none.
type ScramLookup func(user string, m Mechanism) (ScramCredential, bool, error)

// Listener says how to accept connections. The zero value accepts plaintext from everybody.
type Listener struct {
	Protocol       Protocol
	TLS            *tls.Config   // nil without TLS
	Mechanisms     []Mechanism   // for clients to authenticate; none if they need not
	MaxReceive     int           // longest frame before authentication, in bytes
	Reauthenticate time.Duration // when a client must authenticate again; 0 for never

	users       map[string]string // PLAIN
	kerberos    *gssapiServer
	credentials ScramLookup
	mapper      principalMapper // nil unless a certificate says who the client is
	checksNames bool            // the brokers require the certificate to name the listener's host
}

// Exchange is the server's side of one authentication. Next takes a message of the client
// and returns the answer; with done, the client is User. A *Refusal tells the client why
// it is refused. Other errors are not for the client.
type Exchange interface {
	Next(message []byte) (answer []byte, done bool, err error)
	User() string
}

// Refusal is a failed authentication, with a text for the client.
type Refusal struct{ Text string }

func (r *Refusal) Error() string { return r.Text }

// NewListener reads a broker's settings for the listener with that name and protocol.
func NewListener(name string, p Protocol, all Settings, credentials ScramLookup) (*Listener, error) {
	s := all.forListener(name)
	l := &Listener{Protocol: p, credentials: credentials, checksNames: s.checksNames()}
	var err error
	if p.TLS() {
		if l.TLS, err = serverTLS(s); err != nil {
			return nil, err
		}
	}
	if p == SSL && s.asksForCertificates() {
		if err := s.resolved(mappingRulesSetting); err != nil {
			return nil, err
		}
		if l.mapper, err = newPrincipalMapper(s.rules(mappingRulesSetting)); err != nil {
			return nil, s.bad(mappingRulesSetting, "%v", err)
		}
	}
	if !p.SASL() {
		return l, nil
	}
	if err := s.resolved("sasl."); err != nil {
		return nil, err
	}
	if l.MaxReceive, err = number(s, "sasl.server.max.receive.size", maxHandshake, 1); err != nil {
		return nil, err
	}
	millis, err := number(s, "connections.max.reauth.ms", 0, 0)
	if err != nil {
		return nil, err
	}
	l.Reauthenticate = time.Duration(millis) * time.Millisecond
	for _, mechanism := range enabledMechanisms(s) {
		if err := l.enable(s, name, mechanism); err != nil {
			return nil, err
		}
	}
	return l, nil
}

// enable adds a mechanism, and what its logins are checked against.
func (l *Listener) enable(s Settings, listener, mechanism string) error {
	const setting = "sasl.enabled.mechanisms"
	m, err := parseMechanism(mechanism)
	if err != nil {
		return s.bad(setting, "%v. Leave it out with --override %s%s=...", err, listenerPrefix(listener), setting)
	}
	l.Mechanisms = append(l.Mechanisms, m)
	if m == ScramSHA256 || m == ScramSHA512 {
		if l.credentials == nil {
			return s.bad(setting, "%s is not possible here, because there are no stored credentials", m)
		}
		return nil
	}
	e, err := s.serverEntry(listener, m)
	switch {
	case err != nil:
	case m == GSSAPI:
		l.kerberos, err = newGSSAPIServer(s, e)
	default:
		l.users = below(e.Options, "user_")
	}
	return err
}

func number(s Settings, name string, otherwise, least int) (int, error) {
	text, ok := s.Values[name]
	if !ok {
		return otherwise, nil
	}
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	if err != nil || int(n) < least {
		return 0, s.bad(name, "%q is not a number of at least %d", Excerpt(text), least)
	}
	return int(n), nil
}

// SASL tells whether clients must authenticate.
func (l *Listener) SASL() bool { return l != nil && len(l.Mechanisms) > 0 }

// Authenticates tells whether clients must show who they are, with SASL or a certificate.
func (l *Listener) Authenticates() bool {
	return l.SASL() || l != nil && l.TLS != nil && l.TLS.ClientAuth == tls.RequireAndVerifyClientCert
}

// UserOf is the user that a client's certificate stands for, on a listener without SASL.
// Kafka: DefaultKafkaPrincipalBuilder.applySslPrincipalMapper.
func (l *Listener) UserOf(c *x509.Certificate) (string, error) {
	name := SubjectName(c)
	user, err := l.mapper.userOf(name)
	if err != nil {
		return "", fmt.Errorf("%s: %q is refused: %w", mappingRulesSetting, name, err)
	}
	return user, nil
}

// Begin starts an authentication with a mechanism; false if the listener does not accept
// it.
func (l *Listener) Begin(mechanism string) (Exchange, bool) {
	m := Mechanism(mechanism)
	switch {
	case !slices.Contains(l.Mechanisms, m):
		return nil, false
	case m == GSSAPI:
		return &gssapiExchange{acceptor: l.kerberos.login.Accept(), names: l.kerberos.names}, true
	case m == Plain:
		return &plainExchange{users: l.users}, true
	}
	return newScram(m, func(user string) (ScramCredential, bool, error) { return l.credentials(user, m) }), true
}
