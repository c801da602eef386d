package security

import (
	"crypto/tls"
	"testing"
)

// These tests check how a broker's settings become a Listener. newSettings merges its arguments.

// newInlineKeyStore returns the properties for a valid server certificate.
func newInlineKeyStore(t *testing.T) properties {
	t.Helper()
	certAndKey, _ := newSelfSignedCertificate(t)
	return properties{
		"ssl.keystore.type":              "PEM",
		"ssl.keystore.certificate.chain": certAndKey,
		"ssl.keystore.key":               certAndKey,
	}
}

func TestServerTLSSettings(t *testing.T) {
	keyStore := newInlineKeyStore(t)
	// Go supports only the second of these suites. The first must be skipped without an error.
	suites := properties{"ssl.cipher.suites": "TLS_DHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"}

	tests := map[string]tls.ClientAuthType{
		"":          tls.NoClientCert,
		"none":      tls.NoClientCert,
		"requested": tls.VerifyClientCertIfGiven,
		"Required":  tls.RequireAndVerifyClientCert,
	}
	for clientAuth, want := range tests {
		t.Run("ssl.client.auth="+clientAuth, func(t *testing.T) {
			config, err := serverTLS(newSettings(keyStore, suites, properties{"ssl.client.auth": clientAuth}))
			if err != nil {
				t.Fatal(err)
			}

			if config.ClientAuth != want {
				t.Errorf("ClientAuth = %v, want %v", config.ClientAuth, want)
			}
			if got := len(config.Certificates); got != 1 {
				t.Errorf("got %d certificates, want 1", got)
			}
			if got := len(config.CipherSuites); got != 1 {
				t.Errorf("got %d cipher suites, want 1", got)
			}
		})
	}
}

func TestServerTLSRejectsBadSettings(t *testing.T) {
	keyStore := newInlineKeyStore(t)
	tests := []struct {
		settings Settings
		wantErr  string
	}{
		{Settings{}, "needs a certificate"},
		{newSettings(keyStore, properties{"ssl.client.auth": "maybe"}), "ssl.client.auth"},
		{newSettings(keyStore, properties{"ssl.cipher.suites": "TLS_NULL"}), "ssl.cipher.suites"},
	}
	for _, tt := range tests {
		_, err := serverTLS(tt.settings)
		checkErrorContains(t, err, tt.wantErr)
	}
}

func TestNewListenerRejectsBadSettings(t *testing.T) {
	tests := []struct {
		name     string
		protocol Protocol
		settings properties
		wantErr  string
	}{
		{
			name:     "SSL without key store",
			protocol: SSL,
			wantErr:  "needs a certificate",
		},
		{
			name:     "default mechanism without JAAS entry",
			protocol: SASLPlaintext,
			wantErr:  "gssapi.sasl.jaas.config: it is missing, and no JAAS file is given",
		},
		{
			name:     "unsupported mechanism",
			protocol: SASLPlaintext,
			settings: properties{"sasl.enabled.mechanisms": "OAUTHBEARER"},
			wantErr:  "OAUTHBEARER",
		},
		{
			name:     "PLAIN without JAAS entry",
			protocol: SASLPlaintext,
			settings: properties{"sasl.enabled.mechanisms": "PLAIN"},
			wantErr:  "listener.name.in.plain.sasl.jaas.config: it is missing",
		},
		{
			name:     "PLAIN with wrong login module",
			protocol: SASLPlaintext,
			settings: properties{
				"sasl.enabled.mechanisms": "PLAIN",
				"plain.sasl.jaas.config":  "a.ScramLoginModule required user_a=b;",
			},
			wantErr: "PLAIN needs a PlainLoginModule",
		},
		{
			name:     "SCRAM without credential lookup",
			protocol: SASLPlaintext,
			settings: properties{"sasl.enabled.mechanisms": "SCRAM-SHA-256"},
			wantErr:  "there are no stored credentials",
		},
		{
			name:     "invalid session lifetime",
			protocol: SASLPlaintext,
			settings: properties{"sasl.enabled.mechanisms": "PLAIN", "connections.max.reauth.ms": "soon"},
			wantErr:  "connections.max.reauth.ms",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := NewListener("IN", tt.protocol, newSettings(tt.settings), nil)
			checkErrorContains(t, err, tt.wantErr)
		})
	}
}
