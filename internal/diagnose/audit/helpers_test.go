package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/util/shell"
)

// This file has the helpers that run kstate audit and kstate check --if-down on a snapshot. An audit has
// three stages, and a test runs as many as it needs:
//
//	runRules   finds the problems
//	runAudit   also simulates their remedies, which is slower
//	auditText  also prints them

// zkTarget addresses the cluster in the commands that remedies print.
var zkTarget = rules.Target{Flags: shell.Literals("--zookeeper", "zk"), ZooKeeper: "zk"}

// noLimit is the value of --limit that prints everything.
const noLimit = 0

func mustAudit(t testing.TB, snap *state.Snapshot) *Audit {
	t.Helper()
	a, err := Prepare(t.Context(), snap)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// runRules returns the findings for snap without remedies.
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

// checkAndAddRemedies completes an Audit, for a test that has to configure it first.
func checkAndAddRemedies(a *Audit) *Result {
	findings := a.Check()
	a.AddRemedies(findings)
	return &Result{Audit: a, Findings: findings}
}

// auditText returns what kstate audit --zookeeper zk prints for snap.
func auditText(t *testing.T, snap *state.Snapshot) string {
	t.Helper()
	result := runAudit(t, snap)
	result.Target.Flags = zkTarget.Flags
	return resultText(t, result, noLimit)
}

// resultText prints a result as kstate audit does with the given --limit.
func resultText(t testing.TB, result *Result, limit int) string {
	t.Helper()
	var text strings.Builder
	if err := rules.WriteFindings(&text, result.Cluster, result.Findings, limit, result.Target); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// commandText returns the output of a command, which is "audit" or something like "why topic t". It is
// run without --zookeeper, so the commands that it advises lack that flag too.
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
