package security

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
)

// This file verifies a server's certificate in place of crypto/tls, so that host names are matched
// as Java and ZooKeeper match them, and so that errors say how to fix the problem.

// verifyWith makes a TLS client verify the server's certificate chain and then call checkName. The
// caller must set config.RootCAs first.
func verifyWith(config *tls.Config, checkName func(tls.ConnectionState) error) {
	roots := config.RootCAs
	config.InsecureSkipVerify = true // VerifyConnection replaces the standard verification
	config.VerifyConnection = func(s tls.ConnectionState) error {
		leaf := s.PeerCertificates[0]
		intermediates := x509.NewCertPool()
		for _, c := range s.PeerCertificates[1:] {
			intermediates.AddCert(c)
		}

		_, err := leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates})
		if _, untrusted := errors.AsType[x509.UnknownAuthorityError](err); untrusted {
			return fmt.Errorf(untrustedIssuerFormat, err, leaf.Issuer)
		}
		if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
			return expiryError(invalid, s.PeerCertificates)
		}
		if err != nil {
			return err
		}
		return checkName(s)
	}
}

// expiryError adds to err which certificate is out of date. serverChain is what the server sent.
func expiryError(err x509.CertificateInvalidError, serverChain []*x509.Certificate) error {
	cert := err.Cert
	which := "a CA certificate"
	if cert.Equal(serverChain[0]) {
		which = "the server's certificate"
	}

	// A certificate that is self-signed, or that the server didn't send, must be in the trust store.
	// Java doesn't check the dates of such a certificate.
	advice := "renew it"
	selfSigned := bytes.Equal(cert.RawSubject, cert.RawIssuer)
	if selfSigned || !slices.ContainsFunc(serverChain, cert.Equal) {
		advice += trustStoreExpiryAdvice
	}
	return fmt.Errorf("%w. That is %s, %s: %s", err, which, cert.Subject, advice)
}

// ExpectNames configures a TLS client to accept a server certificate only if it is valid for one of
// names, regardless of which host was dialled. The caller must set config.RootCAs first.
func ExpectNames(config *tls.Config, names []string) {
	verifyWith(config, func(s tls.ConnectionState) error { return checkNames(s.PeerCertificates[0], names) })
}

// ExpectOwnName configures a TLS client to verify the server's certificate against the dialled
// host, which must be one of hosts. If an IP address was dialled, the certificate may match any IP
// address in hosts. The caller must set config.RootCAs first.
//
// ExpectOwnName does nothing if config.VerifyConnection is already set, as it is when host name
// verification is disabled.
func ExpectOwnName(config *tls.Config, hosts ...string) {
	if config.VerifyConnection != nil {
		return
	}

	addresses := slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return net.ParseIP(host) == nil })
	verifyWith(config, func(s tls.ConnectionState) error {
		// Go leaves ServerName empty if an IP address was dialled.
		if s.ServerName == "" {
			return checkNames(s.PeerCertificates[0], addresses)
		}
		return checkNames(s.PeerCertificates[0], []string{s.ServerName})
	})
}

// checkNames returns an error unless cert is valid for one of names. Unlike Go, it falls back on
// the common name if the certificate has no other host names.
// Java: HostnameChecker. ZooKeeper: ZKHostnameVerifier.
func checkNames(cert *x509.Certificate, names []string) error {
	// Go looks only at the alternative names, so add the common name to those of a copy.
	effective := *cert
	commonName := cert.Subject.CommonName
	if len(cert.DNSNames) == 0 && commonName != "" {
		if ip := net.ParseIP(commonName); ip == nil {
			effective.DNSNames = []string{commonName}
		} else if len(cert.IPAddresses) == 0 {
			effective.IPAddresses = []net.IP{ip}
		}
	}

	if slices.ContainsFunc(names, func(name string) bool { return effective.VerifyHostname(name) == nil }) {
		return nil
	}
	return &nameError{x509.HostnameError{Certificate: &effective, Host: strings.Join(names, " or ")}}
}

// A nameError wraps an x509.HostnameError to give it a clearer message.
type nameError struct{ cause x509.HostnameError }

func (e *nameError) Unwrap() error { return e.cause }

func (e *nameError) Error() string {
	hosts := slices.Clone(e.cause.Certificate.DNSNames)
	for _, ip := range e.cause.Certificate.IPAddresses {
		hosts = append(hosts, ip.String())
	}
	if len(hosts) == 0 {
		hosts = []string{"no host"}
	}
	return fmt.Sprintf("the certificate is for %s, not for %s", strings.Join(hosts, ", "), e.cause.Host)
}

// These are the longer error messages.
const (
	untrustedIssuerFormat  = "%w. Its issuer is %s: add that to the trust store. If it is signed with SHA-1, which is not supported, issue it again"
	trustStoreExpiryAdvice = ", also in the trust store. Java clients may still connect, because they ignore the dates of certificates in their trust store"
)
