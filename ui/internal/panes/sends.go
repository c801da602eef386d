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

// This file has the panes of the requests and of the event queue.

// Receivers formats a request's recipients as a suffix such as " to 1,2,3", or as a count if there
// are more than six.
func Receivers(ids []int32) string {
	const named = 6
	if len(ids) > named {
		return " to " + model.Plural(len(ids), "broker")
	}
	return " to " + model.JoinIDs(ids)
}

// DrawSends draws the pane that lists each kind of request in step s with its recipients. Any
// remaining rows are divided among the requests' contents.
func DrawSends(a area, f *model.Frame, s *narration.ShownStep) {
	info := ""
	if s.Source.When == narration.DoIt && slices.ContainsFunc(s.Sends, func(x story.Sends) bool { return x.Inferred }) {
		info = "expected"
	}
	a = a.Title(s.Source.When.Of("Sent", "Sends"), false, info)
	note := NoteLines(s.SendsNote(f), a.W)
	if sender := SenderLines(s, a.W); len(sender)+len(note)+2*len(s.Sends)-1 <= a.H {
		note = append(sender, note...)
	}
	spare := a.H - len(s.Sends) - len(note)
	for i := range s.Sends {
		x := &s.Sends[i]
		name := narration.RequestName(x)
		name.Text = " " + words.Marked(name.Text, x.Inferred && s.Source.When == narration.DidIt)
		a.Take(1).PutLine(0, line{name, {plain, Receivers(x.Brokers)}})
		contents := requestContents(x, spare/(len(s.Sends)-i))
		spare -= len(contents)
		for _, l := range contents {
			a.Take(1).PutLine(0, words.FitNames(f.Cluster(), l, a.W))
		}
	}
	a.PutLines(note)
}

// SenderLines returns a "sent by" note that names the Kafka method responsible for the step's first
// broker requests. The note supplements the call stack pane, which shows only where the step
// begins. If that pane already includes the method, SenderLines returns nil.
func SenderLines(s *narration.ShownStep, w int) []line {
	if s.Sends == nil || s.Sends[0].Origin == nil {
		return nil
	}
	for _, name := range *s.Sends[0].Origin {
		if class, method, _ := strings.Cut(name, "."); !strings.HasSuffix(class, "RequestBatch") && !strings.HasSuffix(class, "ChannelManager") {
			if s.Origin != nil && slices.Contains(*s.Origin, name) {
				return nil
			}
			method, _, _ = strings.Cut(method, "(")
			return canvas.Wrap(line{{faint, " sent by "}, {jsonName, class}, {plain, "." + method}}, w, len(" sent by "))
		}
	}
	return nil
}

func NoteLines(text string, w int) []line {
	if text == "" {
		return nil
	}
	return canvas.WrapText(faint, " "+text, w, 1)
}

// requestContents lists the partitions in the requests, each once, in at most h rows.
func requestContents(x *story.Sends, h int) []line {
	var texts []string
	for _, send := range x.Requests {
		for i := 0; i < min(send.Request.Size(), h+1) && len(texts) <= h; i++ {
			if text := EntryText(send.Request, i); !slices.Contains(texts, text) {
				texts = append(texts, text)
			}
		}
	}
	if texts == nil {
		texts = []string{"the list of live brokers"}
	}
	var lines []line
	for _, text := range texts {
		lines = append(lines, line{{faint, "   " + text}})
	}
	if len(lines) > h && h > 0 {
		lines[h-1] = line{{faint, "   " + requestSizes(x)}}
	}
	return lines[:max(0, min(h, len(lines)))]
}

// requestSizes counts the partitions of the requests.
func requestSizes(x *story.Sends) string {
	switch most := model.Plural(x.Most, "partition"); {
	case x.Fewest < x.Most:
		return itoa(x.Fewest) + " to " + most + " each"
	case len(x.Requests) > 1:
		return most + " each"
	default:
		return most
	}
}

func EntryText(r model.ControlRequest, i int) string {
	switch r := r.(type) {
	case *model.LeaderAndIsrRequest:
		x := &r.Entries[i]
		return x.TopicPartition.String() + " leader=" + itoa(x.Leadership.Leader) + " isr=" + model.JoinIDs(x.Leadership.ISR)
	case *model.UpdateMetadataRequest:
		if r.Entries[i].Leadership.Leader == model.LeaderDuringDelete {
			return r.Entries[i].String() + " (deleted)"
		}
		return r.Entries[i].String()
	case *model.StopReplicaRequest:
		return r.Entries[i].TopicPartition.String()
	}
	return ""
}

// DrawEventQueue draws the controller's running event and its queued events, using Kafka's event names.
func DrawEventQueue(a area, f *model.Frame) {
	const title = "Event queue"
	if f.Mode.Beside() {
		a.Title(title, false, "").Put(1, 0, faint, "only the controller can see it")
		return
	}
	a = a.Title(title, false, itoa(f.QueueLen)+" waiting")
	lines := []line{{{faint, "   no event is running"}}}
	if f.Event != nil {
		lines = listEntryLines(f.Event.Event.String(), true, a.W)
	}
	for _, q := range f.Queue[:min(len(f.Queue), a.H)] {
		lines = append(lines, listEntryLines(q.Event.String(), false, a.W)...)
	}
	a.PutLines(lines)
}

// EngineLine returns a one-line summary of a step's Kafka method, ZooKeeper writes and broker
// requests. On a small screen, it replaces the three panes that normally show them. If the line is
// wider than w columns, EngineLine omits the class name and then, if necessary, the recipients.
func EngineLine(f *model.Frame, s *narration.ShownStep, w int) line {
	if s.Origin == nil || len(*s.Origin) == 0 {
		return nil
	}
	class, method, _ := strings.Cut(highlightedMethod(s), ".")
	build := func(name string, withReceivers bool) line {
		l := line{{jsonName, words.Marked(name, s.Inferred)}, {plain, ": "}}
		switch {
		case s.Writes != nil:
			l = append(l, span{plain, s.WriteVerb() + s.WriteCount() + "; "})
		case s.ReportsWrite:
			l = append(l, span{faint, "ISR reports; "})
		case s.Unknown == "":
			l = append(l, span{faint, "no writes; "})
		}
		for i := range s.Sends {
			if i > 0 {
				l = append(l, span{plain, ", "})
			}
			l = append(l, narration.RequestName(&s.Sends[i]))
			if withReceivers {
				l = append(l, span{plain, Receivers(s.Sends[i].Brokers)})
			}
		}
		switch {
		case s.Sends != nil:
		case s.Unknown != "" || f.Mode.Beside():
			l = append(l, span{faint, "requests unknown"})
		default:
			l = append(l, span{faint, "no requests"})
		}
		return l
	}
	for _, l := range []line{build(class+"."+method, true), build(method, true), build(method, false)} {
		if canvas.Width(l.Text()) <= w {
			return l
		}
	}
	short := build(method, false)
	terse := strings.NewReplacer("writes ", "", "wrote ", "", " delete=false", "")
	for i := range short {
		short[i].Text = terse.Replace(short[i].Text)
	}
	return short
}
