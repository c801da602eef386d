package cli

import (
	"encoding/binary"
	"io"
	"net"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// These tests cover the connection to ZooKeeper. clitest.StartZooKeeperProxy serves a healthy cluster behind a proxy,
// and lets a test handle the start of each connection.

// readFrame reads a packet, including its length. It returns nil on an error, and for the "srvr" command
// that a slow dial sends, which would look like a length of 1.9 GB.
func readFrame(c net.Conn) []byte {
	head := make([]byte, 4)
	if _, err := io.ReadFull(c, head); err != nil || string(head) == "srvr" {
		return nil
	}
	body := make([]byte, binary.BigEndian.Uint32(head))
	if _, err := io.ReadFull(c, body); err != nil {
		return nil
	}
	return append(head, body...)
}

// startZooKeeperWithoutQuorum returns the address of a server in read-only mode.
func startZooKeeperWithoutQuorum(t *testing.T) string {
	const readOnly = 1 // the last byte of a connect request or response
	return clitest.StartZooKeeperProxy(t, func(conn, upstream net.Conn) net.Conn {
		request := readFrame(conn)
		if request == nil || request[len(request)-1] != readOnly {
			return nil // hang up on a client that doesn't accept a read-only session
		}
		upstream.Write(request)

		response := readFrame(upstream)
		response[len(response)-1] = readOnly
		conn.Write(response)
		return conn
	})
}

const staleDataWarning = "has no quorum and is in read-only mode, so its data may be stale"

func TestDataWithoutQuorumIsNeverHealthy(t *testing.T) {
	address := startZooKeeperWithoutQuorum(t)

	for _, command := range []string{"check", "audit"} {
		got := runKstate(t, command+" --zookeeper", address).wantExit(exitUnknown)
		got.wantInStderr("the result is uncertain for the reason above").wantNotInStdout("healthy", "No problems found")
		if n := strings.Count(got.stderr, staleDataWarning); n != 1 {
			got.errorf("got the warning %d times, want it once", n)
		}
	}
}

func TestTopicsAreListedWithoutQuorum(t *testing.T) {
	got := runKstate(t, "topics list --zookeeper", startZooKeeperWithoutQuorum(t))

	const atLeastOneLine = "\n"
	got.wantExit(exitUnknown).wantInStdout(atLeastOneLine).wantInStderr(staleDataWarning)
}

func TestStoppingBrokerIsNeverSafeWithoutQuorum(t *testing.T) {
	address := startZooKeeperWithoutQuorum(t)

	got := runKstate(t, "check --if-down 2 --format nagios --zookeeper", address)
	got.wantExit(exitUnknown).wantInStdout("KSTATE UNKNOWN").wantInStderr(staleDataWarning)

	// With this min.insync.replicas, stopping the broker would do harm, which decides the exit code. The
	// "verdict" is about the cluster as it is now, and stays uncertain.
	got = runKstate(t, "check --if-down 2 --json --severity error --override min.insync.replicas=3 --zookeeper", address)
	got.wantExit(exitFound).wantInStderr(staleDataWarning)
	got.wantInStdout(`"verdict": "the readable znodes show no problems, but the check is incomplete`)
}

func TestAddressWithSettingNameIsUsageError(t *testing.T) {
	runKstate(t, "audit --zookeeper zookeeper.connect=127.0.0.1:1").
		wantExit(exitUsage).wantInStderr(`leave out "zookeeper.connect="`)
	runKstate(t, "audit --zookeeper 127.0.0.1:1 --bootstrap-server bootstrap.servers=127.0.0.1:1").
		wantExit(exitUsage).wantInStderr("must be HOST:PORT")
}
