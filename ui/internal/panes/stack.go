package panes

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/query"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/words"
)

// This file draws the call stack that Kafka's own controller would have at a debugger step. A stack
// (model.CallStack) lists its calls as "Class.method", innermost first. The pane reverses that order,
// groups the calls by class and highlights one of them:
//
//	KafkaController
//	  processTopicDeletion
//	TopicDeletionManager
//	► onTopicDeletion

// strategyClassPrefixes holds the name of Kafka's class for each election strategy, without StrategyClassSuffix.
var strategyClassPrefixes = map[model.Strategy]string{
	model.OfflineStrategy:            "OfflinePartition",
	model.OfflineUncleanStrategy:     "OfflinePartition",
	model.ReassignStrategy:           "ReassignPartition",
	model.PreferredStrategy:          "PreferredReplicaPartition",
	model.ControlledShutdownStrategy: "ControlledShutdownPartition",
}

// StrategyClassSuffix is the suffix that the names of Kafka's strategy classes share.
const StrategyClassSuffix = "LeaderElectionStrategy"

// StrategyClass returns the name of Kafka's class for an election strategy, or "" if the strategy is unknown.
func StrategyClass(strategy model.Strategy) string {
	if strategy == unrecordedStrategy {
		return ""
	}
	return strategyClassPrefixes[strategy] + StrategyClassSuffix
}

// ElectionMethods holds the Kafka method that chooses the leaders under each strategy. That method
// has returned by the time its choice is written, so it isn't on the stack of the write.
var ElectionMethods = map[model.Strategy]string{
	model.OfflineStrategy:            "Election.leaderForOffline",
	model.OfflineUncleanStrategy:     "Election.leaderForOffline",
	model.ReassignStrategy:           "Election.leaderForReassign",
	model.PreferredStrategy:          "Election.leaderForPreferredReplica",
	model.ControlledShutdownStrategy: "Election.leaderForControlledShutdown",
}

// StackTitle is the title of the call stack pane.
const StackTitle = "Call stack"

// DrawStack draws the step's Kafka call stack, outermost method first. If it doesn't fit, the least
// important calls are omitted.
func DrawStack(a area, step *narration.ShownStep) {
	if step.CallStack == nil {
		placeholder := "no step to show"
		if step.Total > 0 {
			placeholder = "unknown for this step"
		}
		a.Title(StackTitle, false, "").Put(canvas.Margin, 0, faint, placeholder)
		return
	}

	a = a.Title(StackTitle, false, whichStep(step))

	// Show the event loop's calls only if one of them is highlighted.
	highlighted := highlightedMethod(step)
	calls := withoutEventLoop(*step.CallStack)
	if !slices.Contains(calls, highlighted) {
		calls = slices.Clone(*step.CallStack)
	}

	// Omit one call at a time until the stack fits, and count the omissions in the first row.
	lines := StackLines(calls, step, a.W)
	for omitted := 1; len(lines) > a.H && len(calls) > 1; omitted++ {
		i := leastImportantCall(calls, highlighted)
		calls = slices.Delete(calls, i, i+1)
		lines = StackLines(calls, step, a.W)
		lines[0] = append(lines[0], span{faint, " (+" + text.Plural(omitted, "call") + ")"})
	}
	a.PutLines(lines)
}

// withoutEventLoop returns a copy of a stack without the outer calls that every event has. It keeps
// the innermost call even if that is one of them.
func withoutEventLoop(calls model.CallStack) model.CallStack {
	if i := slices.Index(calls, "KafkaController.process"); i >= 0 {
		calls = calls[:max(1, i)]
	}
	return slices.Clone(calls)
}

// leastImportantCall returns the index of the call to omit first. This is a call made within
// handleStateChanges, or else the outermost call. It is never the highlighted one.
func leastImportantCall(calls model.CallStack, highlighted string) int {
	keep := slices.Index(calls, highlighted)

	isStateChange := func(call string) bool { return strings.Contains(call, ".handleStateChanges") }
	stateChange := slices.IndexFunc(calls, isStateChange)
	for i := stateChange - 1; i >= 0; i-- {
		if i != keep {
			return i
		}
	}

	outermost := len(calls) - 1
	if outermost == keep {
		return outermost - 1
	}
	return outermost
}

// ShownMethods returns the methods that the call stack pane would list given enough room, outermost first.
func ShownMethods(step *narration.ShownStep) []string {
	if step.CallStack == nil {
		return nil
	}

	calls := withoutEventLoop(*step.CallStack)
	slices.Reverse(calls)
	if method := returnedElectionMethod(calls, step.Strategy); method != "" {
		calls = append(calls, method)
	}
	return slices.Compact(calls)
}

// returnedElectionMethod returns the method that chose the leaders under the given strategy. It
// returns "" if there is no such method or it is still among the calls.
func returnedElectionMethod(calls model.CallStack, strategy model.Strategy) string {
	method := ElectionMethods[strategy]
	if slices.Contains(calls, method) {
		return ""
	}
	return method
}

// StackLines formats the given calls as a call stack, grouped by class. It highlights the method
// that highlightedMethod returns for the step.
func StackLines(calls model.CallStack, step *narration.ShownStep, w int) []line {
	highlighted := highlightedMethod(step)

	var lines []line
	previousClass := ""
	for _, call := range slices.Backward(calls) {
		class, method, _ := strings.Cut(call, ".")
		if class != previousClass {
			lines = append(lines, wrapName(span{plain, " "}, span{jsonName, class}, w)...)
			previousClass = class
		}
		lines = append(lines, listEntryLines(method, call == highlighted, w)...)
	}

	// For an election, also name the method that chose the leaders and the strategy's class. The
	// class is left out if it would have to wrap, because the election pane shows it too.
	if method := returnedElectionMethod(calls, step.Strategy); method != "" {
		name := strings.TrimPrefix(method, "Election.")
		lines = append(lines, wrapName(span{faint, " after "}, span{jsonWord, name}, w)...)
	}
	if class := StrategyClass(step.Strategy); class != "" && len(" with "+class) <= w {
		lines = append(lines, line{{faint, " with "}, {jsonWord, class}})
	}
	return lines
}

// whichStep says whether step is the last or the next one, for the title of a pane about it.
func whichStep(step *narration.ShownStep) string {
	return words.MarkInferred(step.Source.Tense.Choose("last step", "next step"), step.Inferred)
}

// listEntryLines formats the name of a method as an indented list entry.
func listEntryLines(name string, highlighted bool, w int) []line {
	if highlighted {
		return wrapName(span{nextEdge, " ► "}, span{strong, name}, w)
	}
	return wrapName(span{plain, "   "}, span{plain, name}, w)
}

// namePart matches the arguments of a call, or one word of a name in camel case.
var namePart = regexp.MustCompile(`\(.*|.[^A-Z(]*`)

// wrapName returns the prefix followed by a name in camel case. If they are wider than w columns,
// it breaks the name between its words.
func wrapName(prefix, name span, w int) []line {
	const continuationIndent = 5
	if canvas.Width(prefix.Text)+len(name.Text) <= w {
		return []line{{prefix, name}}
	}

	// Wrap can break between spans, so give each word its own.
	row := line{prefix}
	for _, part := range namePart.FindAllString(name.Text, -1) {
		row = append(row, span{name.Style, part})
	}
	return canvas.Wrap(row, w, continuationIndent)
}

// highlightedMethod returns the method to highlight in the step's call stack. This is the method named
// by the breakpoint that was hit, if any, and otherwise the DecidingMethod.
func highlightedMethod(step *narration.ShownStep) string {
	calls := *step.CallStack
	if len(calls) == 0 {
		return ""
	}
	return cmp.Or(query.CallNamedIn(step.StopReason, calls), DecidingMethod(calls))
}

// DecidingMethod returns the innermost method that explains why a step is taken, as opposed to the
// deeper calls that merely carry it out. The stack must not be empty.
func DecidingMethod(calls model.CallStack) string {
	for _, call := range calls {
		class, method, _ := strings.Cut(call, ".")
		classDecides := class == "KafkaController" || class == "TopicDeletionManager" || class == "Election"
		onlyForwards := strings.HasPrefix(method, "send") || method == "process"
		if classDecides && !onlyForwards {
			return call
		}
	}

	// An election that kstate's operator starts has no such method in Kafka. Fall back to the
	// innermost call outside the ZooKeeper client.
	for _, call := range calls {
		if !strings.HasPrefix(call, "KafkaZkClient.") {
			return call
		}
	}
	return calls[0]
}
