package audit

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file checks that kstate never claims more because a znode is unreadable. Each rule declares
// the facts that it needs (rules.Rule.Needs), and is skipped if they are missing. The test takes
// clusters with every kind of finding, denies access to one znode at a time, and compares the
// diagnosis with the one for the fully readable cluster.

func TestUnreadableZnodeCausesNoFalseClaims(t *testing.T) {
	for name, snap := range sampleOf(brokenClusters(t)) {
		if !isSmallDirectRead(snap) {
			continue
		}
		subjects := allSubjects(state.ClusterOf(snap))
		full := diagnose(t, snap, subjects)

		for _, path := range readablePaths(snap) {
			c := &cluster{snap.Fork()}
			withNoAuth(path)(c)
			partial := diagnose(t, c.Snapshot, subjects)

			hidden := hiddenZnode{cluster: name, path: path}
			checkVerdictWithout(t, hidden, full, partial)
			checkFindingsWithout(t, hidden, full, partial)
			checkExplanationsWithout(t, hidden, full, partial)
		}
	}
}

// isSmallDirectRead reports whether a snapshot has few znodes, is not a paste, and names no other chroots.
func isSmallDirectRead(snap *state.Snapshot) bool {
	const maxZnodes = 120
	return snap.Znodes.Len() <= maxZnodes && !snap.Config.Pasted() && snap.OtherChroots() == nil
}

func readablePaths(snap *state.Snapshot) []string {
	var paths []string
	for node := range snap.All {
		if node.Path != "/" && node.Err == "" {
			paths = append(paths, node.Path)
		}
	}
	return paths
}

// A diagnosis holds what check, audit and why report about a cluster, without remedies.
type diagnosis struct {
	healthy      state.Verdict
	findings     map[string]finding.Finding // by kind and subject
	explanations map[model.Subject]*finding.Explanation
}

func diagnose(t *testing.T, snap *state.Snapshot, subjects []model.Subject) diagnosis {
	t.Helper()
	result := runRules(t, snap)
	d := diagnosis{
		healthy:      result.Verdict(finding.SeverityWarning, nil).Healthy,
		findings:     map[string]finding.Finding{},
		explanations: map[model.Subject]*finding.Explanation{},
	}
	for _, f := range result.Findings {
		d.findings[string(f.Kind)+" of "+f.About().Name()] = f
	}
	for _, subject := range subjects {
		if explanation, err := result.checker.Explain(subject); err == nil {
			d.explanations[subject] = explanation
		}
	}
	return d
}

// A broken cluster must not become healthy, and a healthy one must stay so if no rule needs the znode.
func checkVerdictWithout(t *testing.T, hidden hiddenZnode, full, partial diagnosis) {
	switch full.healthy {
	case state.No:
		if partial.healthy == state.Yes && !hidden.isReplacedByAssumption() {
			t.Errorf("%v: the cluster is called healthy", hidden)
		}
	case state.Yes:
		if partial.healthy != state.Yes && !hidden.isNeededByRules() {
			t.Errorf("%v: the cluster is no longer called healthy", hidden)
		}
	}
}

// No finding may appear only because the znode is hidden.
func checkFindingsWithout(t *testing.T, hidden hiddenZnode, full, partial diagnosis) {
	for key, f := range partial.findings {
		_, isReal := full.findings[key]
		if !isReal && !hidden.mayReveal(f.Kind) {
			t.Errorf("%v: new finding %s: %s", hidden, key, f.Text)
		}
	}
}

// kstate why must still answer, must not call a broken subject fine, and must not give a new cause.
func checkExplanationsWithout(t *testing.T, hidden hiddenZnode, full, partial diagnosis) {
	for subject, want := range full.explanations {
		got, answered := partial.explanations[subject]
		if !answered {
			t.Errorf("%v: why %s %s fails", hidden, subject.Kind, subject.Name())
			continue
		}

		callsItFine := !got.Found && !got.Undecided
		if want.Found && callsItFine && !hidden.excusesMissedProblem(subject, got) {
			t.Errorf("%v: why %s %s finds no problem: %s", hidden, subject.Kind, subject.Name(), got.Answer)
		}

		for _, cause := range got.Causes {
			kind := rules.Kind(cause.Kind)
			if !mentionsKind(want, kind) && !hidden.mayReveal(kind) {
				t.Errorf("%v: why %s %s has the new cause %s: %s", hidden, subject.Kind, subject.Name(), kind, cause.Text)
			}
		}
	}
}

func mentionsKind(explanation *finding.Explanation, kind rules.Kind) bool {
	hasKind := func(cause finding.Cause) bool { return rules.Kind(cause.Kind) == kind }
	return slices.ContainsFunc(explanation.Causes, hasKind) || rules.First(explanation.Problems, kind) != nil
}

// A hiddenZnode is the znode that kstate can't read. Its methods say what may change for that reason.
type hiddenZnode struct{ cluster, path string }

func (h hiddenZnode) String() string { return h.cluster + " without access to " + h.path }

func (h hiddenZnode) holdsAnyOf(facts state.Facts) bool { return state.FactsAt(h.path)&facts != 0 }

func (h hiddenZnode) isNeededByRules() bool { return h.holdsAnyOf(state.AllFacts) }

// Broker configs are unreadable on every secured cluster, so kstate states an assumption instead.
func (h hiddenZnode) isReplacedByAssumption() bool {
	return state.FactsAt(h.path) == state.BrokerSettings
}

// kstate why may miss a problem because of an assumption, or because of a znode in another topic that it
// lists as unknown.
func (h hiddenZnode) excusesMissedProblem(subject model.Subject, explanation *finding.Explanation) bool {
	topic := znode.ParsePath(h.path).Topic
	isInOtherTopic := topic != "" && subject.Topic != "" && topic != subject.Topic
	isListedAsUnknown := strings.Contains(fmt.Sprint(explanation.NotKnown), h.path)
	return h.isReplacedByAssumption() || (isInOtherTopic && isListedAsUnknown)
}

// mayReveal reports whether hiding the znode may add a finding or cause of this kind that is true.
func (h hiddenZnode) mayReveal(kind rules.Kind) bool {
	switch {
	case kind == rules.NoPermission:
		return true
	case kind == rules.UnderReplicated && state.FactsAt(h.path) == state.Registrations:
		return true // it can no longer be attributed to a dead broker
	case h.holdsAnyOf(state.Deletions):
		return slices.Contains(suppressedByDeletion, kind)
	}
	return false
}

// suppressedByDeletion lists the problems that kstate leaves out if it knows that their topic is
// being deleted. They are true nonetheless.
var suppressedByDeletion = []rules.Kind{
	rules.OfflinePartition,
	rules.PartitionNotInitialized,
	rules.UnderReplicated,
	rules.UnderMinISR,
	rules.LeaderNotPreferred,
	rules.BrokerInNoISR,
	rules.NoFollowerInSync,
	rules.CoordinatorUnavailable,
	rules.InternalTopicSingleReplica,
}
