package ui

import (
	"maps"
	"testing"

	"kstate/model"
)

func TestASettingMayBeAList(t *testing.T) {
	want := map[string]string{"cleanup.policy": "compact,delete", "retention.ms": "5"}
	for _, text := range []string{"cleanup.policy=compact,delete,retention.ms=5", "retention.ms=5, cleanup.policy=[compact, delete]"} {
		if got, err := parseTopicConfigs(text); err != nil || !maps.Equal(got, want) {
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

func TestCreateTopicSaysWhyANameIsTaken(t *testing.T) {
	for _, mode := range []model.Mode{model.LabMode, model.AdminMode, model.ControlMode} {
		for topic, reason := range map[string]string{
			"orders":  "topic orders is being deleted: wait until it is gone",
			"unclean": "topic unclean is being deleted", // its deletion is blocked, and has not begun
			"clicks":  "topic clicks already exists",
		} {
			f := deletionFrame()
			f.Mode = mode
			s := newScreen(f, 80, 24).pressKeys("C", "'"+topic, "enter")
			checkContains(t, string(mode), s.text(), "Create a topic", reason)
			if len(s.commands) > 0 {
				t.Errorf("%s mode, topic %s: commands %#v", mode, topic, s.commands)
			}
		}
	}
}

func TestDeletionQuestionNamesTheBrokersThatAreDown(t *testing.T) {
	s := newOrdersCluster([]int32{3, 1, 2}, []int32{1, 2, 3})
	defer s.engine.Close()
	if got := deletionWarnings(s.killBroker(4).frameWhenIdle(), "orders"); len(got) != 1 {
		t.Errorf("broker 4 has no replica: %q", got)
	}
	checkContains(t, "the prompt", newScreen(s.killBroker(3).frameWhenIdle(), 80, 24).pressKeys("2", "D").text(), "can't finish without broker 3", "immediately")
}
