package lab_test

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/testcert"
)

func TestTheAddressInABrokersProperties(t *testing.T) {
	t.Parallel()
	tree := clitest.TreeFile(t, "52")
	address := clitest.Serve(t, labtest.LoadTree(t, tree))
	here, nowhere := "\ufeffzookeeper.connect = "+address+" \r\n", clitest.PEMFile(t, "zookeeper.connect=127.0.0.1:1\n")
	clitest.KstateWith(t, here, "state", "--json", "--properties", "-").Check(t, clitest.ExitOK, address, "")
	clitest.KstateWith(t, here, "topics", "create", "--topic", "x", "--replica-assignment", "1", "--dry-run", "--properties", "-").Check(t, clitest.ExitOK, address, "")
	clitest.Kstate(t, "state", "--json", "--properties", nowhere, "--zookeeper", address).Check(t, clitest.ExitOK, address, "")
	clitest.Kstate(t, "state", "--json", "--properties", nowhere, "--tree", tree).Check(t, clitest.ExitOK, `"mode": "tree"`, "")
	if r := clitest.KstateWith(t, here, "migrate", "check", "--json", "--properties", "-", "--properties", nowhere); !strings.Contains(r.Out, `"outcome"`) {
		t.Errorf("the first of two files: %+v", r)
	}
	clitest.KstateWith(t, "KAFKA_ZOOKEEPER_CONNECT="+address, "state", "--properties", "-").Check(t, clitest.ExitOK, "", "")
	clitest.KstateWith(t, "broker.id=1", "state", "--properties", "-").Check(t, clitest.ExitUsage, "", "has no zookeeper.connect")
}

func TestWhereZooKeepersTLSComesFrom(t *testing.T) {
	t.Parallel()
	ca := testcert.NewAuthority(t)
	cert, key := ca.Issue(t, pkix.Name{CommonName: "localhost"}, "")
	own, err := tls.X509KeyPair([]byte(cert), []byte(key))
	if err != nil {
		t.Fatal(err)
	}
	address := strings.Replace(clitest.ProxyTo(t, func(client, _ net.Conn) net.Conn {
		return tls.Server(client, &tls.Config{Certificates: []tls.Certificate{own}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: ca.Trust().RootCAs})
	}), "127.0.0.1", "localhost", 1)
	keys, trust := clitest.PEMFile(t, key+cert), clitest.PEMFile(t, ca.PEM)
	settings := func(keys, trust string) string {
		return clitest.PEMFile(t, fmt.Sprintf("zookeeper.connect=%s\nzookeeper.ssl.client.enable=true\nzookeeper.ssl.keystore.location=%s\nzookeeper.ssl.truststore.location=%s\n", address, keys, trust))
	}
	check := func(flags ...string) clitest.Output { return clitest.Kstate(t, append([]string{"check"}, flags...)...) }
	good, stale := settings(keys, trust), settings(keys+"-gone", trust+"-gone")
	check("--properties", good).Check(t, clitest.ExitOK, "healthy", "")
	check("--properties", stale).Check(t, clitest.ExitError, "", "zookeeper.ssl.truststore.location in "+stale+": cannot read")
	check("--properties", stale, "--zk-tls-config-file", good).Check(t, clitest.ExitOK, "healthy", "")
	check("--properties", stale, "--zk-tls-config-file", settings(keys, trust+"-gone"), "--zookeeper-tls-ca", trust).Check(t, clitest.ExitOK, "healthy", "")
	check("--properties", stale, "--zookeeper", clitest.Serve(t, labtest.LoadTree(t, clitest.TreeFile(t, "52")))).Check(t, clitest.ExitOK, "healthy", "connecting without TLS")
	check("--zookeeper", address, "--zk-tls-config-file", clitest.PEMFile(t, "ssl.truststore.location="+trust)).Check(t, clitest.ExitError, "", "does not turn TLS on")
	check("--properties", settings("", trust)).Check(t, clitest.ExitUnknown, "", "refuses TLS without a client certificate")
	cert, key = testcert.NewAuthority(t).Issue(t, pkix.Name{CommonName: "eve"}, "")
	keys = clitest.PEMFile(t, key+cert)
	check("--properties", settings(keys, trust)).Check(t, clitest.ExitUnknown, "", "refuses TLS with the certificate CN=eve in "+keys)
}

// The lab's ZooKeeper has no SASL.
func TestAJAASFileThatNobodyAskedFor(t *testing.T) {
	address := clitest.Serve(t, labtest.LoadTree(t, clitest.TreeFile(t, "52")))
	check := func(flags ...string) clitest.Output {
		return clitest.Kstate(t, append([]string{"check", "--zookeeper", address}, flags...)...)
	}
	broken := clitest.PEMFile(t, "Client {\n a.DigestLoginModule required password="+clitest.Password+"\n};")
	t.Setenv("KAFKA_OPTS", clitest.JaasOption+broken)
	for _, r := range []clitest.Output{check(), check("--jaas", broken)} {
		clitest.KeepsTheSecret(t, "--jaas", r.Err)
	}
	check().Check(t, clitest.ExitOK, "healthy", broken+": line 2: the semicolon")
	check("--jaas", broken).Check(t, clitest.ExitError, "", broken+": line 2: the semicolon")
	check("--jaas", clitest.PEMFile(t, "Client { "+clitest.ByPassword(clitest.DigestModule, "ann", clitest.Password)+"; };")).Check(t, clitest.ExitOK, "healthy", "it has no SASL")
	check("--jaas", clitest.PEMFile(t, "KafkaClient { a.B required; };")).Check(t, clitest.ExitOK, "healthy", "has no Client section")
	if r := check("--jaas", "none"); r.Code != clitest.ExitOK || r.Err != "" {
		t.Errorf("--jaas none: %+v", r)
	}
}

func TestClientSettingsWithoutAProtocolAreNotTakenInSilence(t *testing.T) {
	plan := []string{"elect", "run", "--strategy", "unclean", "--topic", "payments", "--dry-run", "--tree", clitest.TreeFile(t, "20"), "--bootstrap-server", "127.0.0.1:1", "--command-config", "-"}
	clitest.KstateWith(t, "\ufeffsecurity.protocol=SSL\r\n", plan...).Check(t, clitest.ExitOK, "127.0.0.1:1, SSL", "")
	clitest.KstateWith(t, "KAFKA_SECURITY_PROTOCOL=SSL\n", plan...).Check(t, clitest.ExitOK, "PLAINTEXT", "has no line security.protocol")
}

func TestAFailedConnectionSaysWhatToDo(t *testing.T) {
	t.Parallel()
	address := clitest.Serve(t, labtest.LoadTree(t, clitest.TreeFile(t, "20")))
	kerberos := clitest.PEMFile(t, `Client { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="`+t.TempDir()+`/gone" principal="ann@A.TEST"; };`)
	o := clitest.Kstate(t, "check", "--properties", clitest.PEMFile(t, "zookeeper.connect="+address), "--jaas", kerberos)
	o.Check(t, clitest.ExitUnknown, "", "\n(most clusters can be read without authentication: --jaas none)")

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
	clitest.Kstate(t, "elect", "run", "--strategy", "unclean", "--topic", "payments", "--dry-run", "--timeout", "5000", "--zookeeper", address, "--bootstrap-server", listener.Addr().String()).
		Check(t, clitest.ExitUnknown, "", "this listener uses TLS. Give a client's settings for it with --command-config")
}
