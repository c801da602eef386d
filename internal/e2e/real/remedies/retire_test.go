//go:build real

package remedies_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// Brokers go for good while producers run. The printed commands alone make the cluster healthy, and lose no record
// that they have not named.
func TestRealBrokersAreRetired(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	c := realkafka.StartCluster(t, jars, realkafka.Options{Brokers: 4})
	p := &realtest.Prover{T: t, Cluster: c, Jars: jars, Tools: jars.StartToolbox(t), Admin: kadm.NewClient(c.Client()), Down: map[int32]bool{}}
	writers := []*realtest.Writer{p.Topic("led", nil, 4, 1, 2), p.Topic("throttled", nil, 1, 4)}
	checkWide := wideTopic(p, 4, 100)

	c.KillBroker(4)
	awaitDown(p, 4)
	verify := startWithKafkasTool(p, 4, "throttled")
	verify()
	retire(p, "if broker 4 is gone for good")
	checkWide()

	// What brokers place on kstate's own controller, if that crashes before it can repair it.
	c.Put(model.TopicPath("auto"), `{"version":1,"partitions":{"0":[1000],"1":[1000,1],"2":[1,2,3,1000]}}`)
	c.Put(model.TopicPath("doomed"), `{"version":1,"partitions":{"0":[1,1000],"1":[1000]}}`)
	p.AwaitISR("doomed", 1)
	c.Put(model.DeleteTopicPath("doomed"), "")
	awaitDown(p, 1000)
	retire(p, "if broker 1000 is gone for good, or was kstate")

	// Too few brokers remain, and one partition has no other replica.
	lone := p.Topic("lone", nil, 3)
	c.KillBroker(3)
	awaitDown(p, 3)
	retire(p, "if broker 3 is gone for good")
	lone.Succeeds()
	checkWide()
	for _, w := range writers {
		w.Succeeds()
		w.CheckLosses(&model.Remedy{})
	}
}

// wideTopic has a replica of each partition on one broker. check writes to each, and reads all that was ever written.
func wideTopic(p *realtest.Prover, broker int32, partitions int32) (check func()) {
	var assignment [][]int32
	for n := range partitions {
		assignment = append(assignment, slices.Insert([]int32{1 + n%3}, int(n%2), broker))
	}
	p.Cluster.CreateTopic("wide", assignment, nil)
	written := 0
	check = func() {
		client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(p.Cluster.Bootstrap(), ",")[0]), kgo.ConsumeTopics("wide"),
			kgo.RecordPartitioner(kgo.ManualPartitioner()))
		if err != nil {
			p.T.Fatal(err)
		}
		defer client.Close()
		var records []*kgo.Record
		for n := range partitions {
			records = append(records, &kgo.Record{Topic: "wide", Partition: n, Value: fmt.Append(nil, written)})
			written++
		}
		if err := client.ProduceSync(clitest.Soon(p.T), records...).FirstErr(); err != nil {
			p.T.Fatal(err)
		}
		realtest.Consume(clitest.Soon(p.T), p.T, client, func(seen map[string]int) bool { return len(seen) == written })
		awaitHealthy(p)
	}
	check()
	return check
}

func awaitDown(p *realtest.Prover, id int32) {
	wait.For(p.T, "that the broker is down", func() bool { return strings.Contains(p.Why(fmt.Sprint("broker ", id)).Out, "gone for good") })
	p.AwaitController()
}

func retire(p *realtest.Prover, condition string) {
	p.FollowAdvice(condition)
	awaitHealthy(p)
}

func awaitHealthy(p *realtest.Prover) {
	var o clitest.Output
	defer func() { p.T.Log(o.Out, o.Err) }()
	wait.For(p.T, "a healthy cluster", func() bool {
		o = clitest.Kstate(p.T, "check", "--ask-brokers", "--zookeeper", p.Cluster.Connect())
		return o.Code == clitest.ExitOK
	})
}

// The printed commands never lower a replication factor, whatever keeps the moves from ending.
func TestRealBrokersAreRetiredWithAThrottle(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	c := realkafka.StartCluster(t, jars, realkafka.Options{Brokers: 4, Links: true, BrokerConf: map[string]string{"zookeeper.session.timeout.ms": "12000"}})
	p := &realtest.Prover{T: t, Cluster: c, Jars: jars, Tools: jars.StartToolbox(t), Admin: kadm.NewClient(c.Client()), Down: map[int32]bool{}}
	writers := []*realtest.Writer{p.Topic("lagging", nil, 2, 3, 4), p.Topic("moving", nil, 2, 4), p.Topic("plain", nil, 1, 4)}
	c.KillBroker(4)
	awaitDown(p, 4)
	for _, x := range []struct {
		topic, beside string
		factor        int
	}{{"lagging", "", 3}, {"plain", "reassign --topic moving --partition 0 --replicas 2,3 --timeout 0", 2}} {
		c.Link(2).CutFollower(3)
		p.AwaitISR("lagging", model.Without(liveReplicas(p, "lagging"), []int32{3})...)
		if x.beside != "" {
			clitest.NewChanger(t, c.Connect()).JSON(clitest.ExitOK, x.beside)
			p.AwaitReplicas("moving", 2, 3, 4)
		}
		verify := startWithKafkasTool(p, 4, x.topic)
		if throttles := throttles(p); len(throttles) < 3 || len(liveReplicas(p, x.topic)) != x.factor {
			t.Fatalf("%s is on %v, with throttles in %v", x.topic, liveReplicas(p, x.topic), throttles)
		}
		c.Link(2).Repair()
		verify()
		if _, isr, replicas := p.Partition0(x.topic); len(isr) != x.factor || len(replicas) != x.factor || throttles(p) != nil {
			t.Fatalf("%s is on %v, of which %v are in sync, with throttles in %v", x.topic, replicas, isr, throttles(p))
		}
	}
	awaitHealthy(p)
	for _, w := range writers {
		w.Succeeds()
		w.CheckLosses(&model.Remedy{})
	}
}

// liveReplicas are those of a topic's first partition whose brokers run, by id.
func liveReplicas(p *realtest.Prover, topic string) []int32 {
	_, _, replicas := p.Partition0(topic)
	return slices.DeleteFunc(slices.Sorted(slices.Values(replicas)), func(id int32) bool { return !p.Cluster.Runs(id) })
}

// throttles are the znodes of brokers and topics that have one.
func throttles(p *realtest.Prover) (paths []string) {
	tree, err := realkafka.ReadTree(p.Cluster.Conn, p.Cluster.Chroot)
	if err != nil {
		p.T.Fatal(err)
	}
	for path, z := range tree {
		if strings.Contains(z.Data, ".throttled.") {
			paths = append(paths, path)
		}
	}
	return paths
}

// startWithKafkasTool runs the commands of a saved plan. verify repeats the last one until it removes the throttle.
func startWithKafkasTool(p *realtest.Prover, id int32, topic string) (verify func()) {
	o := clitest.Kstate(p.T, "reassign", "--replace-broker", fmt.Sprint(id), "--topic", topic,
		"--out", filepath.Join(p.T.TempDir(), "plan.json"), "--zookeeper", p.Cluster.Connect())
	p.T.Log(o.Out, o.Err)
	classes := map[string]string{
		"kafka-reassign-partitions.sh": "org.apache.kafka.tools.reassign.ReassignPartitionsCommand",
		"kafka-configs.sh":             "kafka.admin.ConfigCommand",
	}
	call := func(argv []string) string {
		code, out := p.Tools.Run(classes[argv[0]], argv[1:]...)
		if code != 0 {
			p.T.Fatalf("%s: exit code %d\n%s", argv, code, out)
		}
		return out
	}
	for line := range strings.Lines(strings.ReplaceAll(o.Out, "'", "")) {
		switch argv := strings.Fields(line); {
		case len(argv) == 0 || classes[argv[0]] == "":
		case slices.Contains(argv, "--verify"):
			return func() { wait.For(p.T, line, func() bool { return strings.Contains(call(argv), "Clearing") }) }
		default:
			call(argv)
		}
	}
	p.T.Fatal("no command verifies the plan")
	return nil
}
