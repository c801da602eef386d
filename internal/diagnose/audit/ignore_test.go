package audit

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
)

// These tests check --ignore KIND[:TOPIC], which lets kstate check accept findings that the operator
// knows about. Those that need a cluster start from healthyCluster (cluster_test.go).

func TestParseIgnore(t *testing.T) {
	const kind = string(rules.OfflinePartition)
	tests := []struct {
		name    string
		text    string
		want    Ignore
		wantErr string
	}{
		{name: "all topics", text: kind, want: Ignore{Kind: rules.OfflinePartition}},
		{name: "one topic", text: kind + ":t", want: Ignore{Kind: rules.OfflinePartition, Topic: "t"}},
		{name: "empty topic", text: kind + ":", wantErr: "the topic is missing"},
		{name: "misspelled kind", text: kind + "s", wantErr: "did you mean " + kind + "?"},
		{name: "unknown kind", text: "zzzzzzzz", wantErr: "kstate help findings lists them"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, err := ParseIgnore(tt.text)

			wantEqual(t, "result", got, tt.want)
			if tt.wantErr != "" {
				wantContains(t, fmt.Sprint(err), tt.wantErr)
			} else if err != nil {
				t.Errorf("got the error %v, want none", err)
			}
		})
	}
}

func TestCountedDropsAFindingOnlyIfAllItsTopicsAreIgnored(t *testing.T) {
	const kind = rules.UnderMinISR
	var (
		aboutNoTopic = finding.Finding{Kind: kind}
		aboutT       = finding.Finding{Kind: kind, Topic: "t"}
		aboutT0      = finding.Finding{Kind: kind, Partition: "t-0"}
		aboutU0      = finding.Finding{Kind: kind, Partition: "u-0"}
		aboutTAndU   = finding.Finding{Kind: kind, Topics: []string{"t", "u"}}
		deadReplica  = finding.Finding{Kind: rules.ReplicaOnMissingBroker}

		inAllTopics = IgnoreList{{Kind: rules.UnderMinISR}}
		inT         = IgnoreList{{Kind: rules.UnderMinISR, Topic: "t"}}
		deadBrokers = IgnoreList{{Kind: rules.BrokerDown}}
	)
	tests := []struct {
		name        string
		finding     finding.Finding
		ignore      IgnoreList
		wantCounted bool
	}{
		{name: "nothing is ignored", finding: aboutT, ignore: nil, wantCounted: true},
		{name: "its kind is ignored", finding: aboutNoTopic, ignore: inAllTopics, wantCounted: false},
		{name: "another kind is ignored", finding: aboutT, ignore: deadBrokers, wantCounted: true},
		{name: "its topic is ignored", finding: aboutT, ignore: inT, wantCounted: false},
		{name: "its partition's topic is ignored", finding: aboutT0, ignore: inT, wantCounted: false},
		{name: "another topic is ignored", finding: aboutU0, ignore: inT, wantCounted: true},
		{name: "it names no topic", finding: aboutNoTopic, ignore: inT, wantCounted: true},
		{name: "one of its two topics is ignored", finding: aboutTAndU, ignore: inT, wantCounted: true},
		{name: "replica of a dead broker, which is ignored", finding: deadReplica, ignore: deadBrokers, wantCounted: false},
		{name: "replica of a dead broker, which is not ignored", finding: deadReplica, ignore: inT, wantCounted: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := Result{Audit: &Audit{Ignore: tt.ignore}, Findings: []finding.Finding{tt.finding}}
			wantEqual(t, "counted", len(result.Counted()) == 1, tt.wantCounted)
		})
	}
}

func TestCountedChecksThePartitionsThatABrokerReports(t *testing.T) {
	result := runRules(t, clusterWith(withBroker3StalledOnU(state.FetchesNothing)).Snapshot)

	result.Ignore = IgnoreList{{Kind: rules.FollowerNotFetching, Topic: "t"}}
	mustFind(t, result.Counted(), rules.FollowerNotFetching)

	result.Ignore = IgnoreList{{Kind: rules.FollowerNotFetching, Topic: "u"}}
	wantNoFinding(t, result.Counted(), rules.FollowerNotFetching)
}

func TestIfDownAcceptsIgnoredHarmButNoLoss(t *testing.T) {
	offlineT := Ignore{Kind: rules.OfflinePartition, Topic: "t"}
	broker3LastInSync := withTopic("t", replicas(3, 1), leader(3), isr(3))

	tests := []struct {
		name   string
		change func(*cluster)
		ignore Ignore
		want   string // how the verdict for stopping broker 3 begins
	}{
		{
			name:   "the partition goes offline",
			change: broker3LastInSync,
			ignore: offlineT,
			want:   "safe: apart from t-0,",
		},
		{
			name:   "another topic is ignored",
			change: broker3LastInSync,
			ignore: Ignore{Kind: rules.OfflinePartition, Topic: "u"},
			want:   "unsafe: 1 partition would go offline",
		},
		{
			name:   "the controller has not elected it",
			change: withTopic("t", replicas(3, 4), noLeader, isr(3)),
			ignore: offlineT,
			want:   "unknown: cannot tell whether it is safe to stop broker 3: the controller has not elected",
		},
		{
			name:   "it rejects writes",
			change: withMinISR("t", "3"),
			ignore: Ignore{Kind: rules.UnderMinISR},
			want:   "safe: apart from t-0,",
		},
		{
			name:   "it loses records",
			change: allOf(broker3LastInSync, withUncleanElection("t")),
			ignore: offlineT,
			want:   "unsafe: 1 partition would lose records",
		},
		{
			name:   "an unknown config could make it lose records",
			change: allOf(broker3LastInSync, withoutStaticConfigs),
			ignore: offlineT,
			want:   "unknown: cannot tell whether it is safe to stop broker 3: t-0 would lose records unless",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := runRules(t, configuredSnapshot(tt.change))
			result.Ignore = IgnoreList{tt.ignore}

			outage, err := result.IfDown(t.Context(), 3)

			wantPrefix(t, formatVerdict(outage, err), tt.want)
			isSafe := err == nil && outage.Safe
			if isSafe && !slices.Equal(outage.Ignored, []string{"t-0"}) {
				t.Errorf("got the ignored partitions %q, want t-0", outage.Ignored)
			}
		})
	}
}

// An operator can accept downtime, but not the unclean election that would happen instead. Here broker 3
// stops while it is the last in-sync replica of k-0, and broker 2 is out of sync.
func TestIgnoringDowntimeDoesNotHideUncleanElection(t *testing.T) {
	tests := []struct {
		name       string
		change     func(*cluster)
		wantReason string
		wantSafe   bool
	}{
		{
			name:       "the topic allows it",
			change:     withUncleanElection("k"),
			wantReason: "would lose records: k-0",
			wantSafe:   false,
		},
		{
			name:       "the topic forbids it",
			change:     withTopicConfig("k", model.UncleanSetting, "false"),
			wantReason: "apart from k-0",
			wantSafe:   true,
		},
		{
			name:       "the config is unknown",
			change:     noChange,
			wantReason: "k-0 would lose records unless",
			wantSafe:   false,
		},
	}
	modes := map[string]func(*cluster){"ZooKeeper mode": noChange, "dual-write": inDualWrite}

	for _, tt := range tests {
		for modeName, mode := range modes {
			t.Run(tt.name+"/"+modeName, func(t *testing.T) {
				c := clusterWith(withTopic("k", replicas(3, 2), leader(3), isr(3)), tt.change, mode)
				c.setBrokerConfig("<default>", "min.insync.replicas", "1")
				result := runAudit(t, c.Snapshot)
				result.Ignore = IgnoreList{{Kind: rules.OfflinePartition}}

				verdict := stopVerdict(t, result, 3)

				wantContains(t, verdict, tt.wantReason)
				wantEqual(t, "safe", strings.HasPrefix(verdict, "safe: "), tt.wantSafe)
			})
		}
	}
}
