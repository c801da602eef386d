package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// An opening is the statement with which an answer of "kstate why" begins, together with a provisional
// verdict on the subject. The answer is the opening's statement, its link and the text of the first cause:
//
//	statement:    "Broker 2 hosts 9 replicas (3 as leader, 9 in sync)"
//	link:         ". However, "
//	first cause:  "it is shutting down"
type opening struct {
	healthy   state.Verdict // whether the subject is healthy
	statement string
	link      link

	// statementIfFlawless, if set, replaces statement when there are no causes or findings at all.
	statementIfFlawless string
}

// A link is the text that joins an opening to the first cause.
type link string

const (
	noLink  link = "" // the first cause isn't appended, as when the opening already names it
	but     link = ", but "
	and     link = ", and "
	however link = ". However, "
	also    link = ". Also, "
)

// noOpening is the zero opening. It means that the subject doesn't exist or, from a function
// that explains a special case, that the case doesn't apply.
var noOpening opening

// healthyOpening returns the opening for a healthy subject. Any cause will follow it after "but".
func healthyOpening(format string, args ...any) opening {
	return opening{healthy: state.Yes, statement: fmt.Sprintf(format, args...), link: but}
}

// unhealthyOpening returns the opening for a subject that has a problem.
func unhealthyOpening(format string, args ...any) opening {
	return opening{healthy: state.No, statement: fmt.Sprintf(format, args...)}
}

// undecidedOpening returns the opening for a subject whose health can't be determined.
func undecidedOpening(format string, args ...any) opening {
	return opening{healthy: state.Undecided, statement: fmt.Sprintf(format, args...)}
}

// joinedToCauseBy returns a copy of o that is joined to the first cause by l.
func (o opening) joinedToCauseBy(l link) opening {
	o.link = l
	return o
}

// standingAlone returns a copy of o that no cause will follow.
func (o opening) standingAlone() opening {
	o.link = noLink
	return o
}

// openingFromCauses returns an opening that calls the subject healthy unless a blocking cause has been added.
// It has no link, because its statement may quote a cause itself.
func (e *explanationBuilder) openingFromCauses(statement string) opening {
	if e.hasBlockingCause() {
		return opening{healthy: state.No, statement: statement}
	}
	return opening{healthy: state.Yes, statement: statement}
}

// hasBlockingCause reports whether any cause added so far is enough by itself to make the subject
// unavailable or stuck.
func (e *explanationBuilder) hasBlockingCause() bool {
	return slices.ContainsFunc(e.Causes, causeIsBlocking)
}

func causeIsBlocking(cause finding.Cause) bool { return cause.Blocking }
