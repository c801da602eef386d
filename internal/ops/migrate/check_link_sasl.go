package migrate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/kafka/jaas"
)

// This file checks the SASL login of a link, which is a connection between two nodes that a
// migration requires (see check_links.go). A login is either in the setting sasl.jaas.config or in a
// separate JAAS file. JAAS files are on other hosts, so they aren't opened.

const (
	defaultMechanism       = "GSSAPI" // Kerberos, which is Kafka's default for clients and servers
	kerberosServiceSetting = "sasl.kerberos.service.name"
)

// checkSASLLogin checks that the client can log in to the server. It returns false if it can't.
func (c *checker) checkSASLLogin(l link) (ok bool) {
	switch {
	case l.serverRejectsMechanism():
		c.addLinkFault(l, l.mechanismDisabledFault())
	case l.lacksKerberosService():
		c.addLinkFault(l, l.noKerberosServiceFault())
	case l.usesSCRAMInQuorum():
		c.addLinkFault(l, l.scramInQuorumFault())
	default:
		return true
	}
	return false
}

// serverRejectsMechanism reports whether the server hasn't enabled the client's SASL mechanism.
func (l link) serverRejectsMechanism() bool {
	mechanism := l.clientMechanism()
	enabled := l.serverMechanisms()
	if placeholder.MatchString(mechanism + enabled) {
		return false // a value such as ${MECHANISM} is filled in later
	}
	return !slices.Contains(splitList(enabled), mechanism)
}

func (l link) mechanismDisabledFault() linkFault {
	return linkFault{
		file:    l.client,
		setting: l.mechanismSetting(),
		why: fmt.Sprintf("%s is %s, and %s takes only %s on %s",
			l.mechanismSetting(), l.clientMechanism(), l.server.Name, l.serverMechanisms(), l.listener),
		fix: "Choose a mechanism that sasl.enabled.mechanisms has there.",
	}
}

// lacksKerberosService reports whether the client uses Kerberos, but has the server's service name
// in none of the three places where Kafka looks for it. Kafka: KerberosLogin.getServiceName
func (l link) lacksKerberosService() bool {
	if l.clientMechanism() != "GSSAPI" {
		return false
	}
	options := l.jaasOptions()
	if options == nil {
		return false // the JAAS file may have the service name
	}
	return options["serviceName"] == "" &&
		l.effectiveSetting(l.client, kerberosServiceSetting) == "" &&
		l.listenerOverride(l.client, "gssapi."+kerberosServiceSetting) == ""
}

func (l link) noKerberosServiceFault() linkFault {
	service := cmp.Or(l.effectiveSetting(l.server, kerberosServiceSetting), "kafka")
	return linkFault{
		file:    l.client,
		setting: kerberosServiceSetting,
		why:     "it has no sasl.kerberos.service.name for " + l.listener,
		fix:     "Set sasl.kerberos.service.name=" + service,
	}
}

// usesSCRAMInQuorum reports whether one controller logs in to another with Kafka's built-in SCRAM.
// Between controllers, SCRAM works only if a custom callback handler supplies the credentials.
func (l link) usesSCRAMInQuorum() bool {
	mechanism := l.clientMechanism()
	betweenControllers := l.client.isController() && l.server.isController()
	customHandler := l.listenerOverride(l.server, strings.ToLower(mechanism)+".sasl.server.callback.handler.class")
	return betweenControllers && strings.HasPrefix(mechanism, "SCRAM") && customHandler == ""
}

func (l link) scramInQuorumFault() linkFault {
	return linkFault{
		file:    l.client,
		setting: l.mechanismSetting(),
		why: fmt.Sprintf(
			"%s is %s, and a controller gets those credentials from the metadata log, which needs a leader first (KAFKA-15513)",
			l.mechanismSetting(), l.clientMechanism()),
		fix: fmt.Sprintf("Use PLAIN, GSSAPI or certificates on %s.", l.listener),
	}
}

// mechanismSetting returns the name of the setting that chooses the client's SASL mechanism.
func (l link) mechanismSetting() string {
	if l.server.isController() {
		return "sasl.mechanism.controller.protocol"
	}
	return "sasl.mechanism.inter.broker.protocol"
}

// clientMechanism returns the SASL mechanism with which the client logs in.
func (l link) clientMechanism() string {
	mechanism, _ := l.client.value(l.mechanismSetting())
	return cmp.Or(mechanism, defaultMechanism)
}

// serverMechanisms returns the comma-separated SASL mechanisms that the server has enabled.
func (l link) serverMechanisms() string {
	return cmp.Or(l.effectiveSetting(l.server, "sasl.enabled.mechanisms"), defaultMechanism)
}

// jaasConfig returns the client's sasl.jaas.config for l, or "" if its login is in a JAAS file.
func (l link) jaasConfig() string {
	return l.listenerOverride(l.client, strings.ToLower(l.clientMechanism())+".sasl.jaas.config")
}

// jaasOptions returns the options in jaasConfig, or nil if the login is in a JAAS file.
func (l link) jaasOptions() map[string]string {
	entry, _ := jaas.ParseEntry(l.jaasConfig(), "") // checkSyntax reports the error
	return entry.Options
}
