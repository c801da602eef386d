package security

import (
	"crypto/tls"
	"fmt"
	"net"
	"slices"
)

// CheckHost checks that the listener's certificate and Kerberos keys are valid for host, so that
// brokers and clients will accept them. It ignores a certificate mismatch if the brokers don't
// verify host names (see HostWarning).
func (l *Listener) CheckHost(host string) error {
	if err := l.checkCertificate(host); err != nil && l.hostMustMatch {
		return fmt.Errorf("%w, so brokers and clients would refuse kstate. Use a host of the certificate in --listener, "+
			"or give kstate a key store for this host (ssl.keystore.location)", err)
	}
	return l.checkKeytab(host)
}

// HostWarning returns a warning if the listener's certificate isn't valid for host, or ""
// otherwise. Unlike CheckHost, it reports the mismatch even if the brokers don't verify host names.
func (l *Listener) HostWarning(host string) string {
	err := l.checkCertificate(host)
	if err == nil {
		return ""
	}
	return fmt.Sprintf("%v. Clients that check host names, as Java's do by default, will refuse kstate", err)
}

// checkCertificate returns an error if a Java client that connects to host would be shown a
// certificate that is not valid for it. Java: HostnameChecker.
func (l *Listener) checkCertificate(host string) error {
	if l.TLS == nil {
		return nil
	}

	// A client sends a host name, but not an IP address, in its handshake (SNI). The server then
	// picks a certificate that has the name among its alternative names.
	isAddress := net.ParseIP(host) != nil
	hasAlternativeName := func(c tls.Certificate) bool { return c.Leaf.VerifyHostname(host) == nil }
	if !isAddress && slices.ContainsFunc(l.TLS.Certificates, hasAlternativeName) {
		return nil
	}

	// Otherwise the client is shown the first certificate.
	shown := l.TLS.Certificates[0]
	if err := checkNames(shown.Leaf, []string{host}); err != nil {
		return err
	}
	if isAddress && !hasAlternativeName(shown) {
		return fmt.Errorf("the certificate has %s only as its common name, where Java looks for no IP address", host)
	}
	return nil
}
