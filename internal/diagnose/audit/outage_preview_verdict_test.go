package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/frame"
)

// These tests check the verdict (preview.Stop) that the dashboard gives before the user stops a broker.
// Safe says why the stop is safe, Objection why it is not, and Unknown what kstate can't tell. They start
// from healthyCluster (cluster_test.go), where brokers 1 to 3 all hold t-0 and u-0.

func TestStopPreviewDoesNotRepeatWhatItsElectionsShow(t *testing.T) {
	const stoppedBroker = 3
	onlyReplica := withTopic("t", replicas(3), leader(3), isr(3))

	tests := []struct {
		name                       string
		change                     func(*cluster)
		wantObjection, wantUnknown string // how each begins, or "" for none
	}{
		{name: "the stop is safe", change: noChange},
		{name: "the elections show the harm", change: onlyReplica},
		{
			name:          "there is an obstacle too",
			change:        allOf(onlyReplica, withSilentBroker(2)),
			wantObjection: "another broker is already in trouble",
		},
		{
			name:        "a topic is unreadable",
			change:      allOf(onlyReplica, withNoAuth(statePath("u-0"))),
			wantUnknown: "some topics were skipped",
		},
		// t-0's other replica is down, so it goes offline whatever the unknown configs are.
		{
			name: "unknown configs make no difference",
			change: allOf(
				withTopic("t", replicas(3, 4), leader(3), isr(3)),
				withoutStaticConfigs,
				withMinISR("u", "1"),
			),
		},
		{name: "the broker is down", change: withBroker3Down, wantUnknown: "broker 3 is not registered"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			verdict := runRules(t, configuredSnapshot(tt.change)).PreviewStop(t.Context(), stopRequest(crash, stoppedBroker)).Stop

			wantPrefixOrEmpty(t, verdict.Objection, tt.wantObjection)
			wantPrefixOrEmpty(t, strings.Join(verdict.Unknown, "; "), tt.wantUnknown)
		})
	}
}

// wantPrefixOrEmpty is like wantPrefix, but an empty prefix matches only an empty text.
func wantPrefixOrEmpty(t *testing.T, text, prefix string) {
	t.Helper()
	if prefix == "" && text != "" {
		t.Errorf("got %q, want nothing", text)
	}
	wantPrefix(t, text, prefix)
}

func TestStopPreviewIsNotSafeInUnsettledCluster(t *testing.T) {
	const stoppedBroker = 2
	tests := []struct {
		name        string
		change      func(*cluster, *frame.Frame)
		wantSafe    bool
		wantUnknown []string
	}{
		{name: "settled", change: func(*cluster, *frame.Frame) {}, wantSafe: true},
		{
			name:        "disconnected from ZooKeeper",
			change:      func(_ *cluster, f *frame.Frame) { f.Connection.Connected = false },
			wantUnknown: []string{"not connected"},
		},
		{
			name: "controller is paused",
			change: func(_ *cluster, f *frame.Frame) {
				f.Run = frame.Paused
				f.QueueLen = 1
			},
			wantUnknown: []string{"unfinished work"},
		},
		{
			name: "another broker is shutting down",
			change: func(_ *cluster, f *frame.Frame) {
				memory := model.NewCluster()
				memory.SetShuttingDown(3, true)
				f.View = memory.Freeze()
			},
			wantUnknown: []string{"broker 3 is stopping too"},
		},
		{
			name:        "a dead broker still leads",
			change:      func(c *cluster, _ *frame.Frame) { c.setTopic("t", replicas(4, 1, 3), leader(4), isr(4, 1, 3)) },
			wantUnknown: []string{"broker 4 is down"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterWith(withStaticMinISR(1))
			f := labFrame()
			f.Connection.Connected = true
			tt.change(c, f)
			var m Monitor
			m.Check(c.Snapshot, f)

			verdict := m.PreviewStop(stopRequest(crash, stoppedBroker), f).Stop

			wantEqual(t, "called safe", isCalledSafe(verdict), tt.wantSafe)
			wantContains(t, strings.Join(verdict.Unknown, "; "), tt.wantUnknown...)
		})
	}
}

// After a crash, the partitions stall until the broker's ZooKeeper session expires.
func TestStopPreviewQuotesTheSessionTimeoutOfACrash(t *testing.T) {
	stallText := func(snap *state.Snapshot, how model.Strategy) string {
		return runAudit(t, snap).PreviewStop(t.Context(), stopRequest(how, 2)).Stop.Stall
	}
	c := healthyCluster()
	configs := config.OfFile("server.properties", map[string]string{config.SessionTimeout: "4500"})

	wantEqual(t, "stall of a clean shutdown", stallText(c.Snapshot, cleanShutdown), "")
	wantSuffix(t, stallText(c.Snapshot, crash), "(by default 18 s, or 6 s before Kafka 2.5)")
	wantSuffix(t, stallText(c.With(configs), crash), "(4.5 s)")
}
