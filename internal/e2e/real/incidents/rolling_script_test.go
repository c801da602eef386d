//go:build real

package incidents_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

func TestRealRollingRestartScriptIsBriefAndFailsNoWrite(t *testing.T) {
	const topic = "orders"
	c := realkafka.StartCluster(t, realkafka.Require(t, realkafka.Versions[0]), realkafka.Options{})
	assignment := slices.Repeat([][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, 11)
	c.CreateTopic(topic, assignment, map[string]string{"min.insync.replicas": "2"})
	realtest.AwaitFullISRs(t, c, topic)

	seeds := strings.Split(c.Bootstrap(), ",")
	producer := realtest.DialKafka(t, seeds[0], kgo.SeedBrokers(seeds...),
		kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	ctx, stopWriting := context.WithCancel(t.Context())
	var writer sync.WaitGroup
	defer writer.Wait()
	defer stopWriting()
	writer.Go(func() { writeWithoutFailure(ctx, t, producer) })

	script := clitest.NewRestartScript(t, c.Connect(), func(id int32) int {
		c.TermBroker(id)
		c.StartBroker(id)
		return 0
	})
	out, _ := script.Run(t, "2", "3", "1")

	out.Check(t, clitest.ExitOK, "broker 1 is done", "")
	clitest.CheckRestartIsBrief(t, out)
	if strings.Contains(out.Out, "ACLs") {
		t.Error("the plans mention ACLs, although the brokers have no authorizer")
	}
}

// writeWithoutFailure writes records until ctx ends, and fails the test if one of them isn't acknowledged.
func writeWithoutFailure(ctx context.Context, t *testing.T, producer *kgo.Client) {
	written := 0
	for ; ctx.Err() == nil; written++ {
		recordCtx, cancel := context.WithTimeout(t.Context(), clitest.Timeout)
		err := producer.ProduceSync(recordCtx, kgo.StringRecord("record")).FirstErr()
		cancel()
		if err != nil {
			t.Errorf("record %d: %v", written, err)
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
	t.Logf("wrote %d records", written)
}
