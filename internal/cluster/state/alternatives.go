package state

import (
	"fmt"
	"slices"

	"kstate/internal/config"
	"kstate/model"
)

// Assumption is what an answer takes an unknown setting to be.
type Assumption struct {
	Setting string
	Value   string // can follow "is"
	Missing *MissingFacts
}

// String can follow "assuming that".
func (a Assumption) String() string {
	how := a.Missing.Supply()
	if a.Missing.Path != "" {
		how = a.Missing.Why() + "; " + how
	}
	return fmt.Sprintf("%s is %s (%s)", a.Setting, a.Value, how)
}

// Alternative is the cluster as it is if an assumption is wrong.
type Alternative struct {
	Assumption Assumption
	Snapshot   *Snapshot
	Cluster    *Cluster
}

// Alternatives has the cluster once more for each unknown setting whose other value can make a change lose records.
// Run the same trial on each: a change is harmless only if it is so on all of them, or else under the Assumption.
// snap has some or all topics of s.
//
// The guess for delete.topic.enable is the harmful value already. min.insync.replicas changes nothing that a
// controller does, so MinISR.TakesWrites covers all its values at once.
func Alternatives(snap *Snapshot, s *Cluster) []Alternative {
	var missing *MissingFacts
	var unread []string
	other := snap.Fork()
	successor, mayBeUnclean := s.brokerWithUnclean()
	for t := range s.View().Topics() {
		if !hasReplicaOutOfSync(t) {
			continue
		}
		setting := s.Setting(model.UncleanSetting, t.Name, s.Controller().ID)
		if setting.Missing == nil && mayBeUnclean && model.IsOn(s.Setting(model.UncleanSetting, t.Name, successor).Value) {
			setting.Missing = &MissingFacts{Facts: TopicSettings, Reason: BrokersDiffer}
		}
		if setting.Missing == nil || model.IsOn(setting.Value) {
			continue
		}
		if missing == nil || missing.Path == "" {
			missing = setting.Missing
		}
		if setting.Missing.Facts&TopicSettings != 0 || setting.Path != "" {
			unread = append(unread, t.Name)
		} else if !other.Config.UncleanElection() {
			other.Config.Settings = other.Config.Settings.With(config.OverrideSource, model.UncleanSetting, "true")
		}
	}
	if missing == nil {
		return nil
	}
	cluster := s.Fork()
	cluster.SetConfig(other.Config)
	for _, topic := range unread {
		own := s.Configs(topic)
		own[model.UncleanSetting] = "true"
		z := model.Znode{Path: model.TopicConfigPath(topic), Data: model.EncodeConfig(own)}
		other.Apply(z)
		cluster.Apply(z)
	}
	assumed := "false"
	if missing.Reason == BrokersDiffer {
		assumed = fmt.Sprintf("false on the next controller, although broker %d has it enabled", successor)
	}
	return []Alternative{{Assumption{model.UncleanSetting, assumed, missing}, other, cluster}}
}

// brokerWithUnclean finds a live broker whose own default allows unclean elections. A copy keeps the settings of the
// present controller through a failover, but in the real cluster that broker may take over.
func (s *Cluster) brokerWithUnclean() (id int32, found bool) {
	for _, id := range s.View().Live() {
		if model.IsOn(s.Setting(model.UncleanSetting, "", id).Value) {
			return id, true
		}
	}
	return 0, false
}

// hasReplicaOutOfSync tells whether an unclean election could find a candidate.
func hasReplicaOutOfSync(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		for _, r := range p.Replicas {
			if r.State != model.OnlineReplica || !slices.Contains(p.ISR(), r.Broker) {
				return true
			}
		}
	}
	return false
}
