package ui

import (
	"strings"

	"kstate/model"
)

// servicesOf is the verdict that all panels show; nil until there is one.
func servicesOf(f *model.Frame) *model.Services {
	if f.Attention == nil {
		return nil
	}
	return f.Attention.Services
}

// servesWords answer whether a partition serves its clients.
var servesWords = [...]string{model.ServiceOK: "yes", model.ServiceAssumed: "acks=all?", model.ServiceUnknown: "?",
	model.ServiceNoAcksAll: "no acks=all", model.ServiceRefused: "refuses", model.ServiceOffline: "no"}

// refusingText follows the number of the partitions that have a leader and take no writes.
func refusingText(c model.ServiceCounts) string {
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
	add(s.Counts.Refusing(), refusingText(s.Counts))
	add(s.Counts[model.ServiceUnknown], "not known")
	if s.FewestInSync == 1 && s.Counts[model.ServiceAssumed] > 0 { // any other value than the default is too much
		notes = append(notes, "may refuse acks=all")
	}
	add(s.UnderReplicated, "under-replicated")
	return notes
}

// drawTroubledTopics lists the worst topics in a pane that has no keys.
func drawTroubledTopics(a area, f *model.Frame) {
	var names []string
	if services := servicesOf(f); services != nil {
		names = services.Troubled
	}
	const noteWidth = len(" 100 under-replicated")
	rows := 1
	if a.W < 2*noteWidth+leastName/2 {
		rows = 2
	}
	info := itoa(len(names))
	if shown := (a.H - 1) / rows; shown < len(names) {
		info = itoa(shown) + " of " + info
	}
	a = a.Title("Topics in trouble", false, info)
	for _, name := range names[:min(len(names), a.H/rows)] {
		if !f.View.KnowsTopic(name) {
			continue
		}
		t, row := topicRowOf(f, name), a.Take(rows)
		worst, _, _ := strings.Cut(t.notes(), ", ")
		room := a.W - 1
		if rows == 1 {
			room -= max(noteWidth, a.W/3)
			row.Put(room+2, 0, t.style(), worst)
		} else {
			row.Put(3, 1, t.style(), worst)
		}
		row.Put(1, 0, plain, shortName(f.View, name, room))
		row.Place(topicSubject(name))
	}
}
