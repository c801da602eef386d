package audit

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/spell"
	"kstate/model"
)

// An Ignore identifies a kind of finding that the operator has chosen to accept, for one topic or for all.
type Ignore struct {
	Kind  rules.Kind
	Topic string // empty for all
}

// ParseIgnore parses an Ignore of the form KIND[:TOPIC].
func ParseIgnore(text string) (Ignore, error) {
	kind, topic, hasTopic := strings.Cut(text, ":")
	if hasTopic && topic == "" { // an unset shell variable must not ignore all topics
		return Ignore{}, fmt.Errorf("%s: the topic is missing after the colon", text)
	}
	kinds := rules.Kinds()
	if slices.Contains(kinds, kind) {
		return Ignore{rules.Kind(kind), topic}, nil
	}
	if meant := spell.Meant(kind, kinds); meant != "" {
		return Ignore{}, fmt.Errorf("%s: no such kind of finding; did you mean %s?", text, meant)
	}
	return Ignore{}, fmt.Errorf("%s: no such kind of finding; kstate help findings lists them", text)
}

// An IgnoreList lists the kinds of findings that the operator has chosen to accept.
type IgnoreList []Ignore

func (l IgnoreList) has(kind rules.Kind, topic string) bool {
	return slices.Contains(l, Ignore{kind, ""}) || slices.Contains(l, Ignore{kind, topic})
}

// covers reports whether l ignores f. A finding about several topics must be ignored for every one of them.
func (l IgnoreList) covers(f *model.Finding) bool {
	kind := rules.KindOf(f)
	if l.has(kind, "") || kind == rules.ReplicaOnMissingBroker && l.has(rules.BrokerDown, "") { // the same fact, by replica
		return true
	}
	topics := topicsNamedBy(f)
	return len(topics) > 0 && !slices.ContainsFunc(topics, func(topic string) bool { return !l.has(kind, topic) })
}

func topicsNamedBy(f *model.Finding) []string {
	topics, partitions := slices.Clone(f.Topics), []string{f.Partition}
	if f.Topic != "" {
		topics = append(topics, f.Topic)
	}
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
func (a *Result) Counted() []model.Finding {
	if len(a.Ignore) == 0 {
		return a.Findings
	}
	return slices.DeleteFunc(slices.Clone(a.Findings), func(f model.Finding) bool { return a.Ignore.covers(&f) })
}

// recordIfIgnored reports whether the operator has chosen to ignore findings of the given kind for tp. If
// so, it adds tp to o.Ignored.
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
	d.Offline = slices.DeleteFunc(d.Offline, func(tp model.TopicPartition) bool { return a.recordIfIgnored(o, rules.OfflinePartition, tp) })
	d.Refusing = slices.DeleteFunc(d.Refusing, func(tp model.TopicPartition) bool { return a.recordIfIgnored(o, rules.UnderMinISR, tp) })
	d.Unsure = slices.DeleteFunc(d.Unsure, func(p whatif.Shrunk) bool { return a.recordIfIgnored(o, rules.UnderMinISR, p.TopicPartition) })
}
