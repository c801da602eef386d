package probe

import (
	"context"
	"slices"

	"kstate/internal/cluster/state"
)

// A broker's authorizer logs a line for each denied topic that a request names. For a request about all
// topics it logs none, and leaves those topics out. But that response can't be limited to a sample, and a
// hidden topic looks like one that the broker has never heard of. So kstate first names a few topics, and
// asks for all of them only if one is denied. Kafka: KafkaApis.handleTopicMetadataRequest.

// trialTopics is how many topics kstate names while it doesn't know whether it may describe them.
const trialTopics = 5

// askFirstMetadata is like askMetadata, for topics that b may deny.
func (r *round) askFirstMetadata(ctx context.Context, b *broker, topics []string) {
	trial, rest := pickTrial(b.withoutDeniedTopics(topics))
	deniedEarlier := len(b.refused.topics)
	r.askMetadata(ctx, b, trial)

	switch {
	case len(rest) == 0:
	case len(b.refused.topics) > deniedEarlier:
		r.askVisibleMetadata(ctx, b)
	default:
		r.askMetadata(ctx, b, rest)
	}
}

// pickTrial splits topics into at most trialTopics and the rest. It picks from the whole list, because
// ACLs often go by prefix, so that neighbours are all allowed or all denied.
func pickTrial(topics []string) (trial, rest []string) {
	for i, topic := range topics {
		isDue := i*trialTopics >= len(trial)*len(topics)
		if isDue {
			trial = append(trial, topic)
		} else {
			rest = append(rest, topic)
		}
	}
	return trial, rest
}

// askVisibleMetadata requests b's metadata for all topics. Those that it leaves out count as denied, so
// they are unknown, and no later request names them.
func (r *round) askVisibleMetadata(ctx context.Context, b *broker) {
	resp := b.metadata(ctx, allTopicsRequest())
	if resp == nil {
		return
	}
	r.recordMetadata(b, resp)
	if b.Contact != state.Answered { // it belongs to another cluster
		return
	}

	for t := range r.view.Topics() {
		if r.isComparable(t) && !b.current.describedTopics[t.Name] && !b.refused.topics[t.Name] {
			b.addDeniedTopic(state.AboutLeaders, t.Name)
			b.omittedTopics = append(b.omittedTopics, t.Name)
		}
	}
}

// askAboutOmittedTopics names a few topics that a broker has left out although another has described them.
// The brokers share their ACLs, so that broker has probably missed the topics' creation.
func (r *round) askAboutOmittedTopics(ctx context.Context) {
	isHiddenByAll := func(topic string) bool {
		return !slices.ContainsFunc(r.brokers, func(b *broker) bool { return b.current.describedTopics[topic] })
	}
	toName := map[int32][]string{}
	for _, b := range r.brokers {
		if trial, _ := pickTrial(slices.DeleteFunc(b.omittedTopics, isHiddenByAll)); trial != nil {
			toName[b.id] = trial
		}
	}
	if len(toName) == 0 {
		return
	}

	r.eachBroker(func(b *broker) {
		for _, topic := range toName[b.id] {
			delete(b.refused.topics, topic)
		}
		r.askMetadata(ctx, b, toName[b.id])
	})
}
