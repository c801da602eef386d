package whatif

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// PreviewReassignment simulates a reassignment on a Copy of its topic and returns a message
// describing the outcome. The message either explains how the leader will change (see
// DescribeLeaders) or says that the controller will reject the request.
func PreviewReassignment(snap *state.Snapshot, move model.Reassign) (string, error) {
	snap = snap.OnlyTopics(func(topic string) bool { return topic == move.Topic })
	before := state.ClusterOf(snap)
	c, err := Adopt(snap, before)
	if err != nil {
		return "", err
	}
	defer c.Close()
	target := model.ReassignmentTarget(move)
	response, err := c.Ask(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{target}})
	if err != nil {
		return "", err
	}
	answer, ok := response.(*model.AlterPartitionReassignmentsResponse)
	switch {
	case !ok || len(answer.Partitions) == 0:
		return "The controller will reject this request.", nil
	case answer.Partitions[0].Error == model.ErrInvalidReplicaAssignment:
		return "The controller will reject this request: brokers receiving a replica must be up.", nil
	case answer.Partitions[0].Error != model.ErrNone:
		return "The controller will reject this request with " + answer.Partitions[0].Error.String() + ".", nil
	}
	return DescribeLeaders(before.View(), c.engine.View(), []model.TopicPartition{move.TopicPartition}), nil
}

// DescribeLeaders returns a message saying which leaders will change when the given partitions are
// reassigned. The two views hold the controller's state before and after the simulated reassignment.
func DescribeLeaders(before, after *model.View, moved []model.TopicPartition) string {
	const named = 3
	var changes []string
	var undecided, notPreferred []model.TopicPartition
	for _, tp := range moved {
		from := before.Partition(tp).Leader()
		to := after.Partition(tp).Leader()
		assignment := after.Assignment(tp)
		if slices.Index(assignment.Target(), to) > 0 {
			notPreferred = append(notPreferred, tp)
		}

		switch {
		case assignment.IsBeingReassigned() && !slices.Contains(assignment.Target(), to):
			undecided = append(undecided, tp) // Kafka elects its leader only when the reassignment finishes
		case len(moved) == 1:
			return describeLeader(from, to, assignment.Target())
		case from != to:
			changes = append(changes, fmt.Sprintf("%s (%s -> %s)", tp, model.LeaderName(from), model.LeaderName(to)))
		}
	}

	var sentences []string
	switch {
	case changes != nil:
		sentences = append(sentences, model.Plural(len(changes), "leader")+" will change: "+model.FirstOf(changes, named, ", ")+".")
	case undecided == nil && notPreferred != nil:
		sentences = append(sentences, "No leaders will change yet.")
	case undecided == nil:
		sentences = append(sentences, "No leaders will change.")
	}
	if notPreferred != nil {
		sentences = append(sentences, "The next preferred election, which Kafka's balancer may run, will pick another leader for "+
			model.FirstOf(notPreferred, named, ", ")+".")
	}
	if undecided != nil {
		sentences = append(sentences, "The next leader of "+model.FirstOf(undecided, named, ", ")+" is unknown. "+
			"A reassignment can't finish while its partition is offline, or a target replica is down or lagging.")
	}
	return strings.Join(sentences, " ")
}

func describeLeader(from, to int32, replicas []int32) string {
	switch {
	case to == model.NoLeader && from == model.NoLeader:
		return "The partition will still have no leader."
	case to == model.NoLeader:
		return fmt.Sprintf("WARNING: the partition will go offline, because no remaining replica can take over from broker %d.", from)
	case from == to && slices.Index(replicas, to) > 0:
		return fmt.Sprintf("Broker %d will remain the leader until a preferred election picks broker %d.", to, replicas[0])
	case from == to:
		return fmt.Sprintf("Broker %d will remain the leader.", to)
	case from == model.NoLeader:
		return fmt.Sprintf("Broker %d will become the leader.", to)
	}
	return fmt.Sprintf("The leader will change from broker %d to broker %d.", from, to)
}
