package wire

import (
	"context"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"maps"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"kstate/internal/kafka/security"
	"kstate/internal/testkit/testcert"
	"kstate/model"
)

// These tests connect real clients to listeners with TLS and SASL, and check as which user the
// server treats them. The server's rig is in server_helpers_test.go.

// properties are Kafka settings.
type properties = map[string]string

// A securitySetup holds matching settings for a listener named X and its client. The client has a
// certificate for "CN=ann's machine". In every SASL mechanism, user ann has the password "secret".
type securitySetup struct{ server, client properties }

func newSecuritySetup(t *testing.T) securitySetup {
	ca := testcert.NewAuthority(t)
	storesFor := func(commonName, host string) properties {
		cert, key := ca.Issue(t, pkix.Name{CommonName: commonName}, host)
		return properties{
			"ssl.truststore.type":            "PEM",
			"ssl.truststore.certificates":    ca.PEM,
			"ssl.keystore.type":              "PEM",
			"ssl.keystore.certificate.chain": cert,
			"ssl.keystore.key":               key,
		}
	}

	server := storesFor("controller", "localhost")
	server["sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512"
	server["listener.name.x.plain.sasl.jaas.config"] = plainModule + ` required user_ann="secret";`
	return securitySetup{server: server, client: storesFor("ann's machine", "")}
}

const (
	plainModule = "org.apache.kafka.common.security.plain.PlainLoginModule"
	scramModule = "org.apache.kafka.common.security.scram.ScramLoginModule"
)

// listen opens listener X on server, with extra settings added to the usual ones.
func (s securitySetup) listen(t *testing.T, server *testServer, protocol security.Protocol, extra properties) net.Addr {
	t.Helper()
	settings := maps.Clone(s.server)
	maps.Copy(settings, extra)
	lookUpScram := func(user string, mechanism security.Mechanism) (security.ScramCredential, bool, error) {
		credential, err := security.DeriveScram(mechanism, "secret", []byte("salt"), security.MinScramIterations)
		return credential, user == "ann", err
	}

	listener, err := security.NewListener("X", protocol, security.Settings{Values: settings}, lookUpScram)
	if err != nil {
		t.Fatal(err)
	}
	return server.mustListen(t, "X", listener)
}

// clientChannel returns kstate's own client side for protocol, with extra settings added.
func (s securitySetup) clientChannel(t *testing.T, protocol security.Protocol, extra properties) *security.Channel {
	t.Helper()
	settings := maps.Clone(s.client)
	settings["security.protocol"] = string(protocol)
	maps.Copy(settings, extra)

	channel, err := security.ClientChannel(security.Settings{Values: settings})
	if err != nil {
		t.Fatal(err)
	}
	return &channel
}

// dial connects to addr and authenticates, using clientChannel.
func (s securitySetup) dial(t *testing.T, addr net.Addr, protocol security.Protocol, extra properties) (*testClient, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	conn, err := s.clientChannel(t, protocol, extra).Dial(ctx, addr.String())
	if err != nil {
		return nil, err
	}
	return newTestClient(t, conn), nil
}

// annLogin returns the client settings with which ann logs in.
func annLogin(mechanism security.Mechanism, password string) properties {
	module := scramModule
	if mechanism == security.Plain {
		module = plainModule
	}
	return properties{
		"sasl.mechanism":   string(mechanism),
		"sasl.jaas.config": fmt.Sprintf(`%s required username="ann" password=%q;`, module, password),
	}
}

// startServerWithUserProbe starts a server, and returns a function that finds out as which user the
// server treats a client. It sends CreateTopics, for which the server looks up the user's quota.
func startServerWithUserProbe(t *testing.T) (_ *testServer, userOf func(*testClient) string) {
	users := make(chan string, 100)
	server := startServer(t, func(o *ServerOptions) {
		o.Quota = func(user, _ string) (string, float64) {
			users <- user
			return "", 0
		}
	})
	return server, func(client *testClient) string {
		sent := client.send(kmsg.NewPtrCreateTopicsRequest(), 7)
		server.replyToNext(client.t, &model.CreateTopicsResponse{})
		receive[*kmsg.CreateTopicsResponse](client, sent)
		return waitFor(client.t, users, "a quota lookup")
	}
}

func TestUserWithoutSASL(t *testing.T) {
	server, userOf := startServerWithUserProbe(t)
	setup := newSecuritySetup(t)

	tests := []struct {
		name     string
		protocol security.Protocol
		settings properties
		want     string
	}{
		{"plaintext", security.Plaintext, nil, Anonymous},
		{"TLS without client certificate", security.SSL, properties{"ssl.client.auth": "none"}, Anonymous},
		{"TLS with client certificate", security.SSL, properties{"ssl.client.auth": "required"}, "CN=ann's machine"},
		{"certificate with mapping rule", security.SSL, requireMappedCertificate("RULE:^CN=(.*)'s machine$/$1/U"), "ANN"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			addr := setup.listen(t, server, tt.protocol, tt.settings)
			client, err := setup.dial(t, addr, tt.protocol, nil)
			if err != nil {
				t.Fatal(err)
			}
			checkEqual(t, "user", userOf(client), tt.want)
		})
	}
}

func requireMappedCertificate(rules string) properties {
	return properties{"ssl.client.auth": "required", "listener.name.x.ssl.principal.mapping.rules": rules}
}

func TestCertificateWithoutMappingRuleIsRejected(t *testing.T) {
	server := startServer(t)
	setup := newSecuritySetup(t)
	addr := setup.listen(t, server, security.SSL, requireMappedCertificate("RULE:^CN=bob$/bob/"))

	client, err := setup.dial(t, addr, security.SSL, nil)
	if err != nil {
		t.Fatal(err)
	}

	checkErrorContains(t, server.nextFailure(t), `"CN=ann's machine" is refused: no rule applies`)
	if _, err := client.conn.Read(make([]byte, 1)); err == nil {
		t.Error("the client got data, want its connection closed")
	}
}

func TestEverySASLMechanismAuthenticates(t *testing.T) {
	server, userOf := startServerWithUserProbe(t)
	setup := newSecuritySetup(t)

	// With SASL, the user comes from the login even if the client also has a certificate.
	listeners := map[security.Protocol]net.Addr{
		security.SASLPlaintext: setup.listen(t, server, security.SASLPlaintext, nil),
		security.SASLSSL:       setup.listen(t, server, security.SASLSSL, properties{"ssl.client.auth": "requested"}),
	}
	for protocol, addr := range listeners {
		for _, mechanism := range []security.Mechanism{security.Plain, security.ScramSHA256, security.ScramSHA512} {
			t.Run(fmt.Sprintf("%s/%s", protocol, mechanism), func(t *testing.T) {
				client, err := setup.dial(t, addr, protocol, annLogin(mechanism, "secret"))
				if err != nil {
					t.Fatal(err)
				}
				checkEqual(t, "user", userOf(client), "ann")

				_, err = setup.dial(t, addr, protocol, annLogin(mechanism, "wrong"))
				checkErrorContains(t, err, "uthentication failed") // in upper or lower case
				if err != nil && strings.Contains(err.Error(), "wrong") {
					t.Errorf("error reveals the password: %v", err)
				}
				server.nextFailure(t)
			})
		}
	}
}

func TestFranzGoClientAuthenticates(t *testing.T) {
	setup := newSecuritySetup(t)
	addr := setup.listen(t, startServer(t), security.SASLSSL, nil)
	tlsConfig := setup.clientChannel(t, security.SSL, nil).TLS

	tests := []struct {
		name, user, password string
		wantErr              error
	}{
		{"correct password", "ann", "secret", nil},
		{"wrong password", "ann", "wrong", kerr.SaslAuthenticationFailed},
		{"unknown user", "bob", "secret", kerr.SaslAuthenticationFailed},
	}
	for _, tt := range tests {
		mechanisms := []sasl.Mechanism{
			plain.Auth{User: tt.user, Pass: tt.password}.AsMechanism(),
			scram.Auth{User: tt.user, Pass: tt.password}.AsSha256Mechanism(),
			scram.Auth{User: tt.user, Pass: tt.password}.AsSha512Mechanism(),
		}
		for _, mechanism := range mechanisms {
			t.Run(tt.name+"/"+mechanism.Name(), func(t *testing.T) {
				client, err := kgo.NewClient(kgo.SeedBrokers(addr.String()), kgo.DialTLSConfig(tlsConfig),
					kgo.SASL(mechanism), kgo.RetryTimeout(0), kgo.RequestRetries(0))
				if err != nil {
					t.Fatal(err)
				}
				defer client.Close()
				ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
				defer cancel()

				_, err = kmsg.NewPtrDescribeClusterRequest().RequestWith(ctx, client)
				if !errors.Is(err, tt.wantErr) {
					t.Errorf("DescribeCluster: got error %v, want %v", err, tt.wantErr)
				}
			})
		}
	}
}

func TestSilentClientIsDisconnectedAfterHandshakeTimeout(t *testing.T) {
	server := startServer(t, func(o *ServerOptions) { o.HandshakeTimeout = 50 * time.Millisecond })
	setup := newSecuritySetup(t)

	for _, protocol := range []security.Protocol{security.SSL, security.SASLPlaintext, security.SASLSSL} {
		t.Run(string(protocol), func(t *testing.T) {
			client := connectTo(t, setup.listen(t, server, protocol, nil))
			client.expectClosed()
			server.nextFailure(t)
		})
	}
}
