package migrate

import (
	"regexp"
	"strings"

	"kstate/internal/kafka/kerberos"
	"kstate/internal/kafka/security"
)

// This file works out the principal, such as User:kafka, that a server sees when the client of a
// link connects. A link is a connection between two nodes that a migration requires (see
// check_links.go). Only the config files of the two nodes are at hand, so the answer may be unknown.

const (
	anonymous   = "User:ANONYMOUS"
	unknownUser = "" // the files don't show who the client is
)

// clientUser returns the client's principal, or unknownUser.
func (l link) clientUser() string {
	if l.hasCustomPrincipalBuilder() {
		return unknownUser // it may name the client in any way
	}

	switch l.protocol {
	case plaintextProtocol:
		return anonymous
	case sslProtocol:
		return l.certificateUser()
	default: // SASL_PLAINTEXT or SASL_SSL
		return l.saslUser()
	}
}

func (l link) hasCustomPrincipalBuilder() bool {
	setting := mustFindCarriedSetting("principal.builder.class")
	class, _ := setting.valueForListener(l.listener, l.server)
	return class != setting.kafkaDefault
}

// certificateUser returns the principal for the certificate in the client's key store. The key
// store is usually on another host, and the user is unknown unless this machine has it too.
func (l link) certificateUser() string {
	if l.clientAuth() == noClientAuth || !l.hasKeyStore(l.client) {
		return anonymous // the client shows no certificate
	}

	client := security.Settings{Values: l.client.Settings}
	server := security.Settings{Values: l.server.Settings}
	name, err := security.CertificateUser(client, server, l.listener)
	if err != nil {
		return unknownUser
	}
	return security.Principal(name)
}

// saslUser returns the principal for the login in the client's sasl.jaas.config.
func (l link) saslUser() string {
	mechanism := l.clientMechanism()
	switch {
	case mechanism == "GSSAPI":
		return l.kerberosUser()
	case mechanism == "PLAIN", strings.HasPrefix(mechanism, "SCRAM"):
		return l.passwordUser()
	}
	return unknownUser
}

// jaasUsername matches an option such as username="admin", but not a placeholder such as "${USER}".
var jaasUsername = regexp.MustCompile(`\busername\s*=\s*"([^"$]+)"`)

// passwordUser returns the principal for a login with a user name and a password.
func (l link) passwordUser() string {
	match := jaasUsername.FindStringSubmatch(l.jaasConfig())
	if match == nil {
		return unknownUser
	}
	return "User:" + match[1]
}

// kerberosUser applies the server's naming rules to the client's Kerberos principal. It assumes
// that the principal's realm is the default one.
func (l link) kerberosUser() string {
	principal := kerberos.ParsePrincipal(l.jaasOptions()["principal"])
	if principal.Name == "" || placeholder.MatchString(principal.Name) {
		return unknownUser
	}

	setting := mustFindCarriedSetting("sasl.kerberos.principal.to.local.rules")
	rules, known := setting.valueForListener(l.listener, l.server)
	if !known {
		return unknownUser
	}
	namer, err := kerberos.NewShortNamer(principal.Realm, splitList(rules))
	if err != nil {
		return unknownUser
	}

	name, err := namer.ShortName(principal)
	if err != nil {
		return unknownUser
	}
	return security.Principal(name)
}
