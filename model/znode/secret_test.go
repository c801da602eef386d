package znode

import (
	"slices"
	"strings"
	"testing"
)

func TestIsSecret(t *testing.T) {
	tests := map[string]bool{
		"ssl.keystore.password":                  true,
		"ssl.keystore.key":                       true,
		"ssl.keystore.certificate.chain":         true,
		"ssl.truststore.certificates":            true,
		"listener.name.a.plain.sasl.jaas.config": true,
		"SCRAM-SHA-256":                          true,
		"sasl.oauthbearer.client.secret":         true,
		"delegation.token.master.key":            true,
		"storedKey":                              true,
		"StoredKey":                              true,

		"ssl.keystore.location":   false,
		"ssl.truststore.location": false,
		"sasl.mechanism":          false,
		"retention.ms":            false,
		"log.retention.ms":        false,
	}
	for name, want := range tests {
		if got := IsSecret(name); got != want {
			t.Errorf("IsSecret(%q) = %t, want %t", name, got, want)
		}
	}
}

// Plugins choose their own names for credentials, so a broker config that Kafka doesn't define counts
// as a secret.
func TestUnknownBrokerConfigsAreSecret(t *testing.T) {
	if !slices.IsSorted(plainBrokerSettings) {
		t.Error("settings_plain.txt is not sorted")
	}

	tests := map[string]bool{
		"metrics.datadog.apikey":                 true,
		"my.passphrase":                          true,
		"azure.account.key":                      true,
		"listener.name.a.plain.sasl.jaas.config": true,
		"listener.name.a.ssl.key.password":       true,

		"listener.name.a.ssl.keystore.location": false,
		"log.cleaner.threads":                   false,
		"unclean.leader.election.enable":        false,
		"delegation.token.max.lifetime.ms":      false,
		"leader.replication.throttled.rate":     false,
		"max.connections":                       false,
	}
	for name, want := range tests {
		if got := IsSecretBrokerSetting(name); got != want {
			t.Errorf("IsSecretBrokerSetting(%q) = %t, want %t", name, got, want)
		}
	}
}

// A quota is expected for users and clients, but is an unknown config for a broker. A topic's configs
// aren't secret merely because they are unknown.
func TestSecretSettingsDependOnEntityType(t *testing.T) {
	const data = `{"version":1,"config":{"consumer_byte_rate":"1","my.passphrase":"hunter2"}}`
	wantSecrets := map[string][]string{
		"/config/brokers/<default>": {"consumer_byte_rate", "my.passphrase"},
		"/config/users/u":           {"my.passphrase"},
		"/config/clients/c":         {"my.passphrase"},
		"/config/topics/t":          nil,
	}
	for path, want := range wantSecrets {
		_, got, readable := SecretSettings(path, []byte(data))
		if !readable {
			t.Errorf("%s: got readable = false, want true", path)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got secrets %q, want %q", path, got, want)
		}
	}
}

func TestErrorsDoNotQuoteSecrets(t *testing.T) {
	const path, secret = "/config/brokers/1", "4711"
	malformed := []string{
		`{"version":1,"config":{"my.passphrase":4711}}`,
		`4711`,
		`{"config":{"my.passphrase":["4711"]}}`,
	}
	for _, data := range malformed {
		_, err := DecodeConfig(path, []byte(data))
		if err == nil {
			// A bare number decodes as an empty config, so provoke a syntax error instead.
			err = WhyNotJSON(path, []byte(data+"}"))
		}
		if err == nil || strings.Contains(err.Error(), secret) {
			t.Errorf("%s: got error %v, want one that doesn't contain the secret", data, err)
		}
	}
}
