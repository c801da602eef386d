package security

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"net"
	"os"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/testcert"
)

type listenerSettings = map[string]string

// shake lets two ends meet and returns what the server knows of the client.
func shake(t *testing.T, server *tls.Config, client *tls.Config, host string) (*tls.ConnectionState, error) {
	t.Helper()
	ln, err := tls.Listen("tcp", "127.0.0.1:0", server)
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	type met struct {
		state tls.ConnectionState
		err   error
	}
	taken := make(chan met, 1)
	go func() {
		c, err := ln.Accept()
		if err != nil {
			taken <- met{err: err}
			return
		}
		defer c.Close()
		err = c.(*tls.Conn).Handshake()
		taken <- met{c.(*tls.Conn).ConnectionState(), err}
	}()
	conn, err := net.Dial("tcp", ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	config := client.Clone()
	config.ServerName = host
	clientErr := tls.Client(conn, config).Handshake()
	m := <-taken
	if m.err != nil {
		return nil, m.err
	}
	return &m.state, clientErr
}

func TestTLSFromPEM(t *testing.T) {
	ca := testcert.NewAuthority(t)
	serverCert, serverKey := ca.Issue(t, pkix.Name{CommonName: "broker"}, "localhost")
	clientCert, clientKey := ca.Issue(t, pkix.Name{CommonName: "ann", Organization: []string{"Ex, ample"}}, "")
	write := func(name, content string) string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	trust := listenerSettings{"ssl.truststore.type": "PEM", "ssl.truststore.location": write("ca.pem", ca.PEM)}
	with := func(base listenerSettings, more listenerSettings) listenerSettings {
		out := listenerSettings{}
		for _, s := range []listenerSettings{base, more} {
			for k, v := range s {
				out[k] = v
			}
		}
		return out
	}
	ownInFile := listenerSettings{"ssl.keystore.type": "PEM", "ssl.keystore.location": write("own.pem", serverKey+serverCert)}
	ownInline := listenerSettings{"ssl.keystore.type": "PEM", "ssl.keystore.certificate.chain": clientCert, "ssl.keystore.key": clientKey}
	server := func(auth string) *tls.Config {
		l, err := NewListener("X", SSL, given(with(with(trust, ownInFile), listenerSettings{"listener.name.x.ssl.client.auth": auth})), nil)
		if err != nil {
			t.Fatal(err)
		}
		return l.TLS
	}
	client := func(s listenerSettings) *tls.Config {
		c, err := ClientChannel(given(with(s, listenerSettings{"security.protocol": "SSL"})))
		if err != nil {
			t.Fatal(err)
		}
		return c.TLS
	}
	known, unknown := client(with(trust, ownInline)), client(trust)
	for _, x := range []struct {
		name   string
		server *tls.Config
		client *tls.Config
		host   string
		fine   bool
		as     string
	}{
		{"no client authentication", server("none"), known, "localhost", true, ""},
		{"another host", server("none"), known, "elsewhere", false, ""},
		{"another host, names not looked at", server("none"), client(with(trust, listenerSettings{"ssl.endpoint.identification.algorithm": ""})), "elsewhere", true, ""},
		{"an unknown authority, names not looked at", server("none"), client(with(listenerSettings{"ssl.truststore.type": "PEM", "ssl.truststore.certificates": testcert.NewAuthority(t).PEM}, listenerSettings{"ssl.endpoint.identification.algorithm": ""})), "localhost", false, ""},
		{"the system's authorities", server("none"), client(listenerSettings{}), "localhost", false, ""},
		{"requested and shown", server("requested"), known, "localhost", true, `CN=ann,O=Ex\, ample`},
		{"requested and not shown", server("requested"), unknown, "localhost", true, ""},
		{"required and shown", server("required"), known, "localhost", true, `CN=ann,O=Ex\, ample`},
		{"required and not shown", server("required"), unknown, "localhost", false, ""},
	} {
		state, err := shake(t, x.server, x.client, x.host)
		if (err == nil) != x.fine {
			t.Errorf("%s: %v", x.name, err)
		}
		as := ""
		if err == nil && len(state.PeerCertificates) > 0 {
			as = SubjectName(state.PeerCertificates[0])
		}
		if as != x.as {
			t.Errorf("%s: the client is %q, want %q", x.name, as, x.as)
		}
	}
}
