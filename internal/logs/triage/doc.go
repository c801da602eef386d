// Package triage explains the warnings and errors in Kafka's logs and determines which of them still matter.
//
// Callers pass log lines to a [Reader] in chronological order and then call [Reader.Summary]. The
// work has three stages:
//
//   - The Reader classifies each line using a table of known problems (read_*.go, kinds_*.go).
//   - It splits each broker's log into runs, one per process start, and counts the problems in each
//     run (runs.go, tally.go). It also tracks the lines that show a problem has ended (ends.go,
//     terms.go) and any unfinished deletions and reassignments (work.go).
//   - After the last line, an analysis decides which problems are still current (analysis*.go) and
//     writes the summary (summary*.go).
//
// Memory use grows with the number of broker starts and of partitions mentioned, but not with
// repeated lines.
package triage
