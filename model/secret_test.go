package model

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

func TestCommandTextDoesNotQuoteSecrets(t *testing.T) {
	command := WriteZnode{Path: "/config/brokers/1", Data: []byte(`{"version":1,"config":{"my.passphrase":"4711"}}`)}

	if got := CommandText(command); strings.Contains(got, "4711") {
		t.Errorf("got %q, want a text without the passphrase", got)
	}
}

func TestMaskedPayload(t *testing.T) {
	tests := []struct{ name, path, data, want string }{
		{
			name: "broker's password",
			path: "/config/brokers/1",
			data: `{"version":1,"config":{"ssl.keystore.password":"hunter2","log.cleaner.threads":"2"}}`,
			want: `{"version":1,"config":{"log.cleaner.threads":"2","ssl.keystore.password":"***"}}`,
		},
		{
			name: "user's credential",
			path: "/config/users/u",
			data: `{"version":1,"config":{"SCRAM-SHA-256":"salt=hunter2"}}`,
			want: `{"version":1,"config":{"SCRAM-SHA-256":"***"}}`,
		},
		{
			name: "credential of a user's client",
			path: "/config/users/u/clients/c",
			data: `{"version":1,"config":{"SCRAM-SHA-512":"hunter2"}}`,
			want: `{"version":1,"config":{"SCRAM-SHA-512":"***"}}`,
		},
		{
			name: "config without secrets is not re-encoded",
			path: "/config/topics/t",
			data: `{"config":{"retention.ms":"1"},"version":1}`,
			want: `{"config":{"retention.ms":"1"},"version":1}`,
		},
		{
			name: "truncated config with a secret",
			path: "/config/topics/t",
			data: `{"version":1,"config":{"a.password":"hunter2"`,
			want: "***, 45 bytes that cannot be read as settings and may hold a secret",
		},
		{
			name: "truncated config without secrets",
			path: "/config/topics/t",
			data: `{"version":1,"config":{"a":"b"`,
			want: `{"version":1,"config":{"a":"b"`,
		},
		{
			name: "topic named password",
			path: "/brokers/topics/password",
			data: `{"partitions":{}}`,
			want: `{"partitions":{}}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := *MaskedPayload(tt.path, []byte(tt.data)); got != tt.want {
				t.Errorf("MaskedPayload(%s, %s):\n got %s\nwant %s", tt.path, tt.data, got, tt.want)
			}
		})
	}

	if got := MaskedPayload("/config/topics/t", nil); got != nil {
		t.Errorf("null data: got %q, want nil", *got)
	}
}

// Other applications keep znodes too. Their data is masked, however harmless it looks.
func TestMaskedDataOfUnknownZnodes(t *testing.T) {
	tests := []struct {
		path, data string
		wantMasked bool
	}{
		{path: "/app/login", data: "PassWd=x", wantMasked: true},
		{path: "/app/tokens/a", data: "x", wantMasked: true},
		{path: "/config/cluster-links/a", data: `{"version":1,"config":{"api.key":"x"}}`, wantMasked: true},
		{path: "/app/db", data: `{"user":"bob","pw":"x"}`, wantMasked: true},
		{path: TopicDeletionFlagPath, data: "true"},
		{path: "/config/topics/passes", data: `{"version":1,"config":{"bypass":"x"}}`},
	}
	for _, tt := range tests {
		got := string(MaskedData(tt.path, []byte(tt.data)))
		if masked := got != tt.data; masked != tt.wantMasked {
			t.Errorf("MaskedData(%s, %s) = %s, want masked = %t", tt.path, tt.data, got, tt.wantMasked)
		}
	}
}
