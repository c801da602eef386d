package query

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
)

// A breakpoint can stop only at a step, and some of Kafka's methods take no step of their own. This
// file tells the user where to stop instead.

// nearestStops has lines that consist of a condition that does stop, followed by the methods for
// which it is the nearest one. Lines that start with "# " are comments.
//
//go:embed nearest_stops.txt
var nearestStops string

// The test of a topic's eligibility takes no step if it fails, which is when people want to see it.
// So it counts as another name of its caller.
const (
	eligibilityTest   = "TopicDeletionManager.isTopicEligibleForDeletion"
	eligibilityCaller = "TopicDeletionManager.resumeDeletions"
)

// unknownMethodError returns the error for a method at which kstate can't stop. The name may include
// the class. If nearestStops lists the method, the error names the nearest stop. Any other name may
// be a typo or a method outside Kafka's controller, so the error suggests the similar names.
func unknownMethodError(name, similar string) error {
	withoutClass := name[strings.LastIndex(name, ".")+1:]
	isNamed := func(method string) bool {
		return strings.EqualFold(method, name) || strings.EqualFold(method, withoutClass)
	}

	for line := range strings.Lines(nearestStops) {
		stop, methods, _ := strings.Cut(line, " ")
		isComment := stop == "#"
		if !isComment && slices.ContainsFunc(strings.Fields(methods), isNamed) {
			return fmt.Errorf("kstate cannot stop at %s; the nearest stop is %s", name, stop)
		}
	}
	return fmt.Errorf("unknown method %s; try %s", name, similar)
}

// StopNote returns a note for the user if a breakpoint condition names a method that kstate can't always stop
// in. The note says where the breakpoint stops instead. For other conditions, StopNote returns "".
func StopNote(condition string) string {
	has := func(word string) bool { return strings.Contains(strings.ToLower(condition), strings.ToLower(word)) }
	if !has("method") {
		return ""
	}

	switch {
	case has("isTopicEligibleForDeletion"):
		return "isTopicEligibleForDeletion stops at its caller, resumeDeletions"
	case has("addLeaderAndIsrRequestForBrokers"), has("addUpdateMetadataRequestForBrokers"):
		return "that method stops only if it logs; try sendRequestsToBrokers"
	}
	return ""
}
