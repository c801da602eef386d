package analysis

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// The brokers' default for unclean.leader.election.enable may not be in ZooKeeper. The preview of an offline
// partition's election must use it wherever kstate has learned it.
func TestElectionPreviewUsesBrokersUncleanDefault(t *testing.T) {
	// The only member of t-0's ISR, broker 1, is down. Broker 2 is up.
	data := map[string]string{
		"/controller_epoch":                    "1",
		"/brokers/ids/2":                       `{"version":4,"endpoints":["PLAINTEXT://h:9092"],"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"jmx_port":-1}`,
		"/brokers/topics/t":                    `{"version":1,"partitions":{"0":[1,2]}}`,
		"/brokers/topics/t/partitions/0/state": `{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":1,"isr":[1]}`,
	}
	tree := znodes.New()
	for path, text := range data {
		tree.Apply(&model.Znode{Path: path, Data: []byte(text), Stat: model.Stat{Czxid: 1, Mzxid: 1}})
	}
	znodesOnly := state.SnapshotOf(tree, nil)
	f := &frame.Frame{Mode: frame.ObserveMode, View: state.ClusterOf(znodesOnly).Freeze()}

	configFile := config.OfSettingValues([]model.SettingValue{{Name: model.UncleanSetting, Value: "true"}})
	brokerResponses := state.BrokerAnswers{At: 1, Brokers: map[int32]*state.BrokerAnswer{
		2: {Settings: map[string]string{model.UncleanSetting: "true"}},
	}}
	tests := []struct {
		name        string
		snap        *state.Snapshot
		wantUnclean int
	}{
		{"disabled by default", znodesOnly, 0},
		{"enabled in a config file", znodesOnly.With(configFile), 1},
		{"enabled according to the brokers", znodesOnly.WithAnswers(brokerResponses), 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			election := command.PreviewElection{Strategy: model.OfflineStrategy}
			preview := previewElection(f, &Snapshot{Snapshot: *tt.snap}, election)

			if got := preview.Tally[model.ChangesUncleanly]; got != tt.wantUnclean {
				t.Errorf("got %d unclean elections, want %d; reason %q, settings %v",
					got, tt.wantUnclean, preview.Results[0].Verdict.Why, preview.Settings)
			}
		})
	}
}
