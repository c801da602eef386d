package cli

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
)

// kstate accepts a ZooKeeper server's certificate only if it has a name from --zookeeper-tls-server-name.

// A selfSignedCert is its own certificate authority.
type selfSignedCert struct {
	serverConfig *tls.Config // presents the certificate
	caFile       string      // makes a client trust it
}

func newSelfSignedCert(t *testing.T, commonName string, dnsNames ...string) selfSignedCert {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: commonName}, DNSNames: dnsNames, NotAfter: time.Now().AddDate(1, 0, 0),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	return selfSignedCert{
		serverConfig: &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: private}}},
		caFile:       writeTempFile(t, "ca.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))),
	}
}

func TestOneOfSeveralZooKeeperServerNamesIsEnough(t *testing.T) {
	cert := newSelfSignedCert(t, "zk1")
	healthyCluster := clitest.StartZooKeeperProxy(t, func(conn, _ net.Conn) net.Conn {
		return tls.Server(conn, cert.serverConfig)
	})

	got := runKstate(t, "check --zookeeper-only --zookeeper-tls-server-name zk0 --zookeeper-tls-server-name zk1",
		"--zookeeper", healthyCluster, "--zookeeper-tls-ca", cert.caFile)

	got.wantExit(exitOK).wantInStdout("healthy")
}

func TestZooKeeperCertificateNameIsVerified(t *testing.T) {
	commonNameZK1 := newSelfSignedCert(t, "zk1")
	dnsNameZK2 := newSelfSignedCert(t, "zk1", "zk2")

	t.Run("matching DNS name", func(t *testing.T) {
		if err := tryHandshake(t, dnsNameZK2, dnsNameZK2.caFile, "zk2"); err != nil {
			t.Errorf("got error %v, want none", err)
		}
	})

	rejected := []struct {
		name               string
		presented          selfSignedCert
		caFile, serverName string
		wantErr            string
	}{
		{
			name: "wrong common name", presented: commonNameZK1, caFile: commonNameZK1.caFile, serverName: "zk2",
			wantErr: "the certificate is for zk1, not for zk2",
		},
		{
			name: "wrong CA", presented: commonNameZK1, caFile: dnsNameZK2.caFile, serverName: "zk1",
			wantErr: "unknown authority",
		},
		{
			name: "DNS name overrides common name", presented: dnsNameZK2, caFile: dnsNameZK2.caFile, serverName: "zk1",
			wantErr: "the certificate is for zk2, not for zk1",
		},
	}
	for _, tt := range rejected {
		t.Run(tt.name, func(t *testing.T) {
			err := tryHandshake(t, tt.presented, tt.caFile, tt.serverName)

			if err == nil {
				t.Fatalf("got no error, want %q", tt.wantErr)
			}
			checkContains(t, "the error", err.Error(), tt.wantErr)
		})
	}
}

// tryHandshake connects to a server that presents a certificate, with the TLS config that kstate derives
// from --zookeeper-tls-ca and --zookeeper-tls-server-name.
func tryHandshake(t *testing.T, presented selfSignedCert, caFile, serverName string) error {
	options, err := zookeeperOptions(&invocation{flagValues: map[string][]string{
		"zookeeper": {"zk"}, "zookeeper-tls-ca": {caFile}, "zookeeper-tls-server-name": {serverName},
	}})
	if err != nil {
		t.Fatal(err)
	}
	addr := clitest.ListenWith(t, func(conn net.Conn) { tls.Server(conn, presented.serverConfig).Handshake() })

	conn, err := tls.Dial("tcp", addr, options.TLS)
	if err != nil {
		return err
	}
	conn.Close()
	return nil
}
