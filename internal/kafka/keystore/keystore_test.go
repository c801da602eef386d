package keystore

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"strings"
	"testing"

	jks "github.com/pavlo-v-chernykh/keystore-go/v4"
	"github.com/youmark/pkcs8"
	"software.sslmate.com/src/go-pkcs12"

	"kstate/internal/testkit/testcert"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// sample is a certificate for ann with its key, and its issuer.
type sample struct {
	certPEM, keyPEM, caPEM string
	own                    tls.Certificate
	ca                     *x509.Certificate
}

func newSample(t *testing.T) sample {
	authority := testcert.NewAuthority(t)
	s := sample{caPEM: authority.PEM}
	s.certPEM, s.keyPEM = authority.Issue(t, pkix.Name{CommonName: "ann"}, "")
	s.own = must(tls.X509KeyPair([]byte(s.certPEM), []byte(s.keyPEM)))
	s.ca = must(pemCertificates([]byte(s.caPEM)))[0]
	return s
}

// jks has the key and the issuer. The passwords are in ISO 8859-1.
func (s sample) jks(storePassword, keyPassword string) []byte {
	store, out := jks.New(), new(bytes.Buffer)
	issuer := jks.Certificate{Type: "X.509", Content: s.ca.Raw}
	entry := jks.PrivateKeyEntry{PrivateKey: must(x509.MarshalPKCS8PrivateKey(s.own.PrivateKey)), CertificateChain: []jks.Certificate{{Type: "X.509", Content: s.own.Leaf.Raw}, issuer}}
	must(0, errors.Join(store.SetPrivateKeyEntry("ann", entry, []byte(keyPassword)), store.SetTrustedCertificateEntry("ca", jks.TrustedCertificateEntry{Certificate: issuer}),
		store.Store(out, []byte(storePassword))))
	return out.Bytes()
}

func (s sample) checkIdentity(t *testing.T, name string, list []tls.Certificate, err error) {
	t.Helper()
	if err != nil || len(list) != 1 || !list[0].Leaf.Equal(s.own.Leaf) || len(list[0].Certificate) != 2 || !bytes.Equal(list[0].Certificate[1], s.ca.Raw) {
		t.Errorf("%s: %d keys, error %v", name, len(list), err)
	}
}

func (s sample) checkTrust(t *testing.T, name string, pool *x509.CertPool, err error) {
	t.Helper()
	if err == nil {
		_, err = s.own.Leaf.Verify(x509.VerifyOptions{Roots: pool})
	}
	if err != nil {
		t.Errorf("%s: %v", name, err)
	}
}

func TestStores(t *testing.T) {
	s := newSample(t)
	encrypted := string(pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: must(pkcs8.MarshalPrivateKey(s.own.PrivateKey, []byte("hush"), nil))}))
	both := must(pkcs12.Modern.Encode(s.own.PrivateKey, s.ca, []*x509.Certificate{s.own.Leaf}, "hüsh"))
	for name, data := range map[string][]byte{
		"JKS":                            s.jks("h\xfcsh", "hush"),
		"PKCS12 that begins with the CA": both,
		"PEM in any order":               []byte(s.caPEM + s.keyPEM + s.certPEM),
		"PEM on one line":                []byte(strings.ReplaceAll(s.keyPEM+s.certPEM+s.caPEM, "\n", " ")),
		"PEM from Windows":               []byte("\ufeff" + strings.ReplaceAll(encrypted+s.certPEM+s.caPEM, "\n", "\r\n")),
	} {
		list, err := Identities(data, "hüsh", "hush")
		s.checkIdentity(t, name, list, err)
		pool, err := Trusted(data, "hüsh")
		s.checkTrust(t, name, pool, err)
	}
	trustOnly := must(pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{s.ca}, ""))
	for name, data := range map[string][]byte{"JKS without its password": s.jks("hush", "hush"), "PKCS12": trustOnly, "DER": s.ca.Raw} {
		pool, err := Trusted(data, "")
		s.checkTrust(t, name, pool, err)
	}
	for _, bad := range []struct {
		data            []byte
		store, key, why string
	}{
		{s.jks("hush", "hush"), "wrong", "hush", ErrStorePassword.Error()},
		{s.jks("hush", "hush"), "hush", "wrong", ErrKeyPassword.Error()},
		{s.jks("hush", "hush")[:200], "hush", "hush", "cut off"},
		{s.jks("hush", "hush"), "hush€", "hush", "keytool -storepasswd"},
		{both, "hush", "hush", ErrStorePassword.Error()},
		{both[:200], "hüsh", "", "damaged"},
		{trustOnly, "", "", "Is it a trust store?"},
		{[]byte(encrypted + s.certPEM), "", "", ErrKeyPassword.Error()},
		{[]byte(s.keyPEM + s.caPEM), "", "", "no certificate belongs to the private key"},
		{[]byte("\xce\xce\xce\xcehush"), "", "", "JCEKS stores are not supported"},
		{nil, "", "", "no private key"},
	} {
		if _, err := Identities(bad.data, bad.store, bad.key); err == nil || !strings.Contains(err.Error(), bad.why) || strings.Contains(err.Error(), "hush") {
			t.Errorf("want %q, got %v", bad.why, err)
		}
	}
}
