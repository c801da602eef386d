package panes

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file draws the requests that the controller sends to brokers in one debugger step, and the
// controller's event queue. The step is either the one just taken or the next one.

// RecipientsSuffix formats a request's recipients as a suffix such as " to 1,2,3", or as a count if there
// are more than six.
func RecipientsSuffix(brokers []int32) string {
	const maxListed = 6
	if len(brokers) > maxListed {
		return " to " + model.Plural(len(brokers), "broker")
	}
	return " to " + model.JoinIDs(brokers)
}

// DrawSends draws the pane that lists each kind of request in a step with its recipients. Any
// remaining rows are divided among the requests' contents:
//
//	StopReplica delete=true to 1,2
//	  orders-0
//	  orders-1
//	sent by ZkReplicaStateMachine.handleStateChanges
func DrawSends(a area, f *model.Frame, step *narration.ShownStep) {
	tense := step.Source.Tense

	// Requests that kstate has only inferred are "expected" before the step, and marked after it.
	info := ""
	isInferred := func(sends story.Sends) bool { return sends.Inferred }
	if tense == narration.Imperative && slices.ContainsFunc(step.Sends, isInferred) {
		info = "expected"
	}
	a = a.Title(tense.Choose("Sent", "Sends"), false, info)

	// Name the sender only if that leaves each kind of request its heading, and all but one of them
	// a row for their contents.
	notes := NoteLines(step.SendsNote(f), a.W)
	sender := SenderLines(step, a.W)
	minRequestRows := 2*len(step.Sends) - 1
	if minRequestRows+len(sender)+len(notes) <= a.H {
		notes = append(sender, notes...)
	}

	spareRows := a.H - len(step.Sends) - len(notes)
	for i := range step.Sends {
		sends := &step.Sends[i]
		name := narration.RequestName(sends)
		name.Text = " " + words.MarkInferred(name.Text, sends.Inferred && tense == narration.PastTense)
		a.Take(1).PutLine(0, line{name, {plain, RecipientsSuffix(sends.Brokers)}})

		// Each kind gets an equal share of the rows that the earlier ones have left.
		remainingKinds := len(step.Sends) - i
		contents := requestContents(sends, spareRows/remainingKinds)
		spareRows -= len(contents)
		for _, row := range contents {
			a.Take(1).PutLine(0, words.FitNames(f.Cluster(), row, a.W))
		}
	}
	a.PutLines(notes)
}

// SenderLines returns a "sent by" note that names the Kafka method responsible for the step's first
// broker requests. The note supplements the call stack pane, which shows only where the step
// begins. If that pane already includes the method, SenderLines returns nil.
func SenderLines(step *narration.ShownStep, w int) []line {
	const label = " sent by "
	if step.Sends == nil || step.Sends[0].Origin == nil {
		return nil
	}

	// The sender is the innermost call that does more than deliver the requests.
	stack := *step.Sends[0].Origin
	i := slices.IndexFunc(stack, func(call string) bool { return !deliversRequests(call) })
	if i < 0 {
		return nil
	}
	sender := stack[i]
	if step.Origin != nil && slices.Contains(*step.Origin, sender) {
		return nil
	}

	class, method, _ := strings.Cut(sender, ".")
	method, _, _ = strings.Cut(method, "(") // without its arguments
	return canvas.Wrap(line{{faint, label}, {jsonName, class}, {plain, "." + method}}, w, len(label))
}

// deliversRequests reports whether a call, given as "Class.method", is part of Kafka's code for
// batching and sending requests.
func deliversRequests(call string) bool {
	class, _, _ := strings.Cut(call, ".")
	return strings.HasSuffix(class, "RequestBatch") || strings.HasSuffix(class, "ChannelManager")
}

// NoteLines wraps a faint note to w columns. It returns nil if text is empty.
func NoteLines(text string, w int) []line {
	if text == "" {
		return nil
	}
	return noticeLines(faint, text, w)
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
	largest := model.Plural(sends.Most, "partition")
	switch {
	case sends.Fewest < sends.Most:
		return itoa(sends.Fewest) + " to " + largest + " each"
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
			" leader=" + itoa(entry.Leadership.Leader) +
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

// DrawEventQueue draws the controller's running event and its queued events, using Kafka's event names.
func DrawEventQueue(a area, f *model.Frame) {
	const title = "Event queue"
	if f.Mode.Beside() { // kstate only observes the controller
		a.Title(title, false, "").Put(canvas.Margin, 0, faint, "only the controller can see it")
		return
	}
	a = a.Title(title, false, itoa(f.QueueLen)+" waiting")

	lines := []line{{{faint, "   no event is running"}}}
	if f.Event != nil {
		lines = listEntryLines(f.Event.Event.String(), true, a.W)
	}
	for _, queued := range f.Queue[:min(len(f.Queue), a.H)] {
		lines = append(lines, listEntryLines(queued.Event.String(), false, a.W)...)
	}
	a.PutLines(lines)
}

// StepSummaryLine returns a one-line summary of a step's Kafka method, ZooKeeper writes and broker
// requests. On a small screen, it replaces the three panes that normally show them. If the line is
// wider than w columns, StepSummaryLine omits the class name and then, if necessary, the recipients.
//
//	TopicDeletionManager.onTopicDeletion: no writes; StopReplica delete=true to 1,2
func StepSummaryLine(f *model.Frame, step *narration.ShownStep, w int) line {
	if step.Origin == nil || len(*step.Origin) == 0 {
		return nil
	}

	class, method, _ := strings.Cut(highlightedMethod(step), ".")
	forms := []struct {
		name           string
		withRecipients bool
	}{
		{class + "." + method, true},
		{method, true},
		{method, false},
	}
	var summary line
	for _, form := range forms {
		summary = stepSummary(f, step, form.name, form.withRecipients)
		if canvas.Width(summary.Text()) <= w {
			return summary
		}
	}

	// Even the shortest form is too wide, so remove the words that say the least.
	abbreviator := strings.NewReplacer("writes ", "", "wrote ", "", " delete=false", "")
	for i := range summary {
		summary[i].Text = abbreviator.Replace(summary[i].Text)
	}
	return summary
}

// stepSummary returns one form of StepSummaryLine, which begins with the given method name.
func stepSummary(f *model.Frame, step *narration.ShownStep, name string, withRecipients bool) line {
	summary := line{{jsonName, words.MarkInferred(name, step.Inferred)}, {plain, ": "}}
	isFullyKnown := step.WhyIncomplete == ""

	switch {
	case step.Writes != nil:
		summary = append(summary, span{plain, step.WriteVerb() + step.WriteCountText() + "; "})
	case step.ISRReportWrites:
		summary = append(summary, span{faint, "ISR reports; "})
	case isFullyKnown:
		summary = append(summary, span{faint, "no writes; "})
	}

	if step.Sends == nil {
		// kstate can't see the requests of a controller that it only observes.
		if !isFullyKnown || f.Mode.Beside() {
			return append(summary, span{faint, "requests unknown"})
		}
		return append(summary, span{faint, "no requests"})
	}

	for i := range step.Sends {
		sends := &step.Sends[i]
		if i > 0 {
			summary = append(summary, span{plain, ", "})
		}
		summary = append(summary, narration.RequestName(sends))
		if withRecipients {
			summary = append(summary, span{plain, RecipientsSuffix(sends.Brokers)})
		}
	}
	return summary
}
