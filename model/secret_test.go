package model

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestSecretsAreKnownByName(t *testing.T) {
	for name, secret := range map[string]bool{
		"ssl.keystore.password": true, "ssl.keystore.key": true, "ssl.keystore.certificate.chain": true, "ssl.truststore.certificates": true,
		"listener.name.a.plain.sasl.jaas.config": true, "SCRAM-SHA-256": true, "sasl.oauthbearer.client.secret": true,
		"delegation.token.master.key": true, "storedKey": true, "StoredKey": true,
		"ssl.keystore.location": false, "ssl.truststore.location": false, "sasl.mechanism": false, "retention.ms": false, "log.retention.ms": false,
	} {
		if IsSecret(name) != secret {
			t.Errorf("%s: secret is %v", name, !secret)
		}
	}
}

// Plugins have names of their own for their keys, so every setting that Kafka does not know
// counts as a secret. Settings of topics and quotas can be read.
func TestUnknownSettingsOfBrokersAreSecret(t *testing.T) {
	if !slices.IsSorted(plainBrokerSettings) {
		t.Error("settings_plain.txt is not sorted")
	}
	for name, secret := range map[string]bool{
		"metrics.datadog.apikey": true, "my.passphrase": true, "azure.account.key": true, "listener.name.a.plain.sasl.jaas.config": true, "listener.name.a.ssl.key.password": true,
		"listener.name.a.ssl.keystore.location": false, "log.cleaner.threads": false, "unclean.leader.election.enable": false, "delegation.token.max.lifetime.ms": false,
		"leader.replication.throttled.rate": false, "max.connections": false,
	} {
		if IsSecretBrokerSetting(name) != secret {
			t.Errorf("%s: secret is %v", name, !secret)
		}
	}
	const settings = `{"version":1,"config":{"consumer_byte_rate":"1","my.passphrase":"hunter2"}}`
	for path, want := range map[string]string{"/config/brokers/<default>": "[consumer_byte_rate my.passphrase]", "/config/users/u": "[my.passphrase]", "/config/clients/c": "[my.passphrase]", "/config/topics/t": "[]"} {
		if _, secret, ok := SecretSettings(path, []byte(settings)); !ok || fmt.Sprint(secret) != want {
			t.Errorf("%s: %v %v, want %s", path, secret, ok, want)
		}
	}
}

// An error about settings that cannot be read must not quote them.
func TestErrorsDoNotQuoteSecrets(t *testing.T) {
	for _, data := range []string{`{"version":1,"config":{"my.passphrase":4711}}`, `4711`, `{"config":{"my.passphrase":["4711"]}}`} {
		_, err := DecodeConfig("/config/brokers/1", []byte(data))
		if err == nil {
			err = WhyNotJSON("/config/brokers/1", []byte(data+"}"))
		}
		if err == nil || strings.Contains(err.Error(), "4711") {
			t.Errorf("%s: %v", data, err)
		}
	}
	if text := CommandText(WriteZnode{Path: "/config/brokers/1", Data: []byte(`{"version":1,"config":{"my.passphrase":"4711"}}`)}); strings.Contains(text, "4711") {
		t.Error(text)
	}
}

func TestPayloadsAreMasked(t *testing.T) {
	for _, c := range []struct{ path, in, want string }{
		{"/config/brokers/1", `{"version":1,"config":{"ssl.keystore.password":"hunter2","log.cleaner.threads":"2"}}`,
			`{"version":1,"config":{"log.cleaner.threads":"2","ssl.keystore.password":"***"}}`},
		{"/config/users/u", `{"version":1,"config":{"SCRAM-SHA-256":"salt=hunter2"}}`, `{"version":1,"config":{"SCRAM-SHA-256":"***"}}`},
		{"/config/users/u/clients/c", `{"version":1,"config":{"SCRAM-SHA-512":"hunter2"}}`, `{"version":1,"config":{"SCRAM-SHA-512":"***"}}`},
		{"/config/topics/t", `{"config":{"retention.ms":"1"},"version":1}`, `{"config":{"retention.ms":"1"},"version":1}`}, // to the byte
		{"/config/topics/t", `{"version":1,"config":{"a.password":"hunter2"`, "***, 45 bytes that cannot be read as settings and may hold a secret"},
		{"/config/topics/t", `{"version":1,"config":{"a":"b"`, `{"version":1,"config":{"a":"b"`},
		{"/brokers/topics/password", `{"partitions":{}}`, `{"partitions":{}}`},
	} {
		if got := MaskedPayload(c.path, []byte(c.in)); *got != c.want || strings.Contains(*got, "hunter2") {
			t.Errorf("%s %s\n got %s\nwant %s", c.path, c.in, *got, c.want)
		}
	}
	if MaskedPayload("/config/topics/t", nil) != nil {
		t.Error("null data has a text")
	}
}

func TestMaskedDataOfUnknownZnodes(t *testing.T) {
	for _, c := range []struct {
		path, data string
		isMasked   bool
	}{
		{"/app/login", "PassWd=x", true},
		{"/app/tokens/a", "x", true},
		{"/config/cluster-links/a", `{"version":1,"config":{"api.key":"x"}}`, true},
		{"/app/owner", "x", false},
		{"/config/topics/passes", `{"version":1,"config":{"bypass":"x"}}`, false},
	} {
		if got := string(MaskedData(c.path, []byte(c.data))); (got != c.data) != c.isMasked {
			t.Errorf("%s: %s", c.path, got)
		}
	}
}
