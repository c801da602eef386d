package rules

import (
	"slices"

	"kstate/model"
)

// maxAdvised is how many findings get the advice of their explanation.
const maxAdvised = 20

// AddUntried gives the findings that nothing has helped with on a copy what can't be tried there: the remedies of a
// finding of the frame about the same trouble, and what kstate why advises. An effect has those of its cause.
func (c *Checker) AddUntried(list, ofFrame []model.Finding) {
	left := maxAdvised
	for i := 0; i < len(list) && left > 0; i++ {
		f := &list[i]
		if f.Fix != nil || f.Try != nil || f.Because != "" || f.Severity == model.SeverityInfo {
			continue
		}
		left--
		var try []model.Remedy
		for j := range ofFrame {
			if sameTrouble(f, &ofFrame[j]) {
				try = append(try, ofFrame[j].Try...)
			}
		}
		for _, a := range c.causeOf(f).Resumes {
			if a.Steps == nil && a.Do != seeWhyWords { // one with steps was tried, and has not helped
				try = append(try, c.WithPrerequisites(a).Remedy)
			}
		}
		f.Try = try
	}
}

// sameTrouble tells whether what helps with a finding of the frame also helps with one of the znodes.
func sameTrouble(f, ofFrame *model.Finding) bool {
	if f.About().Kind != model.BrokerSubject || f.About() != ofFrame.About() {
		return false
	}
	return f.Kind == ofFrame.Kind || ofFrame.Is(LabFailure) && slices.Contains(BrokerOutOfAction, KindOf(f))
}
