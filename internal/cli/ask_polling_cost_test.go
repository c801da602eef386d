//go:build unix

package cli

import (
	"context"
	"sync"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/kafka/security"
	"kstate/model"
	"kstate/model/command"
	"kstate/zkwatch"
)

// The dashboard polls the brokers in rounds, querying each broker once per round. This file measures the
// resulting traffic for BenchmarkAskingALargeCluster (ask_cost_test.go).

const (
	measuredRounds = 3

	// maxBytesPerSecond limits the dashboard's traffic with each broker.
	maxBytesPerSecond = 100_000
)

// measureDashboardPolling observes the cluster during the measured rounds. Meanwhile it inspects
// one broker after another, to measure whether the dashboard stays responsive.
func measureDashboardPolling(b *testing.B, addr string) {
	conn, err := source.Connect(b.Context(), zkwatch.Options{Servers: addr, Gate: zkwatch.ReadOnly()})
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close()

	prober := &meteredProber{Prober: probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}}}
	const pollFromStart = true
	poller := analysis.NewPoller(prober, brokerPollInterval, pollFromStart)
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
	screen.Submit(command.WithoutReply(command.Inspect{Subject: subject}))
	for frame := range screen.Frames {
		if frame.Inspection != nil && frame.Inspection.Subject == subject {
			break
		}
	}
	return time.Since(start)
}

// A meteredProber records the rounds of broker queries.
type meteredProber struct {
	probe.Prober

	mu        sync.Mutex
	latest    *pollingRound  // its period is unknown until the next one starts
	completed []pollingRound // those before it
}

type pollingRound struct {
	start  time.Time
	period time.Duration // until the start of the next round
	bytes  int64         // the traffic of the busiest broker
}

// Forget does nothing, because these brokers refuse nothing.
func (p *meteredProber) Forget() {}

// Ask runs one round.
func (p *meteredProber) Ask(
	ctx context.Context, snap *state.Snapshot, cluster *state.Cluster, read probe.Read,
) (state.BrokerAnswers, error) {
	round := pollingRound{start: time.Now()}
	answers, err := p.Prober.Ask(ctx, snap, cluster, read)
	for _, answer := range answers.Brokers {
		round.bytes = max(round.bytes, answer.Traffic)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if previous := p.latest; previous != nil {
		previous.period = round.start.Sub(previous.start)
		p.completed = append(p.completed, *previous)
	}
	p.latest = &round
	return answers, err
}

// done reports whether the measured rounds are complete.
func (p *meteredProber) done() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.completed) >= measuredRounds
}

// rate returns the bytes per second and the mean period of the measured rounds, which must be done.
func (p *meteredProber) rate() (perSecond float64, period time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()

	var bytes int64
	var took time.Duration
	for _, round := range p.completed[:measuredRounds] {
		bytes += round.bytes
		took += round.period
	}
	return float64(bytes) / took.Seconds(), took / measuredRounds
}
