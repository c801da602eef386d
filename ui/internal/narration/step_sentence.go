package narration

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/ui/internal/words"
)

// stepSentence describes a single action of the controller, such as "Sent StopReplica to broker 2". Unlike
// phaseSentence, it says nothing about the batch of work that the action may belong to.
func stepSentence(step model.Step, tense Tense) string {
	switch step := step.(type) {
	case *model.Begin:
		return tense.Choose("Handling", "Handle") + " event: " + bareEventTitle(step.Event.Event)
	case *model.End:
		return tense.Choose("Finished", "Finish") + " event: " + bareEventTitle(step.Event.Event)

	case *model.OpenBatch:
		return tense.Choose("Began", "Begin") + " collecting requests for the brokers"
	case *model.CloseBatch:
		return tense.Choose("Finished", "Finish") + " collecting requests for the brokers"
	case *model.Send:
		return tense.Choose("Sent ", "Send ") + step.Request.Kind().String() + " to broker " + text.Itoa(step.Broker)

	case *model.Call:
		return callSentence(step, tense)

	case *model.Reply:
		verb := tense.Choose("Answered", "Answer")
		if response, ok := step.Response.(*model.ControlledShutdownResponse); ok {
			return verb + " the shutdown request: " + shutdownResponseText(response)
		}
		return verb + " the request " + step.Name

	case *model.Elect:
		partition := step.TopicPartition.String()
		if step.Verdict.Leader == model.NoLeader {
			return tense.Choose("Found", "Find") + " no leader for " + partition + ": " + step.Verdict.Why
		}
		return tense.Choose("Chose", "Choose") + " broker " + text.Itoa(step.Verdict.Leader) + " to lead " + partition

	case *model.Mark:
		if step.On {
			return tense.Choose("Added ", "Add ") + step.Topic + " to " + step.Set.String()
		}
		return tense.Choose("Removed ", "Remove ") + step.Topic + " from " + step.Set.String()

	case *model.Log:
		return tense.Choose("Logged: ", "Log: ") + step.Text
	}
	return words.Capitalized(step.String())
}

// bareEventTitle returns the title of event without any of the details that come from its effects.
func bareEventTitle(event model.Event) string {
	return EventTitle(&history.Episode{Event: event})
}

// shutdownResponseText summarizes the controller's response to a ControlledShutdown request.
func shutdownResponseText(response *model.ControlledShutdownResponse) string {
	switch {
	case response.Error != model.ErrNone:
		return response.Error.String()
	case len(response.Remaining) > 0:
		return "the broker still leads " + text.Plural(len(response.Remaining), "partition")
	}
	return "approved"
}

// callSentence describes a ZooKeeper call by the znodes that it reads or writes, such as "Wrote the state of orders-0".
func callSentence(call *model.Call, tense Tense) string {
	count := len(call.Ops)
	if count == 0 {
		return tense.Choose("Called", "Call") + " ZooKeeper"
	}

	op := mainOp(call)
	verb := opVerb(op.Kind, tense)

	// The most frequent writes are described in Kafka's terms rather than by their paths.
	if op.Kind == model.OpSet {
		ref := znode.ParsePath(op.Path)
		switch {
		case ref.Kind == znode.PartitionStateKind && count > 1:
			return verb + " the state of " + text.Plural(count, "partition")
		case ref.Kind == znode.PartitionStateKind:
			return verb + " the state of " + ref.TopicPartition().String()
		case ref.Kind == znode.TopicKind && count == 1:
			return verb + " the assignment for " + ref.Topic
		}
	}

	if count > 1 {
		return verb + " " + op.Path + " and " + text.Plural(count-1, "more znode")
	}
	return verb + " " + op.Path
}

// mainOp returns the first write in call, or its first operation if it has no writes. The call must not be empty.
func mainOp(call *model.Call) *model.Op {
	if i := slices.IndexFunc(call.Ops, func(op model.Op) bool { return op.Kind.Writes() }); i >= 0 {
		return &call.Ops[i]
	}
	return &call.Ops[0]
}

// opVerb returns the capitalized verb for a kind of ZooKeeper operation.
func opVerb(kind model.OpKind, tense Tense) string {
	switch kind {
	case model.OpCreate:
		return tense.Choose("Created", "Create")
	case model.OpSet:
		return tense.Choose("Wrote", "Write")
	case model.OpDelete:
		return tense.Choose("Deleted", "Delete")
	case model.OpChildren:
		return tense.Choose("Listed", "List")
	}
	return "Read"
}
