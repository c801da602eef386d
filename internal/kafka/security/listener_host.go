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
	if err := l.checkCertificate(host); err != nil && l.checksNames {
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

// checkCertificate checks the certificate that a client of this host is shown. Java: HostnameChecker.
func (l *Listener) checkCertificate(host string) error {
	if l.TLS == nil {
		return nil
	}
	isAddress := net.ParseIP(host) != nil
	namesHost := func(c tls.Certificate) bool { return c.Leaf.VerifyHostname(host) == nil }
	if !isAddress && slices.ContainsFunc(l.TLS.Certificates, namesHost) { // the client's SNI picks that one
		return nil
	}
	shown := l.TLS.Certificates[0]
	if err := checkNames(shown.Leaf, []string{host}); err != nil {
		return err
	}
	if isAddress && !namesHost(shown) {
		return fmt.Errorf("the certificate has %s only as its common name, where Java looks for no IP address", host)
	}
	return nil
}
