package analysis

import "kstate/model"

// Explain explains a subject in a frame of kstate's own controller, without simulating the remedies.
func Explain(f *model.Frame, s Snapshot, subject model.Subject) *model.Explanation {
	var auditor Auditor
	auditor.check(f, &s)
	return auditor.explain(f, &s, subject, false)
}

// StartWith is like Start, but its last argument decides when each simulation of remedies runs.
var StartWith = start
