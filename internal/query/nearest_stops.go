package query

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
)

// This file is for a breakpoint on one of Kafka's methods that has no step of its own.

//go:embed nearest_stops.txt
var nearestStops string

// refuseMethod names the nearest stop for such a method, with or without its class. Any other name may be a typo,
// or a method of Kafka's outside the controller.
func refuseMethod(name, similar string) error {
	withoutClass := name[strings.LastIndex(name, ".")+1:]
	isNamed := func(method string) bool {
		return strings.EqualFold(method, name) || strings.EqualFold(method, withoutClass)
	}
	for line := range strings.Lines(nearestStops) {
		stop, methods, _ := strings.Cut(line, " ")
		if stop != "#" && slices.ContainsFunc(strings.Fields(methods), isNamed) {
			return fmt.Errorf("kstate cannot stop at %s; the nearest stop is %s", name, stop)
		}
	}
	return fmt.Errorf("unknown method %s; try %s", name, similar)
}

// The test of a topic's eligibility takes no step if it fails, which is when people want to see it. So it counts as
// another name of its caller.
const (
	eligibilityTest   = "TopicDeletionManager.isTopicEligibleForDeletion"
	eligibilityCaller = "TopicDeletionManager.resumeDeletions"
)

// StopNote returns a note for the user if a breakpoint condition names a method that kstate can't always stop
// in. The note says where the breakpoint stops instead. For other conditions, StopNote returns "".
func StopNote(condition string) string {
	has := func(word string) bool { return strings.Contains(strings.ToLower(condition), strings.ToLower(word)) }
	switch {
	case !has("method"):
	case has("isTopicEligibleForDeletion"):
		return "isTopicEligibleForDeletion stops at its caller, resumeDeletions"
	case has("addLeaderAndIsrRequestForBrokers"), has("addUpdateMetadataRequestForBrokers"):
		return "that method stops only if it logs; try sendRequestsToBrokers"
	}
	return ""
}
