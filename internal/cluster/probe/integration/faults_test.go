package integration_test

// These tests check whom the prober blames when requests fail. They use a lab with brokers 1 and 2,
// and a proxy that forwards or ignores each request, or disconnects (see helpers_test.go).

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

func TestFailingBrokerMayNotLead(t *testing.T) {
	t.Parallel()
	afterAPIVersions := func(action proxyAction) proxyRule {
		return func(key kmsg.Key) proxyAction {
			if key == kmsg.ApiVersions {
				return forward
			}
			return action
		}
	}
	ignoreLogDirs := func(key kmsg.Key) proxyAction {
		if key == kmsg.DescribeLogDirs {
			return ignore
		}
		return forward
	}

	tests := []struct {
		name        string
		target      int32 // the broker behind broker 2's address
		rule        proxyRule
		wantVerdict state.Verdict
		wantDefect  state.Defect
	}{
		{
			name:        "healthy",
			target:      2,
			rule:        always(forward),
			wantVerdict: state.Yes,
			wantDefect:  state.NoDefect,
		},
		{
			name:        "address leads to another broker",
			target:      1,
			rule:        always(forward),
			wantVerdict: state.No,
			wantDefect:  state.OutOfContact,
		},
		{
			name:        "disconnects at once",
			target:      2,
			rule:        always(disconnect),
			wantVerdict: state.No,
			wantDefect:  state.OutOfContact,
		},
		{
			name:        "disconnects after ApiVersions",
			target:      2,
			rule:        afterAPIVersions(disconnect),
			wantVerdict: state.No,
			wantDefect:  state.OutOfContact,
		},
		{
			name:        "hangs after ApiVersions",
			target:      2,
			rule:        afterAPIVersions(ignore),
			wantVerdict: state.No,
			wantDefect:  state.OutOfContact,
		},
		{
			name:        "hangs only on its disk",
			target:      2,
			rule:        ignoreLogDirs,
			wantVerdict: state.Undecided,
			wantDefect:  state.TimingOut,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			lab := startProbedLab(t)

			cluster := lab.askWith(func(b *model.Broker) {
				if b.ID == 2 {
					target := lab.Frame().View.Broker(tt.target)
					b.Endpoints[0].Port = startProxy(t, target.Endpoints[0], tt.rule)
				}
			})

			if got := cluster.MayLead(2); got.Verdict != tt.wantVerdict || got.Defect != tt.wantDefect {
				t.Errorf("MayLead(2) = %+v, want verdict %v and defect %v; the answer is %+v",
					got, tt.wantVerdict, tt.wantDefect, cluster.Answer(2))
			}
			if got := cluster.BrokerAnswers().Unasked(); got != "" {
				t.Errorf("Unasked() = %q, want all brokers to count as queried", got)
			}
		})
	}
}

// If all brokers disconnect, kstate has probably chosen the wrong listener.
func TestOtherListenersAreSuggestedIfAllBrokersFail(t *testing.T) {
	cluster := startProbedLab(t).askWith(func(b *model.Broker) {
		secure := b.Endpoints[0]
		secure.Listener = "SECURE"
		secure.Protocol = "SSL"
		b.Endpoints = append(b.Endpoints, secure)
		routeThroughProxy(t, b, always(disconnect))
	})

	if got, want := cluster.BrokerAnswers().Unasked(), "SECURE (SSL)"; !strings.Contains(got, want) {
		t.Errorf("Unasked() = %q, want it to mention %q", got, want)
	}
	if got := cluster.MayLead(1).Objection(); got != "" {
		t.Errorf("got objection %q to broker 1, want none", got)
	}
}

// If no broker responds, the fault may lie with kstate's own network.
func TestSilenceOfAllBrokersBlamesNone(t *testing.T) {
	lab := startProbedLab(t)
	lab.prober.ContactTimeout = time.Second

	cluster := lab.askWith(func(b *model.Broker) { routeThroughProxy(t, b, always(ignore)) })

	checkBothBrokersUnknown(t, cluster)
}

// The network fails in the middle of a round. Broker 1 has responded to all queries by then, so only
// broker 2 seems to fail. The prober must notice that it can no longer reach broker 1 either.
func TestNetworkFailureDuringRoundBlamesNoBroker(t *testing.T) {
	var networkDown atomic.Bool
	failAfterListOffsets := func(key kmsg.Key) proxyAction {
		if key == kmsg.ListOffsets {
			networkDown.Store(true)
		}
		if networkDown.Load() && key == kmsg.ApiVersions {
			return disconnect
		}
		return forward
	}

	cluster := startProbedLab(t).askWith(func(b *model.Broker) {
		if b.ID == 2 {
			routeThroughProxy(t, b, always(disconnect))
		} else {
			routeThroughProxy(t, b, failAfterListOffsets)
		}
	})

	checkBothBrokersUnknown(t, cluster)
}

func checkBothBrokersUnknown(t *testing.T, cluster *state.Cluster) {
	t.Helper()
	const want = "brokers 1 and 2 could not be queried"
	if got := cluster.BrokerAnswers().Unasked(); !strings.HasPrefix(got, want) {
		t.Errorf("Unasked() = %q, want it to start with %q", got, want)
	}
	for _, id := range []int32{1, 2} {
		if got := cluster.MayLead(id); got.Verdict != state.Undecided {
			t.Errorf("MayLead(%d) = %+v, want undecided; the answer is %+v", id, got, cluster.Answer(id))
		}
	}
}

// Each log refers to a directory by its index, so an answer must not keep logs without directories.
func TestBrokerStoppingDuringRoundLeavesNoLogsWithoutDirs(t *testing.T) {
	lab := startProbedLab(t)
	var logDirsDescribed atomic.Bool
	stopAfterLogDirs := func(key kmsg.Key) proxyAction {
		if logDirsDescribed.Load() {
			return disconnect
		}
		logDirsDescribed.Store(key == kmsg.DescribeLogDirs)
		return forward
	}

	cluster := lab.askWith(func(b *model.Broker) {
		if b.ID == 2 {
			routeThroughProxy(t, b, stopAfterLogDirs)
		}
	})

	if !logDirsDescribed.Load() {
		t.Error("broker 2 got no DescribeLogDirs request")
	}
	if got := cluster.Answer(2); len(got.Logs) > 0 && len(got.Dirs) == 0 {
		t.Errorf("got answer %+v, want no logs without directories", got)
	}
}
