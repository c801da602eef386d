//go:build real

package control_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// produceUntilStopped writes with a client's default retries. Every write must succeed.
func produceUntilStopped(t *testing.T, c *realkafka.Cluster, topic string) (stop func()) {
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(c.Bootstrap(), ",")...), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	write := func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute) // Java's delivery.timeout.ms
		defer cancel()
		if err := client.ProduceSync(ctx, &kgo.Record{Topic: topic}).FirstErr(); err != nil {
			t.Errorf("a write to %s: %v", topic, err)
		}
	}
	write()
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
			write()
		}
	})
	stop = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		client.Close()
	})
	t.Cleanup(stop)
	return stop
}

// stateInZooKeeper has no leader if the partition has no state.
func stateInZooKeeper(t *testing.T, c *realkafka.Cluster, tp model.TopicPartition) partitionZnode {
	data, _, err := c.Conn.Get(c.Chroot + model.TopicPartitionStatePath(tp))
	if err != nil {
		return partitionZnode{Leader: model.NoLeader}
	}
	return clitest.JSONValues[partitionZnode](t, string(data))[0]
}

type partitionZnode struct {
	Leader int32
	Epoch  int32 `json:"leader_epoch"`
	ISR    []int32
}

func logsOnDisk(c *realkafka.Cluster, partition string) (n int) {
	for _, id := range c.IDs() {
		if _, err := os.Stat(filepath.Join(c.DataDir(id), partition)); err == nil {
			n++
		}
	}
	return n
}

// nameForDeletion opens the plan of a deletion, and types the topic's name.
func nameForDeletion(p *clitest.Pane, topic string) {
	p.Follow([][]string{{"D", "Delete a topic"}, {topic}, {"Enter", "To confirm, type " + topic}, {topic}})
}

// stepUntilTheDataGoes steps a deletion from its first effect up to the marked step.
func stepUntilTheDataGoes(p *clitest.Pane) {
	for _, next := range []string{"may wrongly commit or abort", "Take 3 replicas", "NO WAY BACK"} {
		p.StepDeliberately()
		p.Await(clitest.Timeout, next, clitest.Holding(next))
	}
}

// The recipe in the help, on a cluster that is in use.
func TestRealControlByItsHelp(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{BrokerConf: map[string]string{"default.replication.factor": "2", "zookeeper.session.timeout.ms": "18000"}})
	c.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}}, nil)
	c.CreateTopic("doomed", [][]int32{{1, 2, 3}}, nil)
	skewed, untouched := model.TP("orders", 0), model.TP("orders", 1)
	stop := produceUntilStopped(t, c, "orders")
	clitest.Kstate(t, "reassign", "--topic", "orders", "--partition", "0", "--replicas", "3,2,1", "--zookeeper", c.Connect(), "--yes").Check(t, clitest.ExitOK, "", "")
	before, holder := stateInZooKeeper(t, c, untouched), c.ControllerID()

	audit := filepath.Join(t.TempDir(), "audit.log")
	p := clitest.OpenPane(t, 140, 40, "control", "--zookeeper", c.Connect(), "--listener", "127.0.0.1:"+clitest.FreePort(t), "--audit-log", audit)
	p.Await(time.Minute, "the standby", clitest.Holding("STANDBY", fmt.Sprintf("Broker %d is the controller", holder), "M take over"))
	p.Follow([][]string{{"M", "won't change any leaders", fmt.Sprintf("settings from broker %d: auto.leader.rebalance.enable=false", holder), "y apply"},
		{"y", "done: kstate is the controller"}, {"Escape", fmt.Sprintf("kstate took over from broker %d", holder)}})
	wait.For(t, "a topic with the brokers' default replication factor", func() bool {
		created, _ := kadm.NewClient(c.Client()).ValidateCreateTopics(clitest.Soon(t), -1, -1, nil, "plain")
		return created["plain"].ReplicationFactor == 2
	})
	p.Idle("RUNNING")
	nameForDeletion(p, "doomed")
	p.Follow([][]string{{"Enter", "s step  y delete", "120 s at most without a keypress"}, {"s", "[4 Step]", "no client impact yet", "abandoning your deletion in"}})
	stepUntilTheDataGoes(p)
	if n := logsOnDisk(c, "doomed-0"); n != 3 {
		t.Errorf("%d logs are left before the marked step", n)
	}
	p.StepDeliberately()
	wait.For(t, "the marked step deletes the logs", func() bool { return logsOnDisk(c, "doomed-0") == 0 })
	p.Await(clitest.Timeout, "the end of the deletion", func(text string) bool {
		p.Keys("Right")
		return strings.Contains(text, "doomed was deleted")
	})
	p.Idle("RUNNING")
	p.Follow([][]string{{"V", "orders-0", "no data loss", "y elect"}})
	if leader := stateInZooKeeper(t, c, skewed).Leader; leader != 1 {
		t.Errorf("broker %d became the leader unasked", leader)
	}
	p.Follow([][]string{{"y", "RUNNING", "1 of 1 partition elected"}, {"q", "a broker will take over"}, {"y", "is the controller now"}})
	p.Await(clitest.Timeout, "the successor", clitest.Holding(fmt.Sprintf("broker %d is the controller now", c.ControllerID())))
	stop()

	if elected, other := stateInZooKeeper(t, c, skewed), stateInZooKeeper(t, c, untouched); elected.Leader != 3 || !reflect.DeepEqual(other, before) {
		t.Errorf("%s is %+v; %s is %+v, and was %+v", skewed, elected, untouched, other, before)
	}
	got := clitest.AuditedStages(t, audit)
	for _, what := range []string{fmt.Sprintf("take over from broker %d as the controller", holder), "delete topic doomed", "elect preferred leaders for all partitions"} {
		for _, stage := range []string{"intent ", "outcome ", "end "} {
			if !slices.ContainsFunc(got, func(s string) bool { return strings.HasPrefix(s, stage+what) }) {
				t.Errorf("the audit log lacks %q: %q", stage+what, got)
			}
		}
	}
	if last := got[len(got)-1]; last != "end resign as the controller" {
		t.Errorf("the audit log ends with %q", last)
	}
}

// An operator who only reads must not hold up a failover. Then ZooKeeper goes away during a second pause.
func TestRealControlPausedDuringFailures(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{})
	c.CreateTopic("orders", [][]int32{{3, 1, 2}, {2, 3, 1}}, nil)
	c.CreateTopic("doomed", [][]int32{{1, 2, 3}}, nil)
	stop := produceUntilStopped(t, c, "orders")
	p := clitest.OpenPane(t, 140, 40, "control", "--take-over", "--paused", "--zookeeper", c.Connect(), "--listener", "127.0.0.1:"+clitest.FreePort(t))
	readUntil := func(words ...string) {
		p.Await(clitest.Timeout, words[0], func(text string) bool {
			p.Keys("C-l")
			time.Sleep(300 * time.Millisecond)
			return clitest.Holding(words...)(text)
		})
	}
	p.Await(time.Minute, "the pause after the takeover", clitest.Holding("kstate epoch", "PAUSED"))
	p.Keys("4")
	nameForDeletion(p, "doomed")
	p.Follow([][]string{{"Enter", "s step"}, {"s", "no client impact yet", "abandoning your deletion in"}})
	stepUntilTheDataGoes(p)
	c.KillBroker(3)
	readUntil("broker 3 died", "RUNNING")
	wait.For(t, "the failover", func() bool { return stateInZooKeeper(t, c, model.TP("orders", 0)).Leader == 1 })

	p.Follow([][]string{{"Space", "PAUSED"}})
	c.ZooKeeper.Stop()
	readUntil("URGENT: ZooKeeper is unreachable")
	c.ZooKeeper.Start()
	c.StartBroker(3)
	wait.For(t, "the return of broker 3 to the rescued topic, without a key", func() bool {
		return len(stateInZooKeeper(t, c, model.TP("doomed", 0)).ISR) == 3
	})
	stop()
}
