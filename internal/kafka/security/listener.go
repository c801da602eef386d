package security

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"kstate/internal/kafka/jaas"
)

// A ScramLookup returns a user's SCRAM credential for mechanism m and reports whether one exists.
type ScramLookup func(user string, m Mechanism) (ScramCredential, bool, error)

// A Listener holds the TLS and SASL configuration for accepting connections. The zero value accepts
// plaintext connections from anyone.
type Listener struct {
	Protocol       Protocol
	TLS            *tls.Config   // nil without TLS
	Mechanisms     []Mechanism   // the enabled SASL mechanisms; empty without SASL
	MaxReceive     int           // longest frame before authentication, in bytes
	Reauthenticate time.Duration // when a client must authenticate again; 0 for never

	// Each kind of SASL login is checked against one of these.
	plainPasswords map[string]string // for PLAIN, by user name
	kerberos       *gssapiServer     // for GSSAPI
	lookUpScram    ScramLookup       // for SCRAM

	mapper        principalMapper // nil unless clients are identified by their certificates
	hostMustMatch bool            // the brokers require the certificate to name the listener's host
}

// An Exchange is the server side of a single SASL authentication. Next processes a client message and returns
// the response. Once done is true, User returns the authenticated user's name. If Next returns a *Refusal,
// its text is meant for the client. Other errors must not be sent to the client.
type Exchange interface {
	Next(message []byte) (answer []byte, done bool, err error)
	User() string
}

// A Refusal is an authentication failure whose Text may be sent to the client.
type Refusal struct{ Text string }

func (r *Refusal) Error() string { return r.Text }

// NewListener builds a Listener with the given name and protocol from a broker's settings.
func NewListener(name string, p Protocol, all Settings, credentials ScramLookup) (*Listener, error) {
	s := all.forListener(name)
	l := &Listener{Protocol: p, lookUpScram: credentials, hostMustMatch: s.verifiesHostNames()}

	var err error
	if p.TLS() {
		if l.TLS, err = serverTLS(s); err != nil {
			return nil, err
		}
	}

	// A certificate identifies the client only on a listener without SASL.
	if p == SSL && s.asksForCertificates() {
		if err := s.checkResolved(certificateRulesSetting); err != nil {
			return nil, err
		}
		if l.mapper, err = newPrincipalMapper(s.rulesOrDefault(certificateRulesSetting)); err != nil {
			return nil, s.settingError(certificateRulesSetting, "%v", err)
		}
	}
	if !p.SASL() {
		return l, nil
	}

	if err := s.checkResolved("sasl."); err != nil {
		return nil, err
	}
	const minReceiveBytes = 1
	if l.MaxReceive, err = intSetting(s, "sasl.server.max.receive.size", maxHandshakeBytes, minReceiveBytes); err != nil {
		return nil, err
	}
	const never = 0 // both the default and the minimum
	reauthMillis, err := intSetting(s, "connections.max.reauth.ms", never, never)
	if err != nil {
		return nil, err
	}
	l.Reauthenticate = time.Duration(reauthMillis) * time.Millisecond

	for _, mechanism := range enabledMechanisms(s) {
		if err := l.enable(s, name, mechanism); err != nil {
			return nil, err
		}
	}
	return l, nil
}

// enable adds a SASL mechanism to the listener, and loads what its logins are checked against.
func (l *Listener) enable(s Settings, listener, mechanism string) error {
	const setting = "sasl.enabled.mechanisms"
	m, err := parseMechanism(mechanism)
	if err != nil {
		return s.settingError(setting, "%v. Leave it out with --override %s%s=...", err, listenerPrefix(listener), setting)
	}
	l.Mechanisms = append(l.Mechanisms, m)

	if m == ScramSHA256 || m == ScramSHA512 {
		if l.lookUpScram == nil {
			return s.settingError(setting, "%s is not possible here, because there are no stored credentials", m)
		}
		return nil
	}

	e, err := s.brokerJAASEntry(listener, m)
	switch {
	case err != nil:
		// There is nothing to load.
	case m == GSSAPI:
		l.kerberos, err = newGSSAPIServer(s, e)
	default:
		// A PlainLoginModule lists its users as options of the form user_NAME="PASSWORD".
		l.plainPasswords = withPrefixRemoved(e.Options, "user_")
		err = checkPlainUsers(e)
	}
	return err
}

// checkPlainUsers returns an error if a name or a password in a PlainLoginModule could not be decoded.
func checkPlainUsers(e jaas.Entry) error {
	if err := e.Check(slices.Sorted(maps.Keys(e.Options))...); err != nil {
		return errorAt(e.Origin, "%v", err)
	}
	return nil
}

// intSetting returns the value of an integer setting, or defaultValue if it is not set.
func intSetting(s Settings, name string, defaultValue, minimum int) (int, error) {
	text, ok := s.Values[name]
	if !ok {
		return defaultValue, nil
	}

	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	if err != nil || int(n) < minimum {
		return 0, s.settingError(name, "%q is not a number of at least %d", Excerpt(text), minimum)
	}
	return int(n), nil
}

// SASL reports whether clients must authenticate with SASL.
func (l *Listener) SASL() bool { return l != nil && len(l.Mechanisms) > 0 }

// Authenticates reports whether clients must authenticate, either with SASL or with a TLS certificate.
func (l *Listener) Authenticates() bool {
	return l.SASL() || (l != nil && l.TLS != nil && l.TLS.ClientAuth == tls.RequireAndVerifyClientCert)
}

// RequiresLogin reports whether a broker with these settings makes clients authenticate on the named
// listener, which uses protocol p.
func (s Settings) RequiresLogin(listener string, p Protocol) bool {
	if p == SSL {
		return strings.EqualFold(s.forListener(listener).get("ssl.client.auth"), "required")
	}
	return p != Plaintext
}

// UserOf maps a client certificate to a user name on a listener that doesn't use SASL.
// Kafka: DefaultKafkaPrincipalBuilder.applySslPrincipalMapper.
func (l *Listener) UserOf(c *x509.Certificate) (string, error) {
	name := SubjectName(c)
	user, err := l.mapper.userOf(name)
	if err != nil {
		return "", fmt.Errorf("%s: %q is refused: %w", certificateRulesSetting, name, err)
	}
	return user, nil
}

// Begin starts a SASL exchange using mechanism. It returns false if the mechanism isn't enabled on
// the listener.
func (l *Listener) Begin(mechanism string) (Exchange, bool) {
	m := Mechanism(mechanism)
	switch {
	case !slices.Contains(l.Mechanisms, m):
		return nil, false
	case m == GSSAPI:
		return &gssapiExchange{acceptor: l.kerberos.login.Accept(), names: l.kerberos.names}, true
	case m == Plain:
		return &plainExchange{passwords: l.plainPasswords}, true
	}
	return newScram(m, func(user string) (ScramCredential, bool, error) { return l.lookUpScram(user, m) }), true
}
