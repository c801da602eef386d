package migrate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/kafka/jaas"
)

// This file checks the SASL login of a link, which is a connection between two nodes that a
// migration requires (see check_links.go). A login may be in a config file or in a separate JAAS
// file. JAAS files are on other hosts, so they aren't opened.

const (
	defaultMechanism       = "GSSAPI" // Kerberos, which is Kafka's default for clients and servers
	kerberosServiceSetting = "sasl.kerberos.service.name"
)

// checkMechanism checks that the server has enabled the client's SASL mechanism. It returns false
// if it hasn't.
func (c *checker) checkMechanism(l link) (ok bool) {
	mechanism := l.clientMechanism()
	enabled := cmp.Or(l.effectiveSetting(l.server, "sasl.enabled.mechanisms"), defaultMechanism)
	mayBeFilledInLater := placeholder.MatchString(mechanism + enabled)
	if slices.Contains(splitList(enabled), mechanism) || mayBeFilledInLater {
		return true
	}

	setting := l.mechanismSetting()
	c.addLinkFault(l, linkFault{
		file:    l.client,
		setting: setting,
		why:     fmt.Sprintf("%s is %s, and %s takes only %s on %s", setting, mechanism, l.server.Name, enabled, l.listener),
		fix:     "Choose a mechanism that sasl.enabled.mechanisms has there.",
	})
	return false
}

// checkLogin checks what the client's SASL mechanism needs. It returns false if the login would fail.
func (c *checker) checkLogin(l link) (ok bool) {
	mechanism := l.clientMechanism()

	// Kerberos needs a service name, which may be in three places. Kafka: KerberosLogin.getServiceName
	options := l.jaasOptions()
	usesJAASFile := options == nil // which may have the name
	hasService := options["serviceName"] != "" ||
		l.effectiveSetting(l.client, kerberosServiceSetting) != "" ||
		l.listenerOverride(l.client, "gssapi."+kerberosServiceSetting) != ""
	if mechanism == "GSSAPI" && !usesJAASFile && !hasService {
		c.addLinkFault(l, l.noKerberosServiceFault())
		return false
	}

	// Controllers can't use SCRAM with each other, unless a custom handler supplies the credentials.
	handlerSetting := strings.ToLower(mechanism) + ".sasl.server.callback.handler.class"
	hasHandler := l.listenerOverride(l.server, handlerSetting) != ""
	if strings.HasPrefix(mechanism, "SCRAM") && l.client.isController() && l.server.isController() && !hasHandler {
		c.addLinkFault(l, l.scramInQuorumFault())
		return false
	}
	return true
}

// noKerberosServiceFault describes a client that doesn't know the server's Kerberos service name.
func (l link) noKerberosServiceFault() linkFault {
	service := cmp.Or(l.effectiveSetting(l.server, kerberosServiceSetting), "kafka")
	return linkFault{
		file:    l.client,
		setting: kerberosServiceSetting,
		why:     fmt.Sprintf("it has no %s for %s", kerberosServiceSetting, l.listener),
		fix:     fmt.Sprintf("Set %s=%s", kerberosServiceSetting, service),
	}
}

// scramInQuorumFault describes a controller that logs in to the other controllers with SCRAM.
func (l link) scramInQuorumFault() linkFault {
	const reason = "a controller gets those credentials from the metadata log, which needs a leader first (KAFKA-15513)"
	return linkFault{
		file:    l.client,
		setting: l.mechanismSetting(),
		why:     fmt.Sprintf("%s is %s, and %s", l.mechanismSetting(), l.clientMechanism(), reason),
		fix:     fmt.Sprintf("Use PLAIN, GSSAPI or certificates on %s.", l.listener),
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

// jaasConfig returns the client's sasl.jaas.config for l, or "" if its login is in a JAAS file.
func (l link) jaasConfig() string {
	return l.listenerOverride(l.client, strings.ToLower(l.clientMechanism())+".sasl.jaas.config")
}

// jaasOptions returns the options in jaasConfig, or nil if the login is in a JAAS file.
func (l link) jaasOptions() map[string]string {
	entry, _ := jaas.ParseEntry(l.jaasConfig(), "") // checkSyntax reports the error
	return entry.Options
}
