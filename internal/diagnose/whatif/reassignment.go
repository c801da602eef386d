package whatif

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// A ReassignmentPreview is the predicted effect of reassigning one partition.
type ReassignmentPreview struct {
	// Text explains how the leader will change (see DescribeLeaders), or says that the controller
	// will reject the request.
	Text string

	// Result has the leaders before and after, and the error with which the request is rejected.
	Result model.PreviewResult
}

// PreviewReassignment simulates a reassignment on a Copy of its topic.
func PreviewReassignment(snap *state.Snapshot, move command.Reassign) (ReassignmentPreview, error) {
	snap = snap.OnlyTopics(func(topic string) bool { return topic == move.Topic })
	before := state.ClusterOf(snap)
	c, err := Adopt(snap, before)
	if err != nil {
		return ReassignmentPreview{}, err
	}
	defer c.Close()

	tp := move.TopicPartition
	result := model.PreviewResult{
		TopicPartition: tp,
		OldLeader:      before.View().Partition(tp).Leader(),
		Error:          c.requestReassignment(move),
	}
	after := c.engine.View()
	result.Verdict.Leader = after.Partition(tp).Leader()

	var description string
	switch result.Error {
	case model.ErrNone:
		description = DescribeLeaders(before.View(), after, []model.TopicPartition{tp})
	case model.ErrInvalidReplicaAssignment:
		description = "The controller will reject this request: brokers receiving a replica must be up."
	default:
		description = "The controller will reject this request with " + result.Error.String() + "."
	}
	return ReassignmentPreview{Text: description, Result: result}, nil
}

// requestReassignment asks the copy's controller for a reassignment, and returns its error code.
func (c *Copy) requestReassignment(move command.Reassign) model.KafkaError {
	target := model.ReassignmentTarget(move)
	reply := c.Ask(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{target}})
	response, ok := reply.(*model.AlterPartitionReassignmentsResponse)
	switch {
	case !ok:
		return model.ErrUnknownServerError
	case len(response.Partitions) == 0:
		return cmp.Or(response.Error, model.ErrUnknownServerError)
	}
	return response.Partitions[0].Error
}

// leaderOutcomes groups reassigned partitions by what happens to their leaders.
type leaderOutcomes struct {
	changed      []string               // as in "orders-0 (1 -> 2)"
	undecided    []model.TopicPartition // get their next leader only when the reassignment finishes
	notPreferred []model.TopicPartition // end up with a leader that isn't the first target replica
}

// DescribeLeaders returns a message saying which leaders will change when the given partitions are
// reassigned. The two views hold the controller's state before and after the simulated reassignment.
// They may cover only some topics, and partitions that they lack are left out.
func DescribeLeaders(before, after *model.View, moved []model.TopicPartition) string {
	var outcomes leaderOutcomes
	for _, tp := range moved {
		if before.Partition(tp) == nil || after.Partition(tp) == nil {
			continue
		}

		from := before.Partition(tp).Leader()
		to := after.Partition(tp).Leader()
		assignment := after.Assignment(tp)
		target := assignment.Target()

		if slices.Index(target, to) > 0 {
			outcomes.notPreferred = append(outcomes.notPreferred, tp)
		}

		switch {
		case assignment.IsBeingReassigned() && !slices.Contains(target, to):
			outcomes.undecided = append(outcomes.undecided, tp)
		case len(moved) == 1:
			return describeSingleLeader(from, to, target)
		case from != to:
			change := fmt.Sprintf("%s (%s -> %s)", tp, model.LeaderName(from), model.LeaderName(to))
			outcomes.changed = append(outcomes.changed, change)
		}
	}
	return outcomes.describe()
}

func (o leaderOutcomes) describe() string {
	const maxNames = 3 // per sentence
	var sentences []string

	switch {
	case o.changed != nil:
		names := text.FirstOf(o.changed, maxNames, ", ")
		sentences = append(sentences, text.Plural(len(o.changed), "leader")+" will change: "+names+".")
	case o.undecided != nil:
		// Some leaders may still change, so promise nothing. The last sentence covers them.
	case o.notPreferred != nil:
		sentences = append(sentences, "No leaders will change yet.")
	default:
		sentences = append(sentences, "No leaders will change.")
	}

	if o.notPreferred != nil {
		names := text.FirstOf(o.notPreferred, maxNames, ", ")
		sentences = append(sentences,
			"The next preferred election, which Kafka's balancer may run, will pick another leader for "+names+".")
	}
	if o.undecided != nil {
		names := text.FirstOf(o.undecided, maxNames, ", ")
		sentences = append(sentences,
			"The next leader of "+names+" is unknown.",
			"A reassignment can't finish while its partition is offline, or a target replica is down or lagging.")
	}
	return strings.Join(sentences, " ")
}

// describeSingleLeader describes the leader change when only one partition is reassigned.
func describeSingleLeader(from, to int32, target []int32) string {
	switch {
	case to == model.NoLeader && from == model.NoLeader:
		return "The partition will still have no leader."
	case to == model.NoLeader:
		return fmt.Sprintf("WARNING: the partition will go offline, because no remaining replica can take over from broker %d.", from)
	case from == to && slices.Index(target, to) > 0:
		return fmt.Sprintf("Broker %d will remain the leader until a preferred election picks broker %d.", to, target[0])
	case from == to:
		return fmt.Sprintf("Broker %d will remain the leader.", to)
	case from == model.NoLeader:
		return fmt.Sprintf("Broker %d will become the leader.", to)
	}
	return fmt.Sprintf("The leader will change from broker %d to broker %d.", from, to)
}
