package rules

import (
	"slices"
	"strings"

	"kstate/model"
)

// This file turns findings into the causes of an explanation. A finding is a one-sentence report
// from a rule. A cause adds evidence, and is worded for the subject that the user asked about. If
// the explainer has already found a cause that covers a finding, the finding adds nothing.

// About returns the findings that concern the subject s. For a topic, these include findings about
// its partitions. For the controller, they include findings that affect several brokers or the
// whole cluster.
func About(list []model.Finding, s model.Subject) []model.Finding {
	relevant := []model.Finding{}
	for i := range list {
		if isAbout(&list[i], s) {
			relevant = append(relevant, list[i])
		}
	}
	return relevant
}

// isAbout reports whether f concerns the subject s.
func isAbout(f *model.Finding, s model.Subject) bool {
	about := f.About()
	sameBroker := f.Broker != nil && *f.Broker == s.Broker

	switch s.Kind {
	case model.TopicSubject:
		return about.Topic == s.Topic || slices.Contains(f.Topics, s.Topic)

	case model.PartitionSubject:
		if about == s {
			return true
		}
		// A finding about a broker concerns the partitions that it lists only if they fail to replicate.
		concernsListed := f.Broker == nil || f.Is(FollowerNotFetching, LogNotReplicating, ISRNotExpanding)
		return concernsListed && f.Reported != nil && slices.Contains(f.Partitions, s.Name())

	case model.ReplicaSubject:
		samePartition := about.Topic == s.Topic && about.Partition == s.Partition
		return about.Kind == model.PartitionSubject && samePartition && sameBroker

	case model.BrokerSubject:
		if f.Broker == nil {
			return slices.Contains(f.Brokers, s.Broker)
		}
		return sameBroker && f.Partition == ""

	case model.LeadershipSubject:
		return f.Is(LeaderNotPreferred, PreferredReplicasUneven)
	}

	// The subject is the controller.
	aboutBrokerGroup := f.Broker == nil && len(f.Brokers) > 0
	return about.Kind == model.ControllerSubject || aboutBrokerGroup || f.Is(ControllerCannotStart, VendorRegistration)
}

// addCauses adds a cause for each finding about the subject, skipping findings that are already
// covered by an existing cause. If any kinds are given, it considers only findings of those kinds.
func (e *explainer) addCauses(kinds ...Kind) {
	e.addCausesOf(e.Problems, kinds...)
}

// addCausesOf is like addCauses but takes the findings from list.
func (e *explainer) addCausesOf(list []model.Finding, kinds ...Kind) {
	findings := make([]*model.Finding, len(list))
	for i := range list {
		findings[i] = &list[i]
	}

	for _, group := range GroupByKind(findings) {
		rule := Of(group[0])
		if kinds != nil && !slices.Contains(kinds, rule.Kind) {
			continue
		}
		if slices.ContainsFunc(e.Causes, func(c model.Cause) bool { return rule.standsFor(&c) }) {
			continue
		}

		// Findings about partitions can be numerous, so summarize them unless the subject is a partition.
		aboutPartitions := group[0].Partition != ""
		switch {
		case aboutPartitions && e.Subject.Kind == model.TopicSubject:
			e.Causes = append(e.Causes, e.partitionCauses(group)...)
		case aboutPartitions && e.Subject.Kind != model.PartitionSubject:
			e.Causes = append(e.Causes, e.summaryCause(group))
		default:
			for _, f := range group {
				e.addCauseOfFinding(f)
			}
		}
	}
}

// addCauseOfFinding adds the cause for f, unless it is a duplicate or f's rule has left it without text.
func (e *explainer) addCauseOfFinding(f *model.Finding) {
	cause := e.causeOf(f)
	if cause.Subject == f.Text {
		cause.Subject = withPronoun(f.Text, e.Explanation)
	}

	isDuplicate := slices.ContainsFunc(e.Causes, func(other model.Cause) bool {
		return other.What == cause.What && other.Subject == cause.Subject
	})
	if cause.Subject != "" && !isDuplicate {
		e.Causes = append(e.Causes, cause)
	}
}

// standsFor reports whether the cause represents findings of the rule's kind.
func (r *Rule) standsFor(cause *model.Cause) bool {
	return cause.What == string(r.Kind) || (r.Behind != nil && r.Behind(cause))
}

// Explains reports whether the cause accounts for the finding f.
func Explains(cause *model.Cause, f *model.Finding) bool {
	if cause.What != f.Kind {
		return Of(f).standsFor(cause)
	}

	// Findings of one kind may be about different znodes, so the cause must cite the right one.
	citesZnode := len(cause.Evidence) > 0 && cause.Evidence[0].Path == f.Path
	return f.Path == "" || citesZnode
}

// anyBlockingCause reports whether the cause blocks the subject. It serves as the Rule.Behind function for
// general findings, such as a blocked deletion, where any blocking cause counts as a more detailed
// explanation.
func anyBlockingCause(cause *model.Cause) bool { return cause.Holds }

// causeWithKeyword returns a Rule.Behind function that accepts a cause if its What field matches one of
// the given keywords. Use it when the cause's keyword differs from the finding's kind.
func causeWithKeyword(keywords ...string) func(*model.Cause) bool {
	return func(cause *model.Cause) bool { return slices.Contains(keywords, cause.What) }
}

// GroupByKind groups findings by kind, in order of first appearance. Findings that the controller
// is about to resolve are grouped separately from others of the same kind.
func GroupByKind(list []*model.Finding) (groups [][]*model.Finding) {
	type groupKey struct {
		kind             Kind
		awaitsController bool
	}

	indexOf := map[groupKey]int{}
	for _, f := range list {
		key := groupKey{KindOf(f), awaitsController(f)}
		i, ok := indexOf[key]
		if !ok {
			i = len(groups)
			indexOf[key] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], f)
	}
	return groups
}

// withPronoun replaces the subject's name with "it" at the start of the given text, since the
// explanation has already named the subject.
func withPronoun(text string, e *model.Explanation) string {
	name := e.Name
	if e.Subject.Kind == model.BrokerSubject {
		name = "broker " + name
	}
	if rest, ok := strings.CutPrefix(text, name+" "); ok && e.Name != "" {
		return "it " + rest
	}
	return text
}

// causeOf converts a finding into a cause with evidence.
func (e *explainer) causeOf(f *model.Finding) model.Cause {
	cause := model.Cause{What: f.Kind, Subject: f.Text, Evidence: e.evidenceOf(f)}

	// The rule can refine the cause, but it reasons about a ZooKeeper-mode controller. That doesn't
	// suit pasted tool output or a partition under KRaft. Nor is it used if the finding comes from a
	// frame with its own remedies (f.Try), or is about to be resolved anyway.
	explain := Of(f).Explain
	stateOnly := e.pasted() || (e.view.KRaft && f.Partition != "")
	resolvesSoon := awaitsController(f) && !f.Is(DeletionNotBlocked)
	if explain != nil && f.Try == nil && !stateOnly && !resolvesSoon {
		explain(e, f, &cause)
	}
	return cause
}

// summaryCause returns a single cause that summarizes partition findings of the same kind. It refers
// to the first partition's own explanation for details.
func (e *explainer) summaryCause(group []*model.Finding) model.Cause {
	first := group[0]
	line := bundle{findings: group, rule: Of(first)}
	if awaitsController(first) {
		line.rule = workInProgress
	}

	cause := model.Cause{
		What:    first.Kind,
		Subject: strings.TrimPrefix(line.text(maxItemsShown), workInProgress.Label+": "),
		Resumes: seePartition(partitionOf(first)),
	}
	for _, f := range group[:min(len(group), FewLines)] {
		cause.Evidence = append(cause.Evidence, e.evidenceOf(f)[0])
	}
	return cause
}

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
