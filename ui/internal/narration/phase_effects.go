package narration

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file says a phase without members: what its write changes, or what its requests tell the brokers.

// effectSentence says a write, some requests, or an answer.
func effectSentence(p *story.Phase, when Tense) string {
	switch replicas := "replicas for " + model.Plural(p.Reorders, "partition"); {
	case p.Reorders > 0 && p.Rest:
		return "Finish reordering " + replicas
	case p.Reorders > 1 && (when == DoIt || p.Failure == model.CodeOK):
		return when.Of("Reordered ", "Reorder ") + replicas
	}
	switch effect := p.Effect.(type) {
	case *model.Send:
		return requestsSentence(effect, p, when)
	case *model.Begin: // all of an abandonment is one phase
		return words.Capitalized(EventTitle(&model.Episode{Event: effect.Event.Event}))
	case *model.Call:
		switch {
		case when == DoIt || p.Failure == model.CodeOK:
			return writeSentence(effect, when)
		case foundNoElectionRequest(p):
			return "Finished taking over as the controller"
		}
		text := "Tried to " + LowerFirst(writeSentence(effect, DoIt)) + ": " + p.Failure.String()
		if n := len(p.Conflicts); n > 0 && n < len(effect.Ops) && p.Failure == model.CodeBadVersion {
			text += " for " + itoa(n)
		}
		return text
	}
	return stepSentence(p.Effect, when)
}

// foundNoElectionRequest tells that a phase has found no request for a preferred election to remove, which is the last write
// of every new controller.
func foundNoElectionRequest(p *story.Phase) bool {
	call, ok := p.Effect.(*model.Call)
	return ok && call.Ops[0].Path == model.PreferredReplicaElectionPath && p.Failure == model.CodeNoNode
}

// znodeWords say what the controller's write of a znode is for, by tense.
var znodeWords = map[model.ZnodeKind][2]string{
	model.ControllerEpochZnode:          {"Created the controller epoch znode", "Create the controller epoch znode"},
	model.FeatureZnode:                  {"Published the cluster's features", "Publish the cluster's features"},
	model.ProducerIDBlockZnode:          {"Reserved a block of producer ids", "Reserve a block of producer ids"},
	model.PreferredReplicaElectionZnode: {"Cleared the preferred election request", "Clear any preferred election request"},
	model.ReassignPartitionsZnode:       {"Updated the list of requested moves", "Update the list of requested moves"},
	model.IsrChangeZnode:                {"Cleared the ISR change notifications", "Clear the ISR change notifications"},
	model.LogDirEventZnode:              {"Cleared the log directory failure notifications", "Clear the log directory failure notifications"},
}

// writeSentence names the znode only if it is not known what the write changes.
func writeSentence(call *model.Call, when Tense) string {
	op := firstWrite(call)
	kind := model.ParsePath(op.Path).Kind
	switch x := call.Intent; {
	case kind == model.ControllerZnode && call.Atomic: // an election, or a takeover
		return when.Of("Became", "Become") + " the controller with a new epoch"
	case znodeWords[kind] != [2]string{}:
		return znodeWords[kind][when]
	case x == nil:
	case x.Is != nil:
		return assignmentSentence(x, when)
	case x.RaisesEpoch:
		return when.Of("Raised", "Raise") + " the leader epoch for " + x.First.String() + " to announce its replicas"
	case x.ISRs != nil:
		return isrSentence(x, len(call.Ops), when)
	}
	return callSentence(call, when.Of)
}

func firstWrite(call *model.Call) *model.Op {
	return &call.Ops[max(0, slices.IndexFunc(call.Ops, func(o model.Op) bool { return o.Kind.Writes() }))]
}

func assignmentSentence(x *model.Intent, when Tense) string {
	name, target := x.First.String(), model.JoinIDs(x.Is.Target())
	added, removed := model.Without(x.Is.Replicas, x.Was.Replicas), model.Without(x.Was.Replicas, x.Is.Replicas)
	switch {
	case len(added) > 0 && len(x.Is.Removing) > 0:
		return when.Of("Added ", "Add ") + words.BrokersText(added) + " to " + name + " to replace " + words.BrokersText(x.Is.Removing)
	case len(added) > 0:
		return when.Of("Added ", "Add ") + words.BrokersText(added) + " to " + name
	case len(removed) > 0:
		return when.Of("Removed ", "Remove ") + words.BrokersText(removed) + " from " + name + ", leaving replicas " + target
	case len(x.Is.Removing) > 0:
		return when.Of("Marked ", "Mark ") + words.BrokersText(x.Is.Removing) + " for removal from " + name
	case !slices.Equal(x.Was.Replicas, x.Is.Replicas):
		return when.Of("Put", "Put") + " broker " + itoa(x.Is.Replicas[0]) + " first for " + name + ": replicas " + model.JoinIDs(x.Was.Replicas) + " → " + target
	}
	return when.Of("Recorded", "Record") + " replicas " + target + " for " + name + " as final"
}

// isrSentence says the first change of a write of the ISRs of some partitions.
func isrSentence(x *model.Intent, partitions int, when Tense) string {
	c := x.ISRs[0]
	isrs := model.Plural(c.Count, "ISR")
	if partitions == 1 {
		isrs = "the ISR of " + x.First.String()
	} else if partitions == c.Count { // several leaders may report as many, one after the other
		isrs = "the ISRs of " + x.First.String() + " and " + itoa(partitions-1) + " more"
	}
	text := when.Of("Expanded ", "Expand ") + isrs + ": broker " + itoa(c.Broker) + " has caught up"
	if c.Left {
		text = when.Of("Shrank ", "Shrink ") + isrs + ": broker " + itoa(c.Broker) + " has fallen behind"
	}
	if len(x.ISRs) > 1 {
		text += "; " + isrChangesText(x.ISRs[1:])
	}
	return text
}

// requestsSentence says what the first request of a phase tells.
func requestsSentence(first *model.Send, p *story.Phase, when Tense) string {
	text := when.Of("Told ", "Tell ") + "broker " + itoa(first.Broker)
	if n := slices.Max(p.Requests[:]); n > 1 {
		text = when.Of("Told ", "Tell ") + model.Plural(n, "broker")
	}
	switch r := first.Request.(type) {
	case *model.StopReplicaRequest:
		return text + " to stop " + model.Plural(len(r.Entries), "replica")
	case *model.LeaderAndIsrRequest:
		if len(r.Entries) == 1 {
			return text + " who leads " + r.Entries[0].TopicPartition.String()
		}
	case *model.UpdateMetadataRequest:
		switch len(r.Entries) {
		case 0:
			return text + " which brokers are up"
		case 1:
			x := &r.Entries[0]
			if p.Reported {
				return text + " that the ISR of " + x.TopicPartition.String() + " is " + model.IDsOrNone(x.Leadership.ISR) + " (ISR report)"
			}
			return text + " about " + x.TopicPartition.String() + ": replicas " + model.JoinIDs(x.Replicas) + ", ISR " + model.IDsOrNone(x.Leadership.ISR)
		}
		if p.Reported { // several leaders may report as many partitions, one after the other
			return text + " about the ISRs of " + r.Entries[0].TopicPartition.String() + " and " + itoa(len(r.Entries)-1) + " more"
		}
		return text + " about leaders and replicas for " + model.Plural(len(r.Entries), "partition")
	}
	return text + " who the leaders are"
}
