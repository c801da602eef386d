package security

import (
	"context"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"

	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/kerberos"
)

// beginGSSAPI obtains a ticket for the broker on host, and returns a session and its first message.
func (c *Credential) beginGSSAPI(ctx context.Context, host string) (sasl.Session, []byte, error) {
	initiator, err := c.tickets.Begin(ctx, kerberos.Service{Name: c.service, Host: host})
	if err != nil {
		return nil, nil, err
	}
	return gssapiSession{initiator}, initiator.First, nil
}

const ticketTimeout = 10 * time.Second

// FetchTickets prefetches the Kerberos tickets for the brokers at addresses, so that a slow KDC
// doesn't count against the dial timeout. It does nothing unless the channel uses GSSAPI. Errors
// are ignored here and will surface when the broker is dialled.
func (c Channel) FetchTickets(ctx context.Context, addresses ...string) {
	if !c.UsesKerberos() {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, ticketTimeout)
	defer cancel()
	for _, address := range addresses {
		if host, _, err := net.SplitHostPort(address); err == nil {
			_, _, _ = c.Credential.beginGSSAPI(ctx, host)
		}
	}
}

// A gssapiSession adapts a Kerberos initiator to sasl.Session. The broker's only challenge is its
// offer of security layers.
type gssapiSession struct{ initiator *kerberos.Initiator }

func (s gssapiSession) Challenge(offer []byte) (done bool, answer []byte, err error) {
	answer, err = s.initiator.Second(offer)
	return true, answer, err
}

// A gssapiServer holds the login and name rules that a listener needs to authenticate Kerberos clients.
type gssapiServer struct {
	login kerberos.Login
	names *kerberos.ShortNamer
}

const kerberosRulesSetting = "sasl.kerberos.principal.to.local.rules"

func newGSSAPIServer(s Settings, e jaas.Entry) (*gssapiServer, error) {
	login, err := s.Java.kerberosLogin(e)
	if err != nil {
		return nil, errorAt(e.Origin, "%v", err)
	}
	if err := login.CanAccept(); err != nil {
		return nil, errorAt(e.Origin, "cannot authenticate clients as %s: %v", login, err)
	}

	rules := splitList(s.get(kerberosRulesSetting))
	names, err := kerberos.NewShortNamer(login.Config.DefaultRealm(), rules)
	if err != nil {
		return nil, s.settingError(kerberosRulesSetting, "%v", err)
	}
	return &gssapiServer{login: login, names: names}, nil
}

// checkKeytab returns an error if clients that connect to host would ask for tickets that the
// listener can't decrypt. It accepts any IP address, because clients look up the address's name.
func (l *Listener) checkKeytab(host string) error {
	if l.kerberos == nil || net.ParseIP(host) != nil {
		return nil
	}

	// Java completes a short host name, so "broker1" matches kafka/broker1.example.com.
	principal := kerberos.ParsePrincipal(l.kerberos.login.Principal)
	_, principalHost, hasHost := strings.Cut(principal.Name, "/")
	hostMatches := strings.HasPrefix(strings.ToLower(principalHost)+".", strings.ToLower(host)+".")
	if !hasHost || hostMatches {
		return nil
	}
	return fmt.Errorf("brokers and clients will ask for tickets for %s, but kstate has the keys of %s. Use that host in --listener", host, principal)
}

// A gssapiExchange is the server side of a single GSSAPI authentication.
// Kafka: DefaultKafkaPrincipalBuilder.
type gssapiExchange struct {
	acceptor *kerberos.Acceptor
	names    *kerberos.ShortNamer
	user     string
}

func (x *gssapiExchange) Next(message []byte) (answer []byte, done bool, err error) {
	answer, done, err = x.acceptor.Next(message)
	if !done {
		return answer, false, err
	}

	x.user, err = x.names.ShortName(x.acceptor.Client())
	if err != nil {
		return nil, false, fmt.Errorf("%s: %w", kerberosRulesSetting, err)
	}
	return answer, true, nil
}

func (x *gssapiExchange) User() string { return x.user }
