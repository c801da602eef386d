package rules

import (
	"slices"

	"kstate/model"
)

// Remedies belong to findings. A cause in the answer of kstate why shows those of the findings behind it, and has
// advice of its own only for what no finding is about. That is never tried, and never called a fix.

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
		if p.Kind() == MoveController && adv.guard.facts.Hold.Paused { // it is not stuck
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
	key := guardedRemedyKey{p.Key(), adv.to}
	if r, known := guard.guardedRemedies[key]; known {
		return r
	}
	p = guard.WithFirstAid(guard.WithPrecautions(p))
	if p.loses != nil && p.harm < model.LosesRecords {
		p = then(Plan{}.costing(model.LosesRecords, "records from "+NamePartitions(p.loses)+" may be lost"), p)
	}
	r := p.Remedy(key.to)
	r.AllLosses = partitionNames(p.loses)
	if p.Else != nil {
		r.Else = new(adv.guarded(*p.Else))
	}
	if guard.guardedRemedies == nil {
		guard.guardedRemedies = map[guardedRemedyKey]model.Remedy{}
	}
	guard.guardedRemedies[key] = r
	return r
}

// advise returns advice that consists only of the given texts. It adds no precautions, so use it
// only for manual steps that leave the brokers and the controller running.
func advise(texts ...string) (list []model.Advice) {
	for _, text := range texts {
		list = append(list, model.Advice{Remedy: byHand("%s", text).Remedy(Target{})})
	}
	return list
}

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
// a broker, it may include a partition on which the broker is lagging.
func (c *Checker) Related(e *model.Explanation, ofFrame []model.Finding) (list []model.Finding) {
	for _, f := range Join(c.clusterFindings(), ofFrame) {
		behind := func(x model.Cause) bool {
			return isBlockerOfCause(&f, &x) || isCause(&f, &x) && (f.Path != "" || f.Text == x.Subject)
		}
		if !isAbout(&f, e.Subject) && slices.ContainsFunc(e.Causes, behind) {
			list = append(list, f)
		}
	}
	for i := range e.Causes {
		if x := &e.Causes[i]; e.Subject.Topic == "" || e.Subject.Kind == model.ReplicaSubject {
			list = append(list, c.summarizedFindings(x, e.Subject)...)
		}
	}
	return list
}

// summarizedFindings returns the partition findings that underlie x, a cause that summarizes several
// partitions. It checks only the first partition in x's evidence and omits findings about the given
// subject. It returns nil for other kinds of causes.
func (c *Checker) summarizedFindings(x *model.Cause, subject model.Subject) []model.Finding {
	i := slices.IndexFunc(x.Evidence, func(e model.Evidence) bool { return model.ParsePath(e.Path).Kind == model.PartitionStateZnode })
	if i < 0 || summarizedKinds[x.What] == nil {
		return nil
	}
	list := c.FindingsAbout(model.PartitionAsSubject(model.ParsePath(x.Evidence[i].Path).TopicPartition()))
	return slices.DeleteFunc(list, func(f model.Finding) bool { return !f.Is(summarizedKinds[x.What]...) || isAbout(&f, subject) })
}

// summarizedKinds has the kinds of findings about partitions for which a cause of another subject stands.
var summarizedKinds = map[string][]Kind{
	NotInISR:                    {UnderReplicated, ReassignmentInProgress},
	LeaderImbalance:             {LeaderNotPreferred},
	string(UnderReplicated):     {UnderReplicated},
	string(StateFromNewerEpoch): {StateFromNewerEpoch},
}

func isBlockerOfCause(f *model.Finding, x *model.Cause) bool {
	return slices.Contains(x.BlockedBy, rootName(f)) || f.Is(LogDirOffline) && slices.Contains(x.BlockedBy, because(*f.Broker))
}

// isCause reports whether x directly represents the finding f, rather than being a more specific cause of it.
func isCause(f *model.Finding, x *model.Cause) bool { return x.What == f.Kind && Explains(x, f) }

// ShowRemedies adds remedies to each cause in e. It takes them from the findings that underlie the
// cause, searching both e.Problems and the given findings.
func ShowRemedies(e *model.Explanation, related []model.Finding) {
	var findings []*model.Finding
	for _, list := range [][]model.Finding{e.Problems, related} {
		for i := range list {
			if list[i].Advice != nil {
				findings = append(findings, &list[i])
			}
		}
	}
	behind := make([][]*model.Finding, len(e.Causes))
	shown := map[*model.Finding]bool{}
	for i := range e.Causes {
		behind[i] = findingsBehind(&e.Causes[i], findings, e.Subject)
		for _, f := range behind[i] {
			shown[f] = true
		}
	}
	for _, f := range findings {
		if !shown[f] && len(behind) > 0 && f.About() == e.Subject {
			behind[0] = append(behind[0], f)
		}
	}
	for i := range e.Causes {
		attachRemedies(&e.Causes[i], behind[i], e.Subject)
	}
}

func findingsBehind(x *model.Cause, findings []*model.Finding, subject model.Subject) []*model.Finding {
	findings = slices.DeleteFunc(slices.Clone(findings), func(f *model.Finding) bool { return isOfOtherPartition(f, x) })
	itself := slices.ContainsFunc(findings, func(f *model.Finding) bool { return isCause(f, x) })
	return slices.DeleteFunc(findings, func(f *model.Finding) bool {
		standsFor := !itself && isAbout(f, subject) && Explains(x, f)
		return !standsFor && !f.Is(summarizedKinds[x.What]...) && !isCause(f, x) && !isBlockerOfCause(f, x)
	})
}

// isOfOtherPartition reports whether f is about a partition outside x.Partitions. It returns false
// if x.Partitions is nil.
func isOfOtherPartition(f *model.Finding, x *model.Cause) bool {
	if x.Partitions == nil || f.Partition == "" {
		return false
	}
	_, among := slices.BinarySearch(x.Partitions, partitionOf(f).Partition)
	return !among
}

// attachRemedies adds the remedies for the given findings to x. A subject such as a topic can have
// findings for many partitions, so only the best few remedies for those findings are added.
func attachRemedies(x *model.Cause, behind []*model.Finding, subject model.Subject) {
	var own []model.Advice
	var ofPartitions []*model.Finding
	for _, f := range behind {
		if f.Partition == "" || f.About() == subject || subject.Kind == model.ReplicaSubject {
			own = append(own, f.Advice...)
		} else {
			ofPartitions = append(ofPartitions, f)
		}
	}
	best, _ := fewestRemedies(ofPartitions)
	list := []model.Advice{}
	for _, a := range slices.Concat(own, best, x.Resumes) {
		if !slices.ContainsFunc(list, func(earlier model.Advice) bool {
			return earlier.ID() == a.ID()
		}) {
			list = append(list, a)
		}
	}
	x.Fix = SortAdvice(list)
	x.Resumes = list
	for i := range list { // JSON has only the words of what was not tried, so its other cases need entries of their own
		for other := list[i].Else; other != nil && !list[i].Tried; other = other.Else {
			x.Resumes = append(x.Resumes, model.Advice{Remedy: *other})
		}
	}
}
