package model

// A SummaryEntry is one item in the analysis of Kafka's logs. It describes a problem, how a log
// ends, or the logs as a whole.
type SummaryEntry struct {
	Severity Severity // empty for the overall verdict, a heading or a count
	Text     string
	Details  []string // labelled sentences, such as "Cause: ..." and "Next: ..."
}
