package narration

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file describes a phase of the controller's work that changes no partition's or replica's state. Such a phase
// is a ZooKeeper write, a batch of broker requests or a response. Its first step is in story.Phase.Effect.

// effectSentence describes a phase without transitions, such as "Told 3 brokers which brokers are up".
func effectSentence(p *story.Phase, tense Tense) string {
	// A sentence about an upcoming write doesn't anticipate its failure.
	failed := tense == PastTense && p.Failure != model.CodeOK

	// Reordering the replicas of many partitions takes many writes, which form one phase.
	switch {
	case p.Reorders > 0 && p.IsRemainder:
		return "Finish reordering replicas for " + text.Plural(p.Reorders, "partition")
	case p.Reorders > 1 && !failed:
		return tense.Choose("Reordered", "Reorder") + " replicas for " + text.Plural(p.Reorders, "partition")
	}

	switch first := p.Effect.(type) {
	case *model.Send:
		return requestsSentence(first, p, tense)
	case *model.Begin:
		// Only the event that abandons a request is a phase as a whole.
		return words.Capitalized(bareEventTitle(first.Event.Event))
	case *model.Call:
		if failed {
			return failedWriteSentence(first, p)
		}
		return writeSentence(first, tense)
	}
	return stepSentence(p.Effect, tense)
}

// failedWriteSentence describes the failure of phase p, which begins with call.
func failedWriteSentence(call *model.Call, p *story.Phase) string {
	if foundNoElectionRequest(p) {
		return "Finished taking over as the controller"
	}

	sentence := "Tried to " + LowerFirst(writeSentence(call, Imperative)) + ": " + p.Failure.String()

	// If only some of the partitions had a version conflict, say how many.
	conflicts := len(p.Conflicts)
	if p.Failure == model.CodeBadVersion && conflicts > 0 && conflicts < len(call.Ops) {
		sentence += " for " + text.Itoa(conflicts)
	}
	return sentence
}

// foundNoElectionRequest reports whether p tried to delete /admin/preferred_replica_election, but the znode didn't
// exist. That isn't a real failure, because every new controller makes this attempt as its last write.
func foundNoElectionRequest(p *story.Phase) bool {
	call, ok := p.Effect.(*model.Call)
	return ok && call.Ops[0].Path == znode.PreferredReplicaElectionPath && p.Failure == model.CodeNoNode
}

// writePurposes describes the controller's writes to the znodes that it writes for just one purpose.
var writePurposes = map[znode.Kind]wording{
	znode.ControllerEpochKind: {"Created the controller epoch znode", "Create the controller epoch znode"},
	znode.FeatureKind:         {"Published the cluster's features", "Publish the cluster's features"},
	znode.ProducerIDBlockKind: {"Reserved a block of producer ids", "Reserve a block of producer ids"},
	znode.IsrChangeKind:       {"Cleared the ISR change notifications", "Clear the ISR change notifications"},
	znode.ReassignPartitionsKind: {
		"Updated the list of requested moves",
		"Update the list of requested moves",
	},
	znode.PreferredReplicaElectionKind: {
		"Cleared the preferred election request",
		"Clear any preferred election request",
	},
	znode.LogDirEventKind: {
		"Cleared the log directory failure notifications",
		"Clear the log directory failure notifications",
	},
}

// writeSentence says what a ZooKeeper write changes. If that is unknown, it names the znode instead.
func writeSentence(call *model.Call, tense Tense) string {
	kind := znode.ParsePath(mainOp(call).Path).Kind

	// A controller election or a takeover writes /controller and the epoch in one transaction.
	if kind == znode.ControllerKind && call.Atomic {
		return tense.Choose("Became", "Become") + " the controller with a new epoch"
	}
	if purpose, ok := writePurposes[kind]; ok {
		return purpose[tense]
	}

	// Writes of assignments and partition states can come with a description of the change.
	if intent := call.Intent; intent != nil {
		switch {
		case intent.Is != nil:
			return assignmentSentence(intent, tense)
		case intent.RaisesEpoch:
			verb := tense.Choose("Raised", "Raise")
			return verb + " the leader epoch for " + intent.First.String() + " to announce its replicas"
		case intent.ISRs != nil:
			return isrWriteSentence(intent, len(call.Ops), tense)
		}
	}
	return callSentence(call, tense)
}

// assignmentSentence describes how a write changes the replica assignment of its first partition.
func assignmentSentence(intent *model.Intent, tense Tense) string {
	before := intent.Was
	after := intent.Is
	partition := intent.First.String()
	target := model.JoinIDs(after.Target())
	added := model.Without(after.Replicas, before.Replicas)
	removed := model.Without(before.Replicas, after.Replicas)

	switch {
	case len(added) > 0:
		sentence := tense.Choose("Added ", "Add ") + words.BrokersText(added) + " to " + partition
		if len(after.Removing) > 0 {
			sentence += " to replace " + words.BrokersText(after.Removing)
		}
		return sentence
	case len(removed) > 0:
		return tense.Choose("Removed ", "Remove ") + words.BrokersText(removed) + " from " + partition +
			", leaving replicas " + target
	case len(after.Removing) > 0:
		return tense.Choose("Marked ", "Mark ") + words.BrokersText(after.Removing) + " for removal from " + partition
	case !slices.Equal(before.Replicas, after.Replicas):
		return "Put broker " + text.Itoa(after.Replicas[0]) + " first for " + partition +
			": replicas " + model.JoinIDs(before.Replicas) + " → " + target
	}
	return tense.Choose("Recorded", "Record") + " replicas " + target + " for " + partition + " as final"
}

// isrWriteSentence describes a write that changes the ISRs of partitionCount partitions. It spells out the first
// broker's change, and summarizes the others.
func isrWriteSentence(intent *model.Intent, partitionCount int, tense Tense) string {
	change := intent.ISRs[0]

	// Several leaders may report the same number of changes in a row. Naming a partition tells their writes apart.
	var isrs string
	switch partitionCount {
	case 1:
		isrs = "the ISR of " + intent.First.String()
	case change.Count:
		isrs = "the ISRs of " + intent.First.String() + " and " + text.Itoa(partitionCount-1) + " more"
	default:
		isrs = text.Plural(change.Count, "ISR")
	}

	var sentence string
	if change.Left {
		sentence = fmt.Sprintf("%s %s: broker %d has fallen behind",
			tense.Choose("Shrank", "Shrink"), isrs, change.Broker)
	} else {
		sentence = fmt.Sprintf("%s %s: broker %d has caught up",
			tense.Choose("Expanded", "Expand"), isrs, change.Broker)
	}

	if len(intent.ISRs) > 1 {
		sentence += "; " + isrChangesText(intent.ISRs[1:])
	}
	return sentence
}

// requestsSentence describes the broker requests of phase p by what the first of them says.
func requestsSentence(first *model.Send, p *story.Phase, tense Tense) string {
	// p.Requests counts the requests of each kind. The largest count is taken as the number of recipients.
	recipients := "broker " + text.Itoa(first.Broker)
	if count := slices.Max(p.Requests[:]); count > 1 {
		recipients = text.Plural(count, "broker")
	}
	opening := tense.Choose("Told ", "Tell ") + recipients

	switch request := first.Request.(type) {
	case *model.StopReplicaRequest:
		return opening + " to stop " + text.Plural(len(request.Entries), "replica")
	case *model.UpdateMetadataRequest:
		return metadataSentence(opening, request, p.FollowsISRReport)
	case *model.LeaderAndIsrRequest:
		if len(request.Entries) == 1 {
			return opening + " who leads " + request.Entries[0].TopicPartition.String()
		}
	}
	return opening + " who the leaders are"
}

// metadataSentence completes an opening such as "Told broker 1" with the contents of an UpdateMetadata request.
// followsISRReport is set if the request passes on the ISR changes that a leader has just reported.
func metadataSentence(opening string, request *model.UpdateMetadataRequest, followsISRReport bool) string {
	count := len(request.Entries)
	if count == 0 {
		return opening + " which brokers are up"
	}

	first := &request.Entries[0]
	if count == 1 {
		partition := first.TopicPartition.String()
		isr := model.IDsOrNone(first.Leadership.ISR)
		if followsISRReport {
			return opening + " that the ISR of " + partition + " is " + isr + " (ISR report)"
		}
		return opening + " about " + partition + ": replicas " + model.JoinIDs(first.Replicas) + ", ISR " + isr
	}

	// As in isrWriteSentence, naming a partition tells consecutive reports apart.
	if followsISRReport {
		return opening + " about the ISRs of " + first.TopicPartition.String() + " and " + text.Itoa(count-1) + " more"
	}
	return opening + " about leaders and replicas for " + text.Plural(count, "partition")
}
