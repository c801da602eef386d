package lab_test

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/testcert"
)

func TestTheAddressInABrokersProperties(t *testing.T) {
	t.Parallel()
	tree := TreeFile(t, "52")
	address := Serve(t, labtest.LoadTree(t, tree))
	here, nowhere := "\ufeffzookeeper.connect = "+address+" \r\n", PEMFile(t, "zookeeper.connect=127.0.0.1:1\n")
	KstateWith(t, here, "state", "--json", "--properties", "-").Check(t, ExitOK, address, "")
	KstateWith(t, here, "topics", "create", "--topic", "x", "--replica-assignment", "1", "--dry-run", "--properties", "-").Check(t, ExitOK, address, "")
	Kstate(t, "state", "--json", "--properties", nowhere, "--zookeeper", address).Check(t, ExitOK, address, "")
	Kstate(t, "state", "--json", "--properties", nowhere, "--tree", tree).Check(t, ExitOK, `"mode": "tree"`, "")
	if r := KstateWith(t, here, "migrate", "check", "--json", "--properties", "-", "--properties", nowhere); !strings.Contains(r.Out, `"outcome"`) {
		t.Errorf("the first of two files: %+v", r)
	}
	KstateWith(t, "KAFKA_ZOOKEEPER_CONNECT="+address, "state", "--properties", "-").Check(t, ExitOK, "", "")
	KstateWith(t, "broker.id=1", "state", "--properties", "-").Check(t, ExitUsage, "", "has no zookeeper.connect")
}

func TestWhereZooKeepersTLSComesFrom(t *testing.T) {
	t.Parallel()
	ca := testcert.NewAuthority(t)
	cert, key := ca.Issue(t, pkix.Name{CommonName: "localhost"}, "")
	own, err := tls.X509KeyPair([]byte(cert), []byte(key))
	if err != nil {
		t.Fatal(err)
	}
	address := strings.Replace(ProxyTo(t, func(client, _ net.Conn) net.Conn {
		return tls.Server(client, &tls.Config{Certificates: []tls.Certificate{own}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: ca.Trust().RootCAs})
	}), "127.0.0.1", "localhost", 1)
	keys, trust := PEMFile(t, key+cert), PEMFile(t, ca.PEM)
	settings := func(keys, trust string) string {
		return PEMFile(t, fmt.Sprintf("zookeeper.connect=%s\nzookeeper.ssl.client.enable=true\nzookeeper.ssl.keystore.location=%s\nzookeeper.ssl.truststore.location=%s\n", address, keys, trust))
	}
	check := func(flags ...string) Output { return Kstate(t, append([]string{"check"}, flags...)...) }
	good, stale := settings(keys, trust), settings(keys+"-gone", trust+"-gone")
	check("--properties", good).Check(t, ExitOK, "healthy", "")
	check("--properties", stale).Check(t, ExitError, "", "zookeeper.ssl.truststore.location in "+stale+": cannot read")
	check("--properties", stale, "--zk-tls-config-file", good).Check(t, ExitOK, "healthy", "")
	check("--properties", stale, "--zk-tls-config-file", settings(keys, trust+"-gone"), "--zookeeper-tls-ca", trust).Check(t, ExitOK, "healthy", "")
	check("--properties", stale, "--zookeeper", Serve(t, labtest.LoadTree(t, TreeFile(t, "52")))).Check(t, ExitOK, "healthy", "connecting without TLS")
	check("--zookeeper", address, "--zk-tls-config-file", PEMFile(t, "ssl.truststore.location="+trust)).Check(t, ExitError, "", "does not turn TLS on")
	check("--properties", settings("", trust)).Check(t, ExitUnknown, "", "refuses TLS without a client certificate")
	cert, key = testcert.NewAuthority(t).Issue(t, pkix.Name{CommonName: "eve"}, "")
	keys = PEMFile(t, key+cert)
	check("--properties", settings(keys, trust)).Check(t, ExitUnknown, "", "refuses TLS with the certificate CN=eve in "+keys)
}

// The lab's ZooKeeper has no SASL.
func TestAJAASFileThatNobodyAskedFor(t *testing.T) {
	address := Serve(t, labtest.LoadTree(t, TreeFile(t, "52")))
	check := func(flags ...string) Output {
		return Kstate(t, append([]string{"check", "--zookeeper", address}, flags...)...)
	}
	broken := PEMFile(t, "Client {\n a.DigestLoginModule required password="+Password+"\n};")
	t.Setenv("KAFKA_OPTS", JaasOption+broken)
	for _, r := range []Output{check(), check("--jaas", broken)} {
		KeepsTheSecret(t, "--jaas", r.Err)
	}
	check().Check(t, ExitOK, "healthy", broken+": line 2: the semicolon")
	check("--jaas", broken).Check(t, ExitError, "", broken+": line 2: the semicolon")
	check("--jaas", PEMFile(t, "Client { "+ByPassword(DigestModule, "ann", Password)+"; };")).Check(t, ExitOK, "healthy", "it has no SASL")
	check("--jaas", PEMFile(t, "KafkaClient { a.B required; };")).Check(t, ExitOK, "healthy", "has no section Client")
	if r := check("--jaas", "none"); r.Code != ExitOK || r.Err != "" {
		t.Errorf("--jaas none: %+v", r)
	}
}

func TestClientSettingsWithoutAProtocolAreNotTakenInSilence(t *testing.T) {
	plan := []string{"elect", "run", "--strategy", "unclean", "--topic", "payments", "--dry-run", "--tree", TreeFile(t, "20"), "--bootstrap-server", "127.0.0.1:1", "--command-config", "-"}
	KstateWith(t, "\ufeffsecurity.protocol=SSL\r\n", plan...).Check(t, ExitOK, "127.0.0.1:1, SSL", "")
	KstateWith(t, "KAFKA_SECURITY_PROTOCOL=SSL\n", plan...).Check(t, ExitOK, "PLAINTEXT", "has no line security.protocol")
}

func TestAFailedConnectionSaysWhatToDo(t *testing.T) {
	t.Parallel()
	address := Serve(t, labtest.LoadTree(t, TreeFile(t, "20")))
	kerberos := PEMFile(t, `Client { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="`+t.TempDir()+`/gone" principal="ann@A.TEST"; };`)
	o := Kstate(t, "check", "--properties", PEMFile(t, "zookeeper.connect="+address), "--jaas", kerberos)
	o.Check(t, ExitUnknown, "", "\n(most clusters can be read without authentication: --jaas none)")

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			conn.Write([]byte{21, 3, 3, 0, 2, 2, 80}) // an alert of TLS
			go func() { io.Copy(io.Discard, conn); conn.Close() }()
		}
	}()
	Kstate(t, "elect", "run", "--strategy", "unclean", "--topic", "payments", "--dry-run", "--timeout", "5000", "--zookeeper", address, "--bootstrap-server", listener.Addr().String()).
		Check(t, ExitUnknown, "", "this listener uses TLS. Give a client's settings for it with --command-config")
}
