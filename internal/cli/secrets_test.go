package cli

import (
	"maps"
	"strings"
	"testing"

	"kstate/internal/config"
	"kstate/internal/kafka/security"
	"kstate/internal/testkit/clitest"
	"kstate/internal/util/shell"
)

// These tests check that errors and suggested commands never repeat clitest.Password.
// clitest.CheckNoPassword fails the test if a text does.

// valuesWithPassword are values into which a missing line break or a bad paste has put a password.
var valuesWithPassword = []string{
	"x ssl.key.password=" + clitest.Password,
	"xssl.key.password:" + clitest.Password,
	"x\rsasl.jaas.config=M required user_a=\"" + clitest.Password + "\";",
	"x vendor.key " + clitest.Password,
	"-----BEGIN PRIVATE KEY----- " + clitest.Password,
}

func TestErrorsAboutClientSettingsKeepSecrets(t *testing.T) {
	valid := map[string]string{
		"security.protocol": "SASL_SSL", "sasl.mechanism": "PLAIN", "ssl.truststore.type": "PEM", "ssl.keystore.type": "PEM",
	}
	names := []string{
		"security.protocol", "sasl.mechanism", "sasl.jaas.config", "ssl.enabled.protocols", "ssl.cipher.suites",
		"ssl.endpoint.identification.algorithm", "ssl.truststore.location", "ssl.truststore.type",
		"ssl.keystore.location", "ssl.truststore.certificates",
	}
	for _, name := range names {
		for _, value := range append(valuesWithPassword, "password:"+clitest.Password+" required;") {
			values := maps.Clone(valid)
			values[name] = value
			if name == "ssl.truststore.type" { // it matters only if there is a truststore
				values["ssl.truststore.location"] = "store"
			}

			_, err := security.ClientChannel(security.Settings{Values: values})
			if err == nil || !strings.HasPrefix(err.Error(), name) {
				t.Fatalf("%s=%q: got error %v, want one about that setting", name, value, err)
			}
			clitest.CheckNoPassword(t, name, err.Error())
		}
	}
}

func TestErrorsAboutBrokerSettingsKeepSecrets(t *testing.T) {
	for _, name := range config.Names() {
		for _, value := range valuesWithPassword {
			if _, err := config.Read(map[string]string{name: value}); err != nil {
				clitest.CheckNoPassword(t, name, err.Error())
			}
		}
	}
}

func TestErrorsAboutOverridesKeepSecrets(t *testing.T) {
	malformedOverrides := [][]string{
		{"ssl.key.password", clitest.Password},
		{"ssl.key.password=a", clitest.Password},
		{"ssl.key.password:" + clitest.Password},
		{"=" + clitest.Password},
	}
	for _, override := range malformedOverrides {
		got := runKstate(t, "check", append([]string{"--tree", healthyTree, "--override"}, override...)...)
		got.wantExit(exitUsage).wantInStderr("KEY=VALUE")
		clitest.CheckNoPassword(t, "--override", got.stdout+got.stderr)
	}
}

func TestCommandConfigMayHaveCRLineEndings(t *testing.T) {
	file := writeTempFile(t, "client.properties", "security.protocol=SASL_PLAINTEXT\rsasl.mechanism=PLAIN\r"+
		`sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required `+
		`username="ann" password="`+clitest.Password+"\";\r")

	got := runKstate(t, "elect run --strategy unclean --topic payments --dry-run --bootstrap-server 127.0.0.1:1",
		"--tree", offlinePartitionsTree, "--command-config", file)

	got.wantExit(exitOK).wantInStdout("SASL_PLAINTEXT, PLAIN as ann")
	clitest.CheckNoPassword(t, "--command-config", got.stdout+got.stderr)
}

func TestSuggestedCommandsRepeatLoginButNoPassword(t *testing.T) {
	tests := []struct{ digest, wantShown string }{
		{"admin:hush", "<USER:PASSWORD>"},
		{"@login", shell.Quote("@login")}, // a file name
	}
	for _, tt := range tests {
		flagValues := map[string][]string{"zookeeper-tls-ca": {"my ca.pem"}, "zookeeper-digest": {tt.digest}}
		got := loginArguments(&invocation{flagValues: flagValues}).String()
		want := "--zookeeper-tls-ca " + shell.Quote("my ca.pem") + " --zookeeper-digest " + tt.wantShown
		if got != want {
			t.Errorf("digest %s: got %q, want %q", tt.digest, got, want)
		}
	}
}
