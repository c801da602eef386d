package lab_test

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
	"kstate/internal/util/term"
	"kstate/internal/zk/server"
)

// observeFor runs "kstate observe --headless", and interrupts it if it is still running after timeout.
func observeFor(timeout time.Duration, flags ...string) clitest.Output {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return runKstateContext(ctx, "observe --headless", flags...)
}

// observeBriefly observes for two seconds. It retries for longer if a slow machine was still connecting.
func observeBriefly(addr string) clitest.Output {
	for timeout := 2 * time.Second; ; timeout *= 2 {
		out := observeFor(timeout, "--zookeeper", addr)
		if !strings.Contains(out.Err, "interrupted") || timeout > clitest.Timeout {
			return out
		}
	}
}

// Given a wrong address, kstate must fail rather than show a healthy, empty cluster.
func TestObserveRequiresKafkaCluster(t *testing.T) {
	t.Parallel()
	tree := loadTreeUnderChroot(t, offlinePartitionTree, "/a/b")
	addr := clitest.Serve(t, tree)

	t.Run("correct chroot", func(t *testing.T) {
		checkExit(t, observeBriefly(addr+"/a/b"), clitest.ExitOK)
	})
	t.Run("no chroot", func(t *testing.T) {
		out := observeFor(clitest.Timeout, "--zookeeper", addr)
		checkStderr(t, out, clitest.ExitError, "there is one under /a/b")
	})
	t.Run("nonexistent chroot", func(t *testing.T) {
		out := observeFor(clitest.Timeout, "--zookeeper", addr+"/nowhere")
		checkStderr(t, out, clitest.ExitError, "no Kafka cluster under the chroot /nowhere")
	})
	t.Run("empty cluster next to a real one", func(t *testing.T) {
		out := observeFor(clitest.Timeout, "--zookeeper", clitest.Serve(t, clitest.LoadReport(t, "74-wrong-chroot.json")))
		checkStderr(t, out, clitest.ExitError, "there are Kafka trees under /")
	})
	t.Run("unreachable server", func(t *testing.T) {
		unreachable := system.ClosedAddress(t)
		out := observeFor(clitest.Timeout, "--zookeeper", unreachable, "--zookeeper-timeout", "300ms")
		checkStderr(t, out, clitest.ExitUnknown, unreachable)
	})
	t.Run("no address", func(t *testing.T) {
		checkStderr(t, observeFor(clitest.Timeout), clitest.ExitUsage, "which cluster?")
	})
	t.Run("no permission", func(t *testing.T) {
		protectZnodes(tree, "/")
		out := observeFor(clitest.Timeout, "--zookeeper", clitest.Serve(t, tree)+"/a/b")
		checkStderr(t, out, clitest.ExitUnknown, "NOAUTH")
	})
}

func TestObserveAcceptsClusterWithoutBrokersOrTopics(t *testing.T) {
	t.Parallel()
	store := server.NewStore(server.Options{})
	if err := store.Load([]server.Znode{{Path: "/kafka/brokers/ids"}, {Path: "/kafka/brokers/topics"}}); err != nil {
		t.Fatal(err)
	}
	addr := clitest.ServeStore(t, store) + "/kafka"

	checkExit(t, observeBriefly(addr), clitest.ExitOK)
	checkStdout(t, runKstate(t, "state --json --zookeeper", addr), clitest.ExitOK, `"partitions": []`)
}

func TestDashboardsNeedTerminal(t *testing.T) {
	addr := serveTree(t, offlinePartitionTree)
	commands := [][]string{
		{"lab"},
		{"observe", "--zookeeper", addr},
		{"admin", "--zookeeper", addr},
		{"control", "--zookeeper", addr, "--listener", "127.0.0.1:0", "--journal", tempPath(t, "journal")},
	}
	for _, args := range commands {
		t.Run(args[0], func(t *testing.T) {
			out := clitest.Kstate(t, args...)

			// The error must come first, before anything is started.
			checkExit(t, out, clitest.ExitUsage)
			if want := "kstate: standard output is not a terminal"; !strings.HasPrefix(out.Err, want) {
				t.Errorf("got stderr %q, want the prefix %q", out.Err, want)
			}
		})
	}

	// Listing the scenarios opens no dashboard.
	checkStdout(t, runKstate(t, "lab --list"), clitest.ExitOK, "deletion-dead-broker")
}

// The null device is a character device too, but kstate must not draw on it or prompt there.
func TestNullDeviceIsNotTerminal(t *testing.T) {
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close()

	if term.IsTerminal(null) {
		t.Errorf("IsTerminal(%s) = true, want false", os.DevNull)
	}
}
