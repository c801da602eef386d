package audit

import (
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// This file collects all of kstate's advice for a cluster, for whole_cluster_test.go to apply to a
// simulation. That takes the changes in Remedy.Steps. They are already set in remedies that kstate has
// simulated itself (Remedy.Simulated). For the rest, changesFromSteps derives them from the printed text.

// tinySimulation limits kstate's own simulations to one partition, so that they miss most of the cluster.
const tinySimulation = 1

// collectAdvice returns the advice of kstate audit, kstate why and the dashboard, and the advice that
// kstate gives if it sees only the cluster's pasted kafka-topics output.
func collectAdvice(t *testing.T, snap *state.Snapshot, random *rand.Rand) []finding.Remedy {
	a := mustAudit(t, snap)
	a.maxPartitions = tinySimulation
	result := checkAndAddRemedies(a)

	unsimulated := collectUnsimulatedAdvice(t, snap, result)
	simulated := collectSimulatedAdvice(snap, result, random)
	return distinctWithSteps(slices.Concat(unsimulated, simulated))
}

// collectUnsimulatedAdvice also fills in the Steps. result is the audit of snap.
func collectUnsimulatedAdvice(t *testing.T, snap *state.Snapshot, result *Result) []finding.Remedy {
	all := unsimulatedAdviceOfAuditAndWhy(result)
	if pasted := pasteOf(snap); pasted != nil {
		all = append(all, unsimulatedAdviceOfAuditAndWhy(runAudit(t, pasted))...)
	}

	for i := range all {
		all[i].Steps = changesFromSteps(&all[i], result.Cluster)
	}
	return all
}

// collectSimulatedAdvice asks kstate why about only one random finding, because simulations are expensive.
func collectSimulatedAdvice(snap *state.Snapshot, result *Result, random *rand.Rand) []finding.Remedy {
	f := randomElement(random, result.Findings)

	fromAudit := adviceFor(result.Findings)
	fromWhy := adviceOfWhy(result.Audit, f.About())
	fromDashboard := adviceOfDashboard(snap)
	return filter(slices.Concat(fromAudit, fromWhy, fromDashboard), wasSimulated)
}

func wasSimulated(advice finding.Remedy) bool { return advice.Simulated }

func adviceFor(findings []finding.Finding) []finding.Remedy {
	var all []finding.Remedy
	for _, f := range findings {
		all = append(all, f.Remedies...)
	}
	return all
}

func adviceOfWhy(a *Audit, subject model.Subject) []finding.Remedy {
	explanation, err := a.Explain(subject)
	if err != nil {
		return nil
	}
	return adviceFor(explanation.Problems)
}

func adviceOfDashboard(snap *state.Snapshot) []finding.Remedy {
	var m Monitor
	m.Check(snap, &frame.Frame{})
	m.audit.maxPartitions = tinySimulation

	// The result of Try lacks Remedy.Steps, so the advice has to come from the monitor's own findings. Try
	// fills those in but then clears the field, so they must be taken first.
	findings := m.znodeFindings
	m.Try()
	return adviceFor(findings)
}

// unsimulatedAdviceOfAuditAndWhy covers all findings, and all subjects that kstate why can be asked about.
func unsimulatedAdviceOfAuditAndWhy(result *Result) []finding.Remedy {
	all := adviceFor(result.Findings)
	for _, subject := range allSubjects(result.Cluster) {
		explanation, err := explainWithoutSimulating(result.Audit, subject)
		if err != nil {
			continue // some snapshots name replicas that don't exist
		}
		all = append(all, remediesIn(explanation)...)
	}
	return slices.DeleteFunc(all, wasSimulated)
}

// explainWithoutSimulating is the part of Audit.Explain that comes before the simulations.
func explainWithoutSimulating(a *Audit, subject model.Subject) (*finding.Explanation, error) {
	var noDashboardFindings []finding.Finding
	return a.checker.ExplainWith(subject, a.checker, noDashboardFindings, a.Target)
}

// distinctWithSteps drops the advice that has nothing to apply, or that reads like an earlier one.
func distinctWithSteps(all []finding.Remedy) []finding.Remedy {
	var kept []finding.Remedy
	seen := map[string]bool{}
	for _, advice := range all {
		text := advice.Do + advice.SideEffects.String() // the instruction and its warning
		if advice.Steps != nil && !seen[text] {
			seen[text] = true
			kept = append(kept, advice)
		}
	}
	return kept
}
