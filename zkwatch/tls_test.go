package zkwatch

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"io"
	"math/big"
	"net"
	"strings"
	"testing"
	"time"
)

// This test uses a real socket, and a server that requires a client certificate.
func TestTLSWithClientCertificate(t *testing.T) {
	t.Parallel()
	srv := newTestServer(t)
	srv.seed("/k/a=1")
	ca := newCertAuthority(t)
	address := startTLSProxy(t, srv, &tls.Config{
		Certificates: []tls.Certificate{ca.issue(t, "zk")},
		ClientAuth:   tls.RequireAndVerifyClientCert,
		ClientCAs:    ca.pool,
	})

	t.Run("valid certificate", func(t *testing.T) {
		config := &tls.Config{RootCAs: ca.pool, Certificates: []tls.Certificate{ca.issue(t, "client")}}
		conn := mustDial(t, Options{Servers: address + "/k", TLS: config})

		for range 2 { // the second read needs a reconnect
			if got := conn.Do(newCall(getOp("/a"))).Ops[0]; string(got.Data) != "1" {
				t.Errorf("got %+v, want the data 1", got)
			}
			srv.Cut(conn.State().SessionID)
		}
	})

	failures := []struct {
		name     string
		config   *tls.Config
		wantWord string // the error must contain this or "tls"
	}{
		{"no client certificate", &tls.Config{RootCAs: ca.pool}, "certificate"},
		{"untrusted server", &tls.Config{RootCAs: x509.NewCertPool()}, "authority"},
	}
	for _, tt := range failures {
		t.Run(tt.name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()

			_, err := Dial(ctx, Options{Servers: address, TLS: tt.config})

			if err == nil {
				t.Fatal("Dial succeeded, want an error")
			}
			if !strings.Contains(err.Error(), tt.wantWord) && !strings.Contains(err.Error(), "tls") {
				t.Errorf(`got error %q, want it to contain %q or "tls"`, err, tt.wantWord)
			}
		})
	}
}

// Even if a custom Dialer opens the socket, the TLS handshake must name the ZooKeeper host.
func TestTLSOverCustomDialerSendsServerName(t *testing.T) {
	// The server records the name in the client's hello, and then aborts the handshake.
	serverNames := newRecorder[string]()
	serverConfig := &tls.Config{
		GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			serverNames.add(hello.ServerName)
			return nil, net.ErrClosed
		},
	}
	dial := func(context.Context, string, string) (net.Conn, error) {
		clientEnd, serverEnd := net.Pipe()
		go func() {
			defer serverEnd.Close()
			_ = tls.Server(serverEnd, serverConfig).Handshake()
		}()
		return clientEnd, nil
	}
	conn := &Conn{opt: Options{TLS: &tls.Config{}, Dialer: dial}}

	_, err := conn.dialSocket(t.Context(), "tcp", &attempt{server: "zk.example:2281"})

	wantError(t, "dialSocket", err, "TLS")
	if got := serverNames.next(t, "the client's hello"); got != "zk.example" {
		t.Errorf("got server name %q, want zk.example", got)
	}
}

// startTLSProxy accepts TLS connections on a loopback port and forwards them to srv. It returns the address.
func startTLSProxy(t *testing.T, srv *testServer, config *tls.Config) string {
	t.Helper()
	listener, err := tls.Listen("tcp", "127.0.0.1:0", config)
	must(t, err)
	t.Cleanup(func() { listener.Close() })

	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			backend, err := srv.Dial("tls")
			if err != nil {
				client.Close()
				continue
			}
			go copyAndClose(backend, client)
			go copyAndClose(client, backend)
		}
	}()
	return listener.Addr().String()
}

func copyAndClose(dst, src net.Conn) {
	defer dst.Close()
	_, _ = io.Copy(dst, src)
}

// A certAuthority issues certificates for a test.
type certAuthority struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
	pool *x509.CertPool // holds cert
}

func newCertAuthority(t *testing.T) *certAuthority {
	t.Helper()
	template := &x509.Certificate{
		SerialNumber:          big.NewInt(1),
		Subject:               pkix.Name{CommonName: "ca"},
		NotBefore:             time.Now().Add(-time.Hour),
		NotAfter:              time.Now().Add(time.Hour),
		IsCA:                  true,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageCertSign,
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	must(t, err)
	cert, err := x509.ParseCertificate(der)
	must(t, err)

	pool := x509.NewCertPool()
	pool.AddCert(cert)
	return &certAuthority{cert: cert, key: key, pool: pool}
}

// issue returns a certificate for name and 127.0.0.1, which suits both a server and a client.
func (ca *certAuthority) issue(t *testing.T, name string) tls.Certificate {
	t.Helper()
	template := &x509.Certificate{
		SerialNumber: big.NewInt(2),
		Subject:      pkix.Name{CommonName: name},
		NotBefore:    ca.cert.NotBefore,
		NotAfter:     ca.cert.NotAfter,
		DNSNames:     []string{name},
		IPAddresses:  []net.IP{net.IPv4(127, 0, 0, 1)},
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	der, err := x509.CreateCertificate(rand.Reader, template, ca.cert, &key.PublicKey, ca.key)
	must(t, err)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}
