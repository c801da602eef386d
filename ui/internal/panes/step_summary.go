package panes

import (
	"strings"

	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/words"
)

// StepSummaryLine returns a one-line summary of a step's Kafka method, ZooKeeper writes and broker
// requests. On a small screen, it replaces the three panes that normally show them. If the line is
// wider than w columns, StepSummaryLine omits the class name and then, if necessary, the recipients.
//
//	TopicDeletionManager.onTopicDeletion: no writes; StopReplica delete=true to 1,2
func StepSummaryLine(f *frame.Frame, step *narration.ShownStep, w int) line {
	if step.CallStack == nil || len(*step.CallStack) == 0 {
		return nil
	}

	class, method, _ := strings.Cut(highlightedMethod(step), ".")
	forms := []struct {
		name           string
		withRecipients bool
	}{
		{class + "." + method, true},
		{method, true},
		{method, false},
	}
	var summary line
	for _, form := range forms {
		summary = stepSummary(f, step, form.name, form.withRecipients)
		if canvas.Width(summary.Text()) <= w {
			return summary
		}
	}

	// Even the shortest form is too wide, so remove the words that say the least.
	abbreviator := strings.NewReplacer("writes ", "", "wrote ", "", " delete=false", "")
	for i := range summary {
		summary[i].Text = abbreviator.Replace(summary[i].Text)
	}
	return summary
}

// stepSummary returns one form of StepSummaryLine, which begins with the given method name.
func stepSummary(f *frame.Frame, step *narration.ShownStep, name string, withRecipients bool) line {
	summary := line{{jsonName, words.MarkInferred(name, step.Inferred)}, {plain, ": "}}
	isFullyKnown := step.WhyIncomplete == ""

	switch {
	case step.Writes != nil:
		summary = append(summary, span{plain, step.WriteVerb() + step.WriteCountText() + "; "})
	case step.ISRReportWrites:
		summary = append(summary, span{faint, "ISR reports; "})
	case isFullyKnown:
		summary = append(summary, span{faint, "no writes; "})
	}

	if step.Sends == nil {
		// kstate can't see the requests of a controller that it only observes.
		if !isFullyKnown || f.Mode.Observes() {
			return append(summary, span{faint, "requests unknown"})
		}
		return append(summary, span{faint, "no requests"})
	}

	for i := range step.Sends {
		sends := &step.Sends[i]
		if i > 0 {
			summary = append(summary, span{plain, ", "})
		}
		summary = append(summary, narration.RequestName(sends))
		if withRecipients {
			summary = append(summary, span{plain, RecipientsSuffix(sends.Brokers)})
		}
	}
	return summary
}
