package keystore

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"testing"

	jks "github.com/pavlo-v-chernykh/keystore-go/v4"
	"github.com/youmark/pkcs8"
	"software.sslmate.com/src/go-pkcs12"

	"kstate/internal/testkit/testcert"
)

// must returns value, or panics if err is not nil.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// A sample is a certificate, its private key and the CA that issued it. Tests encode a sample as a
// store, read the store, and check the result with checkIdentity or checkTrust.
type sample struct {
	certPEM, keyPEM, caPEM string

	identity tls.Certificate // certPEM and keyPEM, parsed
	ca       *x509.Certificate
}

func newSample(t *testing.T) sample {
	authority := testcert.NewAuthority(t)
	s := sample{caPEM: authority.PEM}
	s.certPEM, s.keyPEM = authority.Issue(t, pkix.Name{CommonName: "ann"}, "")
	s.identity = must(tls.X509KeyPair([]byte(s.certPEM), []byte(s.keyPEM)))
	s.ca = must(pemCertificates([]byte(s.caPEM)))[0]
	return s
}

// jks returns a JKS store that has the key with its chain, and the CA as a trusted certificate. The
// passwords must be encoded in ISO 8859-1.
func (s sample) jks(storePassword, keyPassword string) []byte {
	leaf := jks.Certificate{Type: "X.509", Content: s.identity.Leaf.Raw}
	ca := jks.Certificate{Type: "X.509", Content: s.ca.Raw}
	keyEntry := jks.PrivateKeyEntry{
		PrivateKey:       must(x509.MarshalPKCS8PrivateKey(s.identity.PrivateKey)),
		CertificateChain: []jks.Certificate{leaf, ca},
	}

	store := jks.New()
	var out bytes.Buffer
	err := errors.Join(
		store.SetPrivateKeyEntry("ann", keyEntry, []byte(keyPassword)),
		store.SetTrustedCertificateEntry("ca", jks.TrustedCertificateEntry{Certificate: ca}),
		store.Store(&out, []byte(storePassword)),
	)
	return must(out.Bytes(), err)
}

// pkcs12KeyStore returns a PKCS12 store with the key and both certificates, of which the CA is first.
func (s sample) pkcs12KeyStore(password string) []byte {
	return must(pkcs12.Modern.Encode(s.identity.PrivateKey, s.ca, []*x509.Certificate{s.identity.Leaf}, password))
}

// pkcs12TrustStore returns a PKCS12 store with only the CA, and no password.
func (s sample) pkcs12TrustStore() []byte {
	return must(pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{s.ca}, ""))
}

func (s sample) encryptedKeyPEM(password string) string {
	der := must(pkcs8.MarshalPrivateKey(s.identity.PrivateKey, []byte(password), nil))
	return string(pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: der}))
}

// checkIdentity checks that got is a single identity: the sample's certificate, followed by its CA.
func (s sample) checkIdentity(t *testing.T, got []tls.Certificate) {
	t.Helper()
	if len(got) != 1 {
		t.Fatalf("got %d identities, want 1", len(got))
	}
	if !got[0].Leaf.Equal(s.identity.Leaf) {
		t.Errorf("got the certificate of %s, want %s", got[0].Leaf.Subject, s.identity.Leaf.Subject)
	}

	chain := got[0].Certificate
	if len(chain) != 2 {
		t.Fatalf("got a chain of %d certificates, want 2", len(chain))
	}
	if !bytes.Equal(chain[1], s.ca.Raw) {
		t.Error("the second certificate of the chain is not the CA")
	}
}

// checkTrust reads data as a trust store and checks that it trusts the sample's certificate.
func (s sample) checkTrust(t *testing.T, data []byte, password string) {
	t.Helper()
	pool, err := Trusted(data, password)
	if err != nil {
		t.Fatalf("Trusted: %v", err)
	}
	if _, err := s.identity.Leaf.Verify(x509.VerifyOptions{Roots: pool}); err != nil {
		t.Errorf("the store doesn't trust the certificate: %v", err)
	}
}
