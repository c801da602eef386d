package engine

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// This file builds the log messages, errors and labels of the partition and replica state machines.
// Nothing here decides a transition. The texts must not change, because they are part of the
// engine's steps, which a replay compares with the recorded ones.

// describePartitionStates returns a text such as "orders-0: OnlinePartition" for each of the first
// model.MembersKept partitions. If there are more, a last element says how many.
func (sm *partitionStateMachine) describePartitionStates() []string {
	var texts []string
	for topic := range sm.ctx.Topics() {
		for number, partition := range topic.Partitions() {
			if len(texts) == model.MembersKept {
				omitted := sm.ctx.PartitionCount() - len(texts)
				return append(texts, fmt.Sprintf("and %d more", omitted))
			}
			texts = append(texts, fmt.Sprintf("%s: %s", model.TP(topic.Name, number), partition.State))
		}
	}
	return texts
}

// machineState is a type constraint that matches partition states and replica states.
type machineState interface {
	model.PartitionState | model.ReplicaState
	String() string
}

// describeStateCounts returns a text such as "0 NewPartition, 12 OnlinePartition". The counts are
// indexed by state.
func describeStateCounts[S machineState](states []S, counts []int) string {
	var texts []string
	for _, state := range states {
		texts = append(texts, fmt.Sprintf("%d %s", counts[state], state))
	}
	return strings.Join(texts, ", ")
}

// invalidTransitionReason explains an illegal transition by listing the states that would allow it.
func invalidTransitionReason[S machineState](validPreviousStates []S) string {
	var names []string
	for _, state := range validPreviousStates {
		names = append(names, state.String())
	}
	return "must be in one of the states " + strings.Join(names, ", ")
}

// displayGroups sorts the partitions of a batch into groups that will be handled the same way, for
// display. It is only a prediction from the in-memory state: an election reads the ISRs from
// ZooKeeper again and may find different ones.
func (sm *partitionStateMachine) displayGroups(
	partitions []model.TopicPartition, targetState model.PartitionState, strategy model.Strategy,
) []model.Group {
	goesOnline := targetState == model.OnlinePartition
	mayBeUnclean := goesOnline && isOfflineElection(strategy)

	uninitialized := model.Group{Name: "new, to initialize"}
	clean := model.Group{Name: "to elect, with an online replica in the ISR"}
	var rest model.Group
	for _, tp := range partitions {
		member := model.Replica{TopicPartition: tp, Broker: model.NoBroker}
		partition := sm.ctx.Partition(tp)
		switch {
		case goesOnline && partition != nil && partition.State == model.NewPartition:
			uninitialized.Add(member)
		case mayBeUnclean && partition != nil && anyOnline(sm.ctx, tp, partition.ISR()):
			clean.Add(member)
		default:
			rest.Add(member)
		}
	}

	// The name of the last group depends on which groups are shown before it.
	switch {
	case mayBeUnclean:
		rest.Name = "to elect, without one: only uncleanly"
		return []model.Group{uninitialized, clean, rest}
	case goesOnline:
		rest.Name = "to elect"
		return []model.Group{uninitialized, rest}
	default:
		rest.Name = "partitions"
		return []model.Group{rest}
	}
}

// replicaDisplayGroup returns a group that counts the replicas of a batch and lists the first ones.
func replicaDisplayGroup(replicas []model.Replica) model.Group {
	listed := replicas[:min(len(replicas), model.MembersKept)]
	return model.Group{Name: "replicas", Total: len(replicas), First: slices.Clone(listed)}
}

// The partition state machine reports these errors when it can't bring a partition online.

func errNoLiveReplica(assigned, liveBrokers []int32) error {
	return stateChangeFailedf("none of the assigned replicas [%s] is among the live brokers [%s]",
		model.JoinIDs(assigned), model.JoinIDs(liveBrokers))
}

func errStateNotCreated(tp model.TopicPartition, code model.Code) error {
	return stateChangeFailedf("create of %s: ZooKeeper answered %s", znode.TopicPartitionStatePath(tp), code)
}

func errElectionWithoutState(tp model.TopicPartition, state model.PartitionState) error {
	return stateChangeFailedf("LeaderAndIsr information doesn't exist for partition %s in %s state", tp, state)
}

func errLeaderOfNewerController(tp model.TopicPartition, controllerID, newerEpoch int32) error {
	return stateChangeFailedf(
		"aborted leader election for partition %s since the LeaderAndIsr path was already written by another controller: "+
			"the current controller %d may have gone through a soft failure and another controller was elected with epoch %d",
		tp, controllerID, newerEpoch)
}

func errNobodyElected(tp model.TopicPartition, strategy model.Strategy, why string) error {
	text := fmt.Sprintf("failed to elect leader for partition %s under strategy %s: %s", tp, strategy, why)
	return &stateChangeFailed{why: text, noLeader: why}
}

// The replica state machine reports these errors when it can't add a replica or take one offline.

func errNewReplicaLeads(replica model.Replica) error {
	return stateChangeFailedf(
		"replica %d for partition %s cannot be moved to NewReplica state as it is being requested to become leader",
		replica.Broker, replica.TopicPartition)
}

func errReplicaWithoutState(broker int32, tp model.TopicPartition) error {
	return stateChangeFailedf(
		"failed to change state of replica %d for partition %s since the leader and isr path in ZooKeeper is empty",
		broker, tp)
}

func errIsrOfNewerController(ownEpoch, newerEpoch int32) error {
	return stateChangeFailedf(
		"leader and isr path written by another controller: this probably means the current controller with epoch %d "+
			"went through a soft failure and another controller was elected with epoch %d",
		ownEpoch, newerEpoch)
}
