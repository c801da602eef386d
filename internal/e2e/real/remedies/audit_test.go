//go:build real

package remedies_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
)

// kstate audit must name what is wrong with a real cluster, and its first remedy must help when it
// is carried out as it is printed.
func TestRealRemediesHelp(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{Brokers: 3})
	ch := clitest.NewChanger(t, c.Connect())
	for _, topic := range []string{"orders", "clicks"} {
		c.CreateTopic(topic, [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, nil)
	}
	p := clitest.OpenPane(t, 160, 50, "observe", "--zookeeper", c.Connect())
	p.Await(clitest.Timeout, "a healthy cluster", clitest.Holding("ZooKeeper shows no problems"))
	follow := func(f model.Finding, want string, do func()) {
		t.Helper()
		if !strings.HasPrefix(f.Fix[0].Do, want) {
			t.Fatalf("the first remedy for %s is %q, want %q", f.Kind, f.Fix[0].Do, want)
		}
		p.Keys("/", clitest.ClearLine, "kind="+f.Kind, "Enter")
		title := fmt.Sprintf("filter kind=%.8s", f.Kind) // the pane is too narrow for the rest
		p.Await(clitest.Timeout, "the same on the screen", clitest.Holding(title, "f "+want))
		do()
		realtest.Audits(t, c, f.Kind, false)
		p.Await(clitest.Timeout, "that it is gone", func(text string) bool { return !strings.Contains(text, "f "+want) })
	}

	c.KillBroker(3)
	follow(realtest.Audits(t, c, "broker-down", true), "start broker 3", func() { c.StartBroker(3) })
	realtest.Audits(t, c, "under-replicated", false) // until then, it can't lead
	moved := realtest.Audits(t, c, "leader-not-preferred", true)
	follow(moved, "elect the preferred leaders", func() { ch.JSON(clitest.ExitOK, strings.TrimPrefix(moved.Fix[0].Command, "kstate ")) })

	c.KillBroker(3)
	realtest.Audits(t, c, "broker-down", true)
	ch.JSON(clitest.ExitFound, "topics delete --topic clicks --timeout 2000")
	follow(realtest.Audits(t, c, "deletion-blocked", true), "start broker 3", func() { c.StartBroker(3) })
	c.WaitBrokers(1, 2, 3)

	const rate = "follower.replication.throttled.rate"
	configure := func(kind kmsg.ConfigResourceType, name, key string, value *string) {
		t.Helper()
		entry := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
		entry.Name, entry.Value = key, value
		if value == nil {
			entry.Op = kmsg.IncrementalAlterConfigOpDelete
		}
		r := kmsg.NewIncrementalAlterConfigsRequestResource()
		r.ResourceType, r.ResourceName, r.Configs = kind, name, []kmsg.IncrementalAlterConfigsRequestResourceConfig{entry}
		req := kmsg.NewPtrIncrementalAlterConfigsRequest()
		req.Resources = append(req.Resources, r)
		if _, err := req.RequestWith(clitest.Soon(t), c.Client()); err != nil {
			t.Fatal(err)
		}
	}
	c.CreateTopic("metrics", [][]int32{{1, 2}}, nil)
	producer, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(c.Bootstrap(), ",")...), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	for range 8 {
		if err := producer.ProduceSync(clitest.Soon(t), &kgo.Record{Topic: "metrics", Value: make([]byte, 900_000)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	configure(kmsg.ConfigResourceTypeTopic, "metrics", "follower.replication.throttled.replicas", kmsg.StringPtr("*"))
	configure(kmsg.ConfigResourceTypeBroker, "3", rate, kmsg.StringPtr("1000"))
	ch.JSON(clitest.ExitUnknown, "reassign --topic metrics --partition 0 --replicas 3,1 --timeout 1000")
	fixes := realtest.Audits(t, c, "reassignment-throttled", true).Fix
	if len(fixes) < 2 || fixes[0].Do != "wait for broker 3 to catch up" || !strings.HasPrefix(fixes[1].Do, "remove the follower throttle from broker 3") {
		t.Fatalf("the remedies for a young, throttled move: %+v", fixes)
	}
	configure(kmsg.ConfigResourceTypeBroker, "3", rate, nil)
	realtest.Audits(t, c, "reassignment-in-progress", false)
}
