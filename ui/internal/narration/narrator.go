package narration

import (
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// A Narrator describes what the debugger's last step did and what its next one will do. It is valid for a single
// frame. The methods for those two steps are in last_step.go and next_step.go.
type Narrator struct {
	Frame    *frame.Frame
	Index    *story.Index // the history, grouped into phases for the cluster and for the followed topic
	Pace     *Pace        // knows whether the display is paused
	StepSize model.Grain  // how far one press of the step key (→) goes

	// ShowsSteps is set if the Step or Inspect view is open. These views have the "Last" and "Next" rows.
	ShowsSteps bool
	// SummarizesJob is set if the main event of Job should be described in place of the last step. The Step view
	// does that while the controller runs at full speed.
	SummarizesJob bool
	// Job is the work that the Step view's heading names, such as draining a broker. It may be nil.
	Job *story.Job

	// Cache holds the summaries of both steps. The caller must keep it from one frame to the next, and reset it
	// when StepSize changes.
	Cache *StepCache
}

// StepsWholePhases reports whether the step size is a phase or larger.
func (n *Narrator) StepsWholePhases() bool {
	return n.StepSize == model.PhaseGrain || n.StepSize == model.EventGrain
}

// Retries returns the transitions that the controller is about to retry because their write has just failed. They
// count as refusals in the result. It considers only the given topic, or all topics if that is "".
func (n *Narrator) Retries(topic string) story.Moves {
	return n.Index.Cluster.Retries(n.Frame, topic)
}

// AwaitedText describes what the followed topic's deletion or the displayed job is waiting for, such as
// "for the broker to stop". It returns "" if neither is waiting.
func (n *Narrator) AwaitedText() string {
	if brokers := story.DeletionFindings(n.Frame.Attention, n.Index.Topic()).Awaited; brokers != nil {
		return "for " + words.BlockersText(brokers) + " to respond"
	}

	if n.Job == nil {
		return ""
	}

	switch n.Job.AwaitedStage(n.Frame) {
	case story.Copies:
		return "for the new replicas to catch up"
	case story.AwaitsExit:
		return "for the broker to stop"
	case story.ElectsLeaders:
		return "before the next batch"
	}
	return ""
}

// recordSentence describes the single record r, regardless of the phase that it belongs to.
func (n *Narrator) recordSentence(r *history.Record, tense Tense) span {
	// A transition or a change to the deletion queue is worded like a phase that consists of nothing else.
	if phase := n.Index.Cluster.Single(r); phase.Count > 0 {
		return styledPhaseSentence(&phase, tense)
	}
	if r.Step != nil {
		return span{plain, words.MarkInferred(stepSentence(r.Step, tense), r.Inferred)}
	}

	// An input has no sentence, so it appears as it does in the history.
	return dump.RecordLine(r)
}

// EndsEvent reports whether s is the step that ends a controller event.
func EndsEvent(s model.Step) bool {
	_, ends := s.(*model.End)
	return ends
}

// EpisodeAt returns the episode, which is the history's summary of an event, for the event that contains the given
// record number. If the history has no such episode, EpisodeAt returns one with only its Event field set.
func EpisodeAt(f *frame.Frame, record int, event model.Event) *history.Episode {
	// Only the last episode that starts at or before the record can be the right one.
	episodes := f.History.Episodes
	i := episodes.Search(record+1) - 1
	if i >= 0 && episodes.At(i).Event == event {
		return episodes.At(i)
	}
	return &history.Episode{Event: event}
}
