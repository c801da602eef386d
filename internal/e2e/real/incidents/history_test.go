//go:build real

package incidents_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
)

// One cluster in the shape of production goes through one thing after the other. Each time, its whole logs are read.
func TestRealIncidentsLeaveThePastBehind(t *testing.T) {
	if _, err := os.Stat("/dev/full"); err != nil {
		t.Skip("a full disk needs /dev/full")
	}
	for _, version := range []string{"2.4.1", "3.9.2"} {
		t.Run(version, func(t *testing.T) {
			x := startLoggedCluster(t, version)
			x.rollingRestart()
			x.fillDisk(2)
			x.pause(3)
			x.kill(1)
		})
	}
}

// loggedCluster has a producer and a consumer group.
type loggedCluster struct {
	*realtest.Prover
	orders   *realtest.Writer
	consumed atomic.Int64
}

func startLoggedCluster(t *testing.T, version string) *loggedCluster {
	ensemble := realkafka.StartSecured(t, realkafka.Require(t, "3.9.2"), realkafka.Security{Servers: 3})
	c := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{Login: true, ZooKeeper: strings.TrimSuffix(ensemble.Connect, "/kafka"),
		BrokerConf: map[string]string{"offsets.topic.replication.factor": "3", "offsets.topic.num.partitions": "3", "group.initial.rebalance.delay.ms": "0"}})
	x := &loggedCluster{Prover: &realtest.Prover{T: t, Cluster: c}}
	x.orders = x.Topic("orders", nil, 3, 2, 1)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	t.Cleanup(func() {
		cancel()
		<-done
	})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			x.consumeOnce(ctx)
			time.Sleep(100 * time.Millisecond)
		}
	}()
	x.recovered()
	return x
}

// consumeOnce joins the group, reads, and leaves again, so that its coordinator is always at work.
func (x *loggedCluster) consumeOnce(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	client, err := kgo.NewClient(append(x.Cluster.ClientOptions(), kgo.WithContext(ctx), kgo.ConsumerGroup("report"), kgo.ConsumeTopics("orders"),
		kgo.SessionTimeout(6*time.Second), kgo.RebalanceTimeout(6*time.Second), kgo.MetadataMinAge(200*time.Millisecond))...)
	if err != nil {
		x.T.Error(err)
		return
	}
	defer client.Close()
	x.consumed.Add(int64(client.PollFetches(ctx).NumRecords()))
	_ = client.CommitUncommittedOffsets(ctx) // the coordinator may be down
}

// recovered waits until all replicas are in sync, and both clients get on.
func (x *loggedCluster) recovered() {
	x.T.Helper()
	x.Cluster.WaitBrokers(1, 2, 3)
	x.AwaitISR("orders", 1, 2, 3)
	x.orders.Succeeds()
	before := x.consumed.Load()
	wait.For(x.T, "the group reads", func() bool { return x.consumed.Load() > before })
}

func (x *loggedCluster) awaitGone(id int32) {
	x.T.Helper()
	wait.For(x.T, "the session ends", func() bool {
		exists, _, err := x.Cluster.Conn.Exists(fmt.Sprint(x.Cluster.Chroot, "/brokers/ids/", id))
		return err == nil && !exists
	})
}

// summary is that of the whole logs of some brokers.
func (x *loggedCluster) summary(ids ...int32) string {
	args := []string{"replay"}
	for _, id := range ids {
		args = append(args, x.Cluster.LogPath(id))
	}
	_, summary, _ := strings.Cut(clitest.Kstate(x.T, args...).Out, "\nSummary")
	x.T.Logf("brokers %v:%s", ids, summary)
	return summary
}

// firstProblemIs holds the summary of one broker, and that of all, against the headline of a problem.
func (x *loggedCluster) firstProblemIs(id int32, want string) {
	x.T.Helper()
	for _, ids := range [][]int32{{id}, {1, 2, 3}} {
		if claims := drill.Claims(x.summary(ids...)); len(claims) == 0 || !strings.HasPrefix(claims[0], want) {
			x.T.Errorf("brokers %v: %q, want %q first", ids, claims, want)
		}
	}
}

func (x *loggedCluster) hasNoProblem(ids ...int32) {
	x.T.Helper()
	if summary := x.summary(ids...); drill.Claims(summary) != nil || strings.Contains(summary, "cannot explain") {
		x.T.Errorf("brokers %v have something to act on, or lines that are not explained", ids)
	}
}

func (x *loggedCluster) rollingRestart() {
	for _, id := range x.Cluster.IDs() {
		x.Cluster.TermBroker(id)
		x.Cluster.StartBroker(id)
		x.recovered()
	}
	x.hasNoProblem(1, 2, 3)
	if strings.Contains(strings.ToLower(x.summary(1, 2, 3)), "not explained") {
		x.T.Error("a rolling restart has left lines that are not explained")
	}
}

// fillDisk sends the next checkpoint to a device that is always full.
func (x *loggedCluster) fillDisk(id int32) {
	checkpoint := filepath.Join(x.Cluster.DataDir(id), "replication-offset-checkpoint.tmp")
	wait.For(x.T, "no checkpoint is being written", func() bool { return os.Symlink("/dev/full", checkpoint) == nil })
	x.Cluster.WaitBrokerExit(id)
	x.firstProblemIs(id, "broker 2 ran out of disk space")
	x.awaitGone(id)
	if err := os.Remove(checkpoint); err != nil {
		x.T.Fatal(err)
	}
	x.Cluster.StartBroker(id)
	x.recovered()
	x.hasNoProblem(id)
}

func (x *loggedCluster) pause(id int32) {
	x.Cluster.PauseBroker(id)
	x.AwaitISR("orders", 1, 2)
	x.awaitGone(id)
	x.Cluster.ResumeBroker(id)
	x.recovered()
	x.firstProblemIs(id, "the ZooKeeper session of broker 3 expired")
}

func (x *loggedCluster) kill(id int32) {
	x.Cluster.KillBroker(id)
	x.awaitGone(id)
	x.AwaitISR("orders", 2, 3)
	x.hasNoProblem(id)
	if !regexp.MustCompile(`Now:\n  - broker 1 started .* without a shutdown\n.* it was killed`).MatchString(x.summary(id)) {
		x.T.Error("the broker's own summary does not begin with the kill")
	}
	lost := regexp.MustCompile(`Now:\n  - broker 1 started .* without a shutdown; the controller lost it .*\n.* it was killed`)
	wait.For(x.T, "the summary of all begins with the kill", func() bool { return lost.MatchString(x.summary(1, 2, 3)) })
}
