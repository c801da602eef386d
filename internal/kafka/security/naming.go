package security

import (
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
)

const (
	defaultRules            = "DEFAULT"
	principalBuilderSetting = "principal.builder.class"
)

// kafkasPrincipalBuilders name users as kstate does: the default since Kafka 1.0, and the one before.
var kafkasPrincipalBuilders = []string{"",
	"org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
	"org.apache.kafka.common.security.auth.DefaultPrincipalBuilder",
}

// NamingWarnings checks that kstate and a broker derive client principals in the same way on the
// named listener. It compares kstate's settings (own) with the broker's (reported) and returns a
// warning for each difference. Such differences can make ACLs apply to the wrong users.
func NamingWarnings(name string, p Protocol, own Settings, reported map[string]string) (warnings []string) {
	ours, theirs := own.forListener(name), Settings{Values: reported}.forListener(name)
	add := func(difference, advice string) {
		warnings = append(warnings, fmt.Sprintf("on listener %s, %s. kstate may name clients differently, and deny what the ACLs allow or the reverse%s",
			name, difference, advice))
	}
	compare := func(setting string, split func(string) []string) {
		_, known := theirs.Values[setting]
		if known && !slices.Equal(split(ours.nameRules(setting)), split(theirs.nameRules(setting))) {
			add(fmt.Sprintf("the brokers have other %s than kstate (%s)", setting, theirs.nameRules(setting)), ". Give theirs with --properties")
		}
	}
	if p == SSL && (ours.asksForCertificates() || theirs.asksForCertificates()) {
		if !ours.asksForCertificates() {
			add("the brokers ask clients for a certificate (ssl.client.auth), and kstate does not", ". Give their settings with --properties")
		}
		compare(mappingRulesSetting, mappingRuleTexts)
	}
	if p.SASL() && slices.Contains(enabledMechanisms(ours), string(GSSAPI)) {
		compare(nameRulesSetting, splitList)
	}
	if class := theirs.get(principalBuilderSetting); !slices.Contains(kafkasPrincipalBuilders, class) {
		add(fmt.Sprintf("the brokers name clients with a Java class that kstate cannot run (%s=%s)", principalBuilderSetting, Excerpt(class)), "")
	}
	return warnings
}

// nameRules is the value of a setting with rules for the names of users, or its default.
func (s Settings) nameRules(setting string) string {
	if _, set := s.Values[setting]; !set {
		return defaultRules
	}
	return s.get(setting)
}

func (s Settings) asksForCertificates() bool {
	how := strings.ToLower(s.get("ssl.client.auth"))
	return how == "required" || how == "requested"
}

// mappingRuleTexts are the rules without the spaces between them; nil if they cannot be read.
func mappingRuleTexts(text string) (texts []string) {
	rules, _ := splitMappingRules(text)
	for _, groups := range rules {
		texts = append(texts, groups[1])
	}
	return texts
}

// CertificateUser returns the user name that a client gets when it presents its TLS certificate to
// a server's listener. The client's settings are in from, and the server's are in to. The client's
// key store must contain exactly one key.
func CertificateUser(from, to Settings, listener string) (string, error) {
	certificates, _, err := keyStore(from.forListener(listener))
	if err != nil {
		return "", err
	}
	if len(certificates) != 1 {
		return "", errors.New("the key store does not have exactly one key")
	}
	own, err := x509.ParseCertificate(certificates[0].Certificate[0])
	if err != nil {
		return "", err
	}
	mapper, err := newPrincipalMapper(to.forListener(listener).nameRules(mappingRulesSetting))
	if err != nil {
		return "", err
	}
	return mapper.userOf(SubjectName(own))
}
