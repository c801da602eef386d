package state

import (
	"fmt"
	"slices"

	"kstate/internal/config"
	"kstate/model"
)

// An Assumption is the value that kstate assumes for an unknown setting.
type Assumption struct {
	Setting string
	Value   string // can follow "is"
	Missing *MissingFacts
}

// String returns the assumption as a clause that can follow "assuming that".
func (a Assumption) String() string {
	how := a.Missing.Supply()
	if a.Missing.Path != "" {
		how = a.Missing.Why() + "; " + how
	}
	return fmt.Sprintf("%s is %s (%s)", a.Setting, a.Value, how)
}

// An Alternative is the cluster as it would be if an Assumption were wrong.
type Alternative struct {
	Assumption Assumption
	Snapshot   *Snapshot
	Cluster    *Cluster
}

// Alternatives returns variants of the cluster that show what would happen if kstate had guessed an
// unknown setting wrong. It covers only settings that can lead to data loss. Callers should
// simulate each planned change on every variant. A change that harms a variant is safe only if the
// variant's Assumption is correct. The snapshot may contain some or all of the topics in s.
//
// Two settings need no variant. For delete.topic.enable, kstate already guesses the more dangerous
// value. The controller doesn't use min.insync.replicas, so MinISR.TakesWrites can cover all of
// that setting's values at once.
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

// brokerWithUnclean finds a live broker that allows unclean elections by default. Such a broker is
// a risk because it could become the next controller. Simulating a failover wouldn't reveal the
// risk, because the simulation keeps the current controller's settings.
func (s *Cluster) brokerWithUnclean() (id int32, found bool) {
	for _, id := range s.View().Live() {
		if model.IsOn(s.Setting(model.UncleanSetting, "", id).Value) {
			return id, true
		}
	}
	return 0, false
}

// hasReplicaOutOfSync reports whether any replica of t is offline or outside the ISR, and so could
// be a candidate in an unclean election.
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
