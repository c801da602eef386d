package security

import (
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// A listener derives a client's user name, to which ACLs refer, from its TLS certificate or Kerberos
// principal by configurable rules. This file finds where kstate's rules differ from the brokers'.

const (
	defaultRules            = "DEFAULT"
	principalBuilderSetting = "principal.builder.class"
)

// standardPrincipalBuilders lists the values of principal.builder.class with which a broker names
// users as kstate does.
var standardPrincipalBuilders = []string{
	"", // not set
	"org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder", // the default since Kafka 1.0
	"org.apache.kafka.common.security.auth.DefaultPrincipalBuilder",               // the default before that
}

// NamingWarnings checks that kstate and a broker derive client principals in the same way on the
// named listener. It compares kstate's settings (own) with the broker's (reported) and returns a
// warning for each difference. Such differences can make ACLs apply to the wrong users.
func NamingWarnings(name string, p Protocol, own Settings, reported map[string]string) (warnings []string) {
	ours := own.forListener(name)
	theirs := Settings{Values: reported}.forListener(name)

	if p == SSL && (ours.asksForCertificates() || theirs.asksForCertificates()) {
		if !ours.asksForCertificates() {
			const difference = "the brokers ask clients for a certificate (ssl.client.auth), and kstate does not"
			warnings = append(warnings, namingWarning(name, difference)+". Give their settings with --properties")
		}
		if rulesDiffer(ours, theirs, certificateRulesSetting, mappingRuleTexts) {
			warnings = append(warnings, rulesWarning(name, theirs, certificateRulesSetting))
		}
	}

	usesKerberos := p.SASL() && slices.Contains(enabledMechanisms(ours), string(GSSAPI))
	if usesKerberos && rulesDiffer(ours, theirs, kerberosRulesSetting, splitList) {
		warnings = append(warnings, rulesWarning(name, theirs, kerberosRulesSetting))
	}

	if class := theirs.get(principalBuilderSetting); !slices.Contains(standardPrincipalBuilders, class) {
		difference := fmt.Sprintf("the brokers name clients with a Java class that kstate cannot run (%s=%s)", principalBuilderSetting, Excerpt(class))
		warnings = append(warnings, namingWarning(name, difference))
	}
	return warnings
}

// rulesDiffer reports whether the broker has reported other rules in a setting than kstate has. It
// compares the rules that split returns, so that the spaces between them don't matter.
func rulesDiffer(ours, theirs Settings, setting string, split func(string) []string) bool {
	_, reported := theirs.Values[setting]
	return reported && !slices.Equal(split(ours.rulesOrDefault(setting)), split(theirs.rulesOrDefault(setting)))
}

func rulesWarning(listener string, theirs Settings, setting string) string {
	difference := fmt.Sprintf("the brokers have other %s than kstate (%s)", setting, theirs.rulesOrDefault(setting))
	return namingWarning(listener, difference) + ". Give theirs with --properties"
}

func namingWarning(listener, difference string) string {
	return fmt.Sprintf("on listener %s, %s. kstate may name clients differently, and deny what the ACLs allow or the reverse",
		listener, difference)
}

// rulesOrDefault returns the value of a setting that maps clients to user names, or Kafka's default.
func (s Settings) rulesOrDefault(setting string) string {
	if _, set := s.Values[setting]; !set {
		return defaultRules
	}
	return s.get(setting)
}

// asksForCertificates reports whether a listener with these settings asks clients for a certificate.
func (s Settings) asksForCertificates() bool {
	clientAuth := strings.ToLower(s.get("ssl.client.auth"))
	return clientAuth == "required" || clientAuth == "requested"
}

// mappingRuleTexts returns the rules in a value of ssl.principal.mapping.rules, or nil if the value
// is malformed.
func mappingRuleTexts(text string) (texts []string) {
	rules, _ := splitMappingRules(text)
	for _, rule := range rules {
		texts = append(texts, rule.whole)
	}
	return texts
}

// CertificateUser returns the user name that a client gets when it presents its TLS certificate to
// a server's listener. The client's settings are in from, and the server's are in to. The client's
// key store must contain exactly one key.
func CertificateUser(from, to Settings, listener string) (string, error) {
	certificates, _, err := loadKeyStore(from.forListener(listener))
	if err != nil {
		return "", err
	}
	if len(certificates) != 1 {
		return "", errors.New("the key store does not have exactly one key")
	}
	leaf, err := x509.ParseCertificate(certificates[0].Certificate[0])
	if err != nil {
		return "", err
	}

	rules := to.forListener(listener).rulesOrDefault(certificateRulesSetting)
	mapper, err := newPrincipalMapper(rules)
	if err != nil {
		return "", err
	}
	return mapper.userOf(SubjectName(leaf))
}
