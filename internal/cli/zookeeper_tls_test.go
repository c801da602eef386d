package cli

import (
	"crypto/tls"
	"net"
	"testing"

	"kstate/internal/testkit/clitest"
)

// Without TLS, a digest password would travel in the clear.
func TestTLSFromPropertiesAppliesAtEveryPort(t *testing.T) {
	properties := writeTempFile(t, "server.properties", "zookeeper.connect=127.0.0.1:1\nzookeeper.ssl.client.enable=true\n")
	plainPort := startSourceCluster(t).addr
	const turnOff = "--override zookeeper.ssl.client.enable=false"

	refused := runKstate(t, "state --zookeeper-timeout 2s --zookeeper", plainPort, "--properties", properties)
	refused.wantExit(exitUnknown).wantInStderr("TLS is turned on in "+properties, turnOff)

	allowed := runKstate(t, "state "+turnOff+" --zookeeper", plainPort, "--properties", properties)
	allowed.wantExit(exitOK)
}

// An untrusted certificate may be an attacker's, so turning TLS off is no advice.
func TestTurningTLSOffIsNotAdvisedIfServerSpeaksIt(t *testing.T) {
	properties := writeTempFile(t, "server.properties", "zookeeper.ssl.client.enable=true\n")
	cert := newSelfSignedCert(t, "zk1")
	untrusted := clitest.StartZooKeeperProxy(t, func(conn, _ net.Conn) net.Conn {
		return tls.Server(conn, cert.serverConfig)
	})

	got := runKstate(t, "state --zookeeper-timeout 2s --zookeeper", untrusted, "--properties", properties)

	got.wantExit(exitUnknown).wantInStderr("TLS").wantNotInOutput("--override")
}
