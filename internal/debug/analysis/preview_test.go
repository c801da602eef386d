package analysis

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

func TestAnOfflinePreviewKnowsOfUncleanElections(t *testing.T) {
	tree := znodes.New()
	for path, data := range map[string]string{
		model.BrokerIDPath(2):                           `{"version":4,"endpoints":["PLAINTEXT://h:9092"],"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"jmx_port":-1}`,
		model.TopicPath("t"):                            `{"version":1,"partitions":{"0":[1,2]}}`,
		model.TopicPartitionStatePath(model.TP("t", 0)): `{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":1,"isr":[1]}`,
		model.ControllerEpochPath:                       "1",
	} {
		tree.Apply(&model.Znode{Path: path, Data: []byte(data), Stat: model.Stat{Czxid: 1, Mzxid: 1}})
	}
	plain := state.SnapshotOf(tree, nil)
	given := plain.With(config.OfSettingValues([]model.SettingValue{{Name: model.UncleanSetting, Value: "true"}}))
	told := plain.WithAnswers(state.BrokerAnswers{At: 1, Brokers: map[int32]*state.BrokerAnswer{2: {Settings: map[string]string{model.UncleanSetting: "true"}}}})
	f := &model.Frame{Mode: model.ObserveMode, View: state.ClusterOf(plain).Freeze()}
	for name, snap := range map[string]*state.Snapshot{"the default": plain, "a file": given, "the brokers": told} {
		p := previewElection(f, &Snapshot{Snapshot: *snap}, model.PreviewElection{Strategy: model.OfflineStrategy})
		if elects := p.Tally[model.ChangesUncleanly] == 1; elects != (snap != plain) {
			t.Errorf("by %s: %s %v", name, p.Results[0].Verdict.Why, p.Settings)
		}
	}
}
