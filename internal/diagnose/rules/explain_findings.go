package rules

import (
	"slices"
	"strings"

	"kstate/model"
)

// About returns the findings that concern the subject s. For a topic, these include findings about
// its partitions. For the controller, they include findings that affect several brokers or the
// whole cluster.
func About(list []model.Finding, s model.Subject) []model.Finding {
	out := []model.Finding{}
	for i := range list {
		if isAbout(&list[i], s) {
			out = append(out, list[i])
		}
	}
	return out
}

func isAbout(f *model.Finding, s model.Subject) bool {
	about, itsBroker := f.About(), f.Broker != nil && *f.Broker == s.Broker
	switch s.Kind {
	case model.TopicSubject:
		return about.Topic == s.Topic || slices.Contains(f.Topics, s.Topic)
	case model.PartitionSubject:
		ofItsPartitions := f.Broker == nil || f.Is(FollowerNotFetching, LogNotReplicating, ISRNotExpanding)
		return about == s || ofItsPartitions && f.Reported != nil && slices.Contains(f.Partitions, s.Name())
	case model.ReplicaSubject:
		return about.Kind == model.PartitionSubject && about.Topic == s.Topic && about.Partition == s.Partition && itsBroker
	case model.BrokerSubject:
		return f.Partition == "" && itsBroker || f.Broker == nil && slices.Contains(f.Brokers, s.Broker)
	case model.LeadershipSubject:
		return f.Is(LeaderNotPreferred, PreferredReplicasUneven)
	}
	return about.Kind == model.ControllerSubject || f.Broker == nil && len(f.Brokers) > 0 || f.Is(ControllerCannotStart, VendorRegistration)
}

// addCauses adds a cause for each finding about the subject, skipping findings that are already
// covered by an existing cause. If any kinds are given, it considers only findings of those kinds.
func (e *explainer) addCauses(kinds ...Kind) {
	e.addCausesOf(e.Problems, kinds...)
}

func (e *explainer) addCausesOf(list []model.Finding, kinds ...Kind) {
	problems := make([]*model.Finding, len(list))
	for i := range problems {
		problems[i] = &list[i]
	}
	for _, same := range GroupByKind(problems) {
		rule := Of(same[0])
		if kinds != nil && !slices.Contains(kinds, rule.Kind) || slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return rule.standsFor(&x) }) {
			continue
		}
		if same[0].Partition != "" && e.Subject.Kind == model.TopicSubject {
			e.Causes = append(e.Causes, e.partitionCauses(same)...)
			continue
		}
		if same[0].Partition != "" && e.Subject.Kind != model.PartitionSubject {
			e.Causes = append(e.Causes, e.summaryCause(same))
			continue
		}
		for _, f := range same {
			x := e.causeOf(f)
			if x.Subject == f.Text {
				x.Subject = withPronoun(f.Text, e.Explanation)
			}
			if x.Subject != "" && !slices.ContainsFunc(e.Causes, func(y model.Cause) bool { return y.What == x.What && y.Subject == x.Subject }) {
				e.Causes = append(e.Causes, x)
			}
		}
	}
}

// standsFor reports whether the cause x represents findings of the rule's kind.
func (r *Rule) standsFor(x *model.Cause) bool {
	return x.What == string(r.Kind) || r.Behind != nil && r.Behind(x)
}

// Explains reports whether the cause x accounts for the finding f.
func Explains(x *model.Cause, f *model.Finding) bool {
	if x.What == f.Kind {
		return f.Path == "" || len(x.Evidence) > 0 && x.Evidence[0].Path == f.Path
	}
	return Of(f).standsFor(x)
}

// anyHolding reports whether x blocks the subject. It serves as the Rule.Behind function for general
// findings, such as a blocked deletion, where any blocking cause counts as a more detailed explanation.
func anyHolding(x *model.Cause) bool { return x.Holds }

// causeWords returns a Rule.Behind function that accepts a cause if its What field matches one of
// the given keywords. Use it when the cause's keyword differs from the finding's kind.
func causeWords(words ...string) func(*model.Cause) bool {
	return func(x *model.Cause) bool { return slices.Contains(words, x.What) }
}

// GroupByKind groups findings by kind, in order of first appearance. Findings that the controller
// is about to resolve are grouped separately from others of the same kind.
func GroupByKind(list []*model.Finding) (out [][]*model.Finding) {
	type group struct {
		kind   Kind
		awaits bool
	}
	at := map[group]int{}
	for _, f := range list {
		key := group{KindOf(f), awaitsController(f)}
		if _, seen := at[key]; !seen {
			at[key] = len(out)
			out = append(out, nil)
		}
		out[at[key]] = append(out[at[key]], f)
	}
	return out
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
	rule := Of(f)
	x := model.Cause{What: f.Kind, Subject: f.Text, Evidence: e.evidenceOf(f)}
	byState := e.pasted() || e.view.KRaft && f.Partition != "" // Explain is for a controller in ZooKeeper
	if rule.Explain != nil && f.Try == nil && !byState && (!awaitsController(f) || f.Is(DeletionNotBlocked)) {
		rule.Explain(e, f, &x)
	}
	return x
}

// summaryCause returns a single cause that summarizes partition findings of the same kind. It refers to
// the first partition's own explanation for details.
func (e *explainer) summaryCause(same []*model.Finding) model.Cause {
	b := bundle{same, Of(same[0])}
	if awaitsController(same[0]) {
		b.rule = workInProgress
	}
	clause := strings.TrimPrefix(b.text(numbersShown), workInProgress.Label+": ")
	x := model.Cause{What: same[0].Kind, Subject: clause, Resumes: seePartition(partitionOf(same[0]))}
	for _, f := range same[:min(len(same), FewLines)] {
		x.Evidence = append(x.Evidence, e.evidenceOf(f)[0])
	}
	return x
}

// evidenceOf returns the znodes that serve as evidence for f.
func (e *explainer) evidenceOf(f *model.Finding) []model.Evidence {
	switch s := f.About(); {
	case model.ParsePath(f.Path).Kind == model.TopicPartitionZnode: // it has no content
		return []model.Evidence{e.znodeEvidence(model.TopicPath(s.Topic))}
	case f.Path != "":
		return []model.Evidence{e.znodeEvidence(f.Path)}
	case len(f.Topics) > 0:
		var all []model.Evidence
		for _, topic := range f.Topics {
			all = append(all, e.znodeEvidence(model.TopicPath(topic)))
		}
		return all
	case s.Kind == model.PartitionSubject:
		tp := model.TP(s.Topic, s.Partition)
		if p := e.view.Partition(tp); p != nil && p.Assignment != nil {
			return []model.Evidence{e.stateEvidence(tp), e.assignmentEvidence(tp, p)}
		}
		return []model.Evidence{e.znodeEvidence(model.TopicPath(s.Topic))}
	case s.Kind == model.TopicSubject:
		return []model.Evidence{e.znodeEvidence(model.TopicPath(s.Topic))}
	case s.Kind == model.BrokerSubject:
		return []model.Evidence{e.registration(s.Broker, e.view.Broker(s.Broker))}
	}
	return []model.Evidence{e.controllerEvidence()}
}

// znodeEvidence returns evidence that briefly describes the znode at path, which may be of any kind.
func (e *explainer) znodeEvidence(path string) model.Evidence {
	says := "it exists"
	switch ref := model.ParsePath(path); ref.Kind {
	case model.TopicZnode:
		if t := e.view.Topic(ref.Topic); t != nil {
			says = model.Plural(t.PartitionCount(), "partition")
		}
	case model.ConfigEntityZnode:
		says = "the configuration for " + model.ChildName(path)
	case model.PartitionStateZnode:
		return e.stateEvidence(ref.TopicPartition())
	}
	if bad, ok := e.znodes.ZnodeError(path); ok {
		says = bad.Short()
	}
	return e.at(path, says, "no such znode")
}
