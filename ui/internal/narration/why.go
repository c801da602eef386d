package narration

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/history"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file explains a debugger step for the Why view. A step can span many records, so the code first picks the
// record that the step is mainly about. It then looks up that record's reason (see reasonAt), by the call stack that
// Kafka's controller would have at that point (model.CallStack).

// A Paragraph is a heading with the texts that explain it, each of which starts on a new row.
type Paragraph struct {
	Heading span
	Texts   []string
}

// Why explains the displayed step. If the last step failed, the first paragraph is about that failure. The result is
// empty if there is no step. The frame's pending step must not be outdated, because a step that will
// be dropped has no records to explain.
func (n *Narrator) Why() []Paragraph {
	var paragraphs []Paragraph
	if failure, failed := n.lastStep().explainFailure(); failed {
		paragraphs = append(paragraphs, failure)
	}

	var (
		label    string
		sentence span
		phase    story.Phase
	)
	step := n.DisplayedStep()
	if step.isNextStep() {
		// The explanation replaces the sentence's optional endings, so leave no room for them.
		const noRoom = 0
		label = "Next: "
		sentence = n.NextSentence(Imperative, noRoom)
		phase = n.NextPhase()
	} else {
		label = "Last: "
		sentence = n.LastSentence()
		phase = n.LastPhase(n.Index.PhaseLog())
	}
	if sentence.Text == "" {
		return paragraphs
	}

	return append(paragraphs, Paragraph{
		Heading: span{strong, label + sentence.Text},
		Texts:   n.explainStep(step, &phase),
	})
}

// explainStep returns the sentences that explain step, given its first phase.
func (n *Narrator) explainStep(step *ShownStep, phase *story.Phase) []string {
	event := n.eventOf(step)
	record := mainRecord(step, phase)
	if record == nil {
		return nonEmpty(eventReason(event))
	}

	sentences := []string{reasonFor(record, event)}
	if beginsElection(phase) {
		sentences = append(sentences, explainElection(phase.Election)...)
		return nonEmpty(sentences...)
	}

	// The state machine's rules don't help to explain why a legal transition failed.
	transition, ok := graph.TransitionOf(record.Step)
	if ok && transition.Refused && isLegal(transition) {
		return sentences
	}

	sentences = append(sentences, previousStatesText(actionOf(record).targetState))
	return nonEmpty(sentences...)
}

// mainRecord returns the record that a step's sentence is about, given its first phase. It returns nil if the step
// only begins an event, reads znodes or does bookkeeping outside the state machines.
func mainRecord(step *ShownStep, phase *story.Phase) *history.Record {
	// Prefer the first record of a phase. If other records precede it, the sentence must be about a phase too.
	i := slices.IndexFunc(step.Records, story.InPhase)
	if i == 0 || (i > 0 && phase.Exists()) {
		return step.Records[i]
	}

	if _, inStateMachine := targetStateIn(step.CallStack); inStateMachine {
		return step.Records[0]
	}
	return nil
}

// reasonFor returns the reason for the step of r, which belongs to the given event. It returns "" if the record
// doesn't show where in Kafka's code the step was taken.
func reasonFor(r *history.Record, event model.Event) string {
	// An election that finds no leader is explained like any other election, but other failures share one reason.
	transition, ok := graph.TransitionOf(r.Step)
	if ok && transition.Refused && transition.NoLeader == "" {
		return failedTransitionReason
	}

	reason := reasonAt(r.CallStack, actionOf(r))
	if reason == "" && takesStepsDirectly(event) {
		return eventReason(event)
	}
	return reason
}

// takesStepsDirectly reports whether event takes steps that no method in their call stacks accounts for, so that
// the event itself is their reason.
func takesStepsDirectly(event model.Event) bool {
	switch event.(type) {
	case *model.UncleanLeaderElectionEnable, *model.TopicUncleanLeaderElectionEnable,
		*model.OperatorElection, *model.OperatorTakeover, *model.NewTerm, *model.ShutdownEventThread,
		*model.ProtocolSettled, *model.SettingsChange:
		return true
	}
	return false
}

// eventOf returns the event that a step begins or belongs to, or nil if there is none.
func (n *Narrator) eventOf(step *ShownStep) model.Event {
	if len(step.Records) > 0 {
		if begin, ok := step.Records[0].Step.(*model.Begin); ok {
			return begin.Event.Event
		}
	}

	queued, _ := lastEvent(n.Frame)
	return queued.Event
}

// previousStatesText names the states from which a transition to target is legal. It returns "" for the zero State.
func previousStatesText(target graph.State) string {
	machine := model.PartitionStateMachine
	if target.Replica != model.NoReplicaState {
		machine = model.ReplicaStateMachine
	}

	var names []string
	transitions := graph.Of(machine)
	for _, from := range transitions.Before(target) {
		names = append(names, from.String())
	}

	switch len(names) {
	case 0:
		return ""
	case 1:
		return target.String() + " can only follow " + names[0] + "."
	}
	last := len(names) - 1
	return target.String() + " can follow " + strings.Join(names[:last], ", ") + " or " + names[last] + "."
}

// explainElection returns the rule of e's strategy and, if it is known, how that rule decided the partition that
// matters most.
func explainElection(e *story.Election) []string {
	decision := e.Selected.Elect
	if decision == nil {
		return []string{strategyReasons[e.Strategy]}
	}

	// A topic's config can make the ordinary offline strategy elect uncleanly too.
	strategy := e.Strategy
	if decision.Verdict.Unclean {
		strategy = model.OfflineUncleanStrategy
	}
	return []string{strategyReasons[strategy], decisionText(decision)}
}

// decisionText says which replicas an election passed over and why, and names the winner if it is a clean one. It
// returns "" if the candidates are unknown.
func decisionText(decision *model.Elect) string {
	verdict := &decision.Verdict

	// The election considered the candidates in this order, so those after a clean winner played no part.
	var clauses []string
	for i := range verdict.Candidates {
		candidate := &verdict.Candidates[i]
		if candidate.Broker == verdict.Leader && !verdict.Unclean {
			clauses = append(clauses, candidate.String())
			break
		}
		if obstacle := candidate.Obstacle(); obstacle != "" {
			clauses = append(clauses, obstacle)
		}
	}

	if clauses == nil {
		return ""
	}
	return words.Sentence("for " + decision.TopicPartition.String() + ", " + strings.Join(clauses, "; "))
}

// isLegal reports whether Kafka's partition or replica state machine allows t.
func isLegal(t graph.Transition) bool {
	return model.PartitionGraph.Allows(t.From.Partition, t.To.Partition) ||
		model.ReplicaGraph.Allows(t.From.Replica, t.To.Replica)
}

// nonEmpty removes the empty strings from sentences, in place, and returns the rest.
func nonEmpty(sentences ...string) []string {
	return slices.DeleteFunc(sentences, func(s string) bool { return s == "" })
}
