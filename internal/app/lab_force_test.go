package app_test

import (
	"fmt"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
)

// The operator can try an illegal state transition to see how the controller reacts. The state
// machine must reject it without writing, sending or changing anything. A legal one can't be forced.
func TestForcedTransitionsAreRejected(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	initial := l.AwaitDefaultTopics()
	mustEqual(t, "initial state of orders-0", initial.View.PartitionState(orders0), model.OnlinePartition)

	// Try every target state, for an online partition and for its replica on broker 2.
	replica := model.Replica{TopicPartition: orders0, Broker: 2}
	var transitions []model.Transition
	for _, to := range model.PartitionStates {
		transition := model.Transition{TopicPartition: orders0, Broker: model.NoBroker, ToPartition: to}
		transitions = append(transitions, transition)
	}
	for _, to := range model.ReplicaStates {
		transition := model.Transition{TopicPartition: orders0, Broker: replica.Broker, ToReplica: to}
		transitions = append(transitions, transition)
	}

	var rejected []string
	for _, transition := range transitions {
		name := transition.String()
		before := l.Frame()
		from := labtest.LastPosition(&before)

		notice := l.Try(command.ForceMove{Transition: transition})
		if !transition.Illegal(before.View) {
			checkContains(t, "notice for "+name, notice.Text, "you can try only illegal transitions")
			continue
		}
		after := awaitEventEnd(l, name+" has been tried", from, isForcedTransition)

		for _, step := range stepsOfLastEvent(&after, from, isForcedTransition) {
			switch step := step.(type) {
			case *model.RefusePartition:
				rejected = append(rejected, fmt.Sprint(step.TopicPartition, " ", step.To))
				checkEqual(t, name+" is rejected as invalid", step.Invalid, true)
			case *model.RefuseReplica:
				rejected = append(rejected, fmt.Sprint(step.Replica, " ", step.To))
				checkEqual(t, name+" is rejected as invalid", step.Invalid, true)
			case *model.Send, *model.Call, *model.MovePartition, *model.MoveReplica:
				t.Errorf("%s: got step %q, want no side effects", name, step)
			}
		}
		checkEqual(t, "partition state after "+name, after.View.PartitionState(orders0), model.OnlinePartition)
		checkEqual(t, "replica state after "+name, after.View.ReplicaState(replica), model.OnlineReplica)
	}

	checkEqual(t, "rejected transitions", rejected, []string{
		"orders-0 NewPartition",
		"orders-0 NonExistentPartition",
		"orders-0@2 NewReplica",
		"orders-0@2 ReplicaDeletionStarted",
		"orders-0@2 ReplicaDeletionSuccessful",
		"orders-0@2 ReplicaDeletionIneligible",
		"orders-0@2 NonExistentReplica",
	})
}

func isForcedTransition(event model.Event) bool {
	_, ok := event.(*model.OperatorTransition)
	return ok
}
