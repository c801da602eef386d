package narration

import (
	"cmp"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file describes a phase in one sentence, such as "Took 3 replicas on broker 2 offline". A phase is typically a
// batch of transitions to the same state. Its members are the partitions or replicas that change state, or the
// topics that enter or leave the deletion queue.

// A Tense selects between describing a completed step ("Created") and an upcoming one ("Create").
type Tense uint8

const (
	PastTense  Tense = iota // for a completed step
	Imperative              // for an upcoming step
)

// Choose returns the wording for tense t. This is the first argument for PastTense and the second for Imperative.
func (t Tense) Choose(completed, upcoming string) string {
	if t == PastTense {
		return completed
	}
	return upcoming
}

// A wording holds a sentence in both tenses. It is indexed by Tense, so the completed form comes first.
type wording [2]string

// templatesByState holds the sentence for a phase of transitions, by their target state. These templates and the
// ones below may contain three placeholders:
//   - MEMBERS becomes a name or a count, such as "orders-0" or "3 replicas".
//   - BROKERS becomes the members' brokers, or "the brokers" if they are unknown.
//   - [ON BROKERS] becomes a phrase such as "on broker 2", and is left out if the brokers are unknown.
var templatesByState = map[graph.State]wording{
	graph.OfPartitions(model.NewPartition):         {"Created MEMBERS", "Create MEMBERS"},
	graph.OfPartitions(model.OnlinePartition):      {"Brought MEMBERS online", "Bring MEMBERS online"},
	graph.OfPartitions(model.OfflinePartition):     {"Took MEMBERS offline", "Take MEMBERS offline"},
	graph.OfPartitions(model.NonExistentPartition): {"Removed MEMBERS", "Remove MEMBERS"},

	graph.OfReplicas(model.NewReplica): {
		"Created MEMBERS [ON BROKERS]",
		"Create MEMBERS [ON BROKERS]",
	},
	graph.OfReplicas(model.OnlineReplica): {
		"Brought MEMBERS [ON BROKERS] online",
		"Bring MEMBERS [ON BROKERS] online",
	},
	graph.OfReplicas(model.OfflineReplica): {
		"Took MEMBERS [ON BROKERS] offline",
		"Take MEMBERS [ON BROKERS] offline",
	},
	graph.OfReplicas(model.ReplicaDeletionStarted): {
		"Asked BROKERS to delete MEMBERS",
		"Ask BROKERS to delete MEMBERS",
	},
	graph.OfReplicas(model.ReplicaDeletionSuccessful): {
		"BROKERS deleted MEMBERS",
		"Record that BROKERS deleted MEMBERS",
	},
	graph.OfReplicas(model.ReplicaDeletionIneligible): {
		"Marked MEMBERS [ON BROKERS] ineligible for deletion",
		"Mark MEMBERS [ON BROKERS] ineligible for deletion",
	},
	graph.OfReplicas(model.NonExistentReplica): {
		"Removed MEMBERS from memory",
		"Remove MEMBERS from memory",
	},
}

// Templates for the phases that a target state alone doesn't describe well.
var (
	queueTopicsTemplate   = wording{"Queued MEMBERS for deletion", "Queue MEMBERS for deletion"}
	deleteTopicsTemplate  = wording{"Removed znodes for MEMBERS", "Remove znodes for MEMBERS"}
	initialLeaderTemplate = wording{"Elected an initial leader for MEMBERS", "Elect an initial leader for MEMBERS"}

	removeOneReplicaTemplate = wording{
		"Removed MEMBERS [ON BROKERS] from memory",
		"Remove MEMBERS [ON BROKERS] from memory",
	}
	retryDeletionTemplate = wording{
		"Moved MEMBERS [ON BROKERS] to Offline for a retry",
		"Move MEMBERS [ON BROKERS] to Offline for a retry",
	}
)

// templateFor returns the sentence template for a phase that has members.
func templateFor(p *story.Phase) wording {
	from := p.FirstMember.From
	to := p.FirstMember.To

	switch {
	case p.QueueChange.Queued:
		return queueTopicsTemplate
	case p.QueueChange.Deleted:
		return deleteTopicsTemplate
	case p.FirstMember.Refused:
		return wording{"Could not move MEMBERS to " + to.Short(), "Fail to move MEMBERS to " + to.Short()}
	case from.Replica == model.ReplicaDeletionIneligible && to.Replica == model.OfflineReplica:
		return retryDeletionTemplate
	case from.Partition == model.NewPartition && to.Partition == model.OnlinePartition:
		return initialLeaderTemplate
	case to.Replica == model.NonExistentReplica && p.Count == 1:
		// Without the broker, each replica of a partition would get the same sentence.
		return removeOneReplicaTemplate
	default:
		return templatesByState[to]
	}
}

// transitionCauses holds optional endings for the sentence about the next phase. Each says why a kind of request
// moves partitions or replicas to a state.
var transitionCauses = map[story.JobKind]map[graph.State]string{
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

// membersText returns the name of p's member if it has only one, and otherwise their number.
func membersText(p *story.Phase) string {
	// If the phase has no transitions, its members are topics.
	if !p.HasTransitions() {
		if p.Count == 1 {
			return p.Topic
		}
		return text.Plural(p.Count, "topic")
	}

	if p.Count == 1 {
		member := p.FirstMember.Subject
		isPartition := member.Broker == model.NoBroker
		switch {
		case isPartition:
			return member.TopicPartition.String()
		case p.FirstMember.Refused:
			return member.String() // the short name leaves room for the error
		default:
			return "replica " + member.TopicPartition.String()
		}
	}

	// Name the topic only if it isn't the one that the operator is following.
	count := text.Plural(p.Count, p.FirstMember.To.Noun())
	switch {
	case !p.OfOtherTopic:
		return count
	case p.Topic != "":
		return count + " in " + p.Topic
	default:
		return count + " in other topics"
	}
}

// styledPhaseSentence returns the sentence for p in a style that shows whether the phase fails or does harm.
func styledPhaseSentence(p *story.Phase, tense Tense) span {
	sentence := phaseSentence(p, tense)
	electionWriteFailed := tense == PastTense && p.Election != nil && p.Election.Unwritten > 0
	if electionWriteFailed {
		return span{bad, sentence}
	}
	return span{PhaseStyle(p), sentence}
}

// phaseSentence says what p does, without a full stop.
func phaseSentence(p *story.Phase, tense Tense) string {
	switch {
	case beginsElection(p):
		return words.MarkInferred(electionSentence(p.Election, tense), p.Election.Inferred)
	case p.Count == 0:
		return words.MarkInferred(effectSentence(p, tense), p.Inferred)
	case p.Election != nil:
		return words.MarkInferred(restOfElectionSentence(p.Election), p.Election.Inferred)
	}

	// No template begins with MEMBERS, so this doesn't capitalize the name of a topic.
	sentence := words.Capitalized(fillTemplate(templateFor(p)[tense], p))

	if p.FirstMember.Refused && p.FirstMember.Reason != "" {
		sentence += ": " + shortFailureReason(p.FirstMember)
	}
	if p.Others > 0 && p.HasTransitions() {
		sentence += ", and " + text.Itoa(p.Others) + " in other topics"
	}
	return words.MarkInferred(sentence, p.Inferred)
}

// beginsElection reports whether p is an election from its start, rather than the rest of one that has begun.
func beginsElection(p *story.Phase) bool { return p.Election != nil && !p.IsRemainder }

// fillTemplate replaces the placeholders in template with the members and brokers of p.
func fillTemplate(template string, p *story.Phase) string {
	brokers := "the brokers"
	onBrokers := ""
	if p.Brokers != nil {
		brokers = words.BrokersText(p.Brokers)
		onBrokers = " on " + brokers
	}

	replacer := strings.NewReplacer("MEMBERS", membersText(p), " [ON BROKERS]", onBrokers, "BROKERS", brokers)
	return replacer.Replace(template)
}

// shortFailureReason says briefly why transition t failed. For an election that found no leader, it returns only
// the explanation, because the rest of the error repeats what the step was.
func shortFailureReason(t graph.Transition) string {
	return cmp.Or(t.NoLeader, rootCause(t.Reason))
}

// rootCause returns the last part of a wrapped error's text. The parts before it would push it off the screen.
func rootCause(reason string) string {
	parts := strings.Split(reason, ": ")
	return parts[len(parts)-1]
}

// LowerFirst returns s with its first letter in lower case. The string must begin with an ASCII character.
func LowerFirst(s string) string { return strings.ToLower(s[:1]) + s[1:] }

// PhaseStyle returns the style for text about p, which highlights failures and unclean elections.
func PhaseStyle(p *story.Phase) style {
	if e := p.Election; e != nil {
		if e.Tally[model.ChangesUncleanly] > 0 || e.Elected() == 0 {
			return bad
		}
		return plain
	}

	isFailedWrite := p.Count == 0 && p.Failure != model.CodeOK && !foundNoElectionRequest(p)
	if p.FirstMember.Refused || isFailedWrite {
		return bad
	}
	return plain
}

// PhaseBrief returns a short description of p for use in a list of steps, such as "3 replicas → Offline, broker 2".
// It names the brokers involved if they fit in width columns. Pass the topic that the list is about, or "" if the
// list covers the whole cluster.
func PhaseBrief(p *story.Phase, tense Tense, topic string, width int) string {
	// Only ordinary, successful transitions have a brief form.
	if !p.HasTransitions() || p.FirstMember.Refused || p.Election != nil {
		sentence := line{styledPhaseSentence(p, tense)}
		return words.WithoutTopic(sentence, topic, width).Text()
	}

	target := p.FirstMember.To
	members := words.MarkInferred(text.Plural(p.Count, target.Noun()), p.Inferred)
	brief := members + " → " + target.Short()

	if p.Brokers != nil {
		if withBrokers := brief + ", " + words.BrokersText(p.Brokers); canvas.Width(withBrokers) <= width {
			return withBrokers
		}
	}
	return brief
}
