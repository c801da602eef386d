package panes

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/words"
)

// strategyClasses are Kafka's names, without their common ending.
var strategyClasses = map[model.Strategy]string{
	model.OfflineStrategy:            "OfflinePartition",
	model.OfflineUncleanStrategy:     "OfflinePartition",
	model.ReassignStrategy:           "ReassignPartition",
	model.PreferredStrategy:          "PreferredReplicaPartition",
	model.ControlledShutdownStrategy: "ControlledShutdownPartition",
}

const StrategyEnding = "LeaderElectionStrategy"

// StrategyClass returns the name of Kafka's class for an election strategy, or "" if the strategy is unknown.
func StrategyClass(s model.Strategy) string {
	if s == 0 {
		return ""
	}
	return strategyClasses[s] + StrategyEnding
}

// ElectionMethods choose the leaders. They have returned by the time that their choice is written.
var ElectionMethods = map[model.Strategy]string{
	model.OfflineStrategy:            "Election.leaderForOffline",
	model.OfflineUncleanStrategy:     "Election.leaderForOffline",
	model.ReassignStrategy:           "Election.leaderForReassign",
	model.PreferredStrategy:          "Election.leaderForPreferredReplica",
	model.ControlledShutdownStrategy: "Election.leaderForControlledShutdown",
}

const StackTitle = "Call stack"

// DrawStack draws the step's Kafka call stack, outermost method first. If it doesn't fit, the least
// important calls are omitted.
func DrawStack(a area, s *narration.ShownStep) {
	if s.Origin == nil {
		a = a.Title(StackTitle, false, "")
		if s.Total > 0 {
			a.Put(1, 0, faint, "unknown for this step")
		} else {
			a.Put(1, 0, faint, "no step to show")
		}
		return
	}
	a = a.Title(StackTitle, false, words.Marked(s.Source.When.Of("last step", "next step"), s.Inferred))
	methods := withoutEventLoop(*s.Origin)
	marked := highlightedMethod(s)
	if !slices.Contains(methods, marked) {
		methods = slices.Clone(*s.Origin)
	}
	lines := StackLines(methods, s, a.W)
	for omitted := 1; len(lines) > a.H && len(methods) > 1; omitted++ {
		drop := leastImportant(methods, marked)
		methods = slices.Delete(methods, drop, drop+1)
		lines = StackLines(methods, s, a.W)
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
// It is never the marked one.
func leastImportant(methods model.Origin, marked string) int {
	kept := slices.Index(methods, marked)
	stateChange := slices.IndexFunc(methods, func(name string) bool { return strings.Contains(name, ".handleStateChanges") })
	for i := stateChange - 1; i >= 0; i-- {
		if i != kept {
			return i
		}
	}
	outermost := len(methods) - 1
	if outermost == kept {
		return outermost - 1
	}
	return outermost
}

// ShownMethods returns the methods that the call stack pane would list given enough room, outermost first.
func ShownMethods(s *narration.ShownStep) []string {
	if s.Origin == nil {
		return nil
	}
	methods := withoutEventLoop(*s.Origin)
	slices.Reverse(methods)
	if chooser := ElectionMethods[s.Strategy]; chooser != "" && !slices.Contains(methods, chooser) {
		methods = append(methods, chooser)
	}
	return slices.Compact(methods)
}

// StackLines formats the given methods as a call stack, grouped by class. It highlights the method
// that highlightedMethod returns for s.
func StackLines(methods model.Origin, s *narration.ShownStep, w int) (lines []line) {
	strategy := s.Strategy
	marked := highlightedMethod(s)
	lastClass := ""
	for _, name := range slices.Backward(methods) {
		class, method, _ := strings.Cut(name, ".")
		if class != lastClass {
			lines = append(lines, wrapName(span{plain, " "}, span{jsonName, class}, w)...)
		}
		lastClass = class
		lines = append(lines, listEntryLines(method, name == marked, w)...)
	}
	if chooser := ElectionMethods[strategy]; chooser != "" && !slices.Contains(methods, chooser) {
		lines = append(lines, wrapName(span{faint, " after "}, span{jsonWord, strings.TrimPrefix(chooser, "Election.")}, w)...)
	}
	if class := StrategyClass(strategy); class != "" && len(" with "+class) <= w { // the pane of the election has it too
		lines = append(lines, line{{faint, " with "}, {jsonWord, class}})
	}
	return lines
}

// listEntryLines returns the rows of a method or an event.
func listEntryLines(name string, highlighted bool, w int) []line {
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
	if canvas.Width(prefix.Text)+len(name.Text) <= w {
		return []line{{prefix, name}}
	}
	l := line{prefix}
	for _, part := range namePart.FindAllString(name.Text, -1) {
		l = append(l, span{name.Style, part})
	}
	return canvas.Wrap(l, w, indent)
}

// highlightedMethod returns the method to highlight in the step's call stack. This is the method named
// by the breakpoint that was hit, if any, and otherwise the DecidingMethod.
func highlightedMethod(s *narration.ShownStep) string {
	if len(*s.Origin) == 0 {
		return ""
	}
	return cmp.Or(query.CallNamedIn(s.StopReason, *s.Origin), DecidingMethod(*s.Origin))
}

// DecidingMethod returns the innermost method that explains why a step is taken, as opposed to the
// deeper calls that merely carry it out.
func DecidingMethod(methods model.Origin) string {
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
