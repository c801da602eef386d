package changes

import (
	"maps"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
)

// A comma separates configs, but also the elements of a value that is a list.
func TestParseTopicConfigsAcceptsListValue(t *testing.T) {
	want := map[string]string{"cleanup.policy": "compact,delete", "retention.ms": "5"}
	inputs := []string{
		"cleanup.policy=compact,delete,retention.ms=5",
		"retention.ms=5, cleanup.policy=[compact, delete]",
	}
	for _, input := range inputs {
		got, err := parseTopicConfigs(input)
		if err != nil {
			t.Errorf("parseTopicConfigs(%q): %v", input, err)
		} else if !maps.Equal(got, want) {
			t.Errorf("parseTopicConfigs(%q) = %v, want %v", input, got, want)
		}
	}
}

func TestNewTopicGetsControllersDefaults(t *testing.T) {
	details := &model.ControllerDetails{Settings: []string{"num.partitions=6", "default.replication.factor=2"}}

	partitions, factor := topicDefaults(&frame.Frame{Mode: frame.ControlMode, ControllerDetails: details})

	if partitions != "6" || factor != "2" {
		t.Errorf("got %s partitions with %s replicas, want 6 with 2", partitions, factor)
	}
}

func TestCreateTopicSaysWhyNameIsTaken(t *testing.T) {
	tests := []struct{ topic, wantReason string }{
		{"orders", "topic orders is being deleted: wait until it is gone"},
		{"unclean", "topic unclean is being deleted"}, // its deletion is blocked, and has not begun
		{"clicks", "topic clicks already exists"},
	}
	for _, mode := range []frame.Mode{frame.LabMode, frame.AdminMode, frame.ControlMode} {
		for _, tt := range tests {
			t.Run(string(mode)+"/"+tt.topic, func(t *testing.T) {
				f := sample.DeletionFrame()
				f.Mode = mode

				s := open(NewCreateTopic, f, nothing).Type(tt.topic).Press("enter")

				dialogtest.CheckContains(t, "the form", s.Text(), "Create a topic", tt.wantReason)
				dialogtest.CheckNothingSent(t, s.Commands)
			})
		}
	}
}
