package probe

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file notes which requests a broker's ACLs deny, so that they aren't sent again. See Memory.

var denialCodes = []model.KafkaError{
	model.ErrTopicAuthorizationFailed,
	model.ErrClusterAuthorizationFailed,
	groupAuthorizationFailed,
	transactionalIDAuthorizationFailed,
}

// addErrorGap records that b answered a request, or a part of it, with an error code.
func (b *broker) addErrorGap(about state.Question, request kmsg.Key, code model.KafkaError) {
	why := describeCode(request, code)
	b.addGap(about, why)
	if slices.Contains(denialCodes, code) {
		b.refused.addQuestion(about, why)
	}
}

// addDeniedTopic records that kstate may not describe a topic. The other topics are still queried.
func (b *broker) addDeniedTopic(about state.Question, topic string) {
	b.addGap(about, describeCode(kmsg.Metadata, model.ErrTopicAuthorizationFailed))
	b.refused.addTopic(topic)
}

// skipsTopic reports whether b has denied a topic before. If so, it records the gap.
func (b *broker) skipsTopic(about state.Question, topic string) bool {
	denied := b.refused.topics[topic]
	if denied {
		b.addDeniedTopic(about, topic)
	}
	return denied
}

// withoutDeniedTopics returns the topics whose metadata b hasn't denied before.
func (b *broker) withoutDeniedTopics(topics []string) []string {
	isDenied := func(topic string) bool { return b.skipsTopic(state.AboutLeaders, topic) }
	return slices.DeleteFunc(slices.Clone(topics), isDenied)
}

// noteSilentDenials notes if b leaves out groups without saying so, because its authorizer may log them.
// Kafka: KafkaApis.handleListGroupsRequest.
func (b *broker) noteSilentDenials() {
	if b.refused.questions[state.AboutLogs] != "" {
		b.refused.addQuestion(state.AboutCommits, groupsMayBeHidden)
	}
}

// markIfAllIsDenied records if b has told kstate nothing but that it is there. It must be called after
// the Metadata requests of the first pass.
func (b *broker) markIfAllIsDenied() {
	deniesSettings := b.refused.questions[state.AboutSettings] != ""
	if b.Contact != state.Answered || !deniesSettings || b.Dirs != nil || len(b.current.describedTopics) > 0 {
		return
	}

	b.Gaps = slices.DeleteFunc(b.Gaps, func(g state.Gap) bool { return g.About == state.AboutLeaders })
	b.addGap(state.AboutLeaders, state.AllDenied)
}
