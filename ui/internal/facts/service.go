package facts

import (
	"strconv"

	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/words"
)

// ServicesOf returns f's assessment of which partitions can serve clients, or nil until the first
// one is ready. All panes use this same assessment.
func ServicesOf(f *frame.Frame) *finding.Services {
	if f.Attention == nil {
		return nil
	}
	return f.Attention.Services
}

// serviceLabels answer the question of whether a partition serves its clients.
var serviceLabels = [...]string{
	finding.ServiceOK:        "yes",
	finding.ServiceAssumed:   "acks=all?",
	finding.ServiceUnknown:   "?",
	finding.ServiceNoAcksAll: "no acks=all",
	finding.ServiceRefused:   "refuses",
	finding.ServiceOffline:   "no",
}

// serviceNotes describes the problems that a topic's clients face, worst first. Most notes count
// partitions, as in "2 offline".
func serviceNotes(topic finding.TopicService) []string {
	var notes []string
	addCount := func(partitions int, problem string) {
		if partitions > 0 {
			notes = append(notes, strconv.Itoa(partitions)+" "+problem)
		}
	}

	addCount(topic.Counts[finding.ServiceOffline], "offline")
	addCount(topic.Counts.Refusing(), words.RefusingText(topic.Counts))
	addCount(topic.Counts[finding.ServiceUnknown], "unknown")

	// ServiceAssumed means that min.insync.replicas is unknown. With only one replica in sync, any
	// value above the default of 1 makes acks=all writes fail.
	if topic.FewestInSync == 1 && topic.Counts[finding.ServiceAssumed] > 0 {
		notes = append(notes, "may reject acks=all")
	}

	addCount(topic.UnderReplicated, "under-replicated")
	return notes
}
