package security

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"net"
	"testing"

	"kstate/internal/testkit/testcert"
)

// These tests run TLS handshakes with configurations that are built from Kafka's ssl.* settings.
// newSettings merges its arguments.

// handshake connects a client that expects host to a server. It returns the subject of the client's
// certificate as the server sees it, or "" if there is none. The error may come from either side.
func handshake(t *testing.T, server, client *tls.Config, host string) (subject string, err error) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	dialed, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer dialed.Close()
	accepted, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}

	serverConn := tls.Server(accepted, server)
	serverResult := make(chan error, 1)
	go func() {
		defer serverConn.Close()
		serverResult <- serverConn.Handshake()
	}()
	client = client.Clone()
	client.ServerName = host
	clientErr := tls.Client(dialed, client).Handshake()
	serverErr := <-serverResult
	if clientErr != nil {
		return "", clientErr
	}
	if serverErr != nil {
		return "", serverErr
	}

	if certs := serverConn.ConnectionState().PeerCertificates; len(certs) > 0 {
		return SubjectName(certs[0]), nil
	}
	return "", nil
}

func TestTLSHandshakeWithPEMStores(t *testing.T) {
	const annSubject = `CN=ann,O=Ex\, ample`
	ca := testcert.NewAuthority(t)
	serverCert, serverKey := ca.Issue(t, pkix.Name{CommonName: "broker"}, "localhost")
	annCert, annKey := ca.Issue(t, pkix.Name{CommonName: "ann", Organization: []string{"Ex, ample"}}, "")

	trustCA := properties{"ssl.truststore.type": "PEM", "ssl.truststore.location": writeTempFile(t, "ca.pem", ca.PEM)}
	trustOtherCA := properties{"ssl.truststore.type": "PEM", "ssl.truststore.certificates": testcert.NewAuthority(t).PEM}
	ignoreHost := properties{"ssl.endpoint.identification.algorithm": ""}
	annKeyStore := properties{
		"ssl.keystore.type":              "PEM",
		"ssl.keystore.certificate.chain": annCert,
		"ssl.keystore.key":               annKey,
	}
	serverKeyStore := properties{
		"ssl.keystore.type":     "PEM",
		"ssl.keystore.location": writeTempFile(t, "own.pem", serverKey+serverCert),
	}

	tests := []struct {
		name        string
		clientAuth  string // the server's ssl.client.auth
		host        string // the host that the client expects
		client      Settings
		wantSubject string
		wantErr     bool
	}{
		{
			name:       "no client authentication",
			clientAuth: "none", host: "localhost", client: newSettings(trustCA, annKeyStore),
		},
		{
			name:       "wrong host",
			clientAuth: "none", host: "elsewhere", client: newSettings(trustCA, annKeyStore),
			wantErr: true,
		},
		{
			name:       "wrong host is ignored",
			clientAuth: "none", host: "elsewhere", client: newSettings(trustCA, ignoreHost),
		},
		{
			name:       "unknown CA although the host is ignored",
			clientAuth: "none", host: "localhost", client: newSettings(trustOtherCA, ignoreHost),
			wantErr: true,
		},
		{
			name:       "client trusts only the system CAs",
			clientAuth: "none", host: "localhost", client: newSettings(),
			wantErr: true,
		},
		{
			name:       "certificate requested and presented",
			clientAuth: "requested", host: "localhost", client: newSettings(trustCA, annKeyStore),
			wantSubject: annSubject,
		},
		{
			name:       "certificate requested but missing",
			clientAuth: "requested", host: "localhost", client: newSettings(trustCA),
		},
		{
			name:       "certificate required and presented",
			clientAuth: "required", host: "localhost", client: newSettings(trustCA, annKeyStore),
			wantSubject: annSubject,
		},
		{
			name:       "certificate required but missing",
			clientAuth: "required", host: "localhost", client: newSettings(trustCA),
			wantErr: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			clientAuth := properties{"listener.name.x.ssl.client.auth": tt.clientAuth}
			server, err := NewListener("X", SSL, newSettings(trustCA, serverKeyStore, clientAuth), nil)
			if err != nil {
				t.Fatal(err)
			}
			tt.client.Values["security.protocol"] = "SSL"
			client, err := ClientChannel(tt.client)
			if err != nil {
				t.Fatal(err)
			}

			subject, err := handshake(t, server.TLS, client.TLS, tt.host)

			if (err != nil) != tt.wantErr {
				t.Errorf("got error %v, want error: %v", err, tt.wantErr)
			}
			if subject != tt.wantSubject {
				t.Errorf("server sees the client as %q, want %q", subject, tt.wantSubject)
			}
		})
	}
}

// Without endpoint identification, the server's name doesn't matter, but its chain still does.
func TestEndpointIdentificationAffectsOnlyHostCheck(t *testing.T) {
	serverPEM, serverCert := newSelfSignedCertificate(t) // for example.org, not for 127.0.0.1
	unrelatedPEM, _ := newSelfSignedCertificate(t)
	server := &tls.Config{Certificates: []tls.Certificate{serverCert}}

	tests := []struct {
		name, trustedPEM, algorithm string
		wantErr                     bool
	}{
		{name: "name checked", trustedPEM: serverPEM, algorithm: "https", wantErr: true},
		{name: "name not checked", trustedPEM: serverPEM, algorithm: "", wantErr: false},
		{name: "chain not trusted", trustedPEM: unrelatedPEM, algorithm: "", wantErr: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			settings := newSettings(properties{
				"ssl.truststore.type":                   "PEM",
				"ssl.truststore.certificates":           tt.trustedPEM,
				"ssl.endpoint.identification.algorithm": tt.algorithm,
			})
			client, _, err := clientTLS(settings, &tls.Config{})
			if err != nil {
				t.Fatal(err)
			}

			if _, err := handshake(t, server, client, "127.0.0.1"); (err != nil) != tt.wantErr {
				t.Errorf("got error %v, want error: %v", err, tt.wantErr)
			}
		})
	}
}
