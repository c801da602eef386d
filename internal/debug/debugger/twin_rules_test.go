package debugger_test

import (
	"fmt"
	"slices"
)

// A rule is something that kstate must ensure in each round of the twin test (see twin_test.go). The code that
// checks a rule is called an oracle. twin_planted_test.go shows that each oracle can fail.
type rule string

// This is checked in twin_outcomes_test.go.
const noWorseThanCrash rule = "a pause is no worse for a partition than a controller crash"

// These are checked at each of the controller's steps, in twin_oracles_test.go.
const (
	uncleanOnlyIfNeeded  rule = "an election is unclean only if no ISR member can lead"
	uncleanOnlyIfAllowed rule = "an automatic election is unclean only if the config allows it"
	isrGainsOnlyInSync   rule = "a broker that lacks records stays out of the ISR"
	erasureNeedsConsent  rule = "a deletion that the operator steps through erases logs only after a keypress"
)

// These concern the abandoning of a request during a pause. They are checked in twin_drop_oracles_test.go.
const (
	noOfferOfErasedLogs    rule = "kstate doesn't offer to save logs that are erased"
	noOfferOfErasedOffsets rule = "kstate doesn't offer to save committed offsets that are erased"
	clientRequestsSurvive  rule = "only the operator can have a client's request abandoned"
	noAbandonmentTooLate   rule = "a deletion is not abandoned after its logs are erased"
	abandonmentIsReal      rule = "a deletion that is reported as abandoned has stopped"
	refusalHasReason       rule = "a client's request is refused only for a reason"
)

// These apply once a request has been abandoned. They are checked at the end, in twin_promises_test.go.
const (
	clientIsRefused       rule = "the client of an abandoned request is refused"
	topicSurvives         rule = "a topic survives its abandoned deletion"
	uncleanIsPrevented    rule = "no unclean election loses records after the operator has prevented it"
	replicasAreRolledBack rule = "an abandoned reassignment is rolled back"
)

type violation struct {
	rule    rule
	details string
}

type violationList []violation

// addBreachOf records a violation, unless it repeats the previous one.
func (l *violationList) addBreachOf(broken rule, format string, args ...any) {
	*l = slices.Compact(append(*l, violation{broken, fmt.Sprintf(format, args...)}))
}

func (l violationList) includes(broken rule) bool {
	return slices.ContainsFunc(l, func(v violation) bool { return v.rule == broken })
}
