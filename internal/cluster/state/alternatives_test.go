package state

import (
	"slices"
	"testing"

	"kstate/model"
)

func TestAlternatives(t *testing.T) {
	const controller = 1
	unclean := func(path, value string) model.Znode {
		return model.Znode{Path: path, Data: model.EncodeConfig(map[string]string{model.UncleanSetting: value})}
	}
	withISR := func(isr string) model.Znode {
		return model.Znode{Path: model.TopicPartitionStatePath(model.TP("t", 0)),
			Data: []byte(`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[` + isr + `]}`)}
	}
	registration, ephemeral := []byte(`{"version":1,"host":"h","port":1,"jmx_port":-1}`), model.Stat{EphemeralOwner: 1}
	base := []model.Znode{
		{Path: model.ControllerPath, Data: model.EncodeController(2, controller, 1, -1), Stat: ephemeral},
		{Path: model.BrokerIDPath(1), Data: registration, Stat: ephemeral},
		{Path: model.BrokerIDPath(2), Data: registration, Stat: ephemeral},
		{Path: model.TopicPath("t"), Data: []byte(`{"partitions":{"0":[1,2]}}`)},
		withISR("1"),
	}
	ofTopic := model.TopicConfigPath("t")
	off, onAt2 := unclean(model.BrokerDefaultConfigPath(), "false"), unclean(model.BrokerConfigPath(2), "true")

	for name, row := range map[string]struct {
		znodes  []model.Znode
		assumed string // empty if there is no alternative
	}{
		"the setting is not given":     {nil, "false"},
		"all replicas are in sync":     {[]model.Znode{withISR("1,2")}, ""},
		"it is off":                    {[]model.Znode{off}, ""},
		"it is on":                     {[]model.Znode{unclean(model.BrokerDefaultConfigPath(), "true")}, ""},
		"the topic's value is hidden":  {[]model.Znode{off, {Path: ofTopic, Err: "NoAuth"}}, "false"},
		"another broker has it on":     {[]model.Znode{off, onAt2}, "false on the next controller, although broker 2 has it enabled"},
		"a dead broker has it on":      {[]model.Znode{off, onAt2, {Path: model.BrokerIDPath(2), Missing: true}}, ""},
		"an absent broker 0 has it on": {[]model.Znode{off, unclean(model.BrokerConfigPath(0), "true")}, ""},
		"only another broker sets it":  {[]model.Znode{onAt2}, "false"},
		"the topic overrides a broker": {[]model.Znode{off, onAt2, unclean(ofTopic, "false")}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			snap := NewSnapshot("")
			for _, z := range slices.Concat(base, row.znodes) {
				snap.Apply(z)
			}
			allowsUnclean := func(s *Cluster) bool { return s.Settings().AllowsUnclean("t", controller) }
			original := ClusterOf(snap)
			assumed := ""
			for _, alt := range Alternatives(snap, original) {
				assumed += alt.Assumption.Value
				if !allowsUnclean(alt.Cluster) || !allowsUnclean(ClusterOf(alt.Snapshot)) {
					t.Error("the alternative allows no unclean election")
				}
				if allowsUnclean(original) || allowsUnclean(ClusterOf(snap)) {
					t.Error("the original has changed")
				}
			}
			equal(t, "the assumed value", assumed, row.assumed)
		})
	}
}
