package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// Before the user stops a broker, the dashboard previews the resulting elections and gives a verdict.
// These tests check that preview. Most start from healthyCluster (cluster_test.go), where brokers 1 to
// 3 all hold t-0, led by broker 1, and u-0, led by broker 2.

// The two ways for a broker to stop.
const (
	crash         = model.OfflineStrategy
	cleanShutdown = model.ControlledShutdownStrategy
)

func stopRequest(how model.Strategy, broker int32) model.PreviewElection {
	scope := model.Scope{Subject: model.Subject{Kind: model.BrokerSubject, Broker: broker}}
	return model.PreviewElection{Strategy: how, Scope: scope, Stops: true}
}

func TestStopPreviewIsSafeOnlyIfCheckAgrees(t *testing.T) {
	t.Parallel()
	for name, snap := range brokenClusters(t) {
		result := runAudit(t, snap)
		for _, broker := range result.Cluster.View().Live() {
			outage, err := result.IfDown(t.Context(), broker)
			for _, how := range []model.Strategy{crash, cleanShutdown} {
				preview := result.PreviewStop(t.Context(), stopRequest(how, broker))
				if !isAsCautious(preview, outage, err) {
					t.Errorf("%s, %s of broker %d: got the preview %+v, but check --if-down says %q",
						name, how, broker, preview.Stop, formatVerdict(outage, err))
				}
			}
		}
	}
}

// isAsCautious reports whether a preview is at least as cautious as the results of IfDown.
func isAsCautious(preview *model.ElectionPreview, outage *Outage, err error) bool {
	showsHarm := len(preview.Groups) > 0 && preview.Groups[0].Harm != 0
	objects := showsHarm || preview.Stop.Objection != ""
	if err != nil {
		return objects || preview.Stop.Unknown != nil
	}
	if !outage.Safe {
		return objects && preview.Stop.Safe == ""
	}
	return true
}

func TestStopPreviewListsTheWorstFirst(t *testing.T) {
	const stoppedBroker = 2
	const harmless model.StopHarm = 0
	lastInSync := withTopic("t", replicas(2, 1), leader(2), isr(2))

	tests := []struct {
		name   string
		change func(*cluster)
		how    model.Strategy

		// The election that is listed first
		wantPartition string
		wantLeader    int32
		wantHarm      model.StopHarm

		wantCaveats []string
	}{
		{
			name:          "crash",
			change:        withStaticMinISR(1),
			how:           crash,
			wantPartition: "u-0",
			wantLeader:    3,
			wantHarm:      harmless,
		},
		{
			name:          "shutdown",
			change:        withStaticMinISR(1),
			how:           cleanShutdown,
			wantPartition: "u-0",
			wantLeader:    3,
			wantHarm:      harmless,
		},
		{
			name:          "too few stay in sync",
			change:        allOf(withStaticMinISR(2), withTopic("t", replicas(1, 2), leader(1), isr(1, 2))),
			how:           crash,
			wantPartition: "t-0",
			wantLeader:    1,
			wantHarm:      model.StopRejectsWrites,
		},
		{
			name:          "only replica",
			change:        allOf(withStaticMinISR(1), withTopic("t", replicas(2), leader(2), isr(2))),
			how:           cleanShutdown,
			wantPartition: "t-0",
			wantLeader:    model.NoLeader,
			wantHarm:      model.StopTakesOffline,
		},
		{
			name:          "last in-sync replica shuts down",
			change:        lastInSync,
			how:           cleanShutdown,
			wantPartition: "t-0",
			wantLeader:    model.NoLeader,
			wantHarm:      model.StopIsHeldUp,
			wantCaveats:   []string{"would lose records unless"},
		},
		{
			name:          "last in-sync replica crashes",
			change:        lastInSync,
			how:           crash,
			wantPartition: "t-0",
			wantLeader:    model.NoLeader,
			wantHarm:      model.StopTakesOffline,
			wantCaveats:   []string{"min.insync.replicas is unknown"},
		},
		{
			name:          "unclean election",
			change:        allOf(withStaticMinISR(1), lastInSync, withUncleanElection("t")),
			how:           crash,
			wantPartition: "t-0",
			wantLeader:    1,
			wantHarm:      model.StopLosesRecords,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := runAudit(t, clusterWith(tt.change).Snapshot)

			preview := result.PreviewStop(t.Context(), stopRequest(tt.how, stoppedBroker))

			first := preview.Results[preview.Groups[0].Shown[0]]
			wantEqual(t, "partition", first.TopicPartition.String(), tt.wantPartition)
			wantEqual(t, "leader", first.Verdict.Leader, tt.wantLeader)
			wantEqual(t, "harm", first.Harm, tt.wantHarm)
			if tt.wantHarm == harmless {
				wantEqual(t, "strategy", first.Verdict.Strategy, tt.how)
			}

			wantEqual(t, "called safe", preview.Stop.Safe != "", tt.wantHarm == harmless)
			wantCaveats(t, preview.Stop.Unknown, tt.wantCaveats)
		})
	}
}

// wantCaveats checks that the caveats mention the phrases. Without phrases, there must be no caveats.
func wantCaveats(t *testing.T, caveats, phrases []string) {
	t.Helper()
	if len(phrases) == 0 && len(caveats) > 0 {
		t.Errorf("got the caveats %q, want none", caveats)
	}
	wantContains(t, strings.Join(caveats, "; "), phrases...)
}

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
		{
			name: "no config could lead to an election",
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
		change      func(*cluster, *model.Frame)
		wantSafe    bool
		wantCaveats []string
	}{
		{name: "settled", change: func(*cluster, *model.Frame) {}, wantSafe: true},
		{
			name:        "disconnected from ZooKeeper",
			change:      func(_ *cluster, frame *model.Frame) { frame.Connection.Connected = false },
			wantCaveats: []string{"not connected"},
		},
		{
			name: "controller is paused",
			change: func(_ *cluster, frame *model.Frame) {
				frame.Run = model.Paused
				frame.QueueLen = 1
			},
			wantCaveats: []string{"unfinished work"},
		},
		{
			name: "another broker is shutting down",
			change: func(_ *cluster, frame *model.Frame) {
				memory := model.NewCluster()
				memory.SetShuttingDown(3, true)
				frame.View = memory.Freeze()
			},
			wantCaveats: []string{"broker 3 is stopping too"},
		},
		{
			name:        "a dead broker still leads",
			change:      func(c *cluster, _ *model.Frame) { c.setTopic("t", replicas(4, 1, 3), leader(4), isr(4, 1, 3)) },
			wantCaveats: []string{"broker 4 is down"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterWith(withStaticMinISR(1))
			frame := labFrame()
			frame.Connection.Connected = true
			tt.change(c, frame)
			var m Monitor
			m.Check(c.Snapshot, frame)

			verdict := m.PreviewStop(stopRequest(crash, stoppedBroker), frame).Stop

			wantEqual(t, "called safe", verdict.Safe != "", tt.wantSafe)
			wantContains(t, strings.Join(verdict.Unknown, "; "), tt.wantCaveats...)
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
