package ui

import (
	"regexp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
)

// This file has the panes of the Step view that show the engine: Kafka's call stack, the requests, and the event queue.
// view_step_writes.go has that of the znodes.

// strategyClasses are Kafka's names, without their common ending.
var strategyClasses = map[model.Strategy]string{
	model.OfflineStrategy:            "OfflinePartition",
	model.OfflineUncleanStrategy:     "OfflinePartition",
	model.ReassignStrategy:           "ReassignPartition",
	model.PreferredStrategy:          "PreferredReplicaPartition",
	model.ControlledShutdownStrategy: "ControlledShutdownPartition",
}

const strategyEnding = "LeaderElectionStrategy"

// strategyClass returns "" if the strategy is not known.
func strategyClass(s model.Strategy) string {
	if s == 0 {
		return ""
	}
	return strategyClasses[s] + strategyEnding
}

// electionMethods choose the leaders. They have returned by the time that their choice is written.
var electionMethods = map[model.Strategy]string{
	model.OfflineStrategy:            "Election.leaderForOffline",
	model.OfflineUncleanStrategy:     "Election.leaderForOffline",
	model.ReassignStrategy:           "Election.leaderForReassign",
	model.PreferredStrategy:          "Election.leaderForPreferredReplica",
	model.ControlledShutdownStrategy: "Election.leaderForControlledShutdown",
}

const stackTitle = "Call stack"

// drawStack shows Kafka's methods, the outermost first, as far as there is room.
func drawStack(a area, s *shownStep) {
	if s.Origin == nil {
		a = a.Title(stackTitle, false, "")
		if s.Total > 0 {
			a.Put(1, 0, faint, "not known for this step")
		} else {
			a.Put(1, 0, faint, "no step to show")
		}
		return
	}
	a = a.Title(stackTitle, false, marked(s.source.when.of("last step", "next step"), s.Inferred))
	methods := withoutEventLoop(*s.Origin)
	lines := stackLines(methods, s.strategy, a.W)
	for omitted := 1; len(lines) > a.H && len(methods) > 1; omitted++ {
		drop := leastImportant(methods)
		methods = slices.Delete(methods, drop, drop+1)
		lines = stackLines(methods, s.strategy, a.W)
		lines[0] = append(lines[0], span{faint, " (+" + model.Plural(omitted, "call") + ")"})
	}
	a.PutLines(lines)
}

// withoutEventLoop returns a copy of a stack without the calls that every event has, but keeps the innermost call.
func withoutEventLoop(methods model.Origin) model.Origin {
	if i := slices.Index(methods, "KafkaController.process"); i >= 0 {
		methods = methods[:max(1, i)]
	}
	return slices.Clone(methods)
}

// leastImportant returns the index of the call to omit first: one within handleStateChanges, or else the outermost.
// It is never the deciding one.
func leastImportant(methods model.Origin) int {
	deciding := slices.Index(methods, decidingMethod(methods))
	stateChange := slices.IndexFunc(methods, func(name string) bool { return strings.Contains(name, ".handleStateChanges") })
	outermost := len(methods) - 1
	switch {
	case stateChange > 0 && stateChange-1 != deciding:
		return stateChange - 1
	case outermost == deciding:
		return outermost - 1
	}
	return outermost
}

// shownMethods returns the methods that the pane names if it has room, the outermost first.
func shownMethods(s *shownStep) []string {
	if s.Origin == nil {
		return nil
	}
	methods := withoutEventLoop(*s.Origin)
	slices.Reverse(methods)
	if chooser := electionMethods[s.strategy]; chooser != "" {
		methods = append(methods, chooser)
	}
	return slices.Compact(methods)
}

// stackLines groups the methods by their classes, and highlights the deciding one.
func stackLines(methods model.Origin, strategy model.Strategy, w int) (lines []line) {
	lastClass := ""
	for _, name := range slices.Backward(methods) {
		class, method, _ := strings.Cut(name, ".")
		if class != lastClass {
			lines = append(lines, wrapName(span{plain, " "}, span{jsonName, class}, w)...)
		}
		lastClass = class
		lines = append(lines, listedName(method, name == decidingMethod(methods), w)...)
	}
	if chooser := electionMethods[strategy]; chooser != "" && !slices.Contains(methods, chooser) {
		lines = append(lines, wrapName(span{faint, " after "}, span{jsonWord, strings.TrimPrefix(chooser, "Election.")}, w)...)
	}
	if class := strategyClass(strategy); class != "" && len(" with "+class) <= w { // the pane of the election has it too
		lines = append(lines, line{{faint, " with "}, {jsonWord, class}})
	}
	return lines
}

// listedName returns the rows of a method or an event.
func listedName(name string, highlighted bool, w int) []line {
	if highlighted {
		return wrapName(span{nextEdge, " ► "}, span{strong, name}, w)
	}
	return wrapName(span{plain, "   "}, span{plain, name}, w)
}

// namePart matches the arguments of a call, or one word of a name in camel case.
var namePart = regexp.MustCompile(`\(.*|.[^A-Z(]*`)

// wrapName breaks a name that is wider than w columns between its words.
func wrapName(prefix, name span, w int) []line {
	const indent = 5
	l := line{prefix}
	for _, part := range namePart.FindAllString(name.Text, -1) {
		l = append(l, span{name.Style, part})
	}
	return canvas.Wrap(l, w, indent)
}

// requestName has the flag that tells the two uses of StopReplica apart.
func requestName(s *story.Sends) span {
	switch {
	case s.Deletes:
		return span{bad, "StopReplica delete=true"}
	case s.Kind == model.StopReplicaKind:
		return span{strong, "StopReplica delete=false"}
	}
	return span{strong, s.Kind.String()}
}

// receivers lists the brokers, or counts them if they are many.
func receivers(ids []int32) string {
	const named = 6
	if len(ids) > named {
		return " to " + model.Plural(len(ids), "broker")
	}
	return " to " + model.JoinIDs(ids)
}

// drawSends names each kind of request with its receivers, and shares the other rows out among their contents.
func drawSends(a area, f *model.Frame, s *shownStep) {
	info := ""
	if s.source.when == doIt && slices.ContainsFunc(s.Sends, func(x story.Sends) bool { return x.Inferred }) {
		info = "expected"
	}
	a = a.Title(s.source.when.of("Sent", "Sends"), false, info)
	note := noteLines(s.sendsNote(f), a.W)
	if sender := senderLines(s, a.W); len(sender)+len(note)+2*len(s.Sends)-1 <= a.H {
		note = append(sender, note...)
	}
	spare := a.H - len(s.Sends) - len(note)
	for i := range s.Sends {
		x := &s.Sends[i]
		name := requestName(x)
		name.Text = " " + marked(name.Text, x.Inferred && s.source.when == didIt)
		a.Take(1).PutLine(0, line{name, {plain, receivers(x.Brokers)}})
		contents := requestContents(x, spare/(len(s.Sends)-i))
		spare -= len(contents)
		for _, l := range contents {
			a.Take(1).PutLine(0, fitNames(f.Cluster(), l, a.W))
		}
	}
	a.PutLines(note)
}

// senderLines name the method that sends the first requests of a step. The stack shows only where the step begins.
func senderLines(s *shownStep, w int) []line {
	if s.Sends == nil || s.Sends[0].Origin == nil {
		return nil
	}
	for _, name := range *s.Sends[0].Origin {
		if class, method, _ := strings.Cut(name, "."); !strings.HasSuffix(class, "RequestBatch") && !strings.HasSuffix(class, "ChannelManager") {
			method, _, _ = strings.Cut(method, "(")
			return canvas.Wrap(line{{faint, " sent by "}, {jsonName, class}, {plain, "." + method}}, w, len(" sent by "))
		}
	}
	return nil
}

func (s *shownStep) sendsNote(f *model.Frame) string {
	switch {
	case s.unknown != "":
		return "The rest is not known: " + s.unknown
	case s.Total == 0:
	case f.Mode.Beside():
		return "Only StopReplica is inferred for another controller"
	case s.Reports > 0:
		return "Also handles " + model.Plural(s.Reports, "ISR report")
	case s.Sends == nil:
		return "nothing"
	}
	return ""
}

func noteLines(text string, w int) []line {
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
			if text := entryText(send.Request, i); !slices.Contains(texts, text) {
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

func entryText(r model.ControlRequest, i int) string {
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

// drawEventQueue shows the running event and those that wait, by Kafka's names.
func drawEventQueue(a area, f *model.Frame) {
	const title = "Event queue"
	if f.Mode.Beside() {
		a.Title(title, false, "").Put(1, 0, faint, "only the controller knows it")
		return
	}
	a = a.Title(title, false, itoa(f.QueueLen)+" waiting")
	lines := []line{{{faint, "   no event is running"}}}
	if f.Event != nil {
		lines = listedName(f.Event.Event.String(), true, a.W)
	}
	for _, q := range f.Queue[:min(len(f.Queue), a.H)] {
		lines = append(lines, listedName(q.Event.String(), false, a.W)...)
	}
	a.PutLines(lines)
}

// decidingMethod returns the innermost method that says why a step is taken. Those below it only carry it out.
func decidingMethod(methods model.Origin) string {
	for _, name := range methods {
		class, method, _ := strings.Cut(name, ".")
		decides := class == "KafkaController" || class == "TopicDeletionManager" || class == "Election"
		if decides && !strings.HasPrefix(method, "send") && method != "process" {
			return name
		}
	}
	// An election by kstate's operator has no such method in Kafka.
	isAboveClient := func(name string) bool { return !strings.HasPrefix(name, "KafkaZkClient.") }
	return methods[max(0, slices.IndexFunc(methods, isAboveClient))]
}

// engineLine takes the place of the three panes on a small screen. It leaves out the class, and then the receivers, to fit
// into w columns.
func engineLine(f *model.Frame, s *shownStep, w int) line {
	if s.Origin == nil || len(*s.Origin) == 0 {
		return nil
	}
	class, method, _ := strings.Cut(decidingMethod(*s.Origin), ".")
	build := func(name string, withReceivers bool) line {
		l := line{{jsonName, marked(name, s.Inferred)}, {plain, ": "}}
		switch {
		case s.Writes != nil:
			l = append(l, span{plain, s.writeVerb() + s.writeCount() + "; "})
		case s.unknown == "":
			l = append(l, span{faint, "no write; "})
		}
		for i := range s.Sends {
			if i > 0 {
				l = append(l, span{plain, ", "})
			}
			l = append(l, requestName(&s.Sends[i]))
			if withReceivers {
				l = append(l, span{plain, receivers(s.Sends[i].Brokers)})
			}
		}
		switch {
		case s.Sends != nil:
		case s.unknown != "" || f.Mode.Beside():
			l = append(l, span{faint, "requests not known"})
		default:
			l = append(l, span{faint, "no request"})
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
