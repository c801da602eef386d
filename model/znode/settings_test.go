package znode

import (
	"testing"

	"kstate/model"
)

// unclean.leader.election.enable can be set in four places. In order of precedence, they are the
// topic's config, the broker's config, the default config for all brokers, and server.properties.
// Each case checks which value applies to topic t, and what the controller is notified of.
func TestUncleanElectionConfigPrecedence(t *testing.T) {
	const controller = 7
	var (
		topic       = TopicConfigPath("t")
		broker      = BrokerConfigPath(controller)
		otherBroker = BrokerConfigPath(8)
		allBrokers  = BrokerDefaultConfigPath()

		on        = EncodeConfig(map[string]string{model.UncleanSetting: "true"})
		paddedOn  = EncodeConfig(map[string]string{model.UncleanSetting: " True "})
		off       = EncodeConfig(map[string]string{model.UncleanSetting: "false"})
		malformed = []byte(`{"version":1,"config":{"` + model.UncleanSetting + `":1}}`)
	)
	tests := []struct {
		name     string
		znodes   map[string][]byte
		changed  string // the znode that has just changed
		wasOn    bool   // the controller's default before the change
		staticOn bool   // the value in server.properties

		wantValue string
		wantPath  string      // the znode that the value comes from
		wantInput model.Input // the notification, if any
	}{
		{
			name:    "not set anywhere",
			changed: allBrokers,
		},
		{
			name:      "enabled for all brokers",
			znodes:    map[string][]byte{allBrokers: on},
			changed:   allBrokers,
			wantValue: "true",
			wantPath:  allBrokers,
			wantInput: &model.UncleanEnabled{},
		},
		{
			name:      "already enabled for all brokers",
			znodes:    map[string][]byte{allBrokers: on},
			changed:   allBrokers,
			wasOn:     true,
			wantValue: "true",
			wantPath:  allBrokers,
		},
		{
			name:      "broker overrides the default",
			znodes:    map[string][]byte{allBrokers: on, broker: off},
			changed:   allBrokers,
			wantValue: "false",
			wantPath:  broker,
		},
		{
			name:      "enabled for this broker",
			znodes:    map[string][]byte{broker: paddedOn},
			changed:   broker,
			wantValue: " True ",
			wantPath:  broker,
			wantInput: &model.UncleanEnabled{},
		},
		{
			name:    "enabled for another broker",
			znodes:  map[string][]byte{otherBroker: on},
			changed: otherBroker,
		},
		{
			name:      "default overrides server.properties",
			znodes:    map[string][]byte{allBrokers: off},
			changed:   allBrokers,
			wasOn:     true,
			staticOn:  true,
			wantValue: "false",
			wantPath:  allBrokers,
			wantInput: &model.UncleanDisabled{},
		},
		{
			name:      "removed, and enabled in server.properties",
			changed:   allBrokers,
			staticOn:  true,
			wantInput: &model.UncleanEnabled{},
		},
		{
			name:      "removed, and disabled in server.properties",
			changed:   allBrokers,
			wasOn:     true,
			wantInput: &model.UncleanDisabled{},
		},
		{
			name:      "topic overrides the broker",
			znodes:    map[string][]byte{topic: on, broker: off},
			changed:   topic,
			wantValue: "true",
			wantPath:  topic,
			wantInput: &model.UncleanEnabled{Topic: "t"},
		},
		{
			name:      "topic overrides the default",
			znodes:    map[string][]byte{topic: off, allBrokers: on},
			changed:   topic,
			wasOn:     true,
			wantValue: "false",
			wantPath:  topic,
		},
		{
			name:      "malformed config is skipped",
			znodes:    map[string][]byte{broker: malformed, allBrokers: on},
			changed:   broker,
			wantValue: "true",
			wantPath:  allBrokers,
			wantInput: &model.UncleanEnabled{},
		},
		{
			name:      "change to a user's config is ignored",
			znodes:    map[string][]byte{allBrokers: on},
			changed:   ConfigEntityPath(ConfigTypeUsers, "u"),
			wantValue: "true",
			wantPath:  allBrokers,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			read := func(path string) []byte { return tt.znodes[path] }

			value, path := FindSetting(model.UncleanSetting, "t", controller, read)
			checkEqual(t, "value", value, tt.wantValue)
			checkEqual(t, "path", path, tt.wantPath)

			input := UncleanChange(ParsePath(tt.changed), controller, tt.wasOn, tt.staticOn, read)
			checkEqual(t, "notification", input, tt.wantInput)
		})
	}
}
