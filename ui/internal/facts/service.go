package facts

import (
	"kstate/model"
)

// ServicesOf is the verdict that all panels show; nil until there is one.
func ServicesOf(f *model.Frame) *model.Services {
	if f.Attention == nil {
		return nil
	}
	return f.Attention.Services
}

// servesWords answer whether a partition serves its clients.
var servesWords = [...]string{model.ServiceOK: "yes", model.ServiceAssumed: "acks=all?", model.ServiceUnknown: "?",
	model.ServiceNoAcksAll: "no acks=all", model.ServiceRefused: "refuses", model.ServiceOffline: "no"}

// RefusingText follows the number of the partitions that have a leader and take no writes.
func RefusingText(c model.ServiceCounts) string {
	verb := "refuse"
	if c.Refusing() == 1 {
		verb = "refuses"
	}
	if c[model.ServiceNoAcksAll] == 0 {
		return verb + " all writes"
	}
	return verb + " acks=all"
}

// serviceNotes say what the clients of a topic meet, the worst first.
func serviceNotes(s model.TopicService) (notes []string) {
	add := func(n int, what string) {
		if n > 0 {
			notes = append(notes, itoa(n)+" "+what)
		}
	}
	add(s.Counts[model.ServiceOffline], "offline")
	add(s.Counts.Refusing(), RefusingText(s.Counts))
	add(s.Counts[model.ServiceUnknown], "not known")
	if s.FewestInSync == 1 && s.Counts[model.ServiceAssumed] > 0 { // any other value than the default is too much
		notes = append(notes, "may refuse acks=all")
	}
	add(s.UnderReplicated, "under-replicated")
	return notes
}
