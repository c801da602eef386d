package security

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/kafka/jaas"
)

// These tests check which section of a JAAS file is used for which connection.

// newJavaWithFile returns a Java with the given KAFKA_OPTS and a JAAS file that contains jaasText.
func newJavaWithFile(t *testing.T, kafkaOpts, jaasText string) Java {
	t.Helper()
	return NewJava(jaas.ParseOptions(kafkaOpts), writeTempFile(t, "k.jaas", jaasText))
}

// jaasSection returns a section in which user logs in with the password "hush".
func jaasSection(name, module, user string) string {
	return fmt.Sprintf("%s { a.%sLoginModule required username=%s password=hush; };\n", name, module, user)
}

func TestZooKeeperLoginSelectsJAASSection(t *testing.T) {
	tests := []struct {
		name, kafkaOpts, file string
		want                  string // in the printed login and error
	}{
		{
			name: "Client by default",
			file: jaasSection("KafkaServer", "Plain", "bob") + jaasSection("Client", "Plain", "ann"),
			want: "ann with DIGEST-MD5 (section Client of",
		},
		{
			name:      "section named by a system property",
			kafkaOpts: "-Dzookeeper.sasl.clientconfig=Other",
			file:      jaasSection("Client", "Digest", "bob") + jaasSection("Other", "Digest", "ann"),
			want:      "ann with",
		},
		{
			name: "no login and no error if the file is only for Kafka",
			file: jaasSection("KafkaClient", "Plain", "bob"),
			want: "<nil> <nil>",
		},
		{
			name: "misspelled section",
			file: jaasSection("KafkaClient", "Plain", "bob") + jaasSection("client", "Plain", "ann"),
			want: "no login module in a section Client, which is for ZooKeeper. It has: KafkaClient, client",
		},
		{
			name: "file of a ZooKeeper server",
			file: jaasSection("Server", "Digest", "bob"),
			want: "It has: Server",
		},
		{
			name: "empty file",
			file: "// nothing",
			want: "is empty",
		},
		{
			name: "no user name",
			file: "Client { a.DigestLoginModule required password=hush; };",
			want: "it has no username",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			login, err := newJavaWithFile(t, tt.kafkaOpts, tt.file).ZooKeeperLogin()

			got := fmt.Sprintf("%v %v %#v", login, err, login)
			if !strings.Contains(got, tt.want) {
				t.Errorf("got %q, want it to contain %q", got, tt.want)
			}
			if strings.Contains(got, "hush") {
				t.Errorf("the password is revealed: %s", got)
			}
		})
	}
}

func TestKafkaLoginSelectsJAASSection(t *testing.T) {
	file := jaasSection("KafkaClient", "Plain", "ann") + jaasSection("KafkaServer", "Plain", "bob") + `
		inside.KafkaServer {
			a.ScramLoginModule required username=x password=y;
			a.PlainLoginModule required username=cy password=z;
		};`
	settings := Settings{
		Values: properties{
			"security.protocol":       "SASL_PLAINTEXT",
			"sasl.mechanism":          "PLAIN",
			"sasl.enabled.mechanisms": "PLAIN",
		},
		Java: newJavaWithFile(t, "", file),
	}

	// A client uses KafkaClient.
	channel, err := ClientChannel(settings)
	if got, want := fmt.Sprint(channel.Credential), "PLAIN as ann"; got != want {
		t.Errorf("client: got credential %q, error %v; want %q", got, err, want)
	}

	// A broker uses the listener's own section if there is one, and KafkaServer otherwise.
	wantCredentials := map[string]string{"INSIDE": "PLAIN as cy", "OUTSIDE": "PLAIN as bob"}
	for listener, want := range wantCredentials {
		channel, err := BrokerChannel(settings, listener, SASLPlaintext)
		if got := fmt.Sprint(channel.Credential); got != want {
			t.Errorf("listener %s: got credential %q, error %v; want %q", listener, got, err, want)
		}
	}
}
