package security

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/kerberos"
)

// A Mechanism is a value of Kafka's sasl.mechanism config.
type Mechanism string

const (
	GSSAPI      Mechanism = "GSSAPI" // Kafka's default
	Plain       Mechanism = "PLAIN"
	ScramSHA256 Mechanism = "SCRAM-SHA-256"
	ScramSHA512 Mechanism = "SCRAM-SHA-512"
)

// loginModules has the class for each mechanism that is supported.
var loginModules = map[Mechanism]string{GSSAPI: "Krb5LoginModule", Plain: "PlainLoginModule", ScramSHA256: "ScramLoginModule", ScramSHA512: "ScramLoginModule"}

// parseMechanism reads a sasl.mechanism.
func parseMechanism(s string) (Mechanism, error) {
	if m := Mechanism(strings.ToUpper(strings.TrimSpace(s))); loginModules[m] != "" {
		return m, nil
	}
	return "", fmt.Errorf("%q is not supported, only GSSAPI, PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512", Excerpt(s))
}

// A Credential holds a client's SASL mechanism and the secrets that it authenticates with.
type Credential struct {
	Mechanism Mechanism
	User      string // not for GSSAPI
	Password  string
	Origin    string // where it is written; may be empty

	tickets *kerberos.Client // for GSSAPI
	service string
}

// String describes the mechanism and user, omitting the password.
func (c Credential) String() string {
	if c.tickets != nil {
		return fmt.Sprintf("%s as %s", c.Mechanism, c.tickets)
	}
	return fmt.Sprintf("%s as %s", c.Mechanism, c.User)
}

// GoString returns the same text as String, so that %#v doesn't print the password.
func (c Credential) GoString() string { return c.String() }

// describeWithOrigin is String for an error, after which the operator has to edit something.
func (c Credential) describeWithOrigin() string {
	if c.Origin == "" {
		return c.String()
	}
	return fmt.Sprintf("%s (%s)", c, c.Origin)
}

// clientCredential reads sasl.mechanism, and sasl.jaas.config or else the JAAS file.
// Kafka: JaasContext.loadClientContext.
func clientCredential(s Settings) (*Credential, error) {
	if err := s.checkResolved("sasl."); err != nil {
		return nil, err
	}
	m, err := parseMechanism(cmp.Or(s.get("sasl.mechanism"), string(GSSAPI)))
	if err != nil {
		return nil, s.settingError("sasl.mechanism", "%v. Use a listener with one of these, or with TLS alone", err)
	}
	e, found, err := s.loginEntry("sasl.jaas.config", m, "KafkaClient")
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, s.missingLoginError("sasl.jaas.config", "KafkaClient")
	}
	return s.credential(m, e)
}

// brokerCredential is the login of a broker to the others. It has the mechanism for that, or another
// one if only that has a username. Kafka: JaasContext.loadServerContext.
func brokerCredential(s Settings, listener string) (*Credential, error) {
	if err := s.checkResolved("sasl."); err != nil {
		return nil, err
	}
	const setting = "sasl.mechanism.inter.broker.protocol"
	names := enabledMechanisms(s)
	if chosen := s.get(setting); chosen != "" || slices.Contains(names, string(GSSAPI)) {
		names = slices.Insert(names, 0, cmp.Or(chosen, string(GSSAPI)))
	}
	var first error
	for _, name := range names {
		m, err := parseMechanism(name)
		if err != nil {
			first = cmp.Or(first, s.settingError(setting, "%v. Choose one that the brokers accept with --override", err))
			continue
		}
		e, err := s.serverEntry(listener, m)
		if err == nil {
			var c *Credential
			if c, err = s.credential(m, e); err == nil {
				return c, nil
			}
		}
		first = cmp.Or(first, err)
	}
	return nil, first
}

func enabledMechanisms(s Settings) []string {
	if names := splitList(s.get("sasl.enabled.mechanisms")); len(names) > 0 {
		return names
	}
	return []string{string(GSSAPI)}
}

// loginEntry is the login module in a setting, or else in the first of these sections of the JAAS file.
func (s Settings) loginEntry(setting string, m Mechanism, sections ...string) (e jaas.Entry, found bool, err error) {
	text := s.get(setting)
	if text == "" {
		return s.Java.loginEntry(m, sections...)
	}
	if err := s.checkResolved(setting); err != nil {
		return e, false, err
	}
	if e, err = jaas.ParseEntry(text, s.origin(setting)); err != nil {
		return e, false, s.settingError(setting, "%v", err)
	}
	return e, true, nil
}

// serverEntry is a broker's login module for a mechanism on a listener, whose settings these are.
func (s Settings) serverEntry(listener string, m Mechanism) (jaas.Entry, error) {
	own := strings.ToLower(string(m)) + ".sasl.jaas.config"
	setting := own
	if s.get(own) == "" && s.get("sasl.jaas.config") != "" {
		setting = "sasl.jaas.config"
	}
	e, found, err := s.loginEntry(setting, m, strings.ToLower(listener)+".KafkaServer", "KafkaServer")
	if err == nil && !found {
		err = s.missingLoginError(listenerPrefix(listener)+own, "KafkaServer")
	}
	if err == nil {
		err = checkModule(e, m)
	}
	return e, err
}

// missingLoginError names the two places where a login could have been.
func (s Settings) missingLoginError(setting, section string) error {
	if s.Java.file == "" {
		return errorAt(setting, "it is missing, and no JAAS file is given (--jaas, or KAFKA_OPTS)")
	}
	return errorAt(setting, "it is missing, and the JAAS file %s has no section %s", s.Java.file, section)
}

func checkModule(e jaas.Entry, m Mechanism) error {
	if !e.Is(loginModules[m]) {
		return errorAt(e.Origin, "%s needs a %s, not %s. Is the mechanism right? Unless it is set, it is GSSAPI", m, loginModules[m], Excerpt(e.Module))
	}
	return nil
}

func (s Settings) credential(m Mechanism, e jaas.Entry) (*Credential, error) {
	if err := checkModule(e, m); err != nil {
		return nil, err
	}
	c := &Credential{Mechanism: m, Origin: e.Origin}
	var err error
	if m == GSSAPI {
		c.tickets, c.service, err = s.kerberosClient(e)
	} else {
		c.User, c.Password, err = userAndPassword(e)
	}
	if err != nil {
		return nil, errorAt(e.Origin, "%v", err)
	}
	return c, nil
}

func userAndPassword(e jaas.Entry) (user, password string, err error) {
	switch user, password = e.Options["username"], e.Options["password"]; {
	case e.On("tokenauth"):
		err = errors.New("delegation tokens (tokenauth) are not supported: authenticate as the token's owner")
	case user == "":
		err = errors.New("it has no username")
	case password == "":
		err = errors.New("it has no password")
	}
	return user, password, err
}

// kerberosClient also finds the brokers' service. Kafka: KerberosLogin.getServiceName.
func (s Settings) kerberosClient(e jaas.Entry) (tickets *kerberos.Client, service string, err error) {
	if service = cmp.Or(e.Options["serviceName"], s.get("sasl.kerberos.service.name")); service == "" {
		return nil, "", errors.New("it has no serviceName, and sasl.kerberos.service.name is not set. That is the first part of the brokers' principal, usually kafka")
	}
	login, err := s.Java.kerberosLogin(e)
	return kerberos.NewClient(login), service, err
}
