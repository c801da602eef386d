package security

import (
	"crypto/tls"
	"fmt"
	"strings"
	"testing"

	"kstate/internal/testkit/system"
)

// These tests check how Kafka's client and broker settings become a Channel. newSettings merges
// its arguments, and later ones win. The password "hush" must never be printed.

const aliceJAAS = scramModule + ` required username="alice" password="hush";`

func TestClientChannelWithSASLAndTLS(t *testing.T) {
	certAndKey, _ := newSelfSignedCertificate(t)
	store := writeTempFile(t, "both.pem", certAndKey)

	channel, err := ClientChannel(newSettings(properties{
		"security.protocol":       "sasl_ssl",
		"sasl.mechanism":          "SCRAM-SHA-512",
		"sasl.jaas.config":        aliceJAAS,
		"ssl.truststore.location": store,
		"ssl.truststore.type":     "PEM",
		"ssl.keystore.location":   store,
		"ssl.keystore.type":       "pem",
	}))
	if err != nil {
		t.Fatal(err)
	}

	if channel.Protocol != SASLSSL {
		t.Errorf("Protocol = %s, want %s", channel.Protocol, SASLSSL)
	}
	if channel.TLS == nil || channel.Credential == nil {
		t.Fatalf("got %+v, want a channel with TLS and a credential", channel)
	}

	if channel.TLS.RootCAs == nil {
		t.Error("RootCAs = nil, want the trust store")
	}
	if got := len(channel.TLS.Certificates); got != 1 {
		t.Errorf("got %d client certificates, want 1", got)
	}
	if got := channel.TLS.MinVersion; got != tls.VersionTLS12 {
		t.Errorf("MinVersion = %s, want TLS 1.2", tls.VersionName(got))
	}

	credential := *channel.Credential
	want := Credential{Mechanism: ScramSHA512, User: "alice", Password: "hush", Origin: "sasl.jaas.config"}
	if credential != want {
		t.Errorf("got credential %v from %s, want %v with her password from %s",
			credential, credential.Origin, want, want.Origin)
	}
	if printed := fmt.Sprintf("%v %+v %#v", &credential, credential, credential); strings.Contains(printed, "hush") {
		t.Errorf("printing the credential reveals its password: %s", printed)
	}
}

func TestClientChannelDefaultsToPlaintext(t *testing.T) {
	channel, err := ClientChannel(Settings{})
	if err != nil {
		t.Fatal(err)
	}
	if channel.Protocol != Plaintext || channel.TLS != nil || channel.Credential != nil {
		t.Errorf("got %+v, want PLAINTEXT without TLS or a credential", channel)
	}
}

// checkClientChannelError checks that settings are rejected with wantErr, which reveals no password.
func checkClientChannelError(t *testing.T, settings Settings, wantErr string) {
	t.Helper()
	_, err := ClientChannel(settings)
	checkErrorContains(t, err, wantErr)
	if err != nil && strings.Contains(err.Error(), "hush") {
		t.Errorf("error reveals the password: %v", err)
	}
}

func TestClientChannelRejectsUnknownProtocol(t *testing.T) {
	checkClientChannelError(t, newSettings(properties{"security.protocol": "TLS"}), "security.protocol: ")
}

func TestClientChannelRejectsBadSASLSettings(t *testing.T) {
	const unset = "" // an unset mechanism means GSSAPI
	tests := []struct{ mechanism, jaas, wantErr string }{
		{unset, aliceJAAS, "GSSAPI"},
		{"OAUTHBEARER", aliceJAAS, "not supported"},
		{"PLAIN", unset, "sasl.jaas.config: it is missing"},
		{"PLAIN", aliceJAAS, "PLAIN needs"},
		{"SCRAM-SHA-256", scramModule + " required username=a;", "no password"},
		{"SCRAM-SHA-256", scramModule + " required password=hush;", "no username"},
		{unset, "Krb5LoginModule required useTicketCache=true;", "sasl.kerberos.service.name"},
		{unset, "Krb5LoginModule required serviceName=kafka;", "run kinit"},
	}
	for _, tt := range tests {
		t.Run(tt.wantErr, func(t *testing.T) {
			settings := properties{"security.protocol": "SASL_PLAINTEXT"}
			if tt.mechanism != unset {
				settings["sasl.mechanism"] = tt.mechanism
			}
			if tt.jaas != unset {
				settings["sasl.jaas.config"] = tt.jaas
			}
			checkClientChannelError(t, newSettings(settings), tt.wantErr)
		})
	}
}

func TestClientChannelRejectsBadTLSSettings(t *testing.T) {
	const damagedKey = "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n"
	certAndKey, _ := newSelfSignedCertificate(t)
	store := writeTempFile(t, "both.pem", certAndKey)
	base := properties{"security.protocol": "SSL", "sasl.mechanism": "PLAIN", "sasl.jaas.config": aliceJAAS}

	tests := []struct {
		name     string
		settings properties
		wantErr  string
	}{
		{
			name:     "unsupported store type",
			settings: properties{"ssl.truststore.location": store, "ssl.truststore.type": "BCFKS"},
			wantErr:  `"BCFKS" is not supported`,
		},
		{
			name:     "missing trust store",
			settings: properties{"ssl.truststore.location": store + "x", "ssl.truststore.type": "PEM"},
			wantErr:  system.NoSuchFile,
		},
		{
			name:     "trust store that is not PEM",
			settings: properties{"ssl.truststore.certificates": "hush", "ssl.truststore.type": "PEM"},
			wantErr:  "no certificate",
		},
		{
			name:     "certificate without key",
			settings: properties{"ssl.keystore.certificate.chain": certAndKey, "ssl.keystore.type": "PEM"},
			wantErr:  "ssl.keystore.key: it is missing",
		},
		{
			name: "damaged key",
			settings: properties{
				"ssl.keystore.certificate.chain": certAndKey,
				"ssl.keystore.type":              "PEM",
				"ssl.keystore.key":               damagedKey,
			},
			wantErr: "damaged",
		},
		{
			name:     "unknown endpoint identification",
			settings: properties{"ssl.endpoint.identification.algorithm": "ldap"},
			wantErr:  "neither https nor empty",
		},
		{
			name:     "obsolete protocol version",
			settings: properties{"ssl.enabled.protocols": "TLSv1.3,SSLv3"},
			wantErr:  `"SSLv3"`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkClientChannelError(t, newSettings(base, tt.settings), tt.wantErr)
		})
	}
}

func TestBrokerChannelUsesListenerCredential(t *testing.T) {
	const plainModule = "org.apache.kafka.common.security.plain.PlainLoginModule"
	settings := newSettings(properties{
		"sasl.enabled.mechanisms":              "SCRAM-SHA-512, PLAIN",
		"sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",

		"listener.name.inside.scram-sha-512.sasl.jaas.config": scramModule + ` required username="kstate" password="s";`,

		"listener.name.outside.plain.sasl.jaas.config": plainModule + ` required username="ann" password="s" user_ann="s";`,
	})

	wantCredentials := map[string]string{"INSIDE": "SCRAM-SHA-512 as kstate", "OUTSIDE": "PLAIN as ann"}
	for listener, want := range wantCredentials {
		channel, err := BrokerChannel(settings, listener, SASLPlaintext)
		if err != nil {
			t.Fatalf("listener %s: %v", listener, err)
		}
		if got := channel.Credential.String(); got != want {
			t.Errorf("listener %s: got credential %q, want %q", listener, got, want)
		}
	}

	_, err := BrokerChannel(settings, "ELSEWHERE", SASLPlaintext)
	checkErrorContains(t, err, "sasl.jaas.config: it is missing")
}
