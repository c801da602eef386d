package security

import (
	"crypto/tls"
	"strings"
	"testing"
)

func TestServerSettings(t *testing.T) {
	both, _ := certificate(t)
	with := func(more ...string) Settings {
		m := map[string]string{"ssl.keystore.type": "PEM", "ssl.keystore.certificate.chain": string(both), "ssl.keystore.key": string(both)}
		for i := 0; i < len(more); i += 2 {
			m[more[i]] = more[i+1]
		}
		return given(m)
	}
	for auth, want := range map[string]tls.ClientAuthType{"": tls.NoClientCert, "none": tls.NoClientCert, "requested": tls.VerifyClientCertIfGiven, "Required": tls.RequireAndVerifyClientCert} {
		c, err := serverTLS(with("ssl.client.auth", auth, "ssl.cipher.suites", "TLS_DHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"))
		if err != nil || c.ClientAuth != want || len(c.Certificates) != 1 || len(c.CipherSuites) != 1 {
			t.Errorf("%q: %+v, %v", auth, c, err)
		}
	}
	for want, settings := range map[string]Settings{
		"needs a certificate": {},
		"ssl.client.auth":     with("ssl.client.auth", "maybe"),
		"ssl.cipher.suites":   with("ssl.cipher.suites", "TLS_NULL"),
	} {
		if _, err := serverTLS(settings); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
}

func TestSecretSettingsAreRedacted(t *testing.T) {
	for name, secret := range map[string]bool{"ssl.keystore.password": true, "listener.name.a.plain.sasl.jaas.config": true, "ssl.keystore.location": false} {
		if (Redacted(name, "value") != "value") != secret {
			t.Errorf("%s: %s", name, Redacted(name, "value"))
		}
	}
}

func TestQuotesAreBlamedUnlessTheValueIsSecret(t *testing.T) {
	_, err := ClientChannel(Settings{Values: map[string]string{"security.protocol": `"SSL"`}})
	if err == nil || !strings.Contains(err.Error(), "Remove the quotes") {
		t.Errorf("a protocol in quotes: %v", err)
	}
	if hint := QuotesHint("ssl.keystore.password", `"hush"`); hint != "" {
		t.Errorf("a password in quotes: %q", hint)
	}
}
