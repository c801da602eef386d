package panes

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file draws the requests that the controller sends to brokers in one debugger step, which is
// either the step just taken or the next one. A story.Sends groups the requests of one kind.

// RecipientsSuffix formats a request's recipients as a suffix such as " to 1,2,3", or as a count if there
// are more than six.
func RecipientsSuffix(brokers []int32) string {
	const maxListed = 6
	if len(brokers) > maxListed {
		return " to " + text.Plural(len(brokers), "broker")
	}
	return " to " + model.JoinIDs(brokers)
}

// DrawSends draws the pane that lists each kind of request in a step with its recipients. Any
// remaining rows are divided among the requests' contents:
//
//	StopReplica delete=true to 1,2
//	  orders-0
//	  orders-1
func DrawSends(a area, f *frame.Frame, step *narration.ShownStep) {
	tense := step.Source.Tense

	// Requests that kstate has only inferred are "expected" before the step, and marked after it.
	info := ""
	isInferred := func(sends story.Sends) bool { return sends.Inferred }
	if tense == narration.Imperative && slices.ContainsFunc(step.Sends, isInferred) {
		info = "expected"
	}
	body := a.Title(tense.Choose("Sent", "Sends"), false, info)

	notes := NoteLines(step.SendsNote(f), body.W)
	headingRows := len(step.Sends)
	contentRows := body.H - headingRows - len(notes)

	for i := range step.Sends {
		sends := &step.Sends[i]

		// Each kind gets an equal share of the rows that the earlier ones have left.
		remainingKinds := len(step.Sends) - i
		contents := requestContents(sends, contentRows/remainingKinds)
		contentRows -= len(contents)

		block := body.Take(1 + len(contents))
		block.PutLine(0, sendsHeading(sends, tense))
		names := words.Among(f.Cluster(), func() []string { return words.TopicsIn(textOf(contents)) })
		for j, row := range contents {
			block.PutLine(1+j, names.Fit(row, block.W))
		}
	}
	body.PutLines(notes)
}

// sendsHeading names one kind of request and its recipients.
func sendsHeading(sends *story.Sends, tense narration.Tense) line {
	name := narration.RequestName(sends)
	name.Text = " " + words.MarkInferred(name.Text, sends.Inferred && tense == narration.PastTense)
	return line{name, {plain, RecipientsSuffix(sends.Brokers)}}
}

// NoteLines wraps a faint note to w columns. It returns nil if the note is empty.
func NoteLines(note string, w int) []line {
	if note == "" {
		return nil
	}
	return noticeLines(faint, note, w)
}

// requestContents lists the distinct entries of the requests in at most h rows. If they don't all
// fit, the last row gives the sizes of the requests instead.
func requestContents(sends *story.Sends, h int) []line {
	if h <= 0 {
		return nil
	}

	// One entry more than fits is enough to tell that the list overflows.
	entries := distinctEntries(sends.Requests, h+1)
	switch {
	case entries == nil:
		entries = []string{"the list of live brokers"}
	case len(entries) > h:
		entries = append(entries[:h-1], requestSizesText(sends))
	}

	var lines []line
	for _, entry := range entries {
		lines = append(lines, line{{faint, "   " + entry}})
	}
	return lines
}

// distinctEntries describes up to limit different entries from the beginnings of the requests.
func distinctEntries(requests []*model.Send, limit int) []string {
	var entries []string
	for _, send := range requests {
		for i := range min(send.Request.Size(), limit) {
			if len(entries) == limit {
				return entries
			}
			if entry := EntryText(send.Request, i); !slices.Contains(entries, entry) {
				entries = append(entries, entry)
			}
		}
	}
	return entries
}

// requestSizesText says how many partitions the requests contain, as in "2 to 3 partitions each".
func requestSizesText(sends *story.Sends) string {
	largest := text.Plural(sends.Most, "partition")
	switch {
	case sends.Fewest < sends.Most:
		return text.Itoa(sends.Fewest) + " to " + largest + " each"
	case len(sends.Requests) > 1:
		return largest + " each"
	}
	return largest
}

// EntryText describes the i'th partition of a request.
func EntryText(request model.ControlRequest, i int) string {
	switch request := request.(type) {
	case *model.LeaderAndIsrRequest:
		entry := &request.Entries[i]
		return entry.TopicPartition.String() +
			" leader=" + text.Itoa(entry.Leadership.Leader) +
			" isr=" + model.JoinIDs(entry.Leadership.ISR)
	case *model.UpdateMetadataRequest:
		entry := &request.Entries[i]
		if entry.Leadership.Leader == model.LeaderDuringDelete {
			return entry.String() + " (deleted)"
		}
		return entry.String()
	case *model.StopReplicaRequest:
		return request.Entries[i].TopicPartition.String()
	}
	return ""
}

// textOf returns the text of lines.
func textOf(lines []line) string {
	var text strings.Builder
	for _, l := range lines {
		text.WriteString(l.Text() + "\n")
	}
	return text.String()
}
