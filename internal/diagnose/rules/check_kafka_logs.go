package rules

import (
	"kstate/model/finding"
	"kstate/model/frame"
)

// ProblemsInLogs returns the problems in a frame (the cluster at one moment) that was reconstructed from
// Kafka's log files. The logs mention only what changed, so the result may be incomplete.
func ProblemsInLogs(fromLogs *frame.Frame) *finding.Attention {
	pass := &checkPass{knownCluster: &knownCluster{input: input{view: fromLogs.View}}}
	for i := range all {
		if rule := &all[i]; rule.CheckLogs != nil {
			pass.ruleIndex = i
			rule.CheckLogs(pass, fromLogs)
		}
	}

	problems := &finding.Attention{
		Unknown:   "the logs cover only the partitions they mention",
		Concerns:  Concerns(pass.findings),
		Deletions: Deletions(nil, pass.findings),
	}

	// Each problem is known to exist at the frame's time, but may have begun earlier.
	for concern := range problems.All {
		concern.Since = fromLogs.Now
		concern.Earlier = true
	}
	return problems
}
