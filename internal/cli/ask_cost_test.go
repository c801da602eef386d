//go:build unix

package cli

import (
	"context"
	"fmt"
	"os"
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
	askBrokers     = 30
	askStartLimit  = 10 * time.Minute
	askRounds      = 3
	askMaxTraffic  = 100_000 // bytes a second, for each broker
	askSilentLimit = 5 * time.Second
)

// Asks 30 simulated brokers with 100,000 partitions. They and their ZooKeeper share the machine with kstate.
func BenchmarkAskingALargeCluster(b *testing.B) {
	l := startLargeLab(b)
	addr := l.Cluster().Addr()
	audit := func(code int, flags ...string) commandCost {
		return costOfCommand(b, code, append([]string{"audit", "--zookeeper", addr}, flags...))
	}
	for b.Loop() {
		without, with := audit(exitOK), audit(exitOK, "--ask-brokers")
		b.Logf("audit: %v", without)
		b.Logf("audit --ask-brokers: %v; %.2f times the time, %.2f times the memory (aim 2)", with, float64(with.Millis)/float64(without.Millis), float64(with.PeakMB)/float64(without.PeakMB))
		frozen := l.Cluster().Cluster().Broker(askBrokers)
		frozen.SetBehavior(broker.Behavior{Mode: model.Frozen})
		silent := audit(exitFound, "--ask-brokers")
		frozen.SetBehavior(broker.Behavior{})
		b.Logf("with a silent broker: %v; that costs %d ms (aim %v)", silent, silent.Millis-with.Millis, askSilentLimit)
		measureAskingScreen(b, addr)
	}
}

// startLargeLab returns when every broker has been told all.
func startLargeLab(b *testing.B) *app.Lab {
	opt := lab.Options{Brokers: askBrokers, SessionTimeout: 20 * time.Minute, TickTime: time.Minute,
		Setup: func(_ int32, s *broker.Settings) { s.ReplicaLagTime = time.Hour }}
	for i := range int32(scaleTopics) {
		t := model.CreateTopic{Topic: fmt.Sprintf("orders-of-the-day-%04d", i)}
		for n := range int32(scalePartitions) {
			t.Assignment = append(t.Assignment, []int32{(n+i)%askBrokers + 1, (n+i+1)%askBrokers + 1, (n+i+2)%askBrokers + 1})
		}
		opt.Topics = append(opt.Topics, t)
	}
	began := time.Now()
	l, err := app.StartLab(b.Context(), app.LabOptions{Cluster: opt, KeepLeaders: true})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { l.Close() })
	for ; time.Since(began) < askStartLimit; time.Sleep(100 * time.Millisecond) {
		f, err := l.Session().Frame(b.Context())
		if err != nil {
			b.Fatal(err)
		}
		busy := f.At != nil || f.View.PartitionCounts[model.OnlinePartition] < scaleTopics*scalePartitions
		for _, c := range f.Channels {
			busy = busy || c.Depth > 0
		}
		if !busy {
			peak, _ := cost.Peak(os.Getpid())
			b.Logf("the lab is up after %v, peak %d MB", time.Since(began).Round(time.Millisecond), peak)
			return l
		}
	}
	b.Fatal("the lab does not come up")
	return nil
}

// meteredProber counts the bytes of a screen's rounds.
type meteredProber struct {
	probe.Prober

	mu     sync.Mutex
	starts []time.Time
	bytes  []int64 // of each round that has ended, for the broker with the most
}

func (p *meteredProber) Ask(ctx context.Context, s *state.Snapshot, c *state.Cluster, read probe.Read) (state.BrokerAnswers, error) {
	began := time.Now()
	answers, err := p.Prober.Ask(ctx, s, c, read)
	var most int64
	for _, b := range answers.Brokers {
		most = max(most, b.Traffic)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.starts, p.bytes = append(p.starts, began), append(p.bytes, most)
	return answers, err
}

// rate is the bytes a second of the whole rounds so far; done tells that there were enough.
func (p *meteredProber) rate() (perSecond float64, period time.Duration, done bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.starts) <= askRounds {
		return 0, 0, false
	}
	var sum int64
	for _, n := range p.bytes[:askRounds] {
		sum += n
	}
	took := p.starts[askRounds].Sub(p.starts[0])
	return float64(sum) / took.Seconds(), took / askRounds, true
}

// measureAskingScreen observes the cluster for some rounds. Meanwhile it keeps choosing another broker for
// the inspector, and measures how long the screen waits for that.
func measureAskingScreen(b *testing.B, addr string) {
	conn, err := source.Connect(b.Context(), zkwatch.Options{Servers: addr, Gate: zkwatch.ReadOnly()})
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close()
	prober := &meteredProber{Prober: probe.Prober{Channel: security.Channel{Protocol: security.Plaintext}}}
	opt := app.ObserveOptions{Conn: conn, Source: addr, Poller: analysis.NewPoller(prober, brokerPollInterval, true)}
	err = app.Observe(b.Context(), opt, func(s app.Screen) error {
		for f := range s.Frames {
			if f.Attention != nil && f.Attention.Brokers != nil {
				break
			}
		}
		var slowest time.Duration
		for i := int32(0); ; i++ {
			if rate, period, done := prober.rate(); done {
				b.Logf("the screen asks every %v: %.0f bytes a second for each broker (aim %d); the slowest answer to a key took %v",
					period.Round(time.Millisecond), rate, askMaxTraffic, slowest.Round(time.Millisecond))
				if rate >= askMaxTraffic {
					b.Error("that is too much traffic")
				}
				return nil
			}
			began, subject := time.Now(), model.Subject{Kind: model.BrokerSubject, Broker: i%askBrokers + 1}
			s.Do(model.Inspect{Subject: subject})
			for f := range s.Frames {
				if f.Inspection != nil && f.Inspection.Subject == subject {
					break
				}
			}
			slowest = max(slowest, time.Since(began))
			time.Sleep(100 * time.Millisecond)
		}
	})
	if err != nil {
		b.Fatal(err)
	}
}
