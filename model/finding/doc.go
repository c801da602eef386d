// Package finding defines the results of a diagnosis. A type belongs here if it says what is wrong
// with a cluster, why, or what to do about it. The rules that produce these results are in
// internal/diagnose.
//
// A [Finding] describes a problem, and a [Remedy] describes a way to fix it as a list of [Action]s.
// An [Explanation] gives the causes and evidence for the state of one subject, such as a partition.
// [Attention] summarizes all findings for the dashboard. A [Change] is a step in the simulation that
// tests a remedy on a copy of the cluster.
//
// Many of these types are printed as JSON, with the field names that docs/json.md lists.
package finding
