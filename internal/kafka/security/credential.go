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

// loginModules maps each supported mechanism to the class of its JAAS login module.
var loginModules = map[Mechanism]string{
	GSSAPI:      "Krb5LoginModule",
	Plain:       "PlainLoginModule",
	ScramSHA256: "ScramLoginModule",
	ScramSHA512: "ScramLoginModule",
}

// parseMechanism parses a sasl.mechanism value, ignoring case.
func parseMechanism(s string) (Mechanism, error) {
	m := Mechanism(strings.ToUpper(strings.TrimSpace(s)))
	if _, supported := loginModules[m]; supported {
		return m, nil
	}
	return "", fmt.Errorf("%q is not supported, only GSSAPI, PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512", Excerpt(s))
}

// A Credential holds a client's SASL mechanism and the secrets that it authenticates with.
type Credential struct {
	Mechanism Mechanism
	User      string // for PLAIN and SCRAM
	Password  string // for PLAIN and SCRAM
	Origin    string // the setting or JAAS section that it came from; may be empty

	// These are set only for GSSAPI.
	tickets *kerberos.Client
	service string // the brokers' service name, usually kafka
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

// describeWithOrigin is like String, but adds the origin, so that an error shows what to edit.
func (c Credential) describeWithOrigin() string {
	if c.Origin == "" {
		return c.String()
	}
	return fmt.Sprintf("%s (%s)", c, c.Origin)
}

// clientCredential returns a client's credential for sasl.mechanism. It comes from sasl.jaas.config
// or, if that is not set, from the JAAS file. Kafka: JaasContext.loadClientContext.
func clientCredential(s Settings) (*Credential, error) {
	if err := s.checkResolved("sasl."); err != nil {
		return nil, err
	}
	m, err := parseMechanism(cmp.Or(s.get("sasl.mechanism"), string(GSSAPI)))
	if err != nil {
		return nil, s.settingError("sasl.mechanism", "%v. Use a listener with one of these, or with TLS alone", err)
	}

	e, found, err := s.findJAASEntry("sasl.jaas.config", m, "KafkaClient")
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, s.missingLoginError("sasl.jaas.config", "KafkaClient")
	}
	return s.credentialFromEntry(m, e)
}

// brokerCredential returns the credential with which a broker connects to the others. It prefers
// the inter-broker mechanism, and otherwise takes the first enabled mechanism that has a usable
// login. If none has, it returns the first error. Kafka: JaasContext.loadServerContext.
func brokerCredential(s Settings, listener string) (*Credential, error) {
	if err := s.checkResolved("sasl."); err != nil {
		return nil, err
	}

	// The inter-broker mechanism defaults to GSSAPI, but that is only tried if it is enabled.
	const setting = "sasl.mechanism.inter.broker.protocol"
	candidates := enabledMechanisms(s)
	interBroker := s.get(setting)
	if interBroker != "" || slices.Contains(candidates, string(GSSAPI)) {
		candidates = slices.Insert(candidates, 0, cmp.Or(interBroker, string(GSSAPI)))
	}

	var firstErr error
	for _, name := range candidates {
		m, err := parseMechanism(name)
		if err != nil {
			err = s.settingError(setting, "%v. Choose one that the brokers accept with --override", err)
			firstErr = cmp.Or(firstErr, err)
			continue
		}

		e, err := s.brokerJAASEntry(listener, m)
		if err == nil {
			var c *Credential
			if c, err = s.credentialFromEntry(m, e); err == nil {
				return c, nil
			}
		}
		firstErr = cmp.Or(firstErr, err)
	}
	return nil, firstErr
}

// enabledMechanisms returns the names in sasl.enabled.mechanisms, or Kafka's default.
func enabledMechanisms(s Settings) []string {
	if names := splitList(s.get("sasl.enabled.mechanisms")); len(names) > 0 {
		return names
	}
	return []string{string(GSSAPI)}
}

// findJAASEntry returns the JAAS entry in a setting. If the setting is empty, it looks for an entry in
// the given sections of the JAAS file.
func (s Settings) findJAASEntry(setting string, m Mechanism, sections ...string) (e jaas.Entry, found bool, err error) {
	text := s.get(setting)
	if text == "" {
		return s.Java.findEntryInFile(m, sections...)
	}

	if err := s.checkResolved(setting); err != nil {
		return e, false, err
	}
	if e, err = jaas.ParseEntry(text, s.describeSetting(setting)); err != nil {
		return e, false, s.settingError(setting, "%v", err)
	}
	return e, true, nil
}

// brokerJAASEntry returns a broker's JAAS entry for a mechanism on a listener. The settings must be the
// result of forListener. It looks in MECHANISM.sasl.jaas.config, in sasl.jaas.config, and then in
// the JAAS file's sections LISTENER.KafkaServer and KafkaServer.
func (s Settings) brokerJAASEntry(listener string, m Mechanism) (jaas.Entry, error) {
	mechanismSetting := strings.ToLower(string(m)) + ".sasl.jaas.config"
	setting := mechanismSetting
	if s.get(mechanismSetting) == "" && s.get("sasl.jaas.config") != "" {
		setting = "sasl.jaas.config"
	}

	e, found, err := s.findJAASEntry(setting, m, strings.ToLower(listener)+".KafkaServer", "KafkaServer")
	if err == nil && !found {
		err = s.missingLoginError(listenerPrefix(listener)+mechanismSetting, "KafkaServer")
	}
	if err == nil {
		err = checkModule(e, m)
	}
	return e, err
}

// missingLoginError returns an error that names the two places where a login could have been.
func (s Settings) missingLoginError(setting, section string) error {
	if s.Java.file == "" {
		return errorAt(setting, "it is missing, and no JAAS file is given (--jaas, or KAFKA_OPTS)")
	}
	return errorAt(setting, "it is missing, and the JAAS file %s has no section %s", s.Java.file, section)
}

// checkModule returns an error unless the entry has the login module that the mechanism needs.
func checkModule(e jaas.Entry, m Mechanism) error {
	if !e.Is(loginModules[m]) {
		return errorAt(e.Origin, "%s needs a %s, not %s. Is the mechanism right? Unless it is set, it is GSSAPI", m, loginModules[m], Excerpt(e.Module))
	}
	return nil
}

// credentialFromEntry builds the credential for a mechanism from the options of its JAAS entry.
func (s Settings) credentialFromEntry(m Mechanism, e jaas.Entry) (*Credential, error) {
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
	user = e.Options["username"]
	password = e.Options["password"]
	switch {
	case e.On("tokenauth"):
		err = errors.New("delegation tokens (tokenauth) are not supported: authenticate as the token's owner")
	case user == "":
		err = errors.New("it has no username")
	case password == "":
		err = errors.New("it has no password")
	}
	return user, password, err
}

// kerberosClient returns the Kerberos client for a Krb5LoginModule entry, and the brokers' service
// name. Kafka: KerberosLogin.getServiceName.
func (s Settings) kerberosClient(e jaas.Entry) (client *kerberos.Client, service string, err error) {
	service = cmp.Or(e.Options["serviceName"], s.get("sasl.kerberos.service.name"))
	if service == "" {
		return nil, "", errors.New("it has no serviceName, and sasl.kerberos.service.name is not set. That is the first part of the brokers' principal, usually kafka")
	}
	login, err := s.Java.kerberosLogin(e)
	return kerberos.NewClient(login), service, err
}
