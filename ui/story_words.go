package ui

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
)

// tense says whether something has happened, or is what the controller does next.
type tense uint8

const (
	didIt tense = iota
	doIt
)

// phaseWords are the sentences of a phase, by tense, and what comes of it. WHO stands for its members, ON
// for " on" their brokers, and BROKERS for these alone.
type phaseWords struct {
	says [2]string
	then string
}

var wordsByState = map[graph.State]phaseWords{
	graph.OfPartitions(model.NewPartition):            {[2]string{"Created WHO", "Create WHO"}, "Replicas and a first leader come next"},
	graph.OfPartitions(model.OnlinePartition):         {[2]string{"Elected a leader for WHO", "Elect a leader for WHO"}, "The brokers are told who leads"},
	graph.OfPartitions(model.OfflinePartition):        {[2]string{"Took WHO offline", "Take WHO offline"}, "Without a leader, nobody can read or write"},
	graph.OfPartitions(model.NonExistentPartition):    {[2]string{"Removed WHO", "Remove WHO"}, "The brokers are told, and clients can no longer read or write"},
	graph.OfReplicas(model.NewReplica):                {[2]string{"Created WHOON", "Create WHOON"}, "A new replica can only be a follower"},
	graph.OfReplicas(model.OnlineReplica):             {[2]string{"Set WHOON online", "Set WHOON online"}, "Their brokers are told who leads"},
	graph.OfReplicas(model.OfflineReplica):            {[2]string{"Took WHOON offline", "Take WHOON offline"}, "Brokers that are up stop these replicas"},
	graph.OfReplicas(model.ReplicaDeletionStarted):    {[2]string{"Asked BROKERS to delete WHO", "Ask BROKERS to delete WHO"}, "The brokers delete the logs, and the controller waits for their answers"},
	graph.OfReplicas(model.ReplicaDeletionSuccessful): {[2]string{"BROKERS deleted WHO", "Record that BROKERS deleted WHO"}, "When all replicas are deleted, the controller forgets them"},
	graph.OfReplicas(model.ReplicaDeletionIneligible): {[2]string{"Set aside WHOON, which can't be deleted now", "Set aside WHOON, which can't be deleted now"}, "The deletion can't end without them"},
	graph.OfReplicas(model.NonExistentReplica):        {[2]string{"Removed WHO from memory", "Remove WHO from memory"}, "ZooKeeper is updated last"},
}

var (
	queuedWords  = phaseWords{[2]string{"Queued WHO for deletion", "Queue WHO for deletion"}, "Its partitions go first, then its replicas, then its znodes"}
	deletedWords = phaseWords{[2]string{"Removed the znodes of WHO", "Forget WHO"}, "The deletion is complete"}
	retryWords   = phaseWords{[2]string{"Moved WHOON to Offline, for a retry", "Move WHOON to Offline, for a retry"}, "The retry waits until their broker can delete them"}
)

func wordsOf(p *story.Phase) phaseWords {
	switch t := p.Member; {
	case p.Kind.Queued:
		return queuedWords
	case p.Kind.Deleted:
		return deletedWords
	case t.Refused:
		return phaseWords{says: [2]string{"Could not move WHO to " + t.To.Short(), "Fail to move WHO to " + t.To.Short()}}
	case t.From.Replica == model.ReplicaDeletionIneligible && t.To.Replica == model.OfflineReplica:
		return retryWords
	default:
		return wordsByState[t.To]
	}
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
	case p.Count == 1:
		return "the replica of " + t.Subject.TopicPartition.String()
	case p.Aside && p.Topic != "":
		return model.Plural(p.Count, t.To.Noun()) + " of " + p.Topic
	case p.Aside:
		return model.Plural(p.Count, t.To.Noun()) + " of other topics"
	}
	return model.Plural(p.Count, t.To.Noun())
}

// failedElection is the part of a refusal that only repeats the step. The reason follows it.
var failedElection = regexp.MustCompile(`^failed to elect leader for partition \S+ under strategy [^:]+: `)

// phaseSentence says what the phase does, without a full stop.
func phaseSentence(p *story.Phase, when tense) string {
	brokers, on := "the brokers", ""
	if p.Brokers != nil {
		brokers = brokersText(p.Brokers)
		on = " on " + brokers
	}
	says := wordsOf(p).says[when]
	if strings.HasPrefix(says, "BROKERS") {
		brokers = capitalized(brokers)
	}
	text := strings.NewReplacer("WHO", membersText(p), "ON", on, "BROKERS", brokers).Replace(says)
	if t := p.Member; t.Refused && t.Reason != "" {
		text += ": " + failedElection.ReplaceAllString(t.Reason, "")
	}
	return marked(text, p.Inferred)
}

func phaseStyle(p *story.Phase) style {
	if p.Member.Refused {
		return bad
	}
	return plain
}

// stepSentence says a step that is part of no phase.
func stepSentence(s model.Step, when tense) string {
	verb := func(did, do string) string { return [...]string{didIt: did, doIt: do}[when] }
	switch s := s.(type) {
	case *model.Begin:
		return verb("Began", "Handle") + " the event: " + eventTitle(&model.Episode{Event: s.Event.Event})
	case *model.End:
		return verb("Finished", "Finish") + " the event: " + eventTitle(&model.Episode{Event: s.Event.Event})
	case *model.OpenBatch:
		return verb("Began", "Begin") + " to collect requests for the brokers"
	case *model.CloseBatch:
		return verb("Finished", "Finish") + " collecting requests for the brokers"
	case *model.Send:
		return verb("Sent ", "Send ") + s.Request.Kind().String() + " to broker " + itoa(s.Broker)
	case *model.Call:
		return callSentence(s, verb)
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
	return capitalized(s.String())
}

func callSentence(s *model.Call, verb func(did, do string) string) string {
	if len(s.Ops) == 0 {
		return verb("Called", "Call") + " ZooKeeper"
	}
	op := s.Ops[max(0, slices.IndexFunc(s.Ops, func(o model.Op) bool { return o.Kind.Writes() }))]
	does := cmp.Or(map[model.OpKind]string{model.OpCreate: verb("Created ", "Create "), model.OpSet: verb("Wrote ", "Write "),
		model.OpDelete: verb("Deleted ", "Delete "), model.OpChildren: verb("Listed ", "List ")}[op.Kind], "Read ")
	if len(s.Ops) > 1 {
		return does + op.Path + " and " + model.Plural(len(s.Ops)-1, "more znode")
	}
	return does + op.Path
}

// phaseBrief is a phase in the list of a topic, or of all. It names the brokers if w columns have room for them.
func phaseBrief(p *story.Phase, topic string, w int) string {
	t := p.Member
	if !p.Moves() || t.Refused {
		return withoutTopic(line{told(p, didIt)}, topic, w).text()
	}
	text := model.Plural(p.Count, t.To.Noun()) + " → " + t.To.Short()
	text = marked(text, p.Inferred)
	for _, short := range []string{text, strings.Replace(text, "Deletion", "", 1)} {
		if on := ", " + brokersText(p.Brokers); p.Brokers != nil && width(short+on) <= w {
			return short + on
		}
	}
	return text
}
