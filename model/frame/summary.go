package frame

import "kstate/model/finding"

// A SummaryEntry is one item in the analysis of Kafka's logs. It describes a problem, explains how
// a log ends, or gives an overview of all the logs.
type SummaryEntry struct {
	Severity finding.Severity // empty for the overall verdict, a heading or a count
	Text     string
	Details  []string // labelled sentences, such as "Cause: ..." and "Next: ..."
}
