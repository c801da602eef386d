//go:build unix

package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/kafka/security"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/cost"
	"kstate/model"
	"kstate/zkwatch"
)

const (
	queriedBrokers = 30 // with IDs from 1
	measuredRounds = 3  // in a round, the dashboard queries every broker

	// maxBytesPerSecond limits the dashboard's traffic with each broker.
	maxBytesPerSecond = 100_000
)

// BenchmarkAskingALargeCluster measures what it costs to query 30 simulated brokers with 100,000
// partitions, in an audit and on the dashboard. The brokers and ZooKeeper share the machine with kstate.
// Only maxBytesPerSecond is enforced. The targets for time and memory are logged beside the figures.
func BenchmarkAskingALargeCluster(b *testing.B) {
	cluster := startLargeLab(b).Cluster()
	for b.Loop() {
		measureAudits(b, cluster)
		measureDashboardPolling(b, cluster.Addr())
	}
}

// measureAudits compares audits without queries, with queries, and with a broker that doesn't respond.
func measureAudits(b *testing.B, cluster *lab.Lab) {
	plain := fastestOfThree(b, exitOK, "audit", "--zookeeper", cluster.Addr())
	querying := fastestOfThree(b, exitOK, "audit", "--zookeeper", cluster.Addr(), "--ask-brokers")
	b.Logf("audit: %v", plain)
	b.Logf("audit --ask-brokers: %v; %.2f times the time, %.2f times the memory (target 2)", querying,
		float64(querying.Millis)/float64(plain.Millis), float64(querying.PeakMB)/float64(plain.PeakMB))

	const lastBrokerID = queriedBrokers
	lastBroker := cluster.Cluster().Broker(lastBrokerID)
	lastBroker.SetBehavior(broker.Behavior{Mode: model.Frozen})
	silent := fastestOfThree(b, exitFound, "audit", "--zookeeper", cluster.Addr(), "--ask-brokers")
	lastBroker.SetBehavior(broker.Behavior{})
	b.Logf("with a silent broker: %v; that costs %d ms (target 5s)", silent, silent.Millis-querying.Millis)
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

// startLargeLab starts a simulated cluster, and waits until its controller has nothing left to send.
func startLargeLab(b *testing.B) *app.Lab {
	const startTimeout = 10 * time.Minute
	options := patientLabOptions(queriedBrokers)
	for i := range int32(scaleTopics) {
		topic := model.CreateTopic{Topic: fmt.Sprintf("orders-of-the-day-%04d", i)}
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
		hasNextStep := frame.At != nil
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

// A meteredProber records the start and the traffic of each round of broker queries.
type meteredProber struct {
	probe.Prober

	mu     sync.Mutex
	starts []time.Time
	bytes  []int64 // for each round, the traffic of the busiest broker
}

func (p *meteredProber) Ask(
	ctx context.Context, snap *state.Snapshot, cluster *state.Cluster, read probe.Read,
) (state.BrokerAnswers, error) {
	start := time.Now()
	answers, err := p.Prober.Ask(ctx, snap, cluster, read)
	var busiest int64
	for _, answer := range answers.Brokers {
		busiest = max(busiest, answer.Traffic)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.starts = append(p.starts, start)
	p.bytes = append(p.bytes, busiest)
	return answers, err
}

// done reports whether the measured rounds are over, which is when another round has followed them.
func (p *meteredProber) done() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.starts) > measuredRounds
}

// rate returns the bytes per second and the mean period of the measured rounds, which must be done.
func (p *meteredProber) rate() (perSecond float64, period time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()

	var sum int64
	for _, n := range p.bytes[:measuredRounds] {
		sum += n
	}
	took := p.starts[measuredRounds].Sub(p.starts[0])
	return float64(sum) / took.Seconds(), took / measuredRounds
}

// measureDashboardPolling observes the cluster during the measured rounds. Meanwhile it inspects
// one broker after another, to measure whether the dashboard stays responsive.
func measureDashboardPolling(b *testing.B, addr string) {
	conn, err := source.Connect(b.Context(), zkwatch.Options{Servers: addr, Gate: zkwatch.ReadOnly()})
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close()

	prober := &meteredProber{Prober: probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}}}
	const enabled = true
	poller := analysis.NewPoller(prober, brokerPollInterval, enabled)
	options := app.ObserveOptions{Conn: conn, Source: addr, Poller: poller}
	var slowest time.Duration
	err = app.Observe(b.Context(), options, func(screen app.Screen) error {
		// Wait for the brokers' first responses.
		for frame := range screen.Frames {
			if frame.Attention != nil && frame.Attention.Brokers != nil {
				break
			}
		}
		for i := int32(0); !prober.done(); i++ {
			brokerID := i%queriedBrokers + 1
			slowest = max(slowest, timeInspection(screen, brokerID))
			time.Sleep(100 * time.Millisecond)
		}
		return nil
	})
	if err != nil {
		b.Fatal(err)
	}

	rate, period := prober.rate()
	b.Logf("queries every %v: %.0f bytes a second for each broker (limit %d); the slowest inspection took %v",
		period.Round(time.Millisecond), rate, maxBytesPerSecond, slowest.Round(time.Millisecond))
	if rate >= maxBytesPerSecond {
		b.Errorf("got %.0f bytes a second for a broker, want fewer than %d", rate, maxBytesPerSecond)
	}
}

// timeInspection returns how long the dashboard takes to show a broker in its inspector.
func timeInspection(screen app.Screen, brokerID int32) time.Duration {
	start := time.Now()
	subject := model.Subject{Kind: model.BrokerSubject, Broker: brokerID}
	screen.Do(model.Inspect{Subject: subject})
	for frame := range screen.Frames {
		if frame.Inspection != nil && frame.Inspection.Subject == subject {
			break
		}
	}
	return time.Since(start)
}
