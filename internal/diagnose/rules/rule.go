package rules

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A Kind identifies a type of finding, such as "broker-down".
type Kind = model.FindingKind

// KindOf returns f's kind.
func KindOf(f *model.Finding) Kind { return Kind(f.Kind) }

// A Rule defines how to detect, explain and fix one kind of finding. Every rule needs a Kind, a Severity, a
// description in Means and at least one check, unless another package reports its findings.
type Rule struct {
	Kind     Kind
	Severity model.Severity // unless the check changes it
	Means    string         // for docs/findings.md
	Many     string         // for "5 ...", if there are too many for a line each; empty if there can't be many
	// ManyIfWorse replaces Many for findings that are worse than the rule's Severity; it may be empty.
	ManyIfWorse string
	Label       string // names the list of its partitions on the screen, if Many is too long for that
	ByPath      bool   // that line lists the paths, not the topics or partitions
	// Needs are the facts without which a finding might be false; state.AllFacts if none are named. A finding about a
	// topic needs them only of that topic, any other of all topics.
	Needs state.Facts

	// The checks. Cluster runs once, Topic for each topic whose partitions can be read, and Partition
	// for each of these. A Topic or Partition check must not depend on other topics: the screen
	// runs it again only when its topic has changed, or something outside all topics.
	Cluster   func(r *finder)
	Topic     func(r *finder, t *model.Topic)
	Partition func(r *finder, tp model.TopicPartition, p *model.Partition)
	Frame     func(r *finder, f *model.Frame) // for what only a running kstate sees
	Logged    func(r *finder, f *model.Frame) // for a past that is known only from Kafka's logs

	// Root names a finding that others follow from, as their field Because does.
	Root func(f *model.Finding) string
	// Since lists the znodes that alone make up a finding. It is there since the last of them was written.
	Since func(c *knownCluster, f *model.Finding) (paths []string)

	// Task is the step of the controller that would end a finding, or the zero value; state.Backlog judges it. While
	// that is in progress, the finding is a note with the text inProgress. That is empty for what clients meet now,
	// which is reported at any age.
	Task func(c *knownCluster, f *model.Finding) (id state.TaskID, inProgress string)
	// ManyInProgress is Many for such notes. Kinds with the same words are counted together.
	ManyInProgress string
	// MayBeTorn tells that a finding may come only from znodes that kept changing, and so were read at different
	// times. It is then left out.
	MayBeTorn func(c *knownCluster, f *model.Finding) bool

	// Advice is a last remedy that has only words, and needs a person.
	Advice string
	// Explain improves the cause that kstate why shows for a finding. It gets one with the finding's
	// text, and its znode as evidence. Without a Subject, the cause is left out.
	Explain func(e *explainer, f *model.Finding, x *model.Cause)
	// Behind recognises a more exact cause in the answer of kstate why, which then stands for the finding.
	Behind func(x *model.Cause) bool

	// Remedies may help. Each that a copy can try is shown only if the Goal is reached there. Without a goal,
	// the finding has to be gone; mind that it also goes if its topic is deleted.
	Remedies []Proposer
	Goal     func(after *knownCluster, f *model.Finding) bool
	// FrameRemedies are for the findings of the check Frame. No copy can try them.
	FrameRemedies func(adv *adviser, frame *model.Frame, f *model.Finding) []Plan
	// BeyondCopies tells that a copy lacks what the finding is about. Its field Fix then has all its remedies, as
	// not tested.
	BeyondCopies bool
}

func (r *Rule) needs() state.Facts { return cmp.Or(r.Needs, state.AllFacts) }

var (
	all    []Rule
	byKind = map[Kind]*Rule{}
)

// init builds the rule table. It can't be initialized in its declaration, because the rules refer
// to functions that read it.
func init() {
	all = slices.Concat(probeRules, bounceRules, controllerRules, migrationRules, brokerRules, pasteRules, addressRules, protocolRules, contactRules, lifecycleRules, diskRules, vendorRules,
		topicRules, recreatedTopicRules, partitionRules, stalledFollowerRules, servingRules, recordRules, rackRules, leadershipRules, internalRules, deletionRules, deletionACLRules, requestRules, settingRules, accessRules, ensembleRules, unstableRules, screenRules)
	for i := range all {
		byKind[all[i].Kind] = &all[i]
	}
}

// All returns all rules, in the order in which they run and their findings are shown.
func All() []Rule { return slices.Clone(all) }

// Of returns the rule for f's kind.
func Of(f *model.Finding) *Rule { return byKind[KindOf(f)] }

// First returns the first finding in list that has one of the given kinds, or nil.
func First(list []model.Finding, kinds ...Kind) *model.Finding {
	for i := range list {
		if slices.Contains(kinds, KindOf(&list[i])) {
			return &list[i]
		}
	}
	return nil
}

// Kinds returns the sorted names of all kinds of findings.
func Kinds() (names []string) {
	for _, kind := range sorted(byKind) {
		names = append(names, string(kind))
	}
	return names
}
