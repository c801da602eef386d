package rules

import (
	"slices"

	"kstate/model"
)

// This file gives advice to the causes in an explanation, which is what "kstate why" prints.
//
// Remedies belong to findings, which the rules report for the whole cluster. A cause borrows the
// remedies of the findings that underlie it (see ShowRemedies). For example, the cause "its only
// in-sync replica is down" shows the remedies of that broker's finding. A cause has advice of its
// own (see hints) only for a problem that no finding covers. Such advice is never simulated, so it
// is never called a fix.

// A guardedRemedyKey is the cache key for the results of adviser.guarded. They are cached because choosing
// precautions involves scanning the whole cluster, which is too slow to repeat for every frame.
type guardedRemedyKey struct {
	plan model.RemedyKey
	to   Target
}

// hints converts plans into advice, adding any necessary precautions. If the controller is paused,
// hints omits plans that only move it to another broker, since a paused controller isn't stuck.
// While the controller is at work, it replaces premature plans with the advice to wait.
func (adv *adviser) hints(plans ...Plan) (list []model.Advice) {
	for _, p := range plans {
		if p.Kind() == MoveController && adv.guard.facts.Hold.Paused {
			continue
		}
		if adv.guard.isPremature(p) {
			p = adv.guard.awaitWork()
		}
		list = append(list, model.Advice{Remedy: adv.guarded(p)})
	}
	return list
}

// guarded adds the necessary precautions to p and returns it as a model.Remedy. Results are cached.
func (adv *adviser) guarded(p Plan) model.Remedy {
	guard := adv.guard
	key := guardedRemedyKey{plan: p.Key(), to: adv.to}
	if remedy, cached := guard.guardedRemedies[key]; cached {
		return remedy
	}

	p = guard.WithFirstAid(guard.WithPrecautions(p))

	// No simulation will report the plan's data loss, so state it ahead of the other side effects.
	if p.loses != nil && p.harm < model.LosesRecords {
		warning := Plan{}.withSideEffect(model.LosesRecords, "records from "+NamePartitions(p.loses)+" may be lost")
		p = then(warning, p)
	}

	remedy := p.Remedy(adv.to)
	remedy.AllLosses = partitionNames(p.loses)
	if p.Else != nil {
		remedy.Else = new(adv.guarded(*p.Else))
	}

	if guard.guardedRemedies == nil {
		guard.guardedRemedies = map[guardedRemedyKey]model.Remedy{}
	}
	guard.guardedRemedies[key] = remedy
	return remedy
}

// advise returns advice that consists only of the given texts. It adds no precautions, so use it
// only for manual steps that leave the brokers and the controller running.
func advise(texts ...string) (list []model.Advice) {
	for _, text := range texts {
		list = append(list, model.Advice{Remedy: byHand("%s", text).Remedy(Target{})})
	}
	return list
}

// pointTo returns the advice to run "kstate why" on another subject.
func pointTo(s model.Subject) []model.Advice {
	return []model.Advice{{Remedy: seeWhy(s).Remedy(Target{})}}
}

func seePartition(tp model.TopicPartition) []model.Advice {
	return pointTo(model.PartitionAsSubject(tp))
}

func seeTopic(name string) []model.Advice {
	return pointTo(model.Subject{Kind: model.TopicSubject, Topic: name})
}

func seeBroker(id int32) Plan { return seeWhy(model.Subject{Kind: model.BrokerSubject, Broker: id}) }

// Related returns findings that help explain e but concern a different subject. For example, if e
// explains a partition, the result may include a dead broker or a controller problem. If e explains
// a broker, it may include a partition on which the broker is lagging. The ofFrame argument holds
// additional findings from OfFrame.
func (c *Checker) Related(e *model.Explanation, ofFrame []model.Finding) (related []model.Finding) {
	for _, f := range Join(c.clusterFindings(), ofFrame) {
		underlies := func(cause model.Cause) bool {
			if isBlockerOfCause(&f, &cause) {
				return true
			}
			// Without a path, isCause compares only the kinds, so the text must match as well.
			return isCause(&f, &cause) && (f.Path != "" || f.Text == cause.Subject)
		}
		if !isAbout(&f, e.Subject) && slices.ContainsFunc(e.Causes, underlies) {
			related = append(related, f)
		}
	}

	// The explanation of a topic or a partition already has the findings about its partitions.
	if e.Subject.Topic == "" || e.Subject.Kind == model.ReplicaSubject {
		for i := range e.Causes {
			related = append(related, c.summarizedFindings(&e.Causes[i], e.Subject)...)
		}
	}
	return related
}

// summarizedFindings returns the partition findings that underlie a cause that summarizes several
// partitions. It checks only the first partition in the cause's evidence and omits findings about
// the given subject. It returns nil for other kinds of causes.
func (c *Checker) summarizedFindings(cause *model.Cause, subject model.Subject) []model.Finding {
	kinds := summarizedKinds[cause.What]
	i := slices.IndexFunc(cause.Evidence, func(e model.Evidence) bool {
		return model.ParsePath(e.Path).Kind == model.PartitionStateZnode
	})
	if i < 0 || kinds == nil {
		return nil
	}

	tp := model.ParsePath(cause.Evidence[i].Path).TopicPartition()
	findings := c.FindingsAbout(model.PartitionAsSubject(tp))
	return slices.DeleteFunc(findings, func(f model.Finding) bool { return !f.Is(kinds...) || isAbout(&f, subject) })
}

// summarizedKinds maps the keyword of a cause (Cause.What) to the kinds of partition findings that
// the cause summarizes when it explains another subject, such as a broker.
var summarizedKinds = map[string][]Kind{
	NotInISR:                    {UnderReplicated, ReassignmentInProgress},
	LeaderImbalance:             {LeaderNotPreferred},
	string(UnderReplicated):     {UnderReplicated},
	string(StateFromNewerEpoch): {StateFromNewerEpoch},
}

// isBlockerOfCause reports whether f is about something that the cause is waiting for, such as a
// broker that is down or has a failed log directory.
func isBlockerOfCause(f *model.Finding, cause *model.Cause) bool {
	if slices.Contains(cause.BlockedBy, rootName(f)) {
		return true
	}
	return f.Is(LogDirOffline) && slices.Contains(cause.BlockedBy, downBrokerRoot(*f.Broker))
}

// isCause reports whether the cause directly represents the finding f, rather than being a more
// specific reason for it.
func isCause(f *model.Finding, cause *model.Cause) bool {
	return cause.What == f.Kind && Explains(cause, f)
}

// ShowRemedies adds remedies to each cause in e. It takes them from the findings that underlie the
// cause, searching both e.Problems and related.
func ShowRemedies(e *model.Explanation, related []model.Finding) {
	var withAdvice []*model.Finding
	for _, list := range [][]model.Finding{e.Problems, related} {
		for i := range list {
			if list[i].Advice != nil {
				withAdvice = append(withAdvice, &list[i])
			}
		}
	}

	// Match the findings to the causes.
	underlying := make([][]*model.Finding, len(e.Causes))
	matched := map[*model.Finding]bool{}
	for i := range e.Causes {
		underlying[i] = findingsBehind(&e.Causes[i], withAdvice, e.Subject)
		for _, f := range underlying[i] {
			matched[f] = true
		}
	}

	// Give the subject's unmatched findings to the first cause, so that their remedies are shown too.
	for _, f := range withAdvice {
		if !matched[f] && len(e.Causes) > 0 && f.About() == e.Subject {
			underlying[0] = append(underlying[0], f)
		}
	}

	for i := range e.Causes {
		attachRemedies(&e.Causes[i], underlying[i], e.Subject)
	}
}

// findingsBehind returns the findings that underlie a cause in the explanation of subject.
func findingsBehind(cause *model.Cause, findings []*model.Finding, subject model.Subject) []*model.Finding {
	candidates := slices.DeleteFunc(slices.Clone(findings), func(f *model.Finding) bool {
		return isOfOtherPartition(f, cause)
	})
	hasOwnFinding := slices.ContainsFunc(candidates, func(f *model.Finding) bool { return isCause(f, cause) })

	var underlying []*model.Finding
	for _, f := range candidates {
		// A cause with no finding of its own stands in for the more general findings that it explains.
		standsIn := !hasOwnFinding && isAbout(f, subject) && Explains(cause, f)
		if standsIn || f.Is(summarizedKinds[cause.What]...) || isCause(f, cause) || isBlockerOfCause(f, cause) {
			underlying = append(underlying, f)
		}
	}
	return underlying
}

// isOfOtherPartition reports whether f is about a partition outside cause.Partitions. It returns
// false if cause.Partitions is nil.
func isOfOtherPartition(f *model.Finding, cause *model.Cause) bool {
	if cause.Partitions == nil || f.Partition == "" {
		return false
	}
	_, found := slices.BinarySearch(cause.Partitions, partitionOf(f).Partition)
	return !found
}

// attachRemedies adds the remedies for the given findings to the cause. A subject such as a topic can
// have findings for many partitions, so only the best few remedies for those findings are added.
func attachRemedies(cause *model.Cause, findings []*model.Finding, subject model.Subject) {
	var direct []model.Advice
	var partitionFindings []*model.Finding
	for _, f := range findings {
		if f.Partition == "" || f.About() == subject || subject.Kind == model.ReplicaSubject {
			direct = append(direct, f.Advice...)
		} else {
			partitionFindings = append(partitionFindings, f)
		}
	}
	forPartitions, _ := fewestRemedies(partitionFindings)

	// Merge them with the cause's own advice, which is in Resumes.
	merged := []model.Advice{}
	for _, a := range slices.Concat(direct, forPartitions, cause.Resumes) {
		isDuplicate := slices.ContainsFunc(merged, func(earlier model.Advice) bool { return earlier.ID() == a.ID() })
		if !isDuplicate {
			merged = append(merged, a)
		}
	}
	cause.Fix = SortAdvice(merged)
	cause.Resumes = merged

	// JSON output has only the text of a remedy that wasn't simulated. Its Else cases would be lost,
	// so they get entries of their own.
	for i := range merged {
		if merged[i].Tried {
			continue
		}
		for other := merged[i].Else; other != nil; other = other.Else {
			cause.Resumes = append(cause.Resumes, model.Advice{Remedy: *other})
		}
	}
}
