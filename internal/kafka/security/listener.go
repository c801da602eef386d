package security

import (
	"crypto/tls"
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
	credentials ScramLookup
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
func NewListener(name string, p Protocol, all map[string]string, credentials ScramLookup) (*Listener, error) {
	s := forListener(all, name)
	l := &Listener{Protocol: p, credentials: credentials}
	var err error
	if p.TLS() {
		if l.TLS, err = serverTLS(s); err != nil {
			return nil, err
		}
	}
	if !p.SASL() {
		return l, nil
	}
	if l.MaxReceive, err = number(s, "sasl.server.max.receive.size", maxHandshake, 1); err != nil {
		return nil, err
	}
	millis, err := number(s, "connections.max.reauth.ms", 0, 0)
	if err != nil {
		return nil, err
	}
	l.Reauthenticate = time.Duration(millis) * time.Millisecond
	names := words(s["sasl.enabled.mechanisms"])
	if len(names) == 0 {
		return nil, bad("sasl.enabled.mechanisms", "set it to one or more of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512: Kafka's default, GSSAPI, is not supported")
	}
	for _, n := range names {
		m, err := parseMechanism(n)
		if err != nil {
			return nil, bad("sasl.enabled.mechanisms", "%v", err)
		}
		l.Mechanisms = append(l.Mechanisms, m)
		switch {
		case m == Plain:
			if l.users, err = plainUsers(name, s); err != nil {
				return nil, err
			}
		case credentials == nil:
			return nil, bad("sasl.enabled.mechanisms", "%s is not possible here, because there are no stored credentials", m)
		}
	}
	return l, nil
}

func number(s map[string]string, name string, otherwise, least int) (int, error) {
	text, ok := s[name]
	if !ok {
		return otherwise, nil
	}
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	if err != nil || int(n) < least {
		return 0, bad(name, "%q is not a number of at least %d", Excerpt(text), least)
	}
	return int(n), nil
}

// plainUsers are the passwords by user name, from the login module's options user_NAME.
func plainUsers(listener string, s map[string]string) (map[string]string, error) {
	const key = "plain.sasl.jaas.config"
	setting := listenerPrefix(listener) + key
	text, ok := s[key]
	if !ok {
		return nil, bad(setting, `it is missing: PLAIN needs users, user_NAME="PASSWORD" (a JAAS file is not read)`)
	}
	j, err := parseJAAS(text)
	if err != nil {
		return nil, bad(setting, "%v", err)
	}
	if !strings.HasSuffix(j.Module, ".PlainLoginModule") {
		return nil, bad(setting, "the login module is not PlainLoginModule")
	}
	out := map[string]string{}
	for name, password := range j.Options {
		if user, ok := strings.CutPrefix(name, "user_"); ok {
			out[user] = password
		}
	}
	return out, nil
}

// SASL tells whether clients must authenticate.
func (l *Listener) SASL() bool { return l != nil && len(l.Mechanisms) > 0 }

// Authenticates tells whether clients must show who they are, with SASL or a certificate.
func (l *Listener) Authenticates() bool {
	return l.SASL() || l != nil && l.TLS != nil && l.TLS.ClientAuth == tls.RequireAndVerifyClientCert
}

// Begin starts an authentication with a mechanism; false if the listener does not accept
// it.
func (l *Listener) Begin(mechanism string) (Exchange, bool) {
	m := Mechanism(mechanism)
	switch {
	case !slices.Contains(l.Mechanisms, m):
		return nil, false
	case m == Plain:
		return &plainExchange{users: l.users}, true
	}
	return newScram(m, func(user string) (ScramCredential, bool, error) { return l.credentials(user, m) }), true
}
