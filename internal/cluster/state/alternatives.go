package state

import (
	"fmt"
	"slices"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
)

// An Assumption is the value that kstate assumes for an unknown setting.
type Assumption struct {
	Setting string
	Value   string        // the assumed value, worded so that it can follow "is"
	Missing *MissingFacts // why the real value is unknown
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
// There is at most one variant, in which unclean leader elections are enabled. Two other settings
// need none. For delete.topic.enable, kstate already guesses the more dangerous value. The
// controller doesn't use min.insync.replicas, so MinISR.TakesWrites can cover all of that setting's
// values at once.
func Alternatives(snap *Snapshot, s *Cluster) []Alternative {
	variantSnap := snap.Fork()
	successor, hasUncleanSuccessor := s.brokerWithUnclean()

	// Find the topics at risk for which unclean elections are only assumed to be disabled.
	var missing *MissingFacts     // the reason to report for the assumption
	var topicsToOverride []string // topics that a broker-wide override might not reach
	for t := range s.View().Topics() {
		if !hasReplicaOutOfSync(t) {
			continue
		}

		// Even a value that is certain on this controller may be different on the next one.
		setting := s.Setting(model.UncleanSetting, t.Name, s.Controller().ID)
		if setting.Missing == nil && hasUncleanSuccessor && s.allowsUncleanOn(successor, t.Name) {
			setting.Missing = &MissingFacts{Facts: TopicSettings, Reason: BrokersDiffer}
		}
		if setting.Missing == nil || model.IsOn(setting.Value) {
			continue
		}

		// Prefer a reason that names a znode.
		if missing == nil || missing.Path == "" {
			missing = setting.Missing
		}

		dependsOnZnode := setting.Missing.Facts&TopicSettings != 0 || setting.Path != ""
		if dependsOnZnode {
			topicsToOverride = append(topicsToOverride, t.Name)
		} else if cfg := &variantSnap.Config; !cfg.UncleanElection() {
			cfg.Settings = cfg.Settings.With(config.OverrideSource, model.UncleanSetting, "true")
		}
	}
	if missing == nil {
		return nil
	}

	// Make the same changes to the snapshot and to the decoded cluster.
	variant := s.Fork()
	variant.SetConfig(variantSnap.Config)
	for _, topic := range topicsToOverride {
		z := s.configZnodeWithUnclean(topic)
		variantSnap.Apply(z)
		variant.Apply(z)
	}

	assumption := Assumption{Setting: model.UncleanSetting, Value: "false", Missing: missing}
	if missing.Reason == BrokersDiffer {
		assumption.Value = fmt.Sprintf("false on the next controller, although broker %d has it enabled", successor)
	}
	return []Alternative{{Assumption: assumption, Snapshot: variantSnap, Cluster: variant}}
}

// configZnodeWithUnclean returns a topic's config znode as it would be with unclean elections enabled.
func (s *Cluster) configZnodeWithUnclean(topic string) model.Znode {
	configs := s.Configs(topic)
	configs[model.UncleanSetting] = "true"
	return model.Znode{Path: znode.TopicConfigPath(topic), Data: znode.EncodeConfig(configs)}
}

// brokerWithUnclean finds a live broker that allows unclean elections by default. Such a broker is
// a risk because it could become the next controller. Simulating a failover wouldn't reveal the
// risk, because the simulation keeps the current controller's settings.
func (s *Cluster) brokerWithUnclean() (id int32, found bool) {
	for _, id := range s.View().Live() {
		if s.allowsUncleanOn(id, "") {
			return id, true
		}
	}
	return 0, false
}

// allowsUncleanOn reports whether the given broker, as the controller, would allow unclean
// elections for a topic. An empty topic name asks for the broker's default.
func (s *Cluster) allowsUncleanOn(broker int32, topic string) bool {
	return model.IsOn(s.Setting(model.UncleanSetting, topic, broker).Value)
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
