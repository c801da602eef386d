// Package audit checks a cluster snapshot for problems and recommends remedies. Package rules
// detects the problems and proposes remedies, and package whatif simulates them on a copy of the
// cluster. Based on the results, this package decides which remedies to show, which precautions
// they need and what harm they can do.
//
// A finding is one problem. A plan (rules.Plan) is what a rule proposes for it, and a remedy
// (finding.Remedy) is what the operator reads.
//
// The entry points are:
//   - Audit.Check and Audit.AddRemedies, for kstate audit.
//   - Audit.Explain, for kstate why. It shows the same remedies as an audit.
//   - Result.IfDown, for kstate check --if-down.
//   - Monitor, which keeps the dashboard's findings up to date as the cluster changes.
//
// None of these types is safe for concurrent use.
package audit
