package cli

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

	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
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
	return jsonValues[partitionZnode](t, string(data))[0]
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

// auditedStages has the stage and the subject of each record.
func auditedStages(t *testing.T, path string) (all []string) {
	for _, r := range jsonValues[struct{ Stage, What string }](t, string(contents(t, path))) {
		all = append(all, r.Stage+" "+r.What)
	}
	return all
}

// nameForDeletion opens the plan of a deletion, and types the topic's name.
func (p *pane) nameForDeletion(topic string) {
	p.follow([][]string{{"D", "Delete a topic"}, {topic}, {"Enter", "To confirm, type " + topic}, {topic}})
}

// stepUntilTheDataGoes steps a deletion from its first effect up to the marked step.
func (p *pane) stepUntilTheDataGoes() {
	for _, next := range []string{"can no longer read or write", "Take 3 replicas", "NO WAY BACK"} {
		p.stepDeliberately()
		p.await(testTimeout, next, holding(next))
	}
}

// stepDeliberately leaves the gap after the last key that control mode requires before it erases something.
func (p *pane) stepDeliberately() {
	time.Sleep(time.Second)
	p.keys("Right")
}

// The recipe in the help, on a cluster that is in use.
func TestRealControlByItsHelp(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{BrokerConf: map[string]string{"default.replication.factor": "2", "zookeeper.session.timeout.ms": "18000"}})
	c.CreateTopic("orders", [][]int32{{1, 2, 3}, {2, 3, 1}}, nil)
	c.CreateTopic("doomed", [][]int32{{1, 2, 3}}, nil)
	skewed, untouched := model.TP("orders", 0), model.TP("orders", 1)
	stop := produceUntilStopped(t, c, "orders")
	Kstate(t, "reassign", "--topic", "orders", "--partition", "0", "--replicas", "3,2,1", "--zookeeper", c.Connect(), "--yes").Check(t, exitOK, "", "")
	before, holder := stateInZooKeeper(t, c, untouched), c.ControllerID()

	audit := filepath.Join(t.TempDir(), "audit.log")
	p := openPane(t, 140, 40, "control", "--zookeeper", c.Connect(), "--listener", "127.0.0.1:"+freePort(t), "--audit-log", audit)
	p.await(time.Minute, "the standby", holding("STANDBY", fmt.Sprintf("Broker %d is the controller", holder), "M take over"))
	p.follow([][]string{{"M", "changes no leader", fmt.Sprintf("settings from broker %d: auto.leader.rebalance.enable=false", holder), "y apply"},
		{"y", "done: kstate is the controller"}, {"Escape", fmt.Sprintf("kstate took over from broker %d", holder)}})
	await(t, "a topic with the brokers' default replication factor", func() bool {
		created, _ := kadm.NewClient(c.Client()).ValidateCreateTopics(soon(t), -1, -1, nil, "plain")
		return created["plain"].ReplicationFactor == 2
	})
	p.quiet("RUNNING")
	p.nameForDeletion("doomed")
	p.follow([][]string{{"Enter", "s step  y delete", "After at most 120 s without a key"}, {"s", "[4 Step]", "clients notice nothing yet", "abandons your deletion in"}})
	p.stepUntilTheDataGoes()
	if n := logsOnDisk(c, "doomed-0"); n != 3 {
		t.Errorf("%d logs are left before the marked step", n)
	}
	p.stepDeliberately()
	await(t, "the marked step deletes the logs", func() bool { return logsOnDisk(c, "doomed-0") == 0 })
	p.await(testTimeout, "the end of the deletion", func(text string) bool {
		p.keys("Right")
		return strings.Contains(text, "doomed is deleted")
	})
	p.quiet("PAUSED")
	p.follow([][]string{{"Space", "RUNNING"}, {"V", "orders-0", "no data loss", "y elect"}})
	if leader := stateInZooKeeper(t, c, skewed).Leader; leader != 1 {
		t.Errorf("broker %d became the leader unasked", leader)
	}
	p.follow([][]string{{"y", "RUNNING", "1 of 1 partition elected"}, {"q", "a broker takes over"}, {"y", "is the controller now"}})
	p.await(testTimeout, "the successor", holding(fmt.Sprintf("broker %d is the controller now", c.ControllerID())))
	stop()

	if elected, other := stateInZooKeeper(t, c, skewed), stateInZooKeeper(t, c, untouched); elected.Leader != 3 || !reflect.DeepEqual(other, before) {
		t.Errorf("%s is %+v; %s is %+v, and was %+v", skewed, elected, untouched, other, before)
	}
	got := auditedStages(t, audit)
	for _, what := range []string{fmt.Sprintf("take over from broker %d as the controller", holder), "delete topic doomed", "elect preferred leaders of all partitions"} {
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
	p := openPane(t, 140, 40, "control", "--take-over", "--paused", "--zookeeper", c.Connect(), "--listener", "127.0.0.1:"+freePort(t))
	readUntil := func(words ...string) {
		p.await(testTimeout, words[0], func(text string) bool {
			p.keys("C-l")
			time.Sleep(300 * time.Millisecond)
			return holding(words...)(text)
		})
	}
	p.await(time.Minute, "the pause after the takeover", holding("kstate epoch", "PAUSED"))
	p.keys("4")
	p.nameForDeletion("doomed")
	p.follow([][]string{{"Enter", "s step"}, {"s", "clients notice nothing yet", "abandons your deletion in"}})
	p.stepUntilTheDataGoes()
	c.KillBroker(3)
	readUntil("broker 3 died", "RUNNING")
	await(t, "the failover", func() bool { return stateInZooKeeper(t, c, model.TP("orders", 0)).Leader == 1 })

	p.follow([][]string{{"Space", "PAUSED"}})
	c.ZooKeeper.Stop()
	readUntil("URGENT: ZooKeeper is unreachable")
	c.ZooKeeper.Start()
	c.StartBroker(3)
	await(t, "the return of broker 3 to the rescued topic, without a key", func() bool {
		return len(stateInZooKeeper(t, c, model.TP("doomed", 0)).ISR) == 3
	})
	stop()
}
