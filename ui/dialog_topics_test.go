package ui

import (
	"maps"
	"testing"

	"kstate/model"
)

func TestASettingMayBeAList(t *testing.T) {
	want := map[string]string{"cleanup.policy": "compact,delete", "retention.ms": "5"}
	for _, text := range []string{"cleanup.policy=compact,delete,retention.ms=5", "retention.ms=5, cleanup.policy=[compact, delete]"} {
		if got, err := configPairs(text); err != nil || !maps.Equal(got, want) {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
}

func TestANewTopicGetsTheControllersDefaults(t *testing.T) {
	f := &model.Frame{Mode: model.ControlMode, Term: &model.Term{Settings: []string{"num.partitions=6", "default.replication.factor=2"}}}
	if partitions, factor := topicDefaults(f); partitions != "6" || factor != "2" {
		t.Errorf("%s partitions with %s replicas", partitions, factor)
	}
}
