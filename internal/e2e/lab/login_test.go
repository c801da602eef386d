package lab_test

import (
	"crypto/tls"
	"crypto/x509/pkix"
	"io"
	"net"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
	"kstate/internal/testkit/testcert"
)

// These tests cover how kstate takes its connection settings from Kafka's own configuration files,
// and what it says when they don't work.

// byteOrderMark begins files that were saved by some Windows editors.
const byteOrderMark = "\ufeff"

func TestZooKeeperAddressFromBrokerProperties(t *testing.T) {
	t.Parallel()
	addr := serveTree(t, healthyTree)
	properties := byteOrderMark + "zookeeper.connect = " + addr + " \r\n"
	deadAddrFile := writeTempFile(t, "server.properties", "zookeeper.connect="+system.ClosedAddress(t)+"\n")

	t.Run("reading command", func(t *testing.T) {
		out := runKstateWithInput(t, properties, "state --json --properties -")
		checkStdout(t, out, clitest.ExitOK, addr)
	})
	t.Run("writing command", func(t *testing.T) {
		out := runKstateWithInput(t, properties, "topics create --topic x --replica-assignment 1 --dry-run --properties -")
		checkStdout(t, out, clitest.ExitOK, addr)
	})
	t.Run("--zookeeper takes precedence", func(t *testing.T) {
		out := runKstate(t, "state --json", "--properties", deadAddrFile, "--zookeeper", addr)
		checkStdout(t, out, clitest.ExitOK, addr)
	})
	t.Run("--tree takes precedence", func(t *testing.T) {
		out := runKstate(t, "state --json", "--properties", deadAddrFile, "--tree", clitest.TreeFile(t, healthyTree))
		checkStdout(t, out, clitest.ExitOK, `"mode": "tree"`)
	})
	t.Run("first of two files", func(t *testing.T) {
		out := runKstateWithInput(t, properties, "migrate check --json --properties - --properties", deadAddrFile)
		checkContains(t, "stdout", out.Out, `"outcome"`)
	})
	t.Run("Docker-style variable", func(t *testing.T) {
		out := runKstateWithInput(t, "KAFKA_ZOOKEEPER_CONNECT="+addr, "state --properties -")
		checkExit(t, out, clitest.ExitOK)
	})
	t.Run("no address", func(t *testing.T) {
		out := runKstateWithInput(t, "broker.id=1", "state --properties -")
		checkStderr(t, out, clitest.ExitUsage, "has no zookeeper.connect")
	})
}

func TestZooKeeperTLSSettings(t *testing.T) {
	t.Parallel()
	ca := testcert.NewAuthority(t)
	cert, key := ca.Issue(t, pkix.Name{CommonName: "localhost"}, "")
	addr := startMutualTLSZooKeeper(t, ca, cert, key)
	keystore := clitest.PEMFile(t, key+cert)
	truststore := clitest.PEMFile(t, ca.PEM)
	writeProperties := func(keystore, truststore string) string {
		return writeTempFile(t, "server.properties", "zookeeper.connect="+addr+"\n"+
			"zookeeper.ssl.client.enable=true\n"+
			"zookeeper.ssl.keystore.location="+keystore+"\n"+
			"zookeeper.ssl.truststore.location="+truststore+"\n")
	}
	good := writeProperties(keystore, truststore)
	missingStores := writeProperties(keystore+"-gone", truststore+"-gone")

	t.Run("from the broker's properties", func(t *testing.T) {
		checkStdout(t, runKstate(t, "check --zookeeper-only --properties", good), clitest.ExitOK, "healthy")
	})
	t.Run("missing stores", func(t *testing.T) {
		out := runKstate(t, "check --zookeeper-only --properties", missingStores)
		checkStderr(t, out, clitest.ExitError, "zookeeper.ssl.truststore.location in "+missingStores+": cannot read")
	})
	t.Run("TLS config file overrides the properties", func(t *testing.T) {
		out := runKstate(t, "check --zookeeper-only", "--properties", missingStores, "--zk-tls-config-file", good)
		checkStdout(t, out, clitest.ExitOK, "healthy")
	})
	t.Run("flag overrides the TLS config file", func(t *testing.T) {
		missingTruststore := writeProperties(keystore, truststore+"-gone")
		out := runKstate(t, "check --zookeeper-only", "--properties", missingStores,
			"--zk-tls-config-file", missingTruststore, "--zookeeper-tls-ca", truststore)
		checkStdout(t, out, clitest.ExitOK, "healthy")
	})
	t.Run("TLS config file without ZooKeeper settings", func(t *testing.T) {
		clientConfig := writeTempFile(t, "client.properties", "ssl.truststore.location="+truststore)
		out := runKstate(t, "check --zookeeper-only", "--zookeeper", addr, "--zk-tls-config-file", clientConfig)
		checkStderr(t, out, clitest.ExitError, "does not turn TLS on")
	})
	t.Run("no client certificate", func(t *testing.T) {
		out := runKstate(t, "check --zookeeper-only --properties", writeProperties("", truststore))
		checkStderr(t, out, clitest.ExitUnknown, "refuses TLS without a client certificate")
	})
	t.Run("untrusted client certificate", func(t *testing.T) {
		eveCert, eveKey := testcert.NewAuthority(t).Issue(t, pkix.Name{CommonName: "eve"}, "")
		eveKeystore := clitest.PEMFile(t, eveKey+eveCert)
		out := runKstate(t, "check --zookeeper-only --properties", writeProperties(eveKeystore, truststore))
		checkStderr(t, out, clitest.ExitUnknown, "refuses TLS with the certificate CN=eve in "+eveKeystore)
	})
}

// startMutualTLSZooKeeper serves a healthy cluster to clients that have a certificate from ca.
func startMutualTLSZooKeeper(t *testing.T, ca *testcert.Authority, cert, key string) (addr string) {
	serverCert, err := tls.X509KeyPair([]byte(cert), []byte(key))
	if err != nil {
		t.Fatal(err)
	}
	addr = clitest.StartZooKeeperProxy(t, func(client, _ net.Conn) net.Conn {
		return tls.Server(client, &tls.Config{
			Certificates: []tls.Certificate{serverCert},
			ClientAuth:   tls.RequireAndVerifyClientCert,
			ClientCAs:    ca.Trust().RootCAs,
		})
	})
	return strings.Replace(addr, "127.0.0.1", "localhost", 1) // the name in the certificate
}

// kstate picks up a JAAS file from KAFKA_OPTS without being asked, and this ZooKeeper has no SASL. Only
// a malformed file that the user named explicitly is an error.
func TestUnusableJAASFile(t *testing.T) {
	check := "check --zookeeper-only --zookeeper " + serveTree(t, healthyTree)
	malformed := writeTempFile(t, "jaas.conf", "Client {\n a.DigestLoginModule required password="+clitest.Password+"\n};")
	t.Setenv("KAFKA_OPTS", clitest.JaasOption+malformed)

	t.Run("malformed, from KAFKA_OPTS", func(t *testing.T) {
		out := runKstate(t, check)
		checkStdout(t, out, clitest.ExitOK, "healthy")
		checkContains(t, "stderr", out.Err, malformed+": line 2: the semicolon")
		clitest.CheckNoPassword(t, "KAFKA_OPTS", out.Err)
	})
	t.Run("malformed, from --jaas", func(t *testing.T) {
		out := runKstate(t, check, "--jaas", malformed)
		checkStderr(t, out, clitest.ExitError, malformed+": line 2: the semicolon")
		clitest.CheckNoPassword(t, "--jaas", out.Err)
	})
	t.Run("server without SASL", func(t *testing.T) {
		login := clitest.PasswordLogin(clitest.DigestModule, "ann", clitest.Password)
		out := runKstate(t, check, "--jaas", writeTempFile(t, "jaas.conf", "Client { "+login+"; };"))
		checkStdout(t, out, clitest.ExitOK, "healthy")
		checkContains(t, "stderr", out.Err, "it has no SASL")
	})
	t.Run("no Client section", func(t *testing.T) {
		out := runKstate(t, check, "--jaas", writeTempFile(t, "jaas.conf", "KafkaClient { a.B required; };"))
		checkStdout(t, out, clitest.ExitOK, "healthy")
		checkContains(t, "stderr", out.Err, "has no Client section")
	})
	t.Run("--jaas none", func(t *testing.T) {
		out := runKstate(t, check+" --jaas none")
		checkExit(t, out, clitest.ExitOK)
		if out.Err != "" {
			t.Errorf("got stderr %q, want none", out.Err)
		}
	})
}

func TestCommandConfigWithoutProtocolGetsWarning(t *testing.T) {
	bootstrap := system.ClosedAddress(t)
	line := "elect run --strategy unclean --topic payments --dry-run --bootstrap-server " + bootstrap +
		" --command-config - --tree"
	treeFile := clitest.TreeFile(t, offlinePartitionTree)

	out := runKstateWithInput(t, byteOrderMark+"security.protocol=SSL\r\n", line, treeFile)
	checkStdout(t, out, clitest.ExitOK, bootstrap+", SSL")

	out = runKstateWithInput(t, "KAFKA_SECURITY_PROTOCOL=SSL\n", line, treeFile)
	checkStdout(t, out, clitest.ExitOK, "PLAINTEXT")
	checkContains(t, "stderr", out.Err, "has no line security.protocol")
}

func TestFailedConnectionSuggestsFix(t *testing.T) {
	t.Parallel()
	addr := serveTree(t, offlinePartitionTree)

	t.Run("missing Kerberos keytab", func(t *testing.T) {
		properties := writeTempFile(t, "server.properties", "zookeeper.connect="+addr)
		jaas := writeTempFile(t, "jaas.conf", `Client { com.sun.security.auth.module.Krb5LoginModule required `+
			`useKeyTab=true keyTab="`+t.TempDir()+`/gone" principal="ann@A.TEST"; };`)

		out := runKstate(t, "check --zookeeper-only", "--properties", properties, "--jaas", jaas)

		checkStderr(t, out, clitest.ExitUnknown, "\n(most clusters can be read without authentication: --jaas none)")
	})
	t.Run("plaintext to a TLS listener", func(t *testing.T) {
		tlsAlert := []byte{21, 3, 3, 0, 2, 2, 80}
		brokerAddr := clitest.ListenWith(t, func(conn net.Conn) {
			conn.Write(tlsAlert)
			io.Copy(io.Discard, conn)
		})

		out := runKstate(t, "elect run --strategy unclean --topic payments --dry-run --timeout 5000",
			"--zookeeper", addr, "--bootstrap-server", brokerAddr)

		checkStderr(t, out, clitest.ExitUnknown, "this listener uses TLS. Give a client's settings for it with --command-config")
	})
}
