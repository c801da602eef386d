package security

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/kafka/jaas"
)

func javaWith(t *testing.T, options, text string) Java {
	name := filepath.Join(t.TempDir(), "k.jaas")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return NewJava(jaas.ParseOptions(options), name)
}

func section(name, module, user string) string {
	return fmt.Sprintf("%s { a.%sLoginModule required username=%s password=hush; };\n", name, module, user)
}

func TestWhichSectionLogsInToZooKeeper(t *testing.T) {
	for _, x := range []struct{ options, file, want string }{
		{"", section("KafkaServer", "Plain", "bob") + section("Client", "Plain", "ann"), "ann with DIGEST-MD5 (section Client of"},
		{"-Dzookeeper.sasl.clientconfig=Other", section("Client", "Digest", "bob") + section("Other", "Digest", "ann"), "ann with"},
		{"", section("KafkaClient", "Plain", "bob"), "<nil> <nil>"},
		{"", section("KafkaClient", "Plain", "bob") + section("client", "Plain", "ann"), "no login module in a section Client, which is for ZooKeeper. It has: KafkaClient, client"},
		{"", section("Server", "Digest", "bob"), "It has: Server"},
		{"", "// nothing", "is empty"},
		{"", "Client { a.DigestLoginModule required password=hush; };", "it has no username"},
	} {
		login, err := javaWith(t, x.options, x.file).ZooKeeperLogin()
		if got := fmt.Sprintf("%v %v %#[1]v", login, err); !strings.Contains(got, x.want) || strings.Contains(got, "hush") {
			t.Errorf("want %q, got %s", x.want, got)
		}
	}
}

func TestWhichSectionLogsInToBrokers(t *testing.T) {
	s := Settings{Values: map[string]string{"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN", "sasl.enabled.mechanisms": "PLAIN"},
		Java: javaWith(t, "", section("KafkaClient", "Plain", "ann")+section("KafkaServer", "Plain", "bob")+
			"inside.KafkaServer { a.ScramLoginModule required username=x password=y; a.PlainLoginModule required username=cy password=z; };")}
	client, err := ClientChannel(s)
	outside, _ := BrokerChannel(s, "OUTSIDE", SASLPlaintext)
	inside, _ := BrokerChannel(s, "INSIDE", SASLPlaintext)
	if got := fmt.Sprint(client.Credential, outside.Credential, inside.Credential); got != "PLAIN as ann PLAIN as bob PLAIN as cy" {
		t.Errorf("%s, error %v", got, err)
	}
}

func TestTheCommonNameCountsWithoutOtherHostNames(t *testing.T) {
	address := []net.IP{net.IPv4(127, 0, 0, 1)}
	for _, x := range []struct {
		common string
		names  []string
		ips    []net.IP
		host   string
		good   bool
	}{
		{"ZK1.example", nil, nil, "zk1.example", true},
		{"*.example", nil, address, "zk1.example", true},
		{"127.0.0.1", nil, nil, "127.0.0.1", true},
		{"zk1.example", nil, nil, "zk2.example", false},
		{"zk1.example", []string{"zk2.example"}, nil, "zk1.example", false},
		{"127.0.0.2", nil, address, "127.0.0.2", false},
		{"", nil, nil, "", false},
	} {
		cert := &x509.Certificate{Subject: pkix.Name{CommonName: x.common}, DNSNames: x.names, IPAddresses: x.ips}
		if err := checkNames(cert, []string{x.host}); (err == nil) != x.good {
			t.Errorf("%+v: %v", x, err)
		}
	}
}
