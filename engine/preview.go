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

const previewShown = 2000 // how many results of a preview are shown

// PreviewScope is Preview for the partitions that somebody has chosen on the screen. If there are too
// many to show, those that lose records come first, then the others that would change. broker are the controller's
// own settings, and read gets those of a topic.
func PreviewScope(v *model.View, ibp model.InterBrokerProtocol, c model.PreviewElection, broker map[string]string, read func(path string) model.Znode) *model.ElectionPreview {
	tps := PartitionsOf(v, c.Scope.Subject)
	settings, byDefault := map[string]string{}, map[string]bool{}
	results := Preview(v, ibp, c.Strategy, tps, func(topic string) (bool, error) {
		config := read(model.TopicConfigPath(topic))
		settings[topic], byDefault[topic] = uncleanOrigin(broker, config)
		return UncleanAllowed(broker, config)
	})
	if len(results) > previewShown {
		losing := keep(results, func(r model.PreviewResult) bool { return r.Verdict.Unclean })
		changing := keep(results, func(r model.PreviewResult) bool { return !r.Verdict.Unclean && r.Error == model.ErrNone })
		staying := keep(results[:previewShown], func(r model.PreviewResult) bool { return !r.Verdict.Unclean && r.Error != model.ErrNone })
		results = slices.Clone(slices.Concat(losing, changing, staying)[:previewShown])
	}
	return &model.ElectionPreview{Strategy: c.Strategy, Scope: c.Scope, Total: len(tps), Results: results, Settings: settings, ByDefault: byDefault}
}
