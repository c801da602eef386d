package narration

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// A Paragraph is a heading with the texts that explain it, each of which starts on a new row.
type Paragraph struct {
	Heading span
	Texts   []string
}

// Why explains the displayed step. If the last step failed, the first paragraph is about that failure. The result is
// empty if there is no step.
func (n *Narrator) Why() []Paragraph {
	var list []Paragraph
	if failure, failed := n.lastStep().failure(); failed {
		list = append(list, failure)
	}

	step := n.Step()
	label := "Last: "
	sentence := n.LastSentence()
	phase := n.LastPhase(n.Following.Story())
	if step.Source.When == DoIt {
		const anyWidth = 0 // the reason replaces the optional endings
		label = "Next: "
		sentence = n.NextSentence(DoIt, anyWidth)
		phase = n.NextPhase()
	}
	if sentence.Text == "" {
		return list
	}

	heading := span{strong, label + sentence.Text}
	return append(list, Paragraph{heading, n.reasonsFor(step, &phase)})
}

// reasonsFor returns the sentences that explain a step, whose first phase is p.
func (n *Narrator) reasonsFor(step *ShownStep, p *story.Phase) []string {
	r := leadingRecord(step, p)
	if r == nil {
		return nonEmpty(eventReason(n.eventOf(step)))
	}

	sentences := []string{reasonFor(r, n.eventOf(step))}
	if p.Election != nil && !p.Rest {
		return nonEmpty(append(sentences, electionReasons(p.Election)...)...)
	}
	if t, moves := graph.TransitionOf(r.Step); moves && t.Refused && isLegal(t) {
		return sentences
	}
	return nonEmpty(append(sentences, previousStates(actionOf(r).to))...)
}

// leadingRecord returns the record that a step's sentence is about, given its first phase. It returns nil if the step
// only begins an event, reads or takes notes outside the state machines.
func leadingRecord(step *ShownStep, p *story.Phase) *model.Record {
	first := slices.IndexFunc(step.Records, story.InPhase)
	if first == 0 || (first > 0 && p.Exists()) {
		return step.Records[first]
	}

	if _, inMachine := targetIn(step.Origin); inMachine {
		return step.Records[0]
	}
	return nil
}

// reasonFor returns the reason for the step of r, which belongs to the given event. It returns "" if the record
// doesn't show where in Kafka's code the step was taken.
func reasonFor(r *model.Record, event model.Event) string {
	if t, moves := graph.TransitionOf(r.Step); moves && t.Refused && t.NoLeader == "" {
		return whyRefused
	}

	reason := reasonAt(r.Origin, actionOf(r))
	if reason == "" && hasNoMethod(event) {
		return eventReason(event)
	}
	return reason
}

// hasNoMethod reports whether an event orders its steps directly, so that no call in their origins gives their reason.
func hasNoMethod(event model.Event) bool {
	switch event.(type) {
	case *model.UncleanLeaderElectionEnable, *model.TopicUncleanLeaderElectionEnable:
		return true
	case *model.OperatorElection, *model.OperatorTakeover, *model.NewTerm, *model.ShutdownEventThread:
		return true
	case *model.ProtocolSettled, *model.SettingsChange:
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

	event, _ := lastEvent(n.Frame)
	return event.Event
}

// previousStates names the states from which a transition to the given one is legal. It returns "" for the zero State.
func previousStates(to graph.State) string {
	machine := model.PartitionStateMachine
	if to.Replica != model.NoReplicaState {
		machine = model.ReplicaStateMachine
	}

	var names []string
	transitions := graph.Of(machine)
	for _, from := range transitions.Before(to) {
		names = append(names, from.String())
	}

	switch last := len(names) - 1; last {
	case -1:
		return ""
	case 0:
		return to.String() + " can only follow " + names[0] + "."
	default:
		return to.String() + " can follow " + strings.Join(names[:last], ", ") + " or " + names[last] + "."
	}
}

// electionReasons returns the rule of an election, and how it decided for the partition that matters most.
func electionReasons(e *story.Election) []string {
	if e.Selected.Elect == nil {
		return []string{strategyReasons[e.Strategy]}
	}

	verdict := &e.Selected.Verdict
	strategy := e.Strategy
	if verdict.Unclean {
		strategy = model.OfflineUncleanStrategy
	}
	return []string{strategyReasons[strategy], decisionText(e.Selected.Elect)}
}

// decisionText names the winner of an election and the replicas that were passed over. It returns "" if the candidates
// are unknown.
func decisionText(x *model.Elect) string {
	verdict := &x.Verdict
	var facts []string
	for i := range verdict.Candidates {
		c := &verdict.Candidates[i]
		if c.Broker == verdict.Leader && !verdict.Unclean {
			facts = append(facts, c.String())
			break
		}
		if obstacle := c.Obstacle(); obstacle != "" {
			facts = append(facts, obstacle)
		}
	}

	if facts == nil {
		return ""
	}
	return words.Sentence("for " + x.TopicPartition.String() + ", " + strings.Join(facts, "; "))
}

// failure describes the step's first rejected write or, if there is none, its first failed transition.
func (s *ShownStep) failure() (p Paragraph, failed bool) {
	const label = "Last step failed: "

	if i := slices.IndexFunc(s.Writes, story.Write.IsRejected); i >= 0 {
		w := s.Writes[i]
		heading := label + "ZooKeeper rejected the write to " + w.Op.Path + " (" + w.Failure.String() + ")"
		cause := usualCauses[w.Failure]
		if w.Fenced {
			cause = "/controller_epoch has changed, so another controller has been elected since this one."
		}
		return Paragraph{span{bad, heading}, nonEmpty(cause)}, true
	}

	for _, r := range s.Records {
		t, moves := graph.TransitionOf(r.Step)
		if !moves || !t.Refused {
			continue
		}

		heading := label + graph.MemberName(t.Subject) + " did not reach " + t.To.String()
		if t.Reason != "" {
			heading += ": " + cmp.Or(t.NoLeader, rootCause(t.Reason))
		}
		return Paragraph{span{bad, heading}, nonEmpty(causeOfRefusal(t))}, true
	}
	return p, false
}

// usualCauses holds what most often makes ZooKeeper answer a write with each error.
var usualCauses = map[model.Code]string{
	model.CodeNoAuth:     "The znode's ACL does not let the controller write it.",
	model.CodeAuthFailed: "ZooKeeper did not accept the controller's login.",
	model.CodeBadVersion: "The znode changed after the controller read it. Somebody else wrote it, as leaders do " +
		"before protocol 2.7, or this write was repeated after a lost connection.",
	model.CodeNoNode: "The znode or its parent is missing, usually because somebody deleted it by hand.",
	model.CodeNodeExists: "The znode was already there. Another broker may have been first, " +
		"or an earlier attempt left it behind.",
	model.CodeNotEmpty: "Somebody created a child below the znode while the controller was deleting it.",
	model.CodeSessionExpired: "ZooKeeper did not hear from the controller for a whole session timeout, " +
		"as in a long GC pause or a network failure.",
	model.CodeConnectionLoss: "The connection broke before the answer came, so the write may or may not have happened.",
	model.CodeQuotaExceeded:  "The write would exceed a quota that is set on this part of ZooKeeper's tree.",
	model.CodeThrottledOp:    "The ZooKeeper server is overloaded.",
}

// causeOfRefusal returns the usual cause of a failed transition, or "" if its reason says all that is known.
func causeOfRefusal(t graph.Transition) string {
	if t.NoLeader != "" {
		return "No replica met the strategy's conditions, so the partition stays as it was."
	}
	if !isLegal(t) {
		return previousStates(t.To)
	}

	for code, cause := range usualCauses {
		if strings.HasSuffix(t.Reason, code.String()) {
			return cause
		}
	}
	return ""
}

func isLegal(t graph.Transition) bool {
	return model.PartitionGraph.Allows(t.From.Partition, t.To.Partition) || model.ReplicaGraph.Allows(t.From.Replica, t.To.Replica)
}

func nonEmpty(sentences ...string) []string {
	return slices.DeleteFunc(sentences, func(s string) bool { return s == "" })
}
