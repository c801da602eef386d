package rules

import (
	"slices"
	"strings"

	"kstate/model"
)

// shows is the evidence for a finding.
func (c *Checker) shows(f *model.Finding) []model.Evidence {
	if tp, err := model.ParseTopicPartition(f.Partition); err == nil && f.Partition != "" {
		return []model.Evidence{c.stateEvidence(tp), c.assignmentEvidence(tp, c.view.Partition(tp))}
	}
	switch {
	case f.Path != "":
		return []model.Evidence{c.at(f.Path, "the settings of "+f.Topic, "")}
	case f.Topic != "":
		return []model.Evidence{c.at(model.TopicPath(f.Topic), model.Plural(c.view.Topic(f.Topic).PartitionCount(), "partition"), "")}
	case f.Broker != nil:
		return []model.Evidence{c.registration(*f.Broker, c.view.Broker(*f.Broker))}
	}
	return []model.Evidence{c.at(model.TopicsPath, "in each partition, the leader alone is in sync", "")}
}

// anyID tells whether the cluster uses topic ids.
func (c *Checker) anyID() bool {
	for t := range c.view.Topics() {
		if !t.ID.IsZero() {
			return true
		}
	}
	return false
}

// found adds to an explanation what an audit finds about the same subject, unless another
// rule has said it already.
func (c *Checker) found(e *model.Explanation) {
	if c.znodes == nil || e.Undecided {
		return
	}
	a := newAudit(c)
	s := e.Subject
	var about func(f *model.Finding) bool
	switch s.Kind {
	case model.TopicSubject:
		if t := c.view.Topic(s.Topic); t != nil && t.Known && t.Unreadable == "" {
			a.topic(t)
			if t.ID.IsZero() && c.protocol().TopicIDs() && c.anyID() {
				a.lostID(t.Name)
			}
		}
		about = func(f *model.Finding) bool { return f.Topic == s.Topic }
	case model.PartitionSubject:
		tp := model.TP(s.Topic, s.Partition)
		if t, p := c.view.Topic(s.Topic), c.view.Partition(tp); t != nil && t.Known && t.Unreadable == "" && p != nil && p.Assignment != nil {
			a.partition(tp, p)
		}
		about = func(f *model.Finding) bool { return f.Partition == s.Name() }
	case model.BrokerSubject:
		a.brokers()
		about = func(f *model.Finding) bool {
			return f.Broker != nil && *f.Broker == s.Broker || f.Kind == "no-follower-in-sync"
		}
	default:
		return
	}
	for i := range a.list {
		f := &a.list[i]
		fix := a.fix[f.Kind]
		if fix == nil || !about(f) || slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return x.What == f.Kind }) {
			continue
		}
		if len(e.Causes) == 0 && f.Severity != model.SeverityInfo {
			e.Answer += ", but " + strings.Replace(strings.Replace(f.Text, "broker "+e.Name+" ", "it ", 1), e.Name+" ", "it ", 1)
		}
		e.Causes = append(e.Causes, model.Cause{What: f.Kind, Subject: f.Text, Evidence: c.shows(f), Resumes: fix})
	}
}
