package analysis

import "kstate/model"

// Explain is the explanation of a frame of kstate's own controller, with advice that is not tried.
func Explain(f *model.Frame, s Snapshot, subject model.Subject) *model.Explanation {
	var a Auditor
	a.check(f, &s)
	return a.explain(f, &s, subject, false)
}

// StartWith is Start with control over when trials run.
var StartWith = start
