package audit

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/spell"
	"kstate/model"
	"kstate/model/finding"
)

// An Ignore identifies a kind of finding that the operator has chosen to accept, for one topic or for all.
type Ignore struct {
	Kind  rules.Kind
	Topic string // empty for all topics
}

// ParseIgnore parses an Ignore of the form KIND[:TOPIC].
func ParseIgnore(text string) (Ignore, error) {
	kind, topic, hasTopic := strings.Cut(text, ":")
	if hasTopic && topic == "" {
		// This may come from an unset shell variable, which must not ignore all topics.
		return Ignore{}, fmt.Errorf("%s: the topic is missing after the colon", text)
	}

	kinds := rules.Kinds()
	if slices.Contains(kinds, kind) {
		return Ignore{Kind: rules.Kind(kind), Topic: topic}, nil
	}
	if suggestion := spell.Meant(kind, kinds); suggestion != "" {
		return Ignore{}, fmt.Errorf("%s: no such kind of finding; did you mean %s?", text, suggestion)
	}
	return Ignore{}, fmt.Errorf("%s: no such kind of finding; kstate help findings lists them", text)
}

// An IgnoreList lists the kinds of findings that the operator has chosen to accept.
type IgnoreList []Ignore

// hasForAllTopics reports whether l ignores the given kind everywhere.
func (l IgnoreList) hasForAllTopics(kind rules.Kind) bool {
	return slices.Contains(l, Ignore{Kind: kind})
}

// has reports whether l ignores the given kind in topic.
func (l IgnoreList) has(kind rules.Kind, topic string) bool {
	return l.hasForAllTopics(kind) || slices.Contains(l, Ignore{Kind: kind, Topic: topic})
}

// covers reports whether l ignores f. A finding about several topics must be ignored for every one of them.
func (l IgnoreList) covers(f *finding.Finding) bool {
	kind := f.Kind
	if l.hasForAllTopics(kind) {
		return true
	}

	// ReplicaOnMissingBroker reports the same fact as BrokerDown, once for each replica.
	if kind == rules.ReplicaOnMissingBroker && l.hasForAllTopics(rules.BrokerDown) {
		return true
	}

	topics := topicsNamedBy(f)
	for _, topic := range topics {
		if !l.has(kind, topic) {
			return false
		}
	}
	return len(topics) > 0
}

// topicsNamedBy returns the topics that f names, directly or through their partitions. A topic may
// appear more than once.
func topicsNamedBy(f *finding.Finding) []string {
	topics := slices.Clone(f.Topics)
	if f.Topic != "" {
		topics = append(topics, f.Topic)
	}

	partitions := []string{f.Partition}
	if f.Reported != nil {
		partitions = append(partitions, f.Partitions...)
	}
	for _, name := range partitions {
		if tp, err := model.ParseTopicPartition(name); err == nil {
			topics = append(topics, tp.Topic)
		}
	}
	return topics
}

// Counted returns the findings that a.Ignore doesn't exclude.
func (a *Result) Counted() []finding.Finding {
	if len(a.Ignore) == 0 {
		return a.Findings
	}
	return slices.DeleteFunc(slices.Clone(a.Findings), func(f finding.Finding) bool { return a.Ignore.covers(&f) })
}

// recordIfIgnored adds tp to o.Ignored if the operator has chosen to ignore findings of the given
// kind for it, and reports whether it did.
func (a *Result) recordIfIgnored(o *Outage, kind rules.Kind, tp model.TopicPartition) bool {
	if !a.Ignore.has(kind, tp.Topic) {
		return false
	}
	o.Ignored = append(o.Ignored, tp.String())
	return true
}

// dropIgnored removes from d any problems that the operator has chosen to ignore, and lists their
// partitions in o.Ignored. Data loss can't be ignored.
func (a *Result) dropIgnored(o *Outage, d *whatif.Difference) {
	d.Offline = slices.DeleteFunc(d.Offline, func(tp model.TopicPartition) bool {
		return a.recordIfIgnored(o, rules.OfflinePartition, tp)
	})
	d.Refusing = slices.DeleteFunc(d.Refusing, func(tp model.TopicPartition) bool {
		return a.recordIfIgnored(o, rules.UnderMinISR, tp)
	})
	d.Unsure = slices.DeleteFunc(d.Unsure, func(p whatif.Shrunk) bool {
		return a.recordIfIgnored(o, rules.UnderMinISR, p.TopicPartition)
	})
}
