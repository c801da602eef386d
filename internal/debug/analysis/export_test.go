package analysis

import (
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// Explain explains a subject in a frame of kstate's own controller, without simulating the remedies.
func Explain(f *frame.Frame, s Snapshot, subject model.Subject) *finding.Explanation {
	var auditor Auditor
	auditor.check(f, &s)
	return auditor.explain(f, &s, subject, false)
}

// StartWith is like Start, but its last argument decides when each simulation of remedies runs.
var StartWith = start
