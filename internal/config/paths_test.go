package config

import (
	"errors"
	"strings"
	"testing"

	"kstate/internal/util/userfile"
)

func TestBackslashesInPathAreNamed(t *testing.T) {
	const truststore, jaas = "ssl.truststore.location", "sasl.jaas.config"
	tests := []struct {
		setting, line string
		wantHint      bool
	}{
		{truststore, truststore + `=C:\Users\bob\trust.jks`, true},
		{truststore, truststore + `=certs\ca.jks`, true},
		{truststore, truststore + `=\\server\share\ca.jks`, true},
		{truststore, `KAFKA_SSL_TRUSTSTORE_LOCATION=C:\ca.jks` + "\nKAFKA_BROKER_ID=1", true},
		{"zookeeper.ssl.keystore.location", `zookeeper.ssl.keystore.location=C:\a.jks`, true},
		{"ssl.key.password", `ssl.key.password=${file:C:\secrets:key}`, true},
		{jaas, jaas + `=Krb5LoginModule required keyTab="C:\a.keytab";`, true},

		{truststore, truststore + `=C:/Users/bob/trust.jks`, false},
		{truststore, truststore + `=C\:\\Users\\J\u00fcrgen\\my\ trust.jks`, false},
		{"ssl.key.password", `ssl.key.password=a\b`, false},
		{jaas, jaas + `=PlainLoginModule required password="a\b";`, false},
	}
	for _, tt := range tests {
		broker, err := brokerInFile(tt.line)
		if err != nil { // a path is an error only once it is needed
			t.Fatalf("%s: %v", tt.line, err)
		}

		_, err = broker.Resolved(tt.setting)

		if errors.Is(err, userfile.ErrBackslashInPath) != tt.wantHint {
			t.Errorf("%s: got the error %v, want one about backslashes: %t", tt.line, err, tt.wantHint)
		}
	}
}

func TestBackslashBeforeLowercaseUIsExplained(t *testing.T) {
	_, err := brokerInFile(`ssl.truststore.location=C:\users\bob\trust.jks`)

	if err == nil || !strings.Contains(err.Error(), "backslash") {
		t.Errorf("got the error %v, want one about backslashes", err)
	}
}
