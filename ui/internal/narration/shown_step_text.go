package narration

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file holds short texts about the ZooKeeper writes and broker requests of one debugger step (ShownStep).

// WriteVerb returns a verb for the step's ZooKeeper writes, such as "writes " or "deleted ". It
// ends in a space so that the result of WriteCountText can be appended.
func (s *ShownStep) WriteVerb() string {
	tense := s.Source.Tense
	onlyDeletes := !slices.ContainsFunc(s.Writes, func(w story.Write) bool { return w.Op.Kind != model.OpDelete })
	if onlyDeletes {
		return tense.Choose("deleted ", "deletes ")
	}
	return tense.Choose("wrote ", "writes ")
}

// WriteCountText formats the number of znodes that the step writes, such as "3 znodes", or "2 of 3 znodes" if ZooKeeper
// rejects one. If there are too many znodes to track individually, it counts writes instead.
func (s *ShownStep) WriteCountText() string {
	total := len(s.Writes)
	noun := "znode"
	if s.Unlisted > 0 {
		total = s.Unlisted
		noun = "change"
		for i := range s.Writes {
			total += s.Writes[i].Times
		}
	}

	rejected := s.UnlistedRejected
	for _, write := range s.Writes {
		if write.IsRejected() {
			rejected++
		}
	}

	if rejected > 0 {
		return text.Itoa(total-rejected) + " of " + text.Plural(total, noun)
	}
	return text.Plural(total, noun)
}

// DeletedZnodesText returns a sentence that lists the znodes that the step deletes, or "" if there are
// none. It omits partition znodes. The sentence begins with a space.
func (s *ShownStep) DeletedZnodesText() string {
	var paths []string
	for _, write := range s.Writes {
		deleted := write.Op.Kind == model.OpDelete && write.Failure == model.CodeOK
		if deleted && !story.IsBelowTopic(write.Op.Path) {
			paths = append(paths, write.Op.Path)
		}
	}
	if paths == nil {
		return ""
	}

	return s.Source.Tense.Choose(" The last step deleted ", " The next step will delete ") + strings.Join(paths, ", ")
}

// requestsText describes the most drastic of the step's requests, as in "stops replicas".
func (s *ShownStep) requestsText() string {
	if slices.ContainsFunc(s.Sends, func(sends story.Sends) bool { return sends.Deletes }) {
		return "tells brokers to delete logs"
	}
	if slices.ContainsFunc(s.Sends, func(sends story.Sends) bool { return sends.Kind == model.StopReplicaKind }) {
		return "stops replicas"
	}
	return s.notifiedBrokersText()
}

// notifiedBrokersText names the recipients of the step's requests, as in "notifies broker 1". It returns "" if
// there are none.
func (s *ShownStep) notifiedBrokersText() string {
	var brokers []int32
	for i := range s.Sends {
		brokers = append(brokers, s.Sends[i].Brokers...)
	}
	if len(brokers) == 0 {
		return ""
	}

	slices.Sort(brokers)
	return "notifies " + words.BrokersText(slices.Compact(brokers))
}

// requestNamesText lists the kinds of request that the step sends, as in "LeaderAndIsr and UpdateMetadata".
func (s *ShownStep) requestNamesText() string {
	var names []string
	for i := range s.Sends {
		names = append(names, RequestName(&s.Sends[i]).Text)
	}
	return strings.Join(names, " and ")
}

// RequestName returns the styled name of a request kind. For StopReplica it includes the delete
// flag, which distinguishes stopping a replica from deleting it.
func RequestName(s *story.Sends) span {
	switch {
	case s.Deletes:
		return span{bad, "StopReplica delete=true"}
	case s.Kind == model.StopReplicaKind:
		return span{strong, "StopReplica delete=false"}
	}
	return span{strong, s.Kind.String()}
}

// SendsNote returns the note to show with the list of the step's requests, which says why the list is incomplete
// or that it is empty. It returns "" if no note is needed.
func (s *ShownStep) SendsNote(f *frame.Frame) string {
	switch {
	case s.WhyIncomplete != "":
		return "The rest is unknown: " + s.WhyIncomplete
	case s.Total == 0:
		return "" // there is no step
	case f.Mode.Observes():
		return "Only StopReplica is inferred for another controller"
	case s.Sends != nil:
		return ""
	case s.ISRReports > 0:
		return "only for " + text.Plural(s.ISRReports, "ISR report")
	}
	return "nothing"
}
