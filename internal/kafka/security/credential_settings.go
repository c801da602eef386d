package security

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/kerberos"
)

// This file builds a Credential from a client's or a broker's settings. It comes from a JAAS entry,
// which names a login module and gives its options, such as a user name and password. The entry is
// either in a setting (sasl.jaas.config) or in a section of the JAAS file.

// clientCredential returns a client's credential for sasl.mechanism. It comes from sasl.jaas.config
// or, if that is not set, from the JAAS file. Kafka: JaasContext.loadClientContext.
func clientCredential(s Settings) (*Credential, error) {
	if err := s.checkResolved("sasl."); err != nil {
		return nil, err
	}
	mechanism, err := parseMechanism(cmp.Or(s.get("sasl.mechanism"), string(GSSAPI)))
	if err != nil {
		return nil, s.settingError("sasl.mechanism", "%v. Use a listener with one of these, or with TLS alone", err)
	}

	entry, found, err := s.findJAASEntry("sasl.jaas.config", mechanism, "KafkaClient")
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, s.missingLoginError("sasl.jaas.config", "KafkaClient")
	}
	return s.credentialFromEntry(mechanism, entry)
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
		mechanism, err := parseMechanism(name)
		if err != nil {
			err = s.settingError(setting, "%v. Choose one that the brokers accept with --override", err)
			firstErr = cmp.Or(firstErr, err)
			continue
		}

		entry, err := s.brokerJAASEntry(listener, mechanism)
		if err == nil {
			var c *Credential
			if c, err = s.credentialFromEntry(mechanism, entry); err == nil {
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
func (s Settings) findJAASEntry(setting string, mechanism Mechanism, sections ...string) (entry jaas.Entry, found bool, err error) {
	text := s.get(setting)
	if text == "" {
		return s.Java.findEntryInFile(mechanism, sections...)
	}

	if err := s.checkResolved(setting); err != nil {
		return entry, false, err
	}
	if entry, err = jaas.ParseEntry(text, s.describeSetting(setting)); err != nil {
		return entry, false, s.settingError(setting, "%v", err)
	}
	return entry, true, nil
}

// brokerJAASEntry returns a broker's JAAS entry for a mechanism on a listener. The settings must be the
// result of forListener. It looks in MECHANISM.sasl.jaas.config, in sasl.jaas.config, and then in
// the JAAS file's sections LISTENER.KafkaServer and KafkaServer.
func (s Settings) brokerJAASEntry(listener string, mechanism Mechanism) (jaas.Entry, error) {
	mechanismSetting := strings.ToLower(string(mechanism)) + ".sasl.jaas.config"
	setting := mechanismSetting
	if s.get(mechanismSetting) == "" && s.get("sasl.jaas.config") != "" {
		setting = "sasl.jaas.config"
	}

	entry, found, err := s.findJAASEntry(setting, mechanism, strings.ToLower(listener)+".KafkaServer", "KafkaServer")
	if err == nil && !found {
		err = s.missingLoginError(listenerPrefix(listener)+mechanismSetting, "KafkaServer")
	}
	if err == nil {
		err = checkModule(entry, mechanism)
	}
	return entry, err
}

// missingLoginError returns an error that names the two places where a login could have been.
func (s Settings) missingLoginError(setting, section string) error {
	if s.Java.file == "" {
		return errorAt(setting, "it is missing, and no JAAS file is given (--jaas, or KAFKA_OPTS)")
	}
	return errorAt(setting, "it is missing, and the JAAS file %s has no section %s", s.Java.file, section)
}

// checkModule returns an error unless the entry has the login module that the mechanism needs.
func checkModule(entry jaas.Entry, mechanism Mechanism) error {
	if !entry.Is(loginModules[mechanism]) {
		return errorAt(entry.Origin, wrongModuleFormat, mechanism, loginModules[mechanism], Excerpt(entry.Module))
	}
	return nil
}

// credentialFromEntry builds the credential for a mechanism from the options of its JAAS entry.
func (s Settings) credentialFromEntry(mechanism Mechanism, entry jaas.Entry) (*Credential, error) {
	if err := checkModule(entry, mechanism); err != nil {
		return nil, err
	}

	c := &Credential{Mechanism: mechanism, Origin: entry.Origin}
	var err error
	if mechanism == GSSAPI {
		c.tickets, c.service, err = s.kerberosClient(entry)
	} else {
		c.User, c.Password, err = userAndPassword(entry)
	}
	if err != nil {
		return nil, errorAt(entry.Origin, "%v", err)
	}
	return c, nil
}

func userAndPassword(entry jaas.Entry) (user, password string, err error) {
	user = entry.Options["username"]
	password = entry.Options["password"]
	switch {
	case entry.On("tokenauth"):
		err = errors.New("delegation tokens (tokenauth) are not supported: authenticate as the token's owner")
	case user == "":
		err = errors.New("it has no username")
	case password == "":
		err = errors.New("it has no password")
	default:
		err = entry.Check("username", "password")
	}
	return user, password, err
}

// kerberosClient returns the Kerberos client for a Krb5LoginModule entry, and the brokers' service
// name. Kafka: KerberosLogin.getServiceName.
func (s Settings) kerberosClient(entry jaas.Entry) (client *kerberos.Client, service string, err error) {
	service = cmp.Or(entry.Options["serviceName"], s.get("sasl.kerberos.service.name"))
	if service == "" {
		return nil, "", errors.New(noServiceNameText)
	}
	login, err := s.Java.kerberosLogin(entry)
	return kerberos.NewClient(login), service, err
}

// These are the longer error messages.
const (
	wrongModuleFormat = "%s needs a %s, not %s. Is the mechanism right? Unless it is set, it is GSSAPI"
	noServiceNameText = "it has no serviceName, and sasl.kerberos.service.name is not set. That is the first part of the brokers' principal, usually kafka"
)
