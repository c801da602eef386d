package cli

import (
	"testing"

	"kstate/engine"
)

func TestOverrideBeatsPropertiesFile(t *testing.T) {
	properties := writeTempFile(t, "server.properties", "num.partitions=4\nbroker.rack=r\n")
	inv := &invocation{
		command: controlCommand(),
		flagValues: map[string][]string{
			"properties": {properties},
			"override":   {"num.partitions=8", "anything=else"}, // an unknown config is not an error
		},
	}

	settings, err := controllerSettings(inv)
	if err != nil {
		t.Fatal(err)
	}

	if got := settings.Engine.NumPartitions; got != 8 {
		t.Errorf("got num.partitions %d, want 8 from --override", got)
	}
	if got := settings.Rack; got != "r" {
		t.Errorf(`got broker.rack %q, want "r" from --properties`, got)
	}
}

func TestControlFixesKafkasBugsUnlessToldNotTo(t *testing.T) {
	tests := map[string]engine.Fixes{
		"":                    {ClearBatches: true, GhostStates: true, NonLeaderISR: true},
		"half-deleted-topics": {ClearBatches: true, GhostStates: true, HalfDeletedTopics: true, NonLeaderISR: true},
		"none":                {},
		"none,ghost-states":   {GhostStates: true},
	}
	for list, want := range tests {
		inv := &invocation{command: controlCommand(), flagValues: map[string][]string{}}
		if list != "" {
			inv.flagValues["fix"] = []string{list}
		}

		settings, err := controllerSettings(inv)
		if err != nil {
			t.Fatal(err)
		}

		if got := settings.Engine.Fix; got != want {
			t.Errorf("--fix %q: got %q, want %q", list, got, want)
		}
	}
}
