package lab_test

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/model/command"
)

// With --zookeeper-data, a lab's ZooKeeper saves its znodes in a directory. clitest.Launch runs kstate
// as a child process, so that these tests can kill it.

// The subtests run in order, and share the directory. Each one's lab stops when it ends.
func TestLabResumesFromDataDirectory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	const sessionTimeout = 40 * time.Second // the longest that the server allows

	// The default topics, with "kept" (4 partitions, 12 replicas) and without "unclean" (1 and 2).
	const (
		partitions = defaultPartitions + 4 - 1
		replicas   = defaultReplicas + 12 - 2
	)

	t.Run("first run", func(t *testing.T) {
		cluster := startLabWith(t, lab.Options{Brokers: 3, DataDir: dir, SessionTimeout: sessionTimeout})
		cluster.AwaitDefaultTopics()
		cluster.Do(command.CreateTopic{Topic: "kept", Partitions: 4, ReplicationFactor: 3})
		cluster.Do(command.DeleteTopic{Topic: "unclean"})
		cluster.AwaitOnline(partitions, replicas)
		cluster.killBroker(3)
		cluster.AwaitSettled()
	})

	t.Run("after a clean stop", func(t *testing.T) {
		start := time.Now()
		cluster := startLabWith(t, lab.Options{Brokers: 3, DataDir: dir})
		frame := cluster.AwaitOnline(partitions, replicas)

		if took := time.Since(start); took > sessionTimeout*3/4 {
			t.Errorf("the start took %v, want it not to wait for the old sessions to expire", took)
		}
		if frame.View.KnowsTopic("unclean") {
			t.Error("the deleted topic is back")
		}
		if !frame.View.KnowsTopic("kept") {
			t.Error("the created topic is gone")
		}
		if got := frame.Controller.Epoch; got != 2 {
			t.Errorf("got controller epoch %d, want 2", got)
		}
	})

	t.Run("after a kill", func(t *testing.T) {
		first := clitest.Launch(t, "lab", "--headless", "--zookeeper-data", dir)
		waitForOnline(t, first.Addr, partitions, replicas)

		// The directory is locked while it is in use.
		rival := clitest.Launch(t, "lab", "--headless", "--zookeeper-data", dir)
		rival.Wait()
		if code := rival.Cmd.ProcessState.ExitCode(); code != clitest.ExitError {
			t.Errorf("a second lab in the same directory: got exit code %d, want %d", code, clitest.ExitError)
		}
		checkContains(t, "the second lab's output", rival.CombinedOutput(), dir)

		first.Stop(syscall.SIGKILL)
		restarted := clitest.Launch(t, "lab", "--headless", "--zookeeper-data", dir)
		clitest.AwaitState(t, restarted.Addr, "that all partitions are online", func(st *clitest.ClusterState) bool {
			return clitest.HasOnline(st, partitions, replicas) && len(st.Brokers) == 3
		})
	})
}

func TestKilledLabLosesNoAcknowledgedWrite(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	kills := rounds.Of(3, 50)
	var acknowledged []string

	for round := range kills + 1 {
		process := clitest.Launch(t, "lab", "--headless", "--brokers", "0", "--zookeeper-data", dir)
		client := labtest.Client(t, process.Addr)
		for _, path := range acknowledged {
			if exists, _, err := client.Exists(path); !exists || err != nil {
				t.Fatalf("after %d kills: Exists(%s) = %v, %v, want true", round, path, exists, err)
			}
		}
		if round < kills {
			acknowledged = append(acknowledged, killDuringWrites(process, client, round)...)
		}
	}
	t.Logf("all %d acknowledged writes survived %d kills", len(acknowledged), kills)
}

// killDuringWrites creates znodes as fast as it can, and kills the server after about a hundred. It
// returns the paths whose creation was acknowledged.
func killDuringWrites(process *clitest.Process, client *zk.Conn, round int) []string {
	var acknowledged []string
	enough := make(chan struct{})
	done := make(chan struct{})
	go func() {
		defer close(done)
		for i := 0; ; i++ {
			path, err := client.Create(fmt.Sprintf("/w-%d-%d", round, i), []byte("x"), 0, zk.WorldACL(zk.PermAll))
			if err != nil {
				return
			}
			acknowledged = append(acknowledged, path)
			if i == 100 {
				close(enough)
			}
		}
	}()

	<-enough
	process.Stop(syscall.SIGKILL)
	client.Close()
	<-done
	return acknowledged
}
