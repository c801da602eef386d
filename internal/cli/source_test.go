package cli

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/binary"
	"encoding/pem"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
)

// readFrame reads a frame with its length. It is nil if that fails, and for the "srvr" that a slow dial sends: as a
// length, that would be 1.9 GB.
func readFrame(c net.Conn) []byte {
	head := make([]byte, 4)
	if _, err := io.ReadFull(c, head); err != nil || string(head) == "srvr" {
		return nil
	}
	body := make([]byte, binary.BigEndian.Uint32(head))
	if _, err := io.ReadFull(c, body); err != nil {
		return nil
	}
	return append(head, body...)
}

func TestDataWithoutQuorumIsNeverHealthy(t *testing.T) {
	address := clitest.ProxyTo(t, func(client, server net.Conn) net.Conn {
		hello := readFrame(client)
		if hello == nil || hello[len(hello)-1] != 1 { // the client does not accept a read-only session
			return nil
		}
		server.Write(hello)
		answer := readFrame(server)
		answer[len(answer)-1] = 1
		client.Write(answer)
		return client
	})
	const stale = "has no quorum and is in read-only mode, so its data may be stale"
	clitest.Kstate(t, "topics", "list", "--zookeeper", address).Check(t, exitUnknown, "\n", stale)
	for _, command := range []string{"check", "audit"} {
		r := clitest.Kstate(t, command, "--zookeeper", address)
		if r.Check(t, exitUnknown, "", "the result is uncertain for the reason above"); strings.Count(r.Err, stale) != 1 || strings.Contains(r.Out, "healthy") || strings.Contains(r.Out, "No problems found") {
			t.Errorf("%s says %q", command, r.Out)
		}
	}
	clitest.Kstate(t, "check", "--if-down", "2", "--format", "nagios", "--zookeeper", address).Check(t, exitUnknown, "KSTATE UNKNOWN", stale)
	clitest.Kstate(t, "check", "--if-down", "2", "--json", "--severity", "error", "--override", "min.insync.replicas=3", "--zookeeper", address).Check(t, exitFound, `"verdict": "the readable znodes show no problems, but the check is incomplete`, stale)
}

// newSelfSignedCert makes a certificate with the common name zk1, and a file that has it.
func newSelfSignedCert(t *testing.T, dnsNames ...string) (tls.Certificate, string) {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "zk1"}, DNSNames: dnsNames, NotAfter: time.Now().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600); err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}, file
}

func TestZooKeeperCertificateNameIsVerified(t *testing.T) {
	cert, ca := newSelfSignedCert(t)
	address := clitest.ProxyTo(t, func(client, _ net.Conn) net.Conn {
		return tls.Server(client, &tls.Config{Certificates: []tls.Certificate{cert}})
	})
	clitest.Kstate(t, "check", "--zookeeper", address, "--zookeeper-tls-ca", ca,
		"--zookeeper-tls-server-name", "zk0", "--zookeeper-tls-server-name", "zk1").Check(t, exitOK, "healthy", "")

	named, namedCA := newSelfSignedCert(t, "zk2")
	for _, c := range []struct {
		cert           tls.Certificate
		ca, name, want string
	}{
		{cert, ca, "zk2", "the certificate is for zk1, not for zk2"},
		{cert, namedCA, "zk1", "unknown authority"},
		{named, namedCA, "zk1", "the certificate is for zk2, not for zk1"},
		{named, namedCA, "zk2", ""},
	} {
		opt, err := zookeeperOptions(&invocation{flagValues: map[string][]string{"zookeeper": {"zk"}, "zookeeper-tls-ca": {c.ca}, "zookeeper-tls-server-name": {c.name}}})
		if err != nil {
			t.Fatal(err)
		}
		conn, err := tls.Dial("tcp", clitest.ListenWith(t, func(client net.Conn) {
			tls.Server(client, &tls.Config{Certificates: []tls.Certificate{c.cert}}).Handshake()
		}), opt.TLS)
		if err == nil {
			conn.Close()
		}
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %v, want %q", c.name, err, c.want)
		}
	}
}

func TestAddressWithSettingNameIsUsageError(t *testing.T) {
	clitest.Kstate(t, "audit", "--zookeeper", "zookeeper.connect=127.0.0.1:1").Check(t, exitUsage, "", `leave out "zookeeper.connect="`)
	clitest.Kstate(t, "audit", "--zookeeper", "127.0.0.1:1", "--bootstrap-server", "bootstrap.servers=127.0.0.1:1").Check(t, exitUsage, "", "must be HOST:PORT")
}
