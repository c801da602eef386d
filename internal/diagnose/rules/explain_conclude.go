package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// An opening is the first statement of an explanation. It describes the subject's state and gives a
// provisional verdict on whether the subject is healthy.
type opening struct {
	well  state.Verdict
	words string
	link  link // to the first cause, if the words don't name it
	// flawless takes the place of the words if nothing at all was found; it may be empty.
	flawless string
	// afterword ends the answer, unless something is wrong.
	afterword string
}

// A link is the text that joins an explanation's opening statement to its first cause, such as ", but ".
type link string

const (
	but     link = ", but "
	and     link = ", and "
	however link = ". However, "
	besides link = ". Also, "
)

var noSuchSubject opening

func well(format string, args ...any) opening {
	return opening{well: state.Yes, words: fmt.Sprintf(format, args...), link: but}
}

func unwell(format string, args ...any) opening {
	return opening{well: state.No, words: fmt.Sprintf(format, args...)}
}

func undecided(format string, args ...any) opening {
	return opening{well: state.Undecided, words: fmt.Sprintf(format, args...)}
}

func (o opening) then(l link) opening {
	o.link = l
	return o
}

// byCauses returns an opening statement with the given text. The statement marks the subject as
// unhealthy if any blocking cause has been found so far, and as healthy otherwise.
func (e *explainer) byCauses(words string) opening {
	if e.held() {
		return opening{well: state.No, words: words}
	}
	return opening{well: state.Yes, words: words}
}

func (e *explainer) held() bool {
	return slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return x.Holds })
}

// conclude sets the explanation's verdict and answer text. It must be called after all causes have
// been added. The last argument describes any required data that couldn't be read, and is nil if
// there is none. A definite problem is reported even if some data is missing.
func (e *explainer) conclude(o opening, told responseEffects, missing *state.MissingFacts) {
	o = cmp.Or(told.instead, o)
	hasError := len(e.Problems) > 0 && e.Problems[0].Severity == model.SeverityError
	e.Found = o.well == state.No || hasError || told.faults != nil
	e.Undecided = !e.Found && (o.well == state.Undecided || missing != nil)

	if o.flawless != "" && !e.Found && !e.Undecided && len(e.Causes)+len(e.Problems) == 0 {
		o.words = o.flawless
		if !e.answers().Asked() || len(e.NotKnown) > 0 {
			o.words += " as far as kstate can tell"
		}
	}
	answer, named := o.words+told.remark, ""
	if hasError && o.well == state.Undecided {
		o.link = besides
	}
	if o.link != "" && len(e.Causes) > 0 && Kind(e.Causes[0].What) != NoPermission {
		named = e.Causes[0].Subject
		answer += string(o.link) + e.withControllerPronoun(named)
		if isOutageOfTopic(&e.Causes[0]) && o.well == state.Yes {
			answer = named
			o.afterword = ""
		}
	}
	for _, fault := range told.faults {
		if fault != named {
			answer += string(besides) + fault
		}
	}
	if e.Undecided && o.well == state.Yes {
		answer += ". There may be other problems: " + missing.Why()
	}
	if !e.Found {
		answer += o.afterword
	}
	e.Answer = answer
	e.noteUnread(missing)
	finalizeExplanation(e.Explanation)
}

// withControllerPronoun replaces "the controller" with "it" at the start of the given text, to avoid
// repetition. It does so only if the explanation is about the controller.
func (e *explainer) withControllerPronoun(cause string) string {
	if rest, ok := strings.CutPrefix(cause, "the controller "); ok && e.Subject.Kind == model.ControllerSubject {
		return "it " + rest
	}
	return cause
}

// noteUnread records the data that couldn't be read. If missing permissions prevented a verdict, it
// also adds a cause that advises logging in.
func (e *explainer) noteUnread(missing *state.MissingFacts) {
	e.NotKnown = append(e.NotKnown, e.known.NotRead(factsNeededFor(e.Subject.Kind))...)
	said := slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return Kind(x.What) == NoPermission })
	if e.Undecided && missing != nil && missing.Reason == state.PermissionDenied && !said {
		e.Causes = append(e.Causes, model.Cause{What: string(NoPermission), Subject: noPermissionFor + missing.Path,
			Evidence: []model.Evidence{e.znodeEvidence(missing.Path)}, Resumes: advise(logIn)})
	}
}

// finalizeExplanation finalizes e by moving blocking causes to the front, filling in e.BlockedBy and replacing
// nil slices with empty ones.
func finalizeExplanation(e *model.Explanation) {
	sortBlockingFirst(e.Causes)
	for i := range e.Causes {
		x := &e.Causes[i]
		x.BlockedBy, x.Evidence, x.Resumes = emptyIfNil(x.BlockedBy), emptyIfNil(x.Evidence), emptyIfNil(x.Resumes)
		if !x.Holds || e.State == NotDeleting { // of a topic, the list is about its deletion
			continue
		}
		for _, b := range x.BlockedBy {
			if !slices.Contains(e.BlockedBy, b) {
				e.BlockedBy = append(e.BlockedBy, b)
			}
		}
	}
	e.Problems = emptyIfNil(e.Problems)
	e.Why, e.IneligibleReasons, e.BlockedBy = emptyIfNil(e.Why), emptyIfNil(e.IneligibleReasons), emptyIfNil(e.BlockedBy)
	e.Causes, e.Facts, e.Replicas, e.Balance, e.NotKnown = emptyIfNil(e.Causes), emptyIfNil(e.Facts), emptyIfNil(e.Replicas), emptyIfNil(e.Balance), emptyIfNil(e.NotKnown)
}

func sortBlockingFirst(causes []model.Cause) {
	slices.SortStableFunc(causes, func(a, b model.Cause) int { return order(a.Holds) - order(b.Holds) })
}

func order(holds bool) int {
	if holds {
		return 0
	}
	return 1
}

func emptyIfNil[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}
