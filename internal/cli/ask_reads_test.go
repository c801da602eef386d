//go:build unix

package cli

import (
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
	"kstate/model/command"
)

// These tests limit what commands about a few topics read, as a share of an audit. BenchmarkAskingALargeCluster
// measures the same on a large cluster.

const (
	createTopicOnAllBrokers = "topics create new --partitions 3 --replication-factor 3 --dry-run"
	deleteFiveTopics        = "topics delete --dry-run t000 t001 t002 t003 t004"
)

// startLabWithTopics returns a healthy lab of three brokers, whose topics are named t000 and so on.
func startLabWithTopics(t *testing.T, topics, partitionsPerTopic int) *labtest.Lab {
	options := patientLabOptions(3)
	for i := range topics {
		topic := command.CreateTopic{Topic: fmt.Sprintf("t%03d", i)}
		for n := range int32(partitionsPerTopic) {
			topic.Assignment = append(topic.Assignment, threeConsecutiveBrokers(n, 3))
		}
		options.Topics = append(options.Topics, topic)
	}

	cluster := labtest.Start(t, options)
	cluster.AwaitOnline(topics*partitionsPerTopic, 3*topics*partitionsPerTopic)
	cluster.AwaitSettled()
	return cluster
}

// A byteCounter is a writer that only counts.
type byteCounter struct{ atomic.Int64 }

func (c *byteCounter) Write(data []byte) (int, error) {
	c.Add(int64(len(data)))
	return len(data), nil
}

// countResponses starts a proxy for the server at target, which counts the bytes that the server sends.
func countResponses(t *testing.T, target string) (addr string, count *byteCounter) {
	count = &byteCounter{}
	return clitest.ListenWith(t, func(client net.Conn) {
		server, err := net.Dial("tcp", target)
		if err != nil {
			return
		}
		go func() {
			defer server.Close()
			io.Copy(server, client)
		}()
		io.Copy(io.MultiWriter(count, client), server)
	}), count
}

func TestCommandsAboutAFewTopicsReadLittle(t *testing.T) {
	t.Parallel()
	const brokers = 3
	cluster := startLabWithTopics(t, 200, 15)
	addr, count := countResponses(t, cluster.Cluster().Addr())

	// Each round asks each broker for its config once.
	measure := func(line string) (bytes int64, rounds int) {
		count.Store(0)
		before := cluster.Received(kmsg.DescribeConfigs)
		runKstate(t, line+" --zookeeper", addr).wantExit(exitOK)
		return count.Load(), (cluster.Received(kmsg.DescribeConfigs) - before) / brokers
	}
	audit, _ := measure("audit")

	maxAudits := map[string]float64{
		"why topic t007":                              0.25,
		"why partition t007-0":                        0.25,
		createTopicOnAllBrokers:                       0.25,
		"topics alter t007 --partitions 20 --dry-run": 0.25,
		deleteFiveTopics:                              1.5,
	}
	for line, limit := range maxAudits {
		// On a busy machine, a slow response may bring the full round.
		wait.For(t, fmt.Sprintf("%s to take one round and read at most %v audits", line, limit), func() bool {
			bytes, rounds := measure(line)
			audits := float64(bytes) / float64(audit)
			t.Logf("%s: %d rounds, %.2f audits", line, rounds, audits)
			return rounds == 1 && audits <= limit
		})
	}
}

func TestCommandsAboutAFewTopicsSeeAHungBroker(t *testing.T) {
	t.Parallel()
	cluster := startLabWithTopics(t, 6, 3)
	cluster.Do(command.SetBehavior{Broker: 3, Behavior: command.Frozen})

	tests := []struct {
		line         string
		wantExit     int
		wantMentions int
	}{
		{line: "why topic t000", wantExit: exitFound, wantMentions: 1},
		{line: createTopicOnAllBrokers, wantExit: exitError, wantMentions: 1},
		{line: deleteFiveTopics, wantMentions: 5},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			t.Parallel()

			got := runKstate(t, tt.line+" --zookeeper", cluster.Cluster().Addr()).wantExit(tt.wantExit)

			const want = "is not responding"
			if strings.Count(got.stdout, want) < tt.wantMentions {
				t.Errorf("got:\n%s\nwant %q at least %d times", got.stdout, want, tt.wantMentions)
			}
		})
	}
}
