package facts

import (
	"strconv"

	"kstate/model"
	"kstate/ui/internal/words"
)

// ServicesOf returns f's assessment of which partitions can serve clients, or nil until the first
// one is ready. All panes use this same assessment.
func ServicesOf(f *model.Frame) *model.Services {
	if f.Attention == nil {
		return nil
	}
	return f.Attention.Services
}

// servesWords answer whether a partition serves its clients.
var servesWords = [...]string{model.ServiceOK: "yes", model.ServiceAssumed: "acks=all?", model.ServiceUnknown: "?",
	model.ServiceNoAcksAll: "no acks=all", model.ServiceRefused: "refuses", model.ServiceOffline: "no"}

// serviceNotes say what the clients of a topic meet, the worst first.
func serviceNotes(s model.TopicService) (notes []string) {
	add := func(n int, what string) {
		if n > 0 {
			notes = append(notes, strconv.Itoa(n)+" "+what)
		}
	}
	add(s.Counts[model.ServiceOffline], "offline")
	add(s.Counts.Refusing(), words.RefusingText(s.Counts))
	add(s.Counts[model.ServiceUnknown], "unknown")
	if s.FewestInSync == 1 && s.Counts[model.ServiceAssumed] > 0 { // any other value than the default is too much
		notes = append(notes, "may reject acks=all")
	}
	add(s.UnderReplicated, "under-replicated")
	return notes
}
