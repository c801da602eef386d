package model

// SummaryEntry is a part of the conclusion of Kafka's logs: a problem, how a log ends, or a line about the whole.
type SummaryEntry struct {
	Severity Severity // empty for the verdict, a heading or a count
	Text     string
	Details  []string // sentences behind a label, such as "Cause: ..." and "Next: ..."
}
