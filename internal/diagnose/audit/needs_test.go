package audit

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// This file checks that kstate never claims more because a znode is unreadable. Each rule declares
// the facts that it needs (rules.Rule.Needs), and is skipped if they are missing. The test takes
// clusters with every kind of finding, denies access to one znode at a time, and compares the
// diagnosis with the one for the fully readable cluster.

func TestUnreadableZnodeCausesNoFalseClaims(t *testing.T) {
	const maxZnodes = 120
	for name, snap := range sampleOf(brokenClusters(t)) {
		if snap.Znodes.Len() > maxZnodes || snap.Config.Pasted() || snap.OtherChroots() != nil {
			continue
		}
		askAbout := allSubjects(state.ClusterOf(snap))
		full := diagnose(t, snap, askAbout)

		for znode := range snap.All {
			if znode.Path == "/" || znode.Err != "" {
				continue
			}
			c := &cluster{snap.Fork()}
			withNoAuth(znode.Path)(c)
			partial := diagnose(t, c.Snapshot, askAbout)

			claims := slices.Concat(
				falseVerdicts(full, partial, znode.Path),
				falseFindings(full, partial, znode.Path),
				falseExplanations(full, partial, znode.Path))
			for _, claim := range claims {
				t.Errorf("%s without access to %s: %s", name, znode.Path, claim)
			}
		}
	}
}

// A diagnosis holds what check, audit and why report about a cluster, without remedies.
type diagnosis struct {
	healthy      state.Verdict
	findings     map[string]model.Finding // by kind and subject
	explanations map[model.Subject]*model.Explanation
}

func diagnose(t *testing.T, snap *state.Snapshot, askAbout []model.Subject) diagnosis {
	t.Helper()
	result := runRules(t, snap)
	d := diagnosis{
		healthy:      result.Verdict(model.SeverityWarning, nil).Healthy,
		findings:     map[string]model.Finding{},
		explanations: map[model.Subject]*model.Explanation{},
	}
	for _, finding := range result.Findings {
		d.findings[finding.Kind+" of "+finding.About().Name()] = finding
	}
	for _, subject := range askAbout {
		if explanation, err := result.checker.Explain(subject); err == nil {
			d.explanations[subject] = explanation
		}
	}
	return d
}

// falseVerdicts checks the overall verdict. A broken cluster must not become healthy, and a healthy
// one must stay so if no rule needs the hidden znode.
func falseVerdicts(full, partial diagnosis, hidden string) []string {
	if full.healthy == state.No && partial.healthy == state.Yes && !isAssumed(hidden) {
		return []string{"the cluster is called healthy"}
	}
	isNeeded := state.FactsAt(hidden)&state.AllFacts != 0
	if full.healthy == state.Yes && partial.healthy != state.Yes && !isNeeded {
		return []string{"the cluster is no longer called healthy"}
	}
	return nil
}

// falseFindings describes the findings that appear only because a znode is hidden.
func falseFindings(full, partial diagnosis, hidden string) []string {
	var claims []string
	for key, finding := range partial.findings {
		if _, isReal := full.findings[key]; !isReal && !mayAppear(rules.Kind(finding.Kind), hidden) {
			claims = append(claims, fmt.Sprintf("new finding %s: %s", key, finding.Text))
		}
	}
	return claims
}

// falseExplanations describes the explanations that vanish, call a broken subject fine, or give a new
// cause.
func falseExplanations(full, partial diagnosis, hidden string) []string {
	var claims []string
	for subject, want := range full.explanations {
		got := partial.explanations[subject]
		if got == nil {
			claims = append(claims, fmt.Sprintf("why %s %s fails", subject.Kind, subject.Name()))
			continue
		}

		missesProblem := want.Found && !got.Found && !got.Undecided
		if missesProblem && !isAssumed(hidden) && !admitsGapInOtherTopic(got, subject, hidden) {
			claims = append(claims, fmt.Sprintf("why %s %s finds no problem: %s", subject.Kind, subject.Name(), got.Answer))
		}

		for _, cause := range got.Causes {
			kind := rules.Kind(cause.What)
			if !mentionsKind(want, kind) && !mayAppear(kind, hidden) {
				claims = append(claims, fmt.Sprintf("why %s %s has the new cause %s: %s",
					subject.Kind, subject.Name(), kind, cause.Subject))
			}
		}
	}
	return claims
}

func mentionsKind(explanation *model.Explanation, kind rules.Kind) bool {
	hasKind := func(cause model.Cause) bool { return rules.Kind(cause.What) == kind }
	return slices.ContainsFunc(explanation.Causes, hasKind) || rules.First(explanation.Problems, kind) != nil
}

// admitsGapInOtherTopic reports whether the hidden znode belongs to another topic than the subject,
// and the explanation lists it as unknown.
func admitsGapInOtherTopic(explanation *model.Explanation, subject model.Subject, hidden string) bool {
	hiddenTopic := model.ParsePath(hidden).Topic
	isOtherTopic := hiddenTopic != "" && subject.Topic != "" && hiddenTopic != subject.Topic
	return isOtherTopic && strings.Contains(fmt.Sprint(explanation.NotKnown), hidden)
}

// isAssumed reports whether kstate replaces the hidden znode with a stated assumption. It does so for
// broker configs, which are unreadable on every secured cluster.
func isAssumed(hidden string) bool { return state.FactsAt(hidden) == state.BrokerSettings }

// mayAppear reports whether hiding the znode may legitimately add a finding or cause of this kind.
func mayAppear(kind rules.Kind, hidden string) bool {
	facts := state.FactsAt(hidden)
	switch {
	case kind == rules.NoPermission:
		return true
	case kind == rules.UnderReplicated && facts == state.Registrations:
		return true // still true, but it can no longer be attributed to a dead broker
	case facts&state.Deletions != 0:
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
