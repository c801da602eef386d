//go:build unix

package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/cost"
	"kstate/model"
	"kstate/model/command"
)

const queriedBrokers = 30 // with IDs from 1

// BenchmarkAskingALargeCluster measures what it costs to query 30 simulated brokers with 100,000
// partitions, in commands and on the dashboard. The brokers and ZooKeeper share the machine with kstate.
// The commands' figures are only logged, beside their targets. The dashboard's part, which enforces a limit
// on traffic, is in ask_polling_cost_test.go. They share a benchmark because the cluster is slow to start.
func BenchmarkAskingALargeCluster(b *testing.B) {
	simulated := startLargeLab(b).Cluster()
	b.Run("commands", func(b *testing.B) {
		for b.Loop() {
			measureCommands(b, simulated)
		}
	})
	b.Run("dashboard", func(b *testing.B) {
		for b.Loop() {
			measureDashboardPolling(b, simulated.Addr())
		}
	})
}

// measureCommands compares an audit with commands about a few topics, and with an audit that meets a silent broker.
func measureCommands(b *testing.B, simulated *lab.Lab) {
	addr := simulated.Addr()
	querying := compareWithZooKeeperOnly(b, addr, "audit") // the target is twice the CPU and memory

	var fiveTopics []string
	for i := range int32(5) {
		fiveTopics = append(fiveTopics, largeLabTopic(i))
	}
	for _, line := range []string{
		"why topic " + largeLabTopic(0), // the target is a quarter of an audit
		"topics create new --partitions 3 --replication-factor 3 --dry-run",
		"topics delete --dry-run " + strings.Join(fiveTopics, " "), // the target is to read 1.5 times as much
	} {
		used := compareWithZooKeeperOnly(b, addr, line)
		b.Logf("  that is %.2f audits in CPU, and %.2f in bytes read",
			float64(used.CPUMillis)/float64(querying.CPUMillis), float64(used.BytesRead)/float64(querying.BytesRead))
	}

	const lastBrokerID = queriedBrokers
	frozen, healthy := broker.Behavior{Mode: command.Frozen}, broker.Behavior{}
	lastBroker := simulated.Cluster().Broker(lastBrokerID)
	lastBroker.SetBehavior(frozen)
	silent := fastestOfThree(b, exitFound, "audit", "--zookeeper", addr)
	lastBroker.SetBehavior(healthy)
	extraMillis := silent.Millis - querying.Millis
	b.Logf("with a silent broker: %v; that costs %d ms (target 5s)", silent, extraMillis)
}

// compareWithZooKeeperOnly logs what the broker queries add to a command, and returns its cost with them.
func compareWithZooKeeperOnly(b *testing.B, addr, line string) commandCost {
	args := append(strings.Fields(line), "--zookeeper", addr)
	querying := fastestOfThree(b, exitOK, args...)
	plain := fastestOfThree(b, exitOK, append(args, "--zookeeper-only")...)

	b.Logf("%s --zookeeper-only: %v", line, plain)
	b.Logf("%s: %v, %.1f MB read; %.2f times the CPU, %.2f times the memory",
		line, querying, float64(querying.BytesRead)/1e6,
		float64(querying.CPUMillis)/float64(plain.CPUMillis), float64(querying.PeakMB)/float64(plain.PeakMB))
	return querying
}

// patientLabOptions returns options with timeouts so long that a slow machine changes no session or ISR.
func patientLabOptions(brokers int) lab.Options {
	return lab.Options{
		Brokers:        brokers,
		SessionTimeout: 20 * time.Minute,
		TickTime:       time.Minute,
		Setup:          func(_ int32, s *broker.Settings) { s.ReplicaLagTime = time.Hour },
	}
}

func largeLabTopic(i int32) string { return fmt.Sprintf("orders-of-the-day-%04d", i) }

// startLargeLab starts a simulated cluster, and waits until its controller has nothing left to send.
func startLargeLab(b *testing.B) *app.Lab {
	const startTimeout = 10 * time.Minute
	options := patientLabOptions(queriedBrokers)
	for i := range int32(scaleTopics) {
		topic := command.CreateTopic{Topic: largeLabTopic(i)}
		for n := range int32(scalePartitions) {
			topic.Assignment = append(topic.Assignment, threeConsecutiveBrokers(n+i, queriedBrokers))
		}
		options.Topics = append(options.Topics, topic)
	}

	start := time.Now()
	largeLab, err := app.StartLab(b.Context(), app.LabOptions{Cluster: options, KeepLeaders: true})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { largeLab.Close() })

	for time.Since(start) < startTimeout {
		frame, err := largeLab.Session().Frame(b.Context())
		if err != nil {
			b.Fatal(err)
		}
		allOnline := frame.View.PartitionCounts[model.OnlinePartition] >= scaleTopics*scalePartitions
		sending := slices.ContainsFunc(frame.Channels, func(c model.Channel) bool { return c.Depth > 0 })
		hasNextStep := frame.PendingStep != nil
		if allOnline && !sending && !hasNextStep {
			peak, _ := cost.Peak(os.Getpid())
			b.Logf("the lab is up after %v, peak %d MB", time.Since(start).Round(time.Millisecond), peak)
			return largeLab
		}
		time.Sleep(100 * time.Millisecond)
	}
	b.Fatalf("the lab is not up after %v", startTimeout)
	return nil
}
