// Package triage says what the warnings and errors in Kafka's logs mean, and which of them still matter.
//
// It works in three steps. A Reader takes the lines in the order of time, and finds their kind in a table (read_*.go,
// kinds_*.go). It cuts each broker's log into runs, and counts the problems of each (history.go, tally.go), with the
// lines that end them (ends.go, terms.go). It also keeps the deletions and reassignments without an end (work.go). Only at
// the end does a judge decide which problems are of the present (judge*.go), and write the summary (summary*.go).
//
// Memory grows with the starts of brokers and the partitions that are named, but not with repeated lines.
package triage
