package cli

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/binary"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
)

// These tests cover the connection to ZooKeeper. clitest.StartZooKeeperProxy serves a healthy cluster behind a proxy,
// and lets a test handle the start of each connection.

// readFrame reads a packet, including its length. It returns nil on an error, and for the "srvr" command
// that a slow dial sends, which would look like a length of 1.9 GB.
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
	// Act like a server in read-only mode. The last byte of the connect request and response is that flag.
	address := clitest.StartZooKeeperProxy(t, func(conn, upstream net.Conn) net.Conn {
		hello := readFrame(conn)
		if hello == nil || hello[len(hello)-1] != 1 { // the client does not accept a read-only session
			return nil
		}
		upstream.Write(hello)
		answer := readFrame(upstream)
		answer[len(answer)-1] = 1
		conn.Write(answer)
		return conn
	})

	const stale = "has no quorum and is in read-only mode, so its data may be stale"
	runKstate(t, "topics list --zookeeper", address).wantExit(exitUnknown).wantInStdout("\n").wantInStderr(stale)
	for _, command := range []string{"check", "audit"} {
		got := runKstate(t, command+" --zookeeper", address).wantExit(exitUnknown)
		got.wantInStderr("the result is uncertain for the reason above").wantNotInStdout("healthy", "No problems found")
		if n := strings.Count(got.stderr, stale); n != 1 {
			got.errorf("got the warning %d times, want it once", n)
		}
	}
	runKstate(t, "check --if-down 2 --format nagios --zookeeper", address).
		wantExit(exitUnknown).wantInStdout("KSTATE UNKNOWN").wantInStderr(stale)
	got := runKstate(t, "check --if-down 2 --json --severity error --override min.insync.replicas=3 --zookeeper", address)
	got.wantExit(exitFound).wantInStderr(stale)
	got.wantInStdout(`"verdict": "the readable znodes show no problems, but the check is incomplete`)
}

// newSelfSignedCert returns a certificate with the common name zk1, and the path of its PEM file.
func newSelfSignedCert(t *testing.T, dnsNames ...string) (tls.Certificate, string) {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "zk1"}, DNSNames: dnsNames, NotAfter: time.Now().AddDate(1, 0, 0),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	file := writeTempFile(t, "ca.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}, file
}

func TestZooKeeperCertificateNameIsVerified(t *testing.T) {
	// It is enough if one of several expected names matches.
	cert, ca := newSelfSignedCert(t)
	address := clitest.StartZooKeeperProxy(t, func(conn, _ net.Conn) net.Conn {
		return tls.Server(conn, &tls.Config{Certificates: []tls.Certificate{cert}})
	})
	got := runKstate(t, "check --zookeeper-tls-server-name zk0 --zookeeper-tls-server-name zk1",
		"--zookeeper", address, "--zookeeper-tls-ca", ca)
	got.wantExit(exitOK).wantInStdout("healthy")

	named, namedCA := newSelfSignedCert(t, "zk2")
	tests := []struct {
		name                    string
		cert                    tls.Certificate
		ca, serverName, wantErr string
	}{
		{
			name: "wrong common name", cert: cert, ca: ca, serverName: "zk2",
			wantErr: "the certificate is for zk1, not for zk2",
		},
		{name: "wrong CA", cert: cert, ca: namedCA, serverName: "zk1", wantErr: "unknown authority"},
		{
			name: "DNS name overrides common name", cert: named, ca: namedCA, serverName: "zk1",
			wantErr: "the certificate is for zk2, not for zk1",
		},
		{name: "matching DNS name", cert: named, ca: namedCA, serverName: "zk2"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			options, err := zookeeperOptions(&invocation{flagValues: map[string][]string{
				"zookeeper": {"zk"}, "zookeeper-tls-ca": {tt.ca}, "zookeeper-tls-server-name": {tt.serverName},
			}})
			if err != nil {
				t.Fatal(err)
			}
			addr := clitest.ListenWith(t, func(conn net.Conn) {
				tls.Server(conn, &tls.Config{Certificates: []tls.Certificate{tt.cert}}).Handshake()
			})

			conn, err := tls.Dial("tcp", addr, options.TLS)

			if err == nil {
				conn.Close()
			}
			if gotErr := err != nil; gotErr != (tt.wantErr != "") {
				t.Fatalf("got error %v, want %q", err, tt.wantErr)
			}
			checkContains(t, "the error", fmt.Sprint(err), tt.wantErr)
		})
	}
}

func TestAddressWithSettingNameIsUsageError(t *testing.T) {
	runKstate(t, "audit --zookeeper zookeeper.connect=127.0.0.1:1").
		wantExit(exitUsage).wantInStderr(`leave out "zookeeper.connect="`)
	runKstate(t, "audit --zookeeper 127.0.0.1:1 --bootstrap-server bootstrap.servers=127.0.0.1:1").
		wantExit(exitUsage).wantInStderr("must be HOST:PORT")
}
