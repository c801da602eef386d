package narration

import (
	"strings"

	"kstate/model"
	"kstate/model/history"
	"kstate/ui/internal/graph"
)

// This file finds the text in reasons_by_method.go that explains why Kafka's controller takes a step.
//
// The same action has different reasons in different places. For example, a replica goes offline both when its
// broker fails and when its topic is deleted. So a reason is looked up by the action and by a method in the step's
// call stack, which lists the calls that Kafka's controller would be in at that step.

// An action classifies a step for looking up its reason. At most one of the fields is set.
type action struct {
	targetState graph.State // for a step of the partition or replica state machine
	effect      effectKind  // for any other step
}

// An effectKind says what a step outside the state machines does.
type effectKind uint8

const (
	noEffect    effectKind = iota
	writeEffect            // it calls ZooKeeper
	sendEffect             // it sends a request to a broker
	replyEffect            // it responds to a request
	queueEffect            // a topic enters or leaves the deletion queue
)

// These variables and the two functions below are shorthands for the keys of the reasons table.
var (
	writing  = action{effect: writeEffect}
	sending  = action{effect: sendEffect}
	replying = action{effect: replyEffect}
	queueing = action{effect: queueEffect}
)

func partitionsTo(s model.PartitionState) action { return action{targetState: graph.OfPartitions(s)} }

func replicasTo(s model.ReplicaState) action { return action{targetState: graph.OfReplicas(s)} }

// reasonAt returns the reason for an action, from the innermost method in the stack that has one, or "" if none has.
func reasonAt(stack *model.CallStack, a action) string {
	if stack == nil {
		return ""
	}

	for _, method := range *stack {
		if reason := reasons[method][a]; reason != "" {
			return reason
		}
	}
	return ""
}

// actionOf returns what the step of r does. A write or request counts as part of the transitions that it serves.
func actionOf(r *history.Record) action {
	if transition, ok := graph.TransitionOf(r.Step); ok {
		return action{targetState: transition.To}
	}
	if target, found := targetStateIn(r.CallStack); found {
		return action{targetState: target}
	}

	switch r.Step.(type) {
	case *model.Call:
		return writing
	case *model.Send:
		return sending
	case *model.Reply:
		return replying
	case *model.Mark:
		return queueing
	}
	return action{}
}

// targetStateIn returns the target state of the innermost call of a state machine in the stack, which may be nil.
func targetStateIn(stack *model.CallStack) (graph.State, bool) {
	if stack == nil {
		return graph.State{}, false
	}

	for _, call := range *stack {
		// Only a state machine's call has an argument, as in "handleStateChanges(OfflineReplica)".
		_, stateName, isStateMachine := strings.Cut(strings.TrimSuffix(call, ")"), "(")
		if !isStateMachine {
			continue
		}

		if state, ok := model.PartitionGraph.Parse(stateName); ok && strings.HasSuffix(stateName, "Partition") {
			return graph.OfPartitions(state), true
		}
		if state, ok := model.ReplicaGraph.Parse(stateName); ok {
			return graph.OfReplicas(state), true
		}
	}
	return graph.State{}, false
}
