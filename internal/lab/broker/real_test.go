//go:build real

package broker

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A real Kafka controller must be able to manage simulated brokers as it does real ones. The test
// puts a topic on simulated brokers 11 to 13 and takes them through the usual failures.
func TestRealControllerManagesSimulatedBrokers(t *testing.T) {
	realkafka.Require(t, realkafka.Versions[0]) // skips the whole test if Kafka is unavailable
	for _, version := range realkafka.Versions {
		t.Run(version, func(t *testing.T) { testWithRealController(t, version) })
	}
}

func testWithRealController(t *testing.T, version string) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	c := startMixedCluster(ctx, t, version)
	all := []int32{11, 12, 13}

	c.kafka.CreateTopic("t", [][]int32{{11, 12, 13}, {12, 13, 11}}, nil)
	c.waitForLeaderAndISR(tp0, 11, all)
	c.waitForLeaderAndISR(tp1, 12, all)

	// Broker 12 crashes and restarts.
	c.simulated.Broker(12).Kill()
	c.waitForLeaderAndISR(tp0, 11, []int32{11, 13})
	c.waitForLeaderAndISR(tp1, 13, []int32{11, 13})
	must(t, c.simulated.Broker(12).Start(ctx))
	c.waitForLeaderAndISR(tp0, 11, all)
	c.waitForLeaderAndISR(tp1, 13, all)

	// Broker 12 lags and catches up.
	c.simulated.Broker(12).SetBehavior(Behavior{Mode: command.Lagging})
	c.waitForLeaderAndISR(tp0, 11, []int32{11, 13})
	c.waitForLeaderAndISR(tp1, 13, []int32{11, 13})
	c.simulated.Broker(12).SetBehavior(Behavior{})
	c.waitForLeaderAndISR(tp1, 13, all)
	c.waitForLeaderAndISR(tp0, 11, all)

	// Broker 13 shuts down cleanly and restarts.
	shutdown, err := c.simulated.Broker(13).Stop(ctx)
	if err != nil || !shutdown.Controlled {
		t.Fatalf("Stop: got %+v, %v; want a controlled shutdown", shutdown, err)
	}
	c.waitForLeaderAndISR(tp0, 11, []int32{11, 12})
	c.waitForLeaderAndISR(tp1, 12, []int32{11, 12})
	must(t, c.simulated.Broker(13).Start(ctx))
	c.waitForLeaderAndISR(tp0, 11, all)

	// Broker 11 loses the log directory of t-0, and gets it back after a restart.
	dir := c.replica(11, tp0).Dir
	must(t, c.simulated.Broker(11).FailLogDir(dir))
	c.waitForLeaderAndISR(tp0, 12, []int32{12, 13})
	checkEqual(t, "t-1 is offline in the other directory", c.replica(11, tp1).Offline, false)
	must(t, c.simulated.Broker(11).RepairLogDir(dir))
	c.simulated.Broker(11).Kill()
	must(t, c.simulated.Broker(11).Start(ctx))
	c.waitForLeaderAndISR(tp0, 12, all)

	// Deleting the topic leaves nothing behind.
	if err := c.kafka.DeleteTopic("t"); err != nil {
		t.Errorf("DeleteTopic: %v", err)
	}
	c.waitFor("the brokers to drop the topic", func() bool {
		return !slices.ContainsFunc(c.simulated.snapshots(), hostsOrCachesTopic)
	})
	for _, broker := range c.simulated.snapshots() {
		for _, dir := range broker.Dirs {
			if len(dir.Logs) > 0 {
				t.Errorf("broker %d: got logs %v in %s, want none", broker.ID, dir.Logs, dir.Path)
			}
		}
	}
	c.waitForDeletion(ctx, c.kafka.Chroot+znode.TopicPath("t"))
}

func hostsOrCachesTopic(broker Snapshot) bool {
	cached := slices.ContainsFunc(broker.Cached, func(tp model.TopicPartition) bool { return tp.Topic == "t" })
	return cached || len(broker.Hosted) > 0
}

// A mixedCluster has one real broker, which is the controller, and simulated brokers 11 to 13.
type mixedCluster struct {
	t         *testing.T
	kafka     *realkafka.Cluster
	simulated *Cluster
}

func startMixedCluster(ctx context.Context, t *testing.T, version string) *mixedCluster {
	kafka := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{Brokers: 1})
	release, err := model.ParseInterBrokerProtocol(version)
	must(t, err)

	logFailures := func(e Event) {
		failedWrite := e.Kind == ISRWritten && e.Err != nil
		if failedWrite || e.Kind == BadFrame || e.Kind == RegistrationFailed {
			t.Logf("broker %d: %s: %v", e.Broker, e.Kind, e.Err)
		}
	}
	simulated := New(Config{ZooKeeper: []string{kafka.ZKAddr}, Chroot: kafka.Chroot, Observe: logFailures})
	t.Cleanup(func() { simulated.Close() })

	settings := Settings{
		Release:              release,
		InterBrokerProtocol:  release,
		LogDirs:              2,
		SessionTimeout:       4 * time.Second,
		AwaitOldRegistration: true,
		CatchUp:              100 * time.Millisecond,
		ReplicaLagTime:       2 * time.Second,
		ISRCheck:             50 * time.Millisecond,
		ISRLinger:            100 * time.Millisecond,
	}
	for _, id := range []int32{11, 12, 13} {
		_, err := simulated.Add(id, settings)
		must(t, err)
	}
	must(t, simulated.Start(ctx))

	c := &mixedCluster{t: t, kafka: kafka, simulated: simulated}
	c.waitFor("the controller's metadata", func() bool {
		broker := simulated.Broker(11).Snapshot()
		return broker.Controller == 1 && slices.Equal(broker.Alive, []int32{1, 11, 12, 13})
	})
	return c
}

func (c *mixedCluster) replica(id int32, tp model.TopicPartition) Hosted {
	replica, _ := c.simulated.Broker(id).Snapshot().Find(tp)
	return replica
}

func (c *mixedCluster) waitFor(what string, cond func() bool) {
	c.t.Helper()
	if !wait.Within(2*wait.Timeout, cond) {
		c.t.Fatalf("timed out waiting for %s\n%+v", what, c.simulated.snapshots())
	}
}

// waitForLeaderAndISR waits until the given broker leads tp with the given sorted ISR, and then
// checks that the state znode agrees.
func (c *mixedCluster) waitForLeaderAndISR(tp model.TopicPartition, leader int32, isr []int32) {
	c.t.Helper()
	c.waitFor(fmt.Sprintf("broker %d to lead %s with ISR %v", leader, tp, isr), func() bool {
		replica := c.replica(leader, tp)
		slices.Sort(replica.ISR)
		return replica.Leader == leader && slices.Equal(replica.ISR, isr) && replica.Pending == nil
	})

	path := c.kafka.Chroot + znode.TopicPartitionStatePath(tp)
	data, stat, err := c.kafka.Conn.Get(path)
	must(c.t, err)
	stored, ok, err := znode.DecodePartitionState(path, data)
	if !ok || err != nil {
		c.t.Fatalf("can't decode %s in %s: %v", data, path, err)
	}
	slices.Sort(stored.ISR)
	checkEqual(c.t, "leader in "+path, stored.Leader, leader)
	checkEqual(c.t, "ISR in "+path, stored.ISR, isr)
	checkEqual(c.t, "version of "+path, stat.Version, c.replica(leader, tp).PartitionEpoch)
}

// waitForDeletion waits until a znode no longer exists.
func (c *mixedCluster) waitForDeletion(ctx context.Context, path string) {
	c.t.Helper()
	for {
		exists, _, changed, err := c.kafka.Conn.ExistsW(path)
		must(c.t, err)
		if !exists {
			return
		}

		select {
		case <-changed:
		case <-ctx.Done():
			c.t.Fatalf("timed out waiting for the deletion of %s", path)
		}
	}
}
