package security

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net"
	"testing"
	"time"
)

// When the CA has expired but the broker's certificate hasn't, the error must point to the CA.
func TestVerificationErrorNamesExpiredRoot(t *testing.T) {
	publicKey, privateKey, _ := ed25519.GenerateKey(nil)
	sign := func(template, issuer *x509.Certificate) *x509.Certificate {
		der, err := x509.CreateCertificate(rand.Reader, template, issuer, publicKey, privateKey)
		if err != nil {
			t.Fatal(err)
		}
		cert, _ := x509.ParseCertificate(der)
		return cert
	}
	rootTemplate := &x509.Certificate{
		Subject:               pkix.Name{CommonName: "old root"},
		NotAfter:              time.Now().Add(-time.Hour),
		IsCA:                  true,
		BasicConstraintsValid: true,
	}
	leafTemplate := &x509.Certificate{Subject: pkix.Name{CommonName: "broker"}, NotAfter: time.Now().Add(time.Hour)}
	root := sign(rootTemplate, rootTemplate)
	leaf := sign(leafTemplate, root)

	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AddCert(root)
	ExpectNames(config, []string{"broker"})
	err := config.VerifyConnection(tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}})

	checkErrorContains(t, err, "a CA certificate, CN=old root: renew it, also in the trust store")
}

// As in Java, the common name counts unless the certificate has alternative names of the same kind
// as the host (DNS names or IP addresses).
func TestCheckNamesFallsBackOnCommonName(t *testing.T) {
	loopback := []net.IP{net.IPv4(127, 0, 0, 1)}
	tests := []struct {
		commonName string
		dnsNames   []string
		addresses  []net.IP
		host       string
		wantErr    bool
	}{
		{commonName: "ZK1.example", host: "zk1.example"},
		{commonName: "*.example", addresses: loopback, host: "zk1.example"},
		{commonName: "127.0.0.1", host: "127.0.0.1"},

		{commonName: "zk1.example", host: "zk2.example", wantErr: true},
		{commonName: "zk1.example", dnsNames: []string{"zk2.example"}, host: "zk1.example", wantErr: true},
		{commonName: "127.0.0.2", addresses: loopback, host: "127.0.0.2", wantErr: true},
		{commonName: "", host: "", wantErr: true},
	}
	for _, tt := range tests {
		cert := &x509.Certificate{
			Subject:     pkix.Name{CommonName: tt.commonName},
			DNSNames:    tt.dnsNames,
			IPAddresses: tt.addresses,
		}
		if err := checkNames(cert, []string{tt.host}); (err != nil) != tt.wantErr {
			t.Errorf("%+v: got error %v, want error: %v", tt, err, tt.wantErr)
		}
	}
}
