package keystore

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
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

// What openssl and keytool write is read. Where it is not, the command in the error helps.
func TestRealStoresOfOtherTools(t *testing.T) {
	if os.Getenv("KSTATE_REAL") != "1" {
		t.Skip("needs openssl and keytool: set KSTATE_REAL=1")
	}
	s, dir := newSample(t), t.TempDir()
	for name, text := range map[string]string{"key.pem": s.keyPEM, "chain.pem": s.certPEM + s.caPEM} {
		must(0, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	made := func(file, command string) []byte {
		t.Helper()
		words := strings.Fields(command)
		cmd := exec.Command(words[0], words[1:]...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", command, err, out)
		}
		return must(os.ReadFile(filepath.Join(dir, file)))
	}
	const secret, keytool = "hush-hush", "keytool -importkeystore -noprompt -srcstorepass hush-hush -deststorepass hush-hush "
	for _, scheme := range []string{"-v2 aes-256-cbc", "-v1 PBE-SHA1-3DES", "-v1 PBE-MD5-DES -provider legacy -provider default"} {
		key := made("out", "openssl pkcs8 -topk8 -in key.pem -out out -passout pass:hush-hush "+scheme)
		list, err := PEMIdentities([]byte(s.certPEM+s.caPEM), key, secret)
		s.checkIdentity(t, scheme, list, err)
		if _, err := PEMIdentities([]byte(s.certPEM), key, "wrong"); !errors.Is(err, ErrKeyPassword) {
			t.Errorf("%s with a wrong password: %v", scheme, err)
		}
	}
	for _, step := range []struct{ file, command, refusal string }{
		{"a.p12", "openssl pkcs12 -export -in chain.pem -inkey key.pem -name a -out a.p12 -passout pass:hush-hush", ""},
		{"a.jks", keytool + "-srckeystore a.p12 -destkeystore a.jks -deststoretype JKS", ""},
		{"a.jceks", keytool + "-srckeystore a.p12 -destkeystore a.jceks -deststoretype JCEKS", "-srcstoretype JCEKS"},
		{"b.p12", keytool + "-srckeystore a.jceks -srcstoretype JCEKS -destkeystore b.p12", ""},
		{"b.p12", keytool + "-srckeystore a.p12 -srcalias a -destalias b -destkeystore b.p12", "-srcalias"},
		{"c.p12", keytool + "-srckeystore b.p12 -srcalias a -destkeystore c.p12", ""},
		{"old.pem", "openssl ec -in key.pem -aes128 -passout pass:hush-hush -out old.pem", "openssl pkcs8 -topk8"},
	} {
		list, err := Identities(made(step.file, step.command), secret, secret)
		if step.refusal == "" {
			s.checkIdentity(t, step.command, list, err)
		} else if err == nil || !strings.Contains(err.Error(), step.refusal) {
			t.Errorf("%s: %v", step.command, err)
		}
	}
	if _, err := Trusted(made("t.p12", "openssl pkcs12 -export -nokeys -in chain.pem -out t.p12 -passout pass:hush-hush"), secret); err == nil || !strings.Contains(err.Error(), "-nokeys") {
		t.Errorf("certificates that are not marked as trusted: %v", err)
	}
	pool, err := Trusted(made("t.pem", "openssl pkcs12 -in t.p12 -nokeys -out t.pem -passin pass:hush-hush"), "")
	s.checkTrust(t, "the same as PEM", pool, err)
}
