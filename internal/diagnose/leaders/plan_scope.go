package leaders

import (
	"fmt"
	"iter"
	"slices"

	"kstate/engine"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// A plan's scope is the set of partitions that its command selects: all of them, those of one broker
// or topic, or some that are listed by number.

// selectScope sets p.scope to the partitions that the command selects. It rejects the plan if any
// of them doesn't exist. The scope of a rejected plan stays empty.
func (p *planner) selectScope() {
	cmd := &p.plan.Command
	if topic := cmd.Scope.Subject.Topic; topic != "" && !p.View.KnowsTopic(topic) {
		p.refuse("there is no topic %s", topic)
	}

	selected := selectedPartitions(p.View, cmd)
	for _, tp := range selected {
		if part := p.View.Partition(tp); part == nil || part.Assignment == nil {
			p.refuse("there is no partition %s", tp)
		}
	}
	if p.plan.Refused == "" {
		p.scope = selected
	}
}

// selectedPartitions returns the partitions that command lists by number, or else all those in its scope.
func selectedPartitions(v *model.View, cmd *command.MoveLeaders) []model.TopicPartition {
	subject := cmd.Scope.Subject
	if len(cmd.Partitions) == 0 {
		return engine.PartitionsOf(v, subject)
	}

	var selected []model.TopicPartition
	for _, n := range slices.Compact(slices.Sorted(slices.Values(cmd.Partitions))) {
		selected = append(selected, model.TP(subject.Topic, n))
	}
	return selected
}

// describeScope returns a phrase for the partitions that command selects, such as "topic orders".
func describeScope(cmd *command.MoveLeaders) string {
	subject := cmd.Scope.Subject
	switch numbers := cmd.Partitions; {
	case subject.Kind == model.BrokerSubject:
		return fmt.Sprintf("all partitions on broker %d", subject.Broker)
	case subject.Topic == "":
		return "all partitions"
	case len(numbers) == 1:
		return model.TP(subject.Topic, numbers[0]).String()
	case len(numbers) > 1:
		return fmt.Sprintf("%s of topic %s", text.Plural(len(numbers), "partition"), subject.Topic)
	case subject.Kind == model.TopicSubject:
		return "topic " + subject.Topic
	}
	return model.TP(subject.Topic, subject.Partition).String()
}

// partitions iterates over the partitions in scope.
func (p *planner) partitions() iter.Seq2[model.TopicPartition, *model.Partition] {
	return func(yield func(model.TopicPartition, *model.Partition) bool) {
		for _, tp := range p.scope {
			if !yield(tp, p.View.Partition(tp)) {
				return
			}
		}
	}
}
