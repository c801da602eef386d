package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// Brokers go for good while producers run. The printed commands alone make the cluster healthy, and lose no record
// that they have not named.
func TestRealBrokersAreRetired(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	c := realkafka.StartCluster(t, jars, realkafka.Options{Brokers: 4})
	p := &prover{t: t, c: c, jars: jars, tools: jars.StartToolbox(t), admin: kadm.NewClient(c.Client()), down: map[int32]bool{}}
	writers := []*writer{p.topic("led", nil, 4, 1, 2), p.topic("throttled", nil, 1, 4)}
	checkWide := p.wideTopic(4, 100)

	c.KillBroker(4)
	p.awaitDown(4)
	verify := p.startWithKafkasTool(4, "throttled")
	verify()
	p.retire("if broker 4 is gone for good")
	checkWide()

	// What brokers place on kstate's own controller, if that crashes before it can repair it.
	c.Put(model.TopicPath("auto"), `{"version":1,"partitions":{"0":[1000],"1":[1000,1],"2":[1,2,3,1000]}}`)
	c.Put(model.TopicPath("doomed"), `{"version":1,"partitions":{"0":[1,1000],"1":[1000]}}`)
	p.awaitISR("doomed", 1)
	c.Put(model.DeleteTopicPath("doomed"), "")
	p.awaitDown(1000)
	p.retire("if broker 1000 is gone for good, or was kstate")

	// Too few brokers remain, and one partition has no other replica.
	lone := p.topic("lone", nil, 3)
	c.KillBroker(3)
	p.awaitDown(3)
	p.retire("if broker 3 is gone for good")
	lone.succeeds()
	checkWide()
	for _, w := range writers {
		w.succeeds()
		w.checkLosses(&model.Remedy{})
	}
}

// wideTopic has a replica of each partition on one broker. check writes to each, and reads all that was ever written.
func (p *prover) wideTopic(broker int32, partitions int32) (check func()) {
	var assignment [][]int32
	for n := range partitions {
		assignment = append(assignment, slices.Insert([]int32{1 + n%3}, int(n%2), broker))
	}
	p.c.CreateTopic("wide", assignment, nil)
	written := 0
	check = func() {
		client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(p.c.Bootstrap(), ",")[0]), kgo.ConsumeTopics("wide"),
			kgo.RecordPartitioner(kgo.ManualPartitioner()))
		if err != nil {
			p.t.Fatal(err)
		}
		defer client.Close()
		var records []*kgo.Record
		for n := range partitions {
			records = append(records, &kgo.Record{Topic: "wide", Partition: n, Value: fmt.Append(nil, written)})
			written++
		}
		if err := client.ProduceSync(Soon(p.t), records...).FirstErr(); err != nil {
			p.t.Fatal(err)
		}
		consume(Soon(p.t), p.t, client, func(seen map[string]int) bool { return len(seen) == written })
		p.awaitHealthy()
	}
	check()
	return check
}

func (p *prover) awaitDown(id int32) {
	Await(p.t, "that the broker is down", func() bool { return strings.Contains(p.why(fmt.Sprint("broker ", id)).Out, "gone for good") })
	p.awaitController()
}

func (p *prover) retire(condition string) {
	p.followAdvice(condition)
	p.awaitHealthy()
}

func (p *prover) awaitHealthy() {
	var o Output
	defer func() { p.t.Log(o.Out, o.Err) }()
	Await(p.t, "a healthy cluster", func() bool {
		o = Kstate(p.t, "check", "--ask-brokers", "--zookeeper", p.c.Connect())
		return o.Code == exitOK
	})
}

// The printed commands never lower a replication factor, whatever keeps the moves from ending.
func TestRealBrokersAreRetiredWithAThrottle(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	c := realkafka.StartCluster(t, jars, realkafka.Options{Brokers: 4, Links: true, BrokerConf: map[string]string{"zookeeper.session.timeout.ms": "12000"}})
	p := &prover{t: t, c: c, jars: jars, tools: jars.StartToolbox(t), admin: kadm.NewClient(c.Client()), down: map[int32]bool{}}
	writers := []*writer{p.topic("lagging", nil, 2, 3, 4), p.topic("moving", nil, 2, 4), p.topic("plain", nil, 1, 4)}
	c.KillBroker(4)
	p.awaitDown(4)
	for _, x := range []struct {
		topic, beside string
		factor        int
	}{{"lagging", "", 3}, {"plain", "reassign --topic moving --partition 0 --replicas 2,3 --timeout 0", 2}} {
		c.Link(2).CutFollower(3)
		p.awaitISR("lagging", model.Without(p.liveReplicas("lagging"), []int32{3})...)
		if x.beside != "" {
			NewChanger(t, c.Connect()).JSON(exitOK, x.beside)
			p.awaitReplicas("moving", 2, 3, 4)
		}
		verify := p.startWithKafkasTool(4, x.topic)
		if throttles := p.throttles(); len(throttles) < 3 || len(p.liveReplicas(x.topic)) != x.factor {
			t.Fatalf("%s is on %v, with throttles in %v", x.topic, p.liveReplicas(x.topic), throttles)
		}
		c.Link(2).Repair()
		verify()
		if _, isr, replicas := p.partition0(x.topic); len(isr) != x.factor || len(replicas) != x.factor || p.throttles() != nil {
			t.Fatalf("%s is on %v, of which %v are in sync, with throttles in %v", x.topic, replicas, isr, p.throttles())
		}
	}
	p.awaitHealthy()
	for _, w := range writers {
		w.succeeds()
		w.checkLosses(&model.Remedy{})
	}
}

// liveReplicas are those of a topic's first partition whose brokers run, by id.
func (p *prover) liveReplicas(topic string) []int32 {
	_, _, replicas := p.partition0(topic)
	return slices.DeleteFunc(slices.Sorted(slices.Values(replicas)), func(id int32) bool { return !p.c.Runs(id) })
}

// throttles are the znodes of brokers and topics that have one.
func (p *prover) throttles() (paths []string) {
	tree, err := realkafka.ReadTree(p.c.Conn, p.c.Chroot)
	if err != nil {
		p.t.Fatal(err)
	}
	for path, z := range tree {
		if strings.Contains(z.Data, ".throttled.") {
			paths = append(paths, path)
		}
	}
	return paths
}

// startWithKafkasTool runs the commands of a saved plan. verify repeats the last one until it removes the throttle.
func (p *prover) startWithKafkasTool(id int32, topic string) (verify func()) {
	o := Kstate(p.t, "reassign", "--replace-broker", fmt.Sprint(id), "--topic", topic,
		"--out", filepath.Join(p.t.TempDir(), "plan.json"), "--zookeeper", p.c.Connect())
	p.t.Log(o.Out, o.Err)
	classes := map[string]string{
		"kafka-reassign-partitions.sh": "org.apache.kafka.tools.reassign.ReassignPartitionsCommand",
		"kafka-configs.sh":             "kafka.admin.ConfigCommand",
	}
	call := func(argv []string) string {
		code, out := p.tools.Run(classes[argv[0]], argv[1:]...)
		if code != 0 {
			p.t.Fatalf("%s: exit code %d\n%s", argv, code, out)
		}
		return out
	}
	for line := range strings.Lines(strings.ReplaceAll(o.Out, "'", "")) {
		switch argv := strings.Fields(line); {
		case len(argv) == 0 || classes[argv[0]] == "":
		case slices.Contains(argv, "--verify"):
			return func() { Await(p.t, line, func() bool { return strings.Contains(call(argv), "Clearing") }) }
		default:
			call(argv)
		}
	}
	p.t.Fatal("no command verifies the plan")
	return nil
}
