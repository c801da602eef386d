package rules

import (
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file chooses the znodes that an explanation cites as evidence for a finding.

// evidenceOf returns the znodes that serve as evidence for f. There is at least one.
func (e *explanationBuilder) evidenceOf(f *finding.Finding) []finding.Evidence {
	s := f.About()
	switch {
	case znode.ParsePath(f.Path).Kind == znode.TopicPartitionKind:
		// A partition's own znode has no content, so cite its topic instead.
		return []finding.Evidence{e.znodeEvidence(znode.TopicPath(s.Topic))}
	case f.Path != "":
		return []finding.Evidence{e.znodeEvidence(f.Path)}
	case len(f.Topics) > 0:
		var evidence []finding.Evidence
		for _, topic := range f.Topics {
			evidence = append(evidence, e.znodeEvidence(znode.TopicPath(topic)))
		}
		return evidence
	case s.Kind == model.PartitionSubject:
		tp := model.TP(s.Topic, s.Partition)
		if p := e.view.Partition(tp); p != nil && p.Assignment != nil {
			return []finding.Evidence{e.stateEvidence(tp), e.assignmentEvidence(tp, p)}
		}
		return []finding.Evidence{e.znodeEvidence(znode.TopicPath(s.Topic))}
	case s.Kind == model.TopicSubject:
		return []finding.Evidence{e.znodeEvidence(znode.TopicPath(s.Topic))}
	case s.Kind == model.BrokerSubject:
		return []finding.Evidence{e.registrationEvidence(s.Broker, e.view.Broker(s.Broker))}
	}
	return []finding.Evidence{e.controllerEvidence()}
}

// znodeEvidence returns evidence that briefly describes the znode at path, which may be of any kind.
func (e *explanationBuilder) znodeEvidence(path string) finding.Evidence {
	description := "it exists"
	switch ref := znode.ParsePath(path); ref.Kind {
	case znode.TopicKind:
		if t := e.view.Topic(ref.Topic); t != nil {
			description = text.Plural(t.PartitionCount(), "partition")
		}
	case znode.ConfigEntityKind:
		description = "the configuration for " + znode.ChildName(path)
	case znode.PartitionStateKind:
		return e.stateEvidence(ref.TopicPartition())
	}

	if znodeErr, ok := e.znodes.ZnodeError(path); ok {
		description = znodeErr.Short()
	}
	return e.citeZnode(path, description, "no such znode")
}

// stateEvidenceOfFirstFew returns the state znodes of the first few partitions in list as evidence.
func (e *explanationBuilder) stateEvidenceOfFirstFew(list []model.TopicPartition) []finding.Evidence {
	var out []finding.Evidence
	for _, tp := range list[:min(len(list), maxItemsShown)] {
		out = append(out, e.stateEvidence(tp))
	}
	return out
}

// citeTopicAs is like citeZnodeAs, but cites a topic's assignment.
func (e *explanationBuilder) citeTopicAs(topic, summary string) finding.Evidence {
	return e.citeTopic(topic, summary, "")
}

// citeMissingZnode cites a znode that is expected to be missing, and says what its absence means.
func (e *explanationBuilder) citeMissingZnode(path, meaning string) finding.Evidence {
	return e.citeZnode(path, "", meaning)
}
