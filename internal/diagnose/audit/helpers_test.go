package audit

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// This file has the helpers that run kstate's commands on a snapshot. want_helpers_test.go has the
// checks for their results.

// zkTarget addresses the cluster in the commands that remedies print.
var zkTarget = rules.Target{Flags: " --zookeeper zk", ZooKeeper: "zk"}

// noLimit is the value of --limit that prints everything.
const noLimit = 0

func mustAudit(t testing.TB, snap *state.Snapshot) *Audit {
	t.Helper()
	a, err := New(snap)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// runRules returns the findings for snap without remedies, which are expensive to simulate.
func runRules(t *testing.T, snap *state.Snapshot) *Result {
	t.Helper()
	a := mustAudit(t, snap)
	return &Result{Audit: a, Findings: a.Check()}
}

// runAudit returns the findings for snap with their remedies.
func runAudit(t *testing.T, snap *state.Snapshot) *Result {
	t.Helper()
	return checkAndAddRemedies(mustAudit(t, snap))
}

// checkAndAddRemedies is like runAudit but for an Audit that the test has configured.
func checkAndAddRemedies(a *Audit) *Result {
	findings := a.Check()
	a.AddRemedies(findings)
	return &Result{Audit: a, Findings: findings}
}

// remediesFor returns the remedies that kstate audit prints for snap, in order.
func remediesFor(t *testing.T, snap *state.Snapshot) []model.Remedy {
	t.Helper()
	return rules.Advice(runAudit(t, snap).Findings)
}

// firstRemedy returns the first remedy that kstate audit prints for snap.
func firstRemedy(t *testing.T, snap *state.Snapshot) *model.Remedy {
	t.Helper()
	remedies := remediesFor(t, snap)
	if len(remedies) == 0 {
		t.Fatalf("got no remedy, want at least one in:\n%s", auditText(t, snap))
	}
	return &remedies[0]
}

// branchesOf returns a remedy and its chain of alternatives, such as "If broker 3 has lost its disk".
func branchesOf(first *model.Remedy) []*model.Remedy {
	var branches []*model.Remedy
	for branch := first; branch != nil; branch = branch.Else {
		branches = append(branches, branch)
	}
	return branches
}

// actionsOf summarizes the steps of a remedy, as in "save-logs [3]; start [3]; kstate controller move".
// The numbers are broker IDs. It leaves out the steps that only inspect something.
func actionsOf(r *model.Remedy) string {
	var steps []string
	for _, step := range r.Order {
		if step.Kind == model.ActionLook {
			continue
		}
		if step.Command != "" {
			steps = append(steps, step.Command)
		} else if step.Operands != nil {
			steps = append(steps, fmt.Sprintf("%s %v", step.Kind, step.Brokers))
		}
	}
	return strings.Join(steps, "; ")
}

// auditText returns what kstate audit --zookeeper zk prints for snap.
func auditText(t *testing.T, snap *state.Snapshot) string {
	t.Helper()
	return formatFindings(t, runAudit(t, snap), noLimit, rules.Target{Flags: zkTarget.Flags})
}

// resultText prints a result as kstate audit does with the given --limit.
func resultText(t testing.TB, result *Result, limit int) string {
	t.Helper()
	return formatFindings(t, result, limit, result.Target)
}

func formatFindings(t testing.TB, result *Result, limit int, target rules.Target) string {
	t.Helper()
	var text strings.Builder
	if err := rules.WriteFindings(&text, result.Cluster, result.Findings, limit, target); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// parseSubject parses the arguments of kstate why, such as "topic t", "replica t-0@3" or "controller".
func parseSubject(t *testing.T, args string) model.Subject {
	t.Helper()
	kinds := map[string]model.SubjectKind{
		"topic":      model.TopicSubject,
		"partition":  model.PartitionSubject,
		"replica":    model.ReplicaSubject,
		"broker":     model.BrokerSubject,
		"leadership": model.LeadershipSubject,
		"controller": model.ControllerSubject,
	}
	kind, name, _ := strings.Cut(args, " ")
	subject, err := model.ParseSubject(kinds[kind], name)
	if err != nil {
		t.Fatal(err)
	}
	return subject
}

// mustExplain runs kstate why with arguments such as "topic t".
func mustExplain(t *testing.T, a *Audit, args string) *model.Explanation {
	t.Helper()
	explanation, err := a.Explain(parseSubject(t, args))
	if err != nil {
		t.Fatalf("why %s: %v", args, err)
	}
	return explanation
}

// runWhy is like mustExplain but takes a snapshot.
func runWhy(t *testing.T, snap *state.Snapshot, args string) *model.Explanation {
	t.Helper()
	return mustExplain(t, mustAudit(t, snap), args)
}

// whyText returns what kstate why prints for snap, with arguments such as "topic t".
func whyText(t *testing.T, snap *state.Snapshot, args string) string {
	t.Helper()
	return explanationText(t, runWhy(t, snap, args))
}

func explanationText(t *testing.T, explanation *model.Explanation) string {
	t.Helper()
	var text strings.Builder
	if err := rules.WriteText(&text, explanation, noLimit); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// commandText returns the output of a command, which is "audit" or something like "why topic t".
func commandText(t *testing.T, snap *state.Snapshot, command string) string {
	t.Helper()
	if command == "audit" {
		return resultText(t, runAudit(t, snap), noLimit)
	}
	return whyText(t, snap, strings.TrimPrefix(command, "why "))
}

// stopVerdict runs kstate check --if-down for the brokers, and returns the result as formatVerdict does.
func stopVerdict(t *testing.T, result *Result, brokers ...int32) string {
	return formatVerdict(result.IfDown(t.Context(), brokers...))
}

// formatVerdict returns "safe: ", "unsafe: " or "unknown: ", followed by the reason.
func formatVerdict(outage *Outage, err error) string {
	switch {
	case err != nil:
		return "unknown: " + err.Error()
	case outage.Safe:
		return "safe: " + outage.Reason
	}
	return "unsafe: " + outage.Reason
}

// firstPlan returns the first plan that the rules propose for a kind of finding, which change must
// cause in healthyCluster.
func firstPlan(t *testing.T, kind rules.Kind, change func(*cluster)) rules.Plan {
	t.Helper()
	result := runRules(t, clusterWith(change).Snapshot)
	finding := mustFind(t, result.Findings, kind)
	return result.checker.Proposals([]*model.Finding{finding})[0].Plan
}

// planToStartBroker3 returns a plan of the given kind, made for a cluster where it is harmless.
func planToStartBroker3(t *testing.T, kind model.RemedyKind) rules.Plan {
	t.Helper()
	result := runRules(t, clusterWith(withBroker3Down, withDeletionOf("t")).Snapshot)
	finding := mustFind(t, result.Findings, rules.DeletionBlocked)
	for _, proposal := range result.checker.Proposals([]*model.Finding{finding}) {
		if proposal.Kind() == kind {
			return proposal.Plan
		}
	}
	t.Fatalf("got no plan to %s", kind)
	return rules.Plan{}
}

// resultAfter runs the rules on healthyCluster after a change. Unless the change says otherwise,
// min.insync.replicas is 1 and unclean leader election is disabled.
func resultAfter(t *testing.T, change func(*cluster)) *Result {
	t.Helper()
	return runRules(t, clusterWith(withStaticMinISR(1), change).Snapshot)
}
