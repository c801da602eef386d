package state

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// If kstate only assumes that unclean elections are disabled, and a replica is out of sync,
// Alternatives must return a variant of the cluster in which they are enabled.
func TestAlternatives(t *testing.T) {
	// In the base cluster, broker 1 is the controller, and t-0's replica on broker 2 is out of sync.
	const controller = 1
	registration := []byte(`{"version":1,"host":"h","port":1,"jmx_port":-1}`)
	ephemeral := model.Stat{EphemeralOwner: 1}
	base := []model.Znode{
		{Path: znode.ControllerPath, Data: encodeController(controller, 1), Stat: ephemeral},
		{Path: znode.BrokerIDPath(1), Data: registration, Stat: ephemeral},
		{Path: znode.BrokerIDPath(2), Data: registration, Stat: ephemeral},
		{Path: znode.TopicPath("t"), Data: []byte(`{"partitions":{"0":[1,2]}}`)},
		stateZnode{leader: 1, isr: []int32{1}, controllerEpoch: 1}.encode(),
	}

	uncleanConfig := func(path, value string) model.Znode {
		return model.Znode{Path: path, Data: znode.EncodeConfig(map[string]string{model.UncleanSetting: value})}
	}
	disabledByDefault := uncleanConfig(znode.BrokerDefaultConfigPath(), "false")
	enabledOnBroker2 := uncleanConfig(znode.BrokerConfigPath(2), "true")
	allowsUnclean := func(s *Cluster) bool { return s.Settings().AllowsUnclean("t", controller) }

	tests := []struct {
		name        string
		znodes      []model.Znode // applied after base
		wantAssumed string        // empty if there must be no alternative
	}{
		{
			name:        "setting is not given",
			wantAssumed: "false",
		},
		{
			name:   "all replicas are in sync",
			znodes: []model.Znode{stateZnode{leader: 1, isr: []int32{1, 2}, controllerEpoch: 1}.encode()},
		},
		{
			name:   "disabled for all brokers",
			znodes: []model.Znode{disabledByDefault},
		},
		{
			name:   "enabled for all brokers",
			znodes: []model.Znode{uncleanConfig(znode.BrokerDefaultConfigPath(), "true")},
		},
		{
			name: "topic config is unreadable",
			znodes: []model.Znode{
				disabledByDefault,
				{Path: znode.TopicConfigPath("t"), Err: "NoAuth", Code: model.CodeNoAuth},
			},
			wantAssumed: "false",
		},
		{
			name:        "enabled on another broker",
			znodes:      []model.Znode{disabledByDefault, enabledOnBroker2},
			wantAssumed: "false on the next controller, although broker 2 has it enabled",
		},
		{
			name:   "enabled on a dead broker",
			znodes: []model.Znode{disabledByDefault, enabledOnBroker2, {Path: znode.BrokerIDPath(2), Missing: true}},
		},
		{
			name:   "enabled on broker 0, which does not exist",
			znodes: []model.Znode{disabledByDefault, uncleanConfig(znode.BrokerConfigPath(0), "true")},
		},
		{
			name:        "given only for another broker",
			znodes:      []model.Znode{enabledOnBroker2},
			wantAssumed: "false",
		},
		{
			name:   "topic config overrides the other broker",
			znodes: []model.Znode{disabledByDefault, enabledOnBroker2, uncleanConfig(znode.TopicConfigPath("t"), "false")},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := NewSnapshot("")
			for _, z := range slices.Concat(base, tt.znodes) {
				snap.Apply(z)
			}
			original := ClusterOf(snap)

			assumed := ""
			for _, alt := range Alternatives(snap, original) {
				assumed += alt.Assumption.Value
				checkEqual(t, "unclean elections in alt.Cluster", allowsUnclean(alt.Cluster), true)
				checkEqual(t, "unclean elections in alt.Snapshot", allowsUnclean(ClusterOf(alt.Snapshot)), true)
				checkEqual(t, "unclean elections in the original cluster", allowsUnclean(original), false)
				checkEqual(t, "unclean elections in the original snapshot", allowsUnclean(ClusterOf(snap)), false)
			}
			checkEqual(t, "assumed value", assumed, tt.wantAssumed)
		})
	}
}
