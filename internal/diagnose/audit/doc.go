// Package audit takes a snapshot of a cluster, and says what is wrong with it and what helps. Package
// rules finds and proposes, package whatif carries out, and the judge here decides whether a remedy is shown,
// in which order its steps come, and what it costs.
//
//   - Audit.Check and AddRemedies: kstate audit.
//   - Audit.Explain: kstate why. It shows the remedies of the same findings.
//   - Result.IfDown: kstate check --if-down.
//   - Monitor: the findings of the screen, kept up to date while the cluster changes.
//
// Use each of them from one goroutine at a time.
package audit
