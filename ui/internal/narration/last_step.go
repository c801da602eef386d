package narration

import (
	"slices"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file describes the debugger's last step. Depending on the step size, that is one record (IOGrain), one
// transition (TransitionGrain), one controller event (EventGrain) or, by default, one phase: a batch of transitions
// with its writes and requests. A story.PhaseLog lists the phases of one topic or of the whole cluster.

// LastPhase returns the part of the phase log that the most recent step executed. The result depends on
// the current step size. The dashboard describes this phase in its "Last" row and highlights it in
// the state diagrams. It is the zero Phase if there is nothing to describe.
func (n *Narrator) LastPhase(phases *story.PhaseLog) story.Phase {
	f := n.Frame
	if n.SummarizesJob {
		if mainEvent, ok := n.Index.MainEvent(f, n.Job); ok {
			return mainEvent
		}
	}

	// If the operator has just stepped through a phase about another topic, describe that one instead.
	last, _ := phases.Around(f)
	cluster := &n.Index.Cluster
	lastInCluster, _ := cluster.Around(f)
	otherTopicIsNewer := phases.Topic != "" && lastInCluster.First > last.Last && lastInCluster.First >= phases.From
	if otherTopicIsNewer && n.isSteppingLive() {
		phases = cluster
		last = lastInCluster
		last.OfOtherTopic = true
	}

	// The step size doesn't matter while the controller runs and no view shows its steps.
	if !n.ShowsSteps && !n.Pace.IsPaused(f) {
		return last
	}

	// Don't present the work of an observed controller's predecessor as its last step.
	if n.isObservingLive() && phases.IsOfEarlierTerm(&last) {
		return story.Phase{}
	}
	return n.fitToStepSize(phases, &last)
}

// fitToStepSize narrows or widens last, the latest phase in the log, to the last step of the current size.
func (n *Narrator) fitToStepSize(phases *story.PhaseLog, last *story.Phase) story.Phase {
	switch n.StepSize {
	case model.IOGrain:
		return phases.Single(lastRecord(n.Frame))
	case model.EventGrain:
		return n.transitionsOfLastEvent(phases, last)
	}

	if phases.Topic == "" && n.isStale(last) {
		return story.Phase{}
	}

	if n.StepSize == model.TransitionGrain {
		if record := phases.LastMember(n.Frame, last); record != nil {
			single := phases.Single(record)
			single.OfOtherTopic = last.OfOtherTopic
			return single
		}
	}
	return *last
}

// isSteppingLive reports whether the frame shows the present and the operator has paused the controller.
func (n *Narrator) isSteppingLive() bool { return n.Frame.Past == nil && n.Pace.Held }

// isObservingLive reports whether the frame shows the present state of a controller that kstate only observes.
func (n *Narrator) isObservingLive() bool { return n.Frame.Past == nil && n.Frame.Mode.Observes() }

// isStale reports whether the controller has moved on to other work since last, the cluster's latest phase, so that
// it would be misleading to present that phase as the last step.
func (n *Narrator) isStale(last *story.Phase) bool {
	// If the latest pause was at the start of the phase or within it, the last key press executed the phase.
	cluster := &n.Index.Cluster
	pausedAfter := cluster.WasPaused(last.Last + 1)
	if cluster.WasPaused(last.First) && !pausedAfter {
		return false
	}

	if endedBeforeJob(last, n.Job) {
		return true
	}

	// The last key press may have begun another event, and stopped before that event's first phase.
	return pausedAfter && n.isSteppingLive() && isInLaterEvent(n.Frame, last)
}

// endedBeforeJob reports whether phase was over before job arrived. It returns false if job is nil or
// of no particular kind.
func endedBeforeJob(phase *story.Phase, job *story.Job) bool {
	if job == nil || job.Kind == story.OtherWork {
		return false
	}

	endedAfterQueueing := job.QueuedAt != 0 && phase.At > job.QueuedAt
	return phase.Last < job.First && !endedAfterQueueing
}

// isInLaterEvent reports whether the controller is in the middle of an event that began after phase. It returns
// false if the phase is no longer in the history.
func isInLaterEvent(f *frame.Frame, phase *story.Phase) bool {
	if !phase.Exists() || phase.Last < f.History.First {
		return false
	}

	event, running := lastEvent(f)
	return running && f.History.Record(phase.Last).EventSeq != event.Seq
}

// transitionsOfLastEvent merges the transitions that the last event has made in the phase log, up to and including
// those of the phase last. Only the Moves of the result are set.
func (n *Narrator) transitionsOfLastEvent(phases *story.PhaseLog, last *story.Phase) story.Phase {
	records := n.Frame.History
	event, _ := lastEvent(n.Frame)
	eventStart := story.Phase{First: lastEpisode(n.Frame, event).First}

	var merged story.Phase
	for _, phase := range phases.Between(&eventStart, last) {
		if phase.First >= records.First && records.Record(phase.First).EventSeq == event.Seq {
			merged.Include(&phase.Moves)
		}
	}
	return merged
}

// FailedReplicas returns the replicas and partitions whose transition has failed in the last step.
func (n *Narrator) FailedReplicas() []model.Replica {
	last := n.LastPhase(n.Index.PhaseLog())

	// Kafka records a failed transition only after the write that caused it. If the last step was that write,
	// the failures are part of the next step.
	wasFailedWrite := last.Count == 0 && last.Failure != model.CodeOK
	if wasFailedWrite {
		return slices.Concat(n.NextStep().Moves.RefusedMembers, n.Retries("").RefusedMembers)
	}
	return last.RefusedMembers
}

// LastSentence describes what the last step did. It returns an empty span if there is nothing to report.
func (n *Narrator) LastSentence() span {
	switch n.StepSize {
	case model.IOGrain:
		record := lastRecord(n.Frame)
		if record.Step == nil && record.Input == nil {
			return span{}
		}
		return n.recordSentence(record, PastTense)
	case model.EventGrain:
		return lastEventSentence(n.Frame)
	}

	if last := n.LastPhase(n.Index.PhaseLog()); last.Exists() {
		return styledPhaseSentence(&last, PastTense)
	}
	return n.lastSentenceWithoutPhase()
}

// lastSentenceWithoutPhase describes the controller's latest work when LastPhase has nothing to describe.
func (n *Narrator) lastSentenceWithoutPhase() span {
	f := n.Frame

	// An election chooses its leaders before its phase begins with the write.
	if election := n.Index.Election(f); election != nil && election.Stage(f) == story.Chosen {
		text := "Read the state of " + PartitionsText(election, election.Count()) + " and looked for a leader"
		return span{plain, words.MarkInferred(text, election.Inferred)}
	}

	// An observer can't follow the steps of a change of leaders, such as a drain, so name the change as a whole.
	changesLeaders := n.Job != nil && n.Job.IsLeaderChange
	if changesLeaders && n.isObservingLive() {
		episode := EpisodeAt(f, n.Job.First, nil)
		return span{plain, words.Capitalized(EpisodeTitle(episode))}
	}

	if event, running := lastEvent(f); running {
		return span{plain, "Handling event: " + EventTitle(lastEpisode(f, event))}
	}

	// An event that is over counts as a step only if the operator has paused at some point.
	if n.Index.Cluster.WasPaused(0) {
		return lastEventSentence(f)
	}
	return span{}
}

// lastEventSentence names the last event and says how far it has got. It returns an empty span if there is none.
func lastEventSentence(f *frame.Frame) span {
	event, running := lastEvent(f)
	if event.Event == nil {
		return span{}
	}

	title := EventTitle(lastEpisode(f, event))
	switch {
	case !running:
		return span{plain, "Finished event: " + title}
	case EndsEvent(f.PendingStep):
		return span{plain, "Handled event: " + title}
	default:
		return span{plain, "Handling event: " + title}
	}
}

// lastEvent returns the event that the controller is handling in frame f, or else the one that has just ended. It
// returns the zero value if there is neither.
func lastEvent(f *frame.Frame) (event model.QueuedEvent, running bool) {
	_, isAboutToBegin := f.PendingStep.(*model.Begin)
	if f.Event != nil && !isAboutToBegin {
		return *f.Event, true
	}

	// Inputs may have been recorded since the event ended, so search a little way back.
	const maxRecordsSearched = 64
	oldest := max(f.History.First, f.NextRecord()-maxRecordsSearched)
	for i := f.NextRecord() - 1; i >= oldest; i-- {
		if end, ok := f.History.Record(i).Step.(*model.End); ok {
			return end.Event, false
		}
	}
	return model.QueuedEvent{}, false
}

// lastEpisode returns the history's summary of event, which is the result of lastEvent. See EpisodeAt.
func lastEpisode(f *frame.Frame, event model.QueuedEvent) *history.Episode {
	return EpisodeAt(f, f.NextRecord()-1, event.Event)
}

// lastRecord returns the last record before frame f that counts as a step, or an empty record if there is none.
// Inputs count only if kstate is observing another controller.
func lastRecord(f *frame.Frame) *history.Record {
	for i := f.NextRecord() - 1; i >= f.History.First; i-- {
		if record := f.History.Record(i); record.Step != nil || f.Mode.Observes() {
			return record
		}
	}
	return &history.Record{}
}
