package engine

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file predicts leader elections without running them. It applies the controller's election
// algorithms to a model.View, a frozen copy of the controller's in-memory state.

// PartitionsOf returns the partitions that belong to the given subject, in sorted order. A broker's
// partitions are those that have a replica on that broker. The zero Subject selects all partitions.
func PartitionsOf(v *model.View, subject model.Subject) []model.TopicPartition {
	var partitions []model.TopicPartition
	switch subject.Kind {
	case model.PartitionSubject, model.ReplicaSubject:
		partitions = []model.TopicPartition{model.TP(subject.Topic, subject.Partition)}

	case model.TopicSubject:
		for number := range v.Topic(subject.Topic).Partitions() {
			partitions = append(partitions, model.TP(subject.Topic, number))
		}

	default:
		selectsAll := subject.Kind != model.BrokerSubject
		for topic := range v.Topics() {
			for number, partition := range topic.Partitions() {
				if selectsAll || slices.Contains(partition.Assignment.Replicas, subject.Broker) {
					partitions = append(partitions, model.TP(topic.Name, number))
				}
			}
		}
	}
	return partitions
}

// PartitionsIn is like [PartitionsOf] but takes a scope, which can restrict the result to offline partitions.
func PartitionsIn(v *model.View, scope model.Scope) []model.TopicPartition {
	return slices.DeleteFunc(PartitionsOf(v, scope.Subject), func(tp model.TopicPartition) bool {
		return scope.OnlyOffline && v.PartitionState(tp) != model.OfflinePartition
	})
}

// PreviewScope runs [Preview] on the partitions in scope and summarizes the results. If
// strategy is zero, PreviewScope looks for a strategy that would change a leader, and may
// widen the scope to all partitions.
//
// brokerConfig is the controller's broker-level config. readConfig must return the topic config
// znode at the given path. If it is nil, the topics are assumed to have no configs.
func PreviewScope(
	v *model.View, ibp model.InterBrokerProtocol, strategy model.Strategy, scope model.Scope,
	brokerConfig map[string]string, readConfig func(path string) model.Znode,
) *model.ElectionPreview {
	previewer := &scopePreviewer{
		view:         v,
		ibp:          ibp,
		scope:        scope,
		partitions:   PartitionsIn(v, scope),
		brokerConfig: brokerConfig,
		readConfig:   readConfig,
		previews:     map[model.Strategy]*model.ElectionPreview{},
	}

	if strategy != 0 {
		return previewer.preview(strategy)
	}
	return previewer.mostUsefulPreview()
}

// A scopePreviewer previews elections for one set of partitions, at most once for each strategy.
type scopePreviewer struct {
	view         *model.View
	ibp          model.InterBrokerProtocol
	scope        model.Scope
	partitions   []model.TopicPartition // the partitions in scope
	brokerConfig map[string]string
	readConfig   func(path string) model.Znode // may be nil

	previews map[model.Strategy]*model.ElectionPreview // the results so far
}

// preview returns the summary of an election with the given strategy, computing it on first use.
func (sp *scopePreviewer) preview(strategy model.Strategy) *model.ElectionPreview {
	if cached := sp.previews[strategy]; cached != nil {
		return cached
	}

	summary := &model.ElectionPreview{
		Strategy:  strategy,
		Scope:     sp.scope,
		Settings:  map[string]string{},
		ByDefault: map[string]bool{},
	}

	// Preview asks for a topic's setting only if it affects the election, so the summary lists just
	// those settings.
	uncleanAllowed := func(topic string) (bool, error) {
		config := sp.topicConfigZnode(topic)
		summary.Settings[topic], summary.ByDefault[topic] = uncleanOrigin(sp.brokerConfig, config)
		return UncleanAllowed(sp.brokerConfig, config)
	}
	summary.Summarize(sp.view, Preview(sp.view, sp.ibp, strategy, sp.partitions, uncleanAllowed))

	sp.previews[strategy] = summary
	return summary
}

func (sp *scopePreviewer) topicConfigZnode(topic string) model.Znode {
	path := znode.TopicConfigPath(topic)
	if sp.readConfig == nil {
		return model.Znode{Path: path, Missing: true}
	}
	return sp.readConfig(path)
}

// mostUsefulPreview looks for an election that would change a leader. If there is none, it returns
// the preview of a preferred election. It considers only preferred and unclean elections, because
// the controller runs the other three strategies by itself whenever they help.
func (sp *scopePreviewer) mostUsefulPreview() *model.ElectionPreview {
	preferred := sp.preview(model.PreferredStrategy)
	if preferred.Tally.Changes() > 0 {
		return preferred
	}

	if sp.view.PartitionCounts[model.OfflinePartition] > 0 {
		unclean := sp.preview(model.OfflineUncleanStrategy)
		if unclean.Tally.Changes() > 0 {
			return unclean
		}
	}

	// If nothing in the scope needs a preferred election, try the whole cluster.
	isWholeCluster := sp.scope == model.Scope{}
	if !isWholeCluster && preferred.Tally[model.CannotChange] == 0 {
		wholeCluster := PreviewScope(sp.view, sp.ibp, model.PreferredStrategy, model.Scope{},
			sp.brokerConfig, sp.readConfig)
		if wholeCluster.Tally.Changes() > 0 {
			return wholeCluster
		}
	}
	return preferred
}

// Preview predicts the result of a leader election with the given strategy for each partition,
// given the controller state v. It has no side effects. uncleanAllowed must report whether
// unclean.leader.election.enable is on for a topic. It is called at most once for each topic.
func Preview(
	v *model.View, ibp model.InterBrokerProtocol, strategy model.Strategy,
	partitions []model.TopicPartition, uncleanAllowed func(topic string) (bool, error),
) []model.PreviewResult {
	uncleanAllowed = memoizeUncleanAllowed(uncleanAllowed)

	results := make([]model.PreviewResult, 0, len(partitions))
	for _, tp := range partitions {
		results = append(results, previewPartition(v, ibp, strategy, tp, uncleanAllowed))
	}
	return results
}

// memoizeUncleanAllowed returns a function that calls lookUp once per topic and caches its result.
func memoizeUncleanAllowed(lookUp func(topic string) (bool, error)) func(topic string) (bool, error) {
	type result struct {
		allowed bool
		err     error
	}
	cache := map[string]result{}

	return func(topic string) (bool, error) {
		cached, ok := cache[topic]
		if !ok {
			cached.allowed, cached.err = lookUp(topic)
			cache[topic] = cached
		}
		return cached.allowed, cached.err
	}
}

// previewPartition predicts the election for one partition.
func previewPartition(
	v *model.View, ibp model.InterBrokerProtocol, strategy model.Strategy,
	tp model.TopicPartition, uncleanAllowed func(topic string) (bool, error),
) model.PreviewResult {
	result := model.PreviewResult{
		TopicPartition: tp,
		OldLeader:      model.NoLeader,
		Verdict:        model.Verdict{Strategy: strategy, Leader: model.NoLeader},
	}

	// Collect the input for the election algorithm, as far as the view has it.
	input := candidacy{tp: tp, supportsRecovery: ibp.LeaderRecovery()}
	partition := v.Partition(tp)
	if partition != nil {
		result.OldLeader = partition.Leader()
		if partition.Assignment != nil {
			input.assignment = *partition.Assignment
		}
		if partition.Leadership != nil {
			input.leaderAndIsr = &partition.Leadership.LeaderAndIsr
		}
	}

	if code, why := predictElectionError(v, strategy, tp, partition); code != model.ErrNone {
		// No election takes place, but the candidates are still worth showing.
		result.Verdict.Candidates = elect(v, strategy, input).Candidates
		result.Error = code
		result.Why = why
		return result
	}
	if partition.Leadership == nil {
		return previewFirstLeader(v, result, partition.Assignment.Replicas)
	}

	// If the whole ISR is offline, only an unclean election can find a leader. OfflineUncleanStrategy
	// allows one by itself, whereas OfflineStrategy follows the topic's config.
	needsUnclean := isOfflineElection(strategy) && !anyOnline(v, tp, partition.Leadership.ISR)
	switch {
	case needsUnclean && strategy == model.OfflineUncleanStrategy:
		input.uncleanAllowed = true
	case needsUnclean:
		allowed, err := uncleanAllowed(tp.Topic)
		if err != nil {
			result.Error = model.ErrUnknownServerError
			result.Why = fmt.Sprintf("the topic's config cannot be read: %v", err)
			return result
		}
		input.uncleanAllowed = allowed
	}

	result.Verdict = elect(v, strategy, input)
	if result.Verdict.New == nil {
		result.Error = noLeaderErrorCode(strategy)
		result.Why = result.Verdict.Why
	}
	return result
}

// predictElectionError returns the error with which the controller would reject an election before
// it chooses a leader, or ErrNone. partition is v's entry for tp, or nil if it has none.
func predictElectionError(
	v *model.View, strategy model.Strategy, tp model.TopicPartition, partition *model.Partition,
) (code model.KafkaError, why string) {
	if code, why := checkElectable(v, strategy, tp); code != model.ErrNone {
		return code, why
	}

	// checkElectable rejects unknown partitions, so partition is not nil from here on.
	if partition.Unreadable != "" {
		return model.ErrUnknownServerError, "its state znode cannot be read"
	}
	if partition.Leadership != nil && partition.Leadership.ControllerEpoch > v.Epoch {
		why := fmt.Sprintf("its state is from controller epoch %d, and a controller of epoch %d may not change it",
			partition.Leadership.ControllerEpoch, v.Epoch)
		return noLeaderErrorCode(strategy), why
	}
	return model.ErrNone, ""
}

// previewFirstLeader completes result for a new partition, which has no leader and ISR yet. All its
// online replicas form the ISR, and the first one leads.
func previewFirstLeader(v *model.View, result model.PreviewResult, replicas []int32) model.PreviewResult {
	online := onlineAmong(v, result.TopicPartition, replicas)
	input := candidacy{tp: result.TopicPartition, leaderAndIsr: &model.LeaderAndIsr{ISR: online}}
	result.Verdict = newVerdict(v, result.Verdict.Strategy, input, replicas, excludeShuttingDown)

	if len(online) == 0 {
		result.Error = model.ErrEligibleLeadersNotAvailable
		result.Why = "no assigned replica is online"
		return result
	}

	result.Verdict.Leader = online[0]
	result.Verdict.Recipients = online
	result.Verdict.New = &model.LeaderAndIsr{Leader: online[0], ISR: online}
	return result
}
