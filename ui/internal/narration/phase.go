package narration

import (
	"cmp"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// A Tense selects between describing a completed step ("Created") and an upcoming one ("Create").
type Tense uint8

const (
	DidIt Tense = iota
	DoIt
)

// Of returns the wording for tense t. This is the first argument for DidIt and the second for DoIt.
func (t Tense) Of(did, do string) string { return [...]string{DidIt: did, DoIt: do}[t] }

// phaseWords holds the sentence templates for a phase, indexed by Tense. A template may contain
// these placeholders:
//   - WHO: the affected partitions, replicas or topics
//   - BROKERS: their brokers
//   - ON: " on " followed by their brokers
type phaseWords [2]string

var wordsByState = map[graph.State]phaseWords{
	graph.OfPartitions(model.NewPartition):            {"Created WHO", "Create WHO"},
	graph.OfPartitions(model.OnlinePartition):         {"Brought WHO online", "Bring WHO online"},
	graph.OfPartitions(model.OfflinePartition):        {"Took WHO offline", "Take WHO offline"},
	graph.OfPartitions(model.NonExistentPartition):    {"Removed WHO", "Remove WHO"},
	graph.OfReplicas(model.NewReplica):                {"Created WHOON", "Create WHOON"},
	graph.OfReplicas(model.OnlineReplica):             {"Brought WHOON online", "Bring WHOON online"},
	graph.OfReplicas(model.OfflineReplica):            {"Took WHOON offline", "Take WHOON offline"},
	graph.OfReplicas(model.ReplicaDeletionStarted):    {"Asked BROKERS to delete WHO", "Ask BROKERS to delete WHO"},
	graph.OfReplicas(model.ReplicaDeletionSuccessful): {"BROKERS deleted WHO", "Record that BROKERS deleted WHO"},
	graph.OfReplicas(model.ReplicaDeletionIneligible): {"Marked WHOON ineligible for deletion", "Mark WHOON ineligible for deletion"},
	graph.OfReplicas(model.NonExistentReplica):        {"Removed WHO from memory", "Remove WHO from memory"},
}

var (
	queuedWords      = phaseWords{"Queued WHO for deletion", "Queue WHO for deletion"}
	deletedWords     = phaseWords{"Removed znodes for WHO", "Remove znodes for WHO"}
	firstLeaderWords = phaseWords{"Elected an initial leader for WHO", "Elect an initial leader for WHO"}
	forgetOneWords   = phaseWords{"Removed WHOON from memory", "Remove WHOON from memory"}
	retryWords       = phaseWords{"Moved WHOON to Offline for a retry", "Move WHOON to Offline for a retry"}
)

func wordsOf(p *story.Phase) phaseWords {
	switch t := p.Member; {
	case p.Kind.Queued:
		return queuedWords
	case p.Kind.Deleted:
		return deletedWords
	case t.Refused:
		return phaseWords{"Could not move WHO to " + t.To.Short(), "Fail to move WHO to " + t.To.Short()}
	case t.From.Replica == model.ReplicaDeletionIneligible && t.To.Replica == model.OfflineReplica:
		return retryWords
	case t.From.Partition == model.NewPartition && t.To.Partition == model.OnlinePartition:
		return firstLeaderWords
	case t.To.Replica == model.NonExistentReplica && p.Count == 1: // otherwise the replicas of one partition would read alike
		return forgetOneWords
	default:
		return wordsByState[t.To]
	}
}

// transitionCauses end the sentence of the next phase, if there is room: what makes a request move something to a state.
var transitionCauses = map[story.RequestKind]map[graph.State]string{
	story.BrokerFails: {
		graph.OfPartitions(model.OfflinePartition): ": the leader is down",
		graph.OfReplicas(model.OfflineReplica):     ": the broker is down",
	},
	story.BrokerShutsDown: {graph.OfReplicas(model.OfflineReplica): ": the broker is stopping"},
	story.BrokerStarts:    {graph.OfReplicas(model.OnlineReplica): ": the broker is up"},
	story.Reassigns: {
		graph.OfReplicas(model.NewReplica):     " to copy the leader's log",
		graph.OfReplicas(model.OnlineReplica):  ": the copy is complete",
		graph.OfReplicas(model.OfflineReplica): ": no longer assigned",
	},
}

// membersText names the members: one by its name, several by their number.
func membersText(p *story.Phase) string {
	t, moves := p.Member, p.Moves()
	switch {
	case !moves && p.Count == 1:
		return p.Topic
	case !moves:
		return model.Plural(p.Count, "topic")
	case p.Count == 1 && t.Subject.Broker == model.NoBroker:
		return t.Subject.TopicPartition.String()
	case p.Count == 1 && t.Refused: // the short name leaves room for the error
		return t.Subject.String()
	case p.Count == 1:
		return "replica " + t.Subject.TopicPartition.String()
	case p.Aside && p.Topic != "":
		return model.Plural(p.Count, t.To.Noun()) + " in " + p.Topic
	case p.Aside:
		return model.Plural(p.Count, t.To.Noun()) + " in other topics"
	}
	return model.Plural(p.Count, t.To.Noun())
}

// phaseSentence says what the phase does, without a full stop.
func phaseSentence(p *story.Phase, when Tense) string {
	switch e := p.Election; {
	case e != nil && !p.Rest:
		return words.Marked(electionSentence(e, when), e.Inferred)
	case p.Count == 0:
		return words.Marked(effectSentence(p, when), p.Inferred)
	case e != nil:
		return words.Marked(restOfElectionSentence(e), e.Inferred)
	}
	brokers, on := "the brokers", ""
	if p.Brokers != nil {
		brokers = words.BrokersText(p.Brokers)
		on = " on " + brokers
	}
	text := strings.NewReplacer("WHO", membersText(p), "ON", on, "BROKERS", brokers).Replace(wordsOf(p)[when])
	text = words.Capitalized(text) // none begins with the name of a topic
	if t := p.Member; t.Refused && t.Reason != "" {
		text += ": " + cmp.Or(t.NoLeader, rootCause(t.Reason)) // the rest of an election's reason repeats the step
	}
	if p.Others > 0 && p.Moves() {
		text += ", and " + itoa(p.Others) + " in other topics"
	}
	return words.Marked(text, p.Inferred)
}

// rootCause returns the last part of a wrapped error's text. The parts before it would push it off the screen.
func rootCause(reason string) string {
	parts := strings.Split(reason, ": ")
	return parts[len(parts)-1]
}

func LowerFirst(s string) string { return strings.ToLower(s[:1]) + s[1:] }

func PhaseStyle(p *story.Phase) style {
	switch e := p.Election; {
	case e != nil && (e.Tally[model.ChangesUncleanly] > 0 || e.Elected() == 0):
		return bad
	case e == nil && (p.Member.Refused || (p.Count == 0 && p.Failure != model.CodeOK && !foundNoElectionRequest(p))):
		return bad
	}
	return plain
}

// stepSentence says a step that is part of no phase.
func stepSentence(s model.Step, when Tense) string {
	verb := when.Of
	switch s := s.(type) {
	case *model.Begin:
		return verb("Handling", "Handle") + " event: " + EventTitle(&model.Episode{Event: s.Event.Event})
	case *model.End:
		return verb("Finished", "Finish") + " event: " + EventTitle(&model.Episode{Event: s.Event.Event})
	case *model.OpenBatch:
		return verb("Began", "Begin") + " collecting requests for the brokers"
	case *model.CloseBatch:
		return verb("Finished", "Finish") + " collecting requests for the brokers"
	case *model.Send:
		return verb("Sent ", "Send ") + s.Request.Kind().String() + " to broker " + itoa(s.Broker)
	case *model.Call:
		return callSentence(s, verb)
	case *model.Reply:
		if answer, ok := s.Response.(*model.ControlledShutdownResponse); ok {
			return verb("Answered", "Answer") + " the shutdown request: " + shutdownAnswer(answer)
		}
		return verb("Answered", "Answer") + " the request " + s.Name
	case *model.Elect:
		if s.Verdict.Leader == model.NoLeader {
			return verb("Found", "Find") + " no leader for " + s.TopicPartition.String() + ": " + s.Verdict.Why
		}
		return verb("Chose", "Choose") + " broker " + itoa(s.Verdict.Leader) + " to lead " + s.TopicPartition.String()
	case *model.Mark:
		if s.On {
			return verb("Added ", "Add ") + s.Topic + " to " + s.Set.String()
		}
		return verb("Removed ", "Remove ") + s.Topic + " from " + s.Set.String()
	case *model.Log:
		return verb("Logged: ", "Log: ") + s.Text
	}
	return words.Capitalized(s.String())
}

func shutdownAnswer(r *model.ControlledShutdownResponse) string {
	switch {
	case r.Error != model.ErrNone:
		return r.Error.String()
	case len(r.Remaining) > 0:
		return "the broker still leads " + model.Plural(len(r.Remaining), "partition")
	}
	return "approved"
}

func callSentence(s *model.Call, verb func(did, do string) string) string {
	if len(s.Ops) == 0 {
		return verb("Called", "Call") + " ZooKeeper"
	}
	op := firstWrite(s)
	does := cmp.Or(map[model.OpKind]string{model.OpCreate: verb("Created ", "Create "), model.OpSet: verb("Wrote ", "Write "),
		model.OpDelete: verb("Deleted ", "Delete "), model.OpChildren: verb("Listed ", "List ")}[op.Kind], "Read ")
	if ref := model.ParsePath(op.Path); op.Kind == model.OpSet && ref.Kind == model.PartitionStateZnode {
		if len(s.Ops) > 1 {
			return does + "the state of " + model.Plural(len(s.Ops), "partition")
		}
		return does + "the state of " + ref.TopicPartition().String()
	}
	if ref := model.ParsePath(op.Path); op.Kind == model.OpSet && ref.Kind == model.TopicZnode && len(s.Ops) == 1 {
		return does + "the assignment for " + ref.Topic
	}
	if len(s.Ops) > 1 {
		return does + op.Path + " and " + model.Plural(len(s.Ops)-1, "more znode")
	}
	return does + op.Path
}

// PhaseBrief returns a short description of p for use in a list of steps. It names the brokers
// involved if they fit in w columns. Pass the topic that the list is about, or "" if the list
// covers the whole cluster.
func PhaseBrief(p *story.Phase, when Tense, topic string, w int) string {
	t := p.Member
	if !p.Moves() || t.Refused || p.Election != nil {
		return words.WithoutTopic(line{styledPhaseSentence(p, when)}, topic, w).Text()
	}
	members := words.Marked(model.Plural(p.Count, t.To.Noun()), p.Inferred) + " → "
	state := t.To.Short()
	for _, name := range []string{state, cmp.Or(briefStates[t.To.Replica], state)} {
		text := members + name + ", " + words.BrokersText(p.Brokers)
		if p.Brokers != nil && canvas.Width(text) <= w {
			return text
		}
	}
	return members + state
}

// briefStates leave room for the brokers in a narrow list.
var briefStates = map[model.ReplicaState]string{
	model.ReplicaDeletionStarted:    "Started",
	model.ReplicaDeletionSuccessful: "Successful",
	model.ReplicaDeletionIneligible: "Ineligible",
}
