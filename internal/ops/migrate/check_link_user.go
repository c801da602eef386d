package migrate

import (
	"regexp"
	"strings"

	"kstate/internal/kafka/kerberos"
	"kstate/internal/kafka/security"
)

// This file works out as which user a server knows the client of a link, which is a connection
// between two nodes that a migration requires (see check_links.go). A key store is usually on another
// host, and is read only if this machine has it.

const (
	anonymous   = "User:ANONYMOUS"
	unknownUser = "" // the files don't show who the client is
)

// clientUser returns the principal by which the server knows the client, or unknownUser.
func (l link) clientUser(protocol string) string {
	builder := mustFindCarriedSetting("principal.builder.class")
	if class, _ := builder.valueForListener(l.listener, l.server); class != builder.kafkaDefault {
		return unknownUser // a custom class may name the client in any way
	}

	mechanism := l.clientMechanism()
	switch {
	case protocol == "PLAINTEXT":
		return anonymous
	case protocol == "SSL" && (l.clientAuth(protocol) == "none" || !l.hasKeyStore(l.client)):
		return anonymous
	case protocol == "SSL":
		client := security.Settings{Values: l.client.Settings}
		server := security.Settings{Values: l.server.Settings}
		if name, err := security.CertificateUser(client, server, l.listener); err == nil {
			return security.Principal(name)
		}
	case mechanism == "GSSAPI":
		return l.kerberosUser()
	case mechanism == "PLAIN", strings.HasPrefix(mechanism, "SCRAM"):
		if match := jaasUser.FindStringSubmatch(l.jaasConfig()); match != nil {
			return "User:" + match[1]
		}
	}
	return unknownUser
}

// jaasUser matches an option such as username="admin", unless the name has a placeholder.
var jaasUser = regexp.MustCompile(`\busername\s*=\s*"([^"$]+)"`)

// kerberosUser applies the server's rules to the Kerberos principal in the client's file. It
// assumes that the principal's realm is the default one.
func (l link) kerberosUser() string {
	principal := kerberos.ParsePrincipal(l.jaasOptions()["principal"])
	rulesSetting := mustFindCarriedSetting("sasl.kerberos.principal.to.local.rules")
	rules, known := rulesSetting.valueForListener(l.listener, l.server)
	namer, err := kerberos.NewShortNamer(principal.Realm, splitList(rules))
	if principal.Name == "" || placeholder.MatchString(principal.Name) || !known || err != nil {
		return unknownUser
	}

	name, err := namer.ShortName(principal)
	if err != nil {
		return unknownUser
	}
	return security.Principal(name)
}
