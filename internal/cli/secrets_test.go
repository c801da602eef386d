package cli

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/config"
	"kstate/internal/kafka/security"
	"kstate/internal/testkit/clitest"
)

// valuesWithPassword are ways in which a password ends up in the value of another setting.
var valuesWithPassword = []string{"x ssl.key.password=" + clitest.Password, "xssl.key.password:" + clitest.Password, "x\rsasl.jaas.config=M required user_a=\"" + clitest.Password + "\";",
	"x vendor.key " + clitest.Password, "-----BEGIN PRIVATE KEY----- " + clitest.Password}

func TestErrorsAboutClientSettingsKeepSecrets(t *testing.T) {
	good := map[string]string{"security.protocol": "SASL_SSL", "sasl.mechanism": "PLAIN", "ssl.truststore.type": "PEM", "ssl.keystore.type": "PEM"}
	for _, name := range []string{"security.protocol", "sasl.mechanism", "sasl.jaas.config", "ssl.enabled.protocols", "ssl.cipher.suites",
		"ssl.endpoint.identification.algorithm", "ssl.truststore.location", "ssl.truststore.type", "ssl.keystore.location", "ssl.truststore.certificates"} {
		for _, value := range append(valuesWithPassword, "password:"+clitest.Password+" required;") {
			values := maps.Clone(good)
			if values[name] = value; name == "ssl.truststore.type" {
				values["ssl.truststore.location"] = "store"
			}
			_, err := security.ClientChannel(security.Settings{Values: values})
			if err == nil || !strings.HasPrefix(err.Error(), name) {
				t.Fatalf("%s=%q: %v", name, value, err)
			}
			clitest.KeepsTheSecret(t, name, err.Error())
		}
	}
}

func TestErrorsAboutBrokerSettingsKeepSecrets(t *testing.T) {
	for _, name := range config.Names() {
		for _, value := range valuesWithPassword {
			if _, err := config.Read(map[string]string{name: value}); err != nil {
				clitest.KeepsTheSecret(t, name, err.Error())
			}
		}
	}
}

func TestErrorsAboutOverridesKeepSecrets(t *testing.T) {
	for _, args := range [][]string{{"ssl.key.password", clitest.Password}, {"ssl.key.password=a", clitest.Password}, {"ssl.key.password:" + clitest.Password}, {"=" + clitest.Password}} {
		r := clitest.Kstate(t, append([]string{"check", "--tree", clitest.TreeFile(t, "52"), "--override"}, args...)...)
		r.Check(t, exitUsage, "", "KEY=VALUE")
		clitest.KeepsTheSecret(t, "--override", r.Out+r.Err)
	}
}

func TestCommandConfigMayHaveCRLineEndings(t *testing.T) {
	file := filepath.Join(t.TempDir(), "client.properties")
	text := "security.protocol=SASL_PLAINTEXT\rsasl.mechanism=PLAIN\r" +
		`sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="` + clitest.Password + "\";\r"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	r := clitest.Kstate(t, "elect", "run", "--strategy", "unclean", "--topic", "payments", "--dry-run", "--tree", clitest.TreeFile(t, "20"),
		"--bootstrap-server", "127.0.0.1:1", "--command-config", file)
	r.Check(t, exitOK, "SASL_PLAINTEXT, PLAIN as ann", "")
	clitest.KeepsTheSecret(t, "--command-config", r.Out+r.Err)
}
