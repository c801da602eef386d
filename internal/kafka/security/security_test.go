package security

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"testing"
	"time"
)

// given are settings without a file.
func given(values map[string]string) Settings { return Settings{Values: values} }

// Without endpoint identification the name does not matter; the chain does.
func TestNamesAndChains(t *testing.T) {
	own, pair := certificate(t) // for example.org
	other, _ := certificate(t)
	l, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{pair}})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() { _ = c.(*tls.Conn).Handshake(); c.Close() }()
		}
	}()
	for _, c := range []struct {
		name  string
		trust []byte
		check string
		good  bool
	}{{"name checked", own, "https", false}, {"name not checked", own, "", true}, {"chain not trusted", other, "", false}} {
		config, _, err := clientTLS(given(map[string]string{"ssl.truststore.type": "PEM", "ssl.truststore.certificates": string(c.trust), "ssl.endpoint.identification.algorithm": c.check}), &tls.Config{})
		if err != nil {
			t.Fatal(err)
		}
		config.ServerName, _, _ = net.SplitHostPort(l.Addr().String())
		conn, err := tls.Dial("tcp", l.Addr().String(), config)
		if (err == nil) != c.good {
			t.Errorf("%s: error %v", c.name, err)
		}
		if err == nil {
			conn.Close()
		}
	}
}

// certificate is a certificate of its own, with its key, in one PEM text.
func certificate(t *testing.T) ([]byte, tls.Certificate) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	serial, err := rand.Int(rand.Reader, big.NewInt(1<<60))
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: serial, Subject: pkix.Name{CommonName: "kstate test " + serial.String()}, DNSNames: []string{"example.org"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8})...)
	pair, err := tls.X509KeyPair(text, text)
	if err != nil {
		t.Fatal(err)
	}
	return text, pair
}
