package engine

import (
	"fmt"
	"slices"

	"kstate/model"
)

// PartitionsOf returns the partitions that belong to the given subject, in sorted order. A broker's
// partitions are those that have a replica on that broker. The zero Subject selects all partitions.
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

// PartitionsIn is like [PartitionsOf] but takes a scope, which can restrict the result to offline partitions.
func PartitionsIn(v *model.View, scope model.Scope) []model.TopicPartition {
	return slices.DeleteFunc(PartitionsOf(v, scope.Subject), func(tp model.TopicPartition) bool {
		return scope.OnlyOffline && v.PartitionState(tp) != model.OfflinePartition
	})
}

// comparedUpTo is the most partitions for which a preview also counts what the other strategies would change.
const comparedUpTo = 20_000

// PreviewScope runs [Preview] on the partitions in c.Scope and summarizes the results. If
// c.Strategy is zero, PreviewScope looks for a strategy that would change a leader, and may widen
// the scope to all partitions.
//
// The broker argument is the controller's broker-level config. The read callback must return the
// topic config znode at the given path.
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

// Preview predicts the result of a leader election with strategy s for each partition in tps, given
// the controller state v. It has no side effects. The callback must report whether
// unclean.leader.election.enable is on for a topic.
func Preview(v *model.View, ibp model.InterBrokerProtocol, s model.Strategy, tps []model.TopicPartition, unclean func(topic string) (bool, error)) []model.PreviewResult {
	type answer struct {
		allowed bool
		err     error
	}
	asked := map[string]answer{}
	once := func(topic string) (bool, error) {
		a, ok := asked[topic]
		if !ok {
			a.allowed, a.err = unclean(topic)
			asked[topic] = a
		}
		return a.allowed, a.err
	}
	out := make([]model.PreviewResult, 0, len(tps))
	for _, tp := range tps {
		out = append(out, preview(v, ibp, s, tp, once))
	}
	return out
}

func preview(v *model.View, ibp model.InterBrokerProtocol, s model.Strategy, tp model.TopicPartition, unclean func(string) (bool, error)) model.PreviewResult {
	r := model.PreviewResult{TopicPartition: tp, OldLeader: model.NoLeader}
	r.Verdict.Strategy = s
	r.Verdict.Leader = model.NoLeader
	refuse := func(e model.KafkaError, why string) model.PreviewResult {
		r.Error = e
		r.Why = why
		return r
	}
	p := v.Partition(tp)
	if p != nil {
		r.OldLeader = p.Leader()
	}
	c := candidacy{tp: tp, recovery: ibp.LeaderRecovery()}
	if p != nil && p.Assignment != nil {
		c.assignment = *p.Assignment
	}
	if p != nil && p.Leadership != nil {
		c.record = &p.Leadership.LeaderAndIsr
	}
	code, why := electable(v, s, tp)
	switch {
	case code != model.ErrNone:
	case p.Unreadable != "":
		code = model.ErrUnknownServerError
		why = "its state znode cannot be read"
	case c.record != nil && p.Leadership.ControllerEpoch > v.Epoch:
		code = notElected(s)
		why = fmt.Sprintf("its state is from controller epoch %d, and a controller of epoch %d may not change it", p.Leadership.ControllerEpoch, v.Epoch)
	}
	if code != model.ErrNone {
		r.Verdict.Candidates = elect(v, s, c).Candidates // only to show them
		return refuse(code, why)
	}
	if c.record == nil {
		return previewNew(v, r, p.Assignment)
	}
	switch s {
	case model.OfflineUncleanStrategy:
		c.unclean = !anyOnline(v, tp, c.record.ISR)
	case model.OfflineStrategy:
		if !anyOnline(v, tp, c.record.ISR) {
			allowed, err := unclean(tp.Topic)
			if err != nil {
				return refuse(model.ErrUnknownServerError, fmt.Sprintf("the topic's config cannot be read: %v", err))
			}
			c.unclean = allowed
		}
	}
	r.Verdict = elect(v, s, c)
	if r.Verdict.New == nil {
		r.Error = notElected(s)
		r.Why = r.Verdict.Why
	}
	return r
}

// previewNew is the preview for a partition without a leadership record. It gets its
// first one from the online replicas.
func previewNew(v *model.View, r model.PreviewResult, a *model.ReplicaAssignment) model.PreviewResult {
	online := onlineAmong(v, r.TopicPartition, a.Replicas)
	r.Verdict = newVerdict(v, r.Verdict.Strategy, candidacy{tp: r.TopicPartition, record: &model.LeaderAndIsr{ISR: online}}, a.Replicas, excludeShuttingDown)
	if len(online) == 0 {
		r.Error = model.ErrEligibleLeadersNotAvailable
		r.Why = "no assigned replica is online"
		return r
	}
	r.Verdict.Leader = online[0]
	r.Verdict.Recipients = online
	r.Verdict.New = &model.LeaderAndIsr{Leader: online[0], ISR: online}
	return r
}
