package engine

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file has what the two state machines say in the log and on the screen. Nothing here decides a transition. The
// texts are a part of the steps, which a replay compares, so they must not change.

// firstStates names the first partitions with their states.
func (sm *partitionStateMachine) firstStates() (texts []string) {
	for topic := range sm.ctx.Topics() {
		for number, partition := range topic.Partitions() {
			if len(texts) == model.MembersKept {
				return append(texts, fmt.Sprintf("and %d more", sm.ctx.PartitionCount()-len(texts)))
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

// countsByState lists how many are in each state.
func countsByState[S machineState](states []S, counts []int) string {
	var texts []string
	for _, state := range states {
		texts = append(texts, fmt.Sprintf("%d %s", counts[state], state))
	}
	return strings.Join(texts, ", ")
}

// mustBeIn is the reason for refusing an illegal transition.
func mustBeIn[S machineState](validPreviousStates []S) string {
	var names []string
	for _, state := range validPreviousStates {
		names = append(names, state.String())
	}
	return "must be in one of the states " + strings.Join(names, ", ")
}

// groupsOf says how a batch is going to split its partitions. An election reads the ISRs again, so it may find others
// than those in memory.
func (sm *partitionStateMachine) groupsOf(partitions []model.TopicPartition, targetState model.PartitionState, strategy model.Strategy) []model.Group {
	uninitialized := model.Group{Name: "new, to initialize"}
	clean := model.Group{Name: "to elect, with an online replica in the ISR"}
	var rest model.Group
	goesOnline := targetState == model.OnlinePartition
	mayBeUnclean := goesOnline && isOfflineElection(strategy)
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
	switch {
	case mayBeUnclean:
		rest.Name = "to elect, without one: only uncleanly"
		return []model.Group{uninitialized, clean, rest}
	case goesOnline:
		rest.Name = "to elect"
		return []model.Group{uninitialized, rest}
	}
	rest.Name = "partitions"
	return []model.Group{rest}
}

// groupOfReplicas counts the replicas of a batch, and names the first ones.
func groupOfReplicas(replicas []model.Replica) model.Group {
	first := replicas[:min(len(replicas), model.MembersKept)]
	return model.Group{Name: "replicas", Total: len(replicas), First: slices.Clone(first)}
}

func errNoLiveReplica(assigned, liveBrokers []int32) error {
	return failedf("none of the assigned replicas [%s] is among the live brokers [%s]", model.JoinIDs(assigned), model.JoinIDs(liveBrokers))
}

func errStateNotCreated(tp model.TopicPartition, code model.Code) error {
	return failedf("create of %s: ZooKeeper answered %s", model.TopicPartitionStatePath(tp), code)
}

func errElectionWithoutState(tp model.TopicPartition, state model.PartitionState) error {
	return failedf("LeaderAndIsr information doesn't exist for partition %s in %s state", tp, state)
}

func errLeaderOfNewerController(tp model.TopicPartition, controllerID, newerEpoch int32) error {
	return failedf("aborted leader election for partition %s since the LeaderAndIsr path was already written by another controller: "+
		"the current controller %d may have gone through a soft failure and another controller was elected with epoch %d", tp, controllerID, newerEpoch)
}

func errNobodyElected(tp model.TopicPartition, strategy model.Strategy, why string) error {
	text := fmt.Sprintf("failed to elect leader for partition %s under strategy %s: %s", tp, strategy, why)
	return &stateChangeFailed{why: text, noLeader: why}
}

func errNewReplicaLeads(replica model.Replica) error {
	return failedf("replica %d for partition %s cannot be moved to NewReplica state as it is being requested to become leader",
		replica.Broker, replica.TopicPartition)
}

func errReplicaWithoutState(broker int32, tp model.TopicPartition) error {
	return failedf("failed to change state of replica %d for partition %s since the leader and isr path in ZooKeeper is empty", broker, tp)
}

func errIsrOfNewerController(ownEpoch, newerEpoch int32) error {
	return failedf("leader and isr path written by another controller: this probably means the current controller with epoch %d "+
		"went through a soft failure and another controller was elected with epoch %d", ownEpoch, newerEpoch)
}
