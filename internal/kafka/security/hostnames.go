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

// verifyWith makes a client check the server's certificate, and leaves its names to checkName. Set
// RootCAs first.
func verifyWith(config *tls.Config, checkName func(tls.ConnectionState) error) {
	roots := config.RootCAs
	config.InsecureSkipVerify = true
	config.VerifyConnection = func(s tls.ConnectionState) error {
		between := x509.NewCertPool()
		for _, c := range s.PeerCertificates[1:] {
			between.AddCert(c)
		}
		_, err := s.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between})
		if _, untrusted := errors.AsType[x509.UnknownAuthorityError](err); untrusted {
			return fmt.Errorf("%w. Its issuer is %s: add that to the trust store. If it is signed with SHA-1, which is not supported, issue it again", err, s.PeerCertificates[0].Issuer)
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

// expiryError says which certificate it is. Java does not check the dates of one that is itself in the trust store.
func expiryError(err x509.CertificateInvalidError, sent []*x509.Certificate) error {
	cert := err.Cert
	which := "a CA certificate"
	if cert.Equal(sent[0]) {
		which = "the server's certificate"
	}
	advice := "renew it"
	if bytes.Equal(cert.RawSubject, cert.RawIssuer) || !slices.ContainsFunc(sent, cert.Equal) {
		advice += ", also in the trust store. Java clients may still connect, because they ignore the dates of certificates in their trust store"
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
		if s.ServerName == "" { // Go doesn't tell an IP address
			return checkNames(s.PeerCertificates[0], addresses)
		}
		return checkNames(s.PeerCertificates[0], []string{s.ServerName})
	})
}

// checkNames takes the common name of a certificate that has no other host names, which Go doesn't.
// Java: HostnameChecker. ZooKeeper: ZKHostnameVerifier.
func checkNames(cert *x509.Certificate, names []string) error {
	named := *cert
	if common := cert.Subject.CommonName; len(cert.DNSNames) == 0 && common != "" {
		if ip := net.ParseIP(common); ip == nil {
			named.DNSNames = []string{common}
		} else if len(cert.IPAddresses) == 0 {
			named.IPAddresses = []net.IP{ip}
		}
	}
	if slices.ContainsFunc(names, func(name string) bool { return named.VerifyHostname(name) == nil }) {
		return nil
	}
	return &nameError{x509.HostnameError{Certificate: &named, Host: strings.Join(names, " or ")}}
}

// A nameError wraps an x509.HostnameError to give it a clearer message.
type nameError struct{ cause x509.HostnameError }

func (e *nameError) Unwrap() error { return e.cause }

func (e *nameError) Error() string {
	has := slices.Clone(e.cause.Certificate.DNSNames)
	for _, ip := range e.cause.Certificate.IPAddresses {
		has = append(has, ip.String())
	}
	if len(has) == 0 {
		has = []string{"no host"}
	}
	return fmt.Sprintf("the certificate is for %s, not for %s", strings.Join(has, ", "), e.cause.Host)
}
