package narration

import (
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
)

// This file describes the debugger's next step, which is what one press of the step key (→) will do. The sentence
// is about the step's first phase, which is typically a batch of transitions with its writes and requests.

// NextRecord returns the record that comes next after frame f. If f shows the present, the record
// contains only the pending step, which may be nil.
func NextRecord(f *frame.Frame) *history.Record {
	if f.Past != nil {
		return f.History.Record(f.Past.Record)
	}
	return &history.Record{Step: f.PendingStep}
}

// NextPhase returns the phase that the step key (→) would execute at the current step size. It
// returns the zero Phase if the next record isn't part of a phase.
func (n *Narrator) NextPhase() story.Phase { return n.NextPhaseOf(n.Index.PhaseLog()) }

// NextPhaseOf is like NextPhase, but takes the phase log to follow, which lists the phases of one topic or of the whole
// cluster. If the next phase is about another topic, the result has its OfOtherTopic field set.
func (n *Narrator) NextPhaseOf(followed *story.PhaseLog) story.Phase {
	record := NextRecord(n.Frame)
	if !story.InPhase(record) {
		return story.Phase{}
	}

	phase := n.upcomingPhase(followed, record)
	comesNext := phase.Exists() && phase.First <= n.Frame.NextRecord()
	if !comesNext {
		phase = n.upcomingPhase(&n.Index.Cluster, record)
		phase.OfOtherTopic = followed.Topic != ""
	}
	return phase
}

// upcomingPhase returns the first phase of the phase log after the frame. If the step size is smaller than a phase, it
// returns only the part for the next record.
func (n *Narrator) upcomingPhase(phases *story.PhaseLog, next *history.Record) story.Phase {
	_, phase := phases.Around(n.Frame)

	// An election writes all of its leaders in one call, which even the smallest step can't divide.
	if n.StepsWholePhases() || beginsElection(&phase) {
		return phase
	}
	return phases.Single(next)
}

// An ending is text that can be appended to a sentence. It has two forms, either of which may be empty.
type ending struct {
	long  string // used if there is room
	short string // used otherwise, even if it doesn't fit either
}

// fit returns the form of e to put between the texts before and after, given the width of the row in columns.
// It leaves one column for the full stop.
func (e ending) fit(before, after string, width int) string {
	if e.long != "" && canvas.Width(before+e.long+after) < width {
		return e.long
	}
	return e.short
}

// NextSentence describes what the step key (→) would do. It omits optional details if that helps
// the text fit in width columns. It returns an empty span if there is no next step.
//
// The sentence starts with the step's first action, such as "Take orders-0 offline". It can go on with the step's
// further phases (", then elect leaders"), a warning or detail (": the leader is down") and a caveat
// ("; rest unknown"), in that order.
func (n *Narrator) NextSentence(tense Tense, width int) span {
	f := n.Frame
	if story.MustDrop(f) {
		return span{warn, "Drop the outdated step and start a new controller epoch"}
	}

	phase := n.NextPhase()
	step := n.NextStep()
	sentence := n.firstActionSentence(&phase, tense)

	furtherPhases := ""
	if tense == Imperative {
		furtherPhases = n.furtherPhasesText(step, &phase)
	}
	sentence.Text += furtherPhases

	// An ordinary detail is about the first phase, so it can't follow further phases. The warning can.
	var detail ending
	switch {
	case tense == Imperative && (step.ErasesOffsets || erasesOffsets(f)):
		sentence.Style = bad
		detail = n.erasedOffsetsWarning()
	case furtherPhases == "":
		detail = n.nextPhaseDetail(&phase, tense)
	}

	var caveat ending
	if step.WhyIncomplete != "" && f.Past == nil {
		caveat = ending{long: "; the rest of the step is unknown", short: "; rest unknown"}
	}

	// The detail has the first claim on the room, but must leave enough for the short caveat.
	sentence.Text += detail.fit(sentence.Text, caveat.short, width)
	sentence.Text += caveat.fit(sentence.Text, "", width)
	return sentence
}

// firstActionSentence describes phase, the first phase of the next step. If the step doesn't begin with a phase,
// it describes the next record instead.
func (n *Narrator) firstActionSentence(phase *story.Phase, tense Tense) span {
	if phase.Exists() {
		return styledPhaseSentence(phase, tense)
	}

	sentence := n.recordSentence(NextRecord(n.Frame), tense)
	if n.beginsReorder() {
		sentence.Text = "Handle event: reorder requested"
	}
	return sentence
}

// beginsReorder reports whether the next step begins a reassignment that only reorders replicas. A change of
// leaders, such as a drain, uses one to put the new leader first.
func (n *Narrator) beginsReorder() bool {
	begin, ok := NextRecord(n.Frame).Step.(*model.Begin)
	if !ok || begin.Event.Event.State() != model.StateAlterPartitionReassignment {
		return false
	}

	job := n.Index.Job(n.Frame)
	return job != nil && job.Kind == story.MovesLeaders
}

// furtherPhasesText returns a clause about the phases that step executes after its first action, or "" if there
// are none. If that action is a phase, first is that phase. Otherwise first is the zero Phase.
func (n *Narrator) furtherPhasesText(step *ShownStep, first *story.Phase) string {
	further := step.Phases
	if NextRecord(n.Frame).IsEffect() {
		further-- // the sentence already describes the first phase
	}
	if further <= 0 {
		return ""
	}

	if n.StepSize == model.EventGrain {
		if _, beginsEvent := n.Frame.PendingStep.(*model.Begin); beginsEvent {
			return "" // "Handle event" already covers all of the event's phases
		}
		return ", then " + text.Plural(further, "more phase")
	}

	if step.Elects && first.Election == nil {
		return ", then elect leaders"
	}
	return ", then begin the next phase"
}

// erasedOffsetsWarning returns the ending for a step in the phase that makes brokers erase committed offsets.
func (n *Narrator) erasedOffsetsWarning() ending {
	if n.StepsWholePhases() {
		return ending{long: ": this erases the consumers' committed offsets", short: ": erases committed offsets"}
	}
	return ending{long: ": this phase erases the consumers' committed offsets", short: ": this phase erases offsets"}
}

// nextPhaseDetail returns the most useful detail about phase, which is the result of NextPhase. It returns the
// zero value if there is none.
func (n *Narrator) nextPhaseDetail(phase *story.Phase, tense Tense) ending {
	// Kafka writes to ZooKeeper before it records the transitions, so a small step can fall between the two.
	if tense == Imperative && n.Index.Cluster.ContinuesAfterWrite(n.Frame) {
		return alreadyWrittenDetail(phase)
	}

	switch {
	case beginsElection(phase):
		return ending{long: electionDetail(phase.Election)}
	case phase.HasTransitions() && n.Retries("").Refusals != nil:
		return ending{long: ", retrying the write", short: " on retry"}
	case !phase.Exists():
		return ending{long: partitionStateDetail(NextRecord(n.Frame).Step)}
	case phase.HasTransitions() && !phase.FirstMember.Refused && n.Job != nil:
		return ending{long: transitionCauses[n.Job.Kind][phase.FirstMember.To]}
	}
	return ending{}
}

// alreadyWrittenDetail returns the ending for a phase that has already written to ZooKeeper.
func alreadyWrittenDetail(phase *story.Phase) ending {
	// Replicas go offline one broker at a time, so writes for the other brokers may still be to come.
	takesReplicasOffline := phase.FirstMember.To.Replica == model.OfflineReplica
	if takesReplicasOffline && phase.Writes && len(phase.Brokers) != 1 {
		broker := text.Itoa(phase.FirstMember.Subject.Broker)
		return ending{
			long:  " (already written to ZooKeeper for broker " + broker + ")",
			short: " (already written for broker " + broker + ")",
		}
	}
	return ending{long: " (already written to ZooKeeper)", short: " (already written)"}
}

// partitionStateDetail describes the leader, ISR and leader epoch that step writes. It returns "" unless the step
// sets the state znode of exactly one partition.
func partitionStateDetail(step model.Step) string {
	call, ok := step.(*model.Call)
	if !ok || len(call.Ops) != 1 {
		return ""
	}
	op := &call.Ops[0]
	if op.Kind != model.OpSet || znode.ParsePath(op.Path).Kind != znode.PartitionStateKind {
		return ""
	}

	state, present, err := znode.DecodePartitionState(op.Path, op.Data)
	if err != nil || !present {
		return ""
	}
	return ": leader " + model.LeaderName(state.Leader) +
		", ISR " + model.IDsOrNone(state.ISR) +
		", leader epoch " + text.Itoa(state.LeaderEpoch)
}
