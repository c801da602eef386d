package rules

import "kstate/model"

// This file chooses the znodes that an explanation cites as evidence for a finding.

// evidenceOf returns the znodes that serve as evidence for f. There is at least one.
func (e *explainer) evidenceOf(f *model.Finding) []model.Evidence {
	s := f.About()
	switch {
	case model.ParsePath(f.Path).Kind == model.TopicPartitionZnode:
		// A partition's own znode has no content, so cite its topic instead.
		return []model.Evidence{e.znodeEvidence(model.TopicPath(s.Topic))}
	case f.Path != "":
		return []model.Evidence{e.znodeEvidence(f.Path)}
	case len(f.Topics) > 0:
		var evidence []model.Evidence
		for _, topic := range f.Topics {
			evidence = append(evidence, e.znodeEvidence(model.TopicPath(topic)))
		}
		return evidence
	case s.Kind == model.PartitionSubject:
		tp := model.TP(s.Topic, s.Partition)
		if p := e.view.Partition(tp); p != nil && p.Assignment != nil {
			return []model.Evidence{e.stateEvidence(tp), e.assignmentEvidence(tp, p)}
		}
		return []model.Evidence{e.znodeEvidence(model.TopicPath(s.Topic))}
	case s.Kind == model.TopicSubject:
		return []model.Evidence{e.znodeEvidence(model.TopicPath(s.Topic))}
	case s.Kind == model.BrokerSubject:
		return []model.Evidence{e.registrationEvidence(s.Broker, e.view.Broker(s.Broker))}
	}
	return []model.Evidence{e.controllerEvidence()}
}

// znodeEvidence returns evidence that briefly describes the znode at path, which may be of any kind.
func (e *explainer) znodeEvidence(path string) model.Evidence {
	description := "it exists"
	switch ref := model.ParsePath(path); ref.Kind {
	case model.TopicZnode:
		if t := e.view.Topic(ref.Topic); t != nil {
			description = model.Plural(t.PartitionCount(), "partition")
		}
	case model.ConfigEntityZnode:
		description = "the configuration for " + model.ChildName(path)
	case model.PartitionStateZnode:
		return e.stateEvidence(ref.TopicPartition())
	}

	if znodeErr, ok := e.znodes.ZnodeError(path); ok {
		description = znodeErr.Short()
	}
	return e.citeZnode(path, description, "no such znode")
}

// stateEvidenceOfFirstFew returns the state znodes of the first few partitions in list as evidence.
func (e *explainer) stateEvidenceOfFirstFew(list []model.TopicPartition) []model.Evidence {
	var out []model.Evidence
	for _, tp := range list[:min(len(list), maxItemsShown)] {
		out = append(out, e.stateEvidence(tp))
	}
	return out
}
