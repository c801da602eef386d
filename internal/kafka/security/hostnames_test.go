package security

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"strings"
	"testing"
	"time"
)

func TestAnExpiredRootIsNamed(t *testing.T) {
	public, key, _ := ed25519.GenerateKey(nil)
	sign := func(template, issuer *x509.Certificate) *x509.Certificate {
		der, err := x509.CreateCertificate(rand.Reader, template, issuer, public, key)
		if err != nil {
			t.Fatal(err)
		}
		cert, _ := x509.ParseCertificate(der)
		return cert
	}
	root := &x509.Certificate{Subject: pkix.Name{CommonName: "old root"}, NotAfter: time.Now().Add(-time.Hour), IsCA: true, BasicConstraintsValid: true}
	root = sign(root, root)
	leaf := sign(&x509.Certificate{Subject: pkix.Name{CommonName: "broker"}, NotAfter: time.Now().Add(time.Hour)}, root)
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AddCert(root)
	ExpectNames(config, []string{"broker"})
	err := config.VerifyConnection(tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}})
	if err == nil || !strings.Contains(err.Error(), "a CA certificate, CN=old root: renew it, also in the trust store") {
		t.Error(err)
	}
}
