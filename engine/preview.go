package engine

import (
	"slices"

	"kstate/model"
)

// PartitionsOf lists the partitions that an election is for, in order.
func PartitionsOf(v *model.View, sub model.Subject) []model.TopicPartition {
	var out []model.TopicPartition
	switch sub.Kind {
	case model.PartitionSubject, model.ReplicaSubject:
		return []model.TopicPartition{model.TP(sub.Topic, sub.Partition)}
	case model.TopicSubject:
		for n := range v.Topic(sub.Topic).Partitions() {
			out = append(out, model.TP(sub.Topic, n))
		}
		return out
	}
	for t := range v.Topics() {
		for n, p := range t.Partitions() {
			if sub.Kind != model.BrokerSubject || slices.Contains(p.Assignment.Replicas, sub.Broker) {
				out = append(out, model.TP(t.Name, n))
			}
		}
	}
	return out
}

// PartitionsIn is PartitionsOf for a scope.
func PartitionsIn(v *model.View, scope model.Scope) []model.TopicPartition {
	return slices.DeleteFunc(PartitionsOf(v, scope.Subject), func(tp model.TopicPartition) bool {
		return scope.OnlyOffline && v.PartitionState(tp) != model.OfflinePartition
	})
}

// comparedUpTo is the most partitions for which a preview also counts what the other strategies would change.
const comparedUpTo = 20_000

// PreviewScope is Preview for the partitions that somebody has chosen on the screen, summarized. broker
// are the controller's own settings, and read gets those of a topic.
func PreviewScope(v *model.View, ibp model.InterBrokerProtocol, c model.PreviewElection, broker map[string]string, read func(path string) model.Znode) *model.ElectionPreview {
	tps := PartitionsIn(v, c.Scope)
	previews, changes := map[model.Strategy]*model.ElectionPreview{}, map[model.Strategy]int{}
	by := func(s model.Strategy) *model.ElectionPreview {
		if previews[s] != nil {
			return previews[s]
		}
		p := &model.ElectionPreview{Strategy: s, Scope: c.Scope, Settings: map[string]string{}, ByDefault: map[string]bool{}, Changes: changes}
		p.Summarize(v, Preview(v, ibp, s, tps, func(topic string) (bool, error) {
			config := model.Znode{Path: model.TopicConfigPath(topic), Missing: true}
			if read != nil {
				config = read(config.Path)
			}
			p.Settings[topic], p.ByDefault[topic] = uncleanOrigin(broker, config)
			return UncleanAllowed(broker, config)
		}))
		previews[s], changes[s] = p, p.Tally.Changes()
		return p
	}
	if len(tps) <= comparedUpTo {
		for _, s := range model.Strategies {
			by(s)
		}
	}
	if c.Strategy != 0 {
		return by(c.Strategy)
	}
	// The other three strategies are the controller's own: it runs them by itself when they help.
	preferred := by(model.PreferredStrategy)
	switch {
	case preferred.Tally.Changes() > 0:
	case v.PartitionCounts[model.OfflinePartition] > 0 && by(model.OfflineUncleanStrategy).Tally.Changes() > 0:
		return by(model.OfflineUncleanStrategy)
	case c.Scope != model.Scope{} && preferred.Tally[model.CannotChange] == 0:
		if all := PreviewScope(v, ibp, model.PreviewElection{Strategy: model.PreferredStrategy}, broker, read); all.Tally.Changes() > 0 {
			return all
		}
	}
	return preferred
}
