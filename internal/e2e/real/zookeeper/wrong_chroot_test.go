//go:build real

package zookeeper_test

import (
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/system"
)

// If --zookeeper has the wrong chroot, the commands that read the cluster must fail and suggest the
// right one, rather than show an empty cluster. In this test's ZooKeeper, the cluster is under /kafka.
func TestRealWrongChrootIsReported(t *testing.T) {
	c := startRecordedCluster(t, realkafka.Require(t, "3.9.2"), stepHealthy)
	address := c.server.Addr

	// /empty has no children. /fresh has Kafka's top-level znodes, but nothing in them.
	for _, path := range []string{"/empty", "/fresh", "/fresh/brokers", "/fresh/brokers/ids", "/fresh/brokers/topics"} {
		if _, err := c.conn.Create(path, nil, 0, zk.WorldACL(zk.PermAll)); err != nil {
			t.Fatal(err)
		}
	}

	commands := []string{"state --json", "topics list", "topics describe", "observe --headless", "export --out -"}
	for _, command := range commands {
		t.Run(command, func(t *testing.T) {
			for _, chroot := range []string{"", "/empty", "/kafka/brokers", "/nowhere"} {
				result := kstateAt(t, address+chroot, command)
				result.Check(t, clitest.ExitError, "", "/kafka")
				if strings.HasSuffix(command, "--json") {
					result.Check(t, clitest.ExitError, `"code":"wrong-chroot"`, "")
				} else if result.Out != "" {
					t.Errorf("chroot %q: got stdout %q, want none", chroot, result.Out)
				}
			}

			if !strings.HasPrefix(command, "export") {
				result := kstateAt(t, address+"/fresh", command)
				result.Check(t, clitest.ExitError, "", "there are Kafka trees under /kafka")
			}

			// An address without a server has a different exit code.
			noServer := system.ClosedAddress(t)
			result := kstateAt(t, noServer, command+" --zookeeper-timeout 300ms")
			result.Check(t, clitest.ExitUnknown, "", noServer)
		})
	}

	// The dashboard also says why it can't start.
	dashboard := clitest.OpenPane(t, 80, 24, "observe", "--zookeeper", address+"/empty")
	dashboard.Await(clitest.Timeout, "the error", clitest.ContainsAll("/empty/brokers/ids does not exist", "/kafka"))

	// With the right chroot, it goes on to complain about a tiny terminal.
	tiny := clitest.OpenPane(t, 40, 10, "observe", "--zookeeper", address+"/kafka")
	tiny.Await(clitest.Timeout, "the size warning", clitest.ContainsAll("too small", "40x10"))
}
