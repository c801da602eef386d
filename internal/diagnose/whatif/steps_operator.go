package whatif

import (
	"encoding/json"
	"maps"
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file implements the simulation steps in which an operator moves leaders or replicas.

// electLeaders sends an ElectLeaders request for the partitions that step names. The election is a
// preferred one unless the step asks for an unclean one.
func (c *Copy) electLeaders(step *finding.Change) error {
	names := []string{step.Partition}
	if step.Partitions != nil {
		if err := json.Unmarshal(step.Partitions, &names); err != nil {
			return err
		}
	}

	request := &model.ElectLeaders{Type: model.PreferredElection}
	if step.Strategy == model.OfflineUncleanStrategy.String() {
		request.Type = model.UncleanElection
	}
	for _, name := range names {
		tp, err := model.ParseTopicPartition(name)
		if err != nil {
			return err
		}
		request.Partitions = append(request.Partitions, tp)
	}

	c.sendRequest(request)
	return nil
}

// electAllPreferred requests preferred elections for the topics in c by writing the same znode as
// "kstate elect run --strategy preferred --all".
func (c *Copy) electAllPreferred() error {
	v := c.engine.View()
	allPartitions := engine.PartitionsOf(v, model.Subject{})
	needed, _ := state.ToElect(v, model.PreferredStrategy, allPartitions)

	var toElect []model.TopicPartition
	for i := range needed {
		tp := needed[i].TopicPartition
		if c.preferredReplicaIsUnfit(v, tp) || v.IsQueued(tp.Topic) || leaders.IsMoving(v.Partition(tp)) {
			continue
		}
		toElect = append(toElect, tp)
	}

	c.noteOperatorAction()
	data := znode.EncodePreferredReplicaElection(toElect)
	return c.applyOp(server.Create(znode.PreferredReplicaElectionPath, data, server.Persistent))
}

// preferredReplicaIsUnfit reports whether the real cluster has shown that tp's preferred replica is
// unable to lead.
func (c *Copy) preferredReplicaIsUnfit(v *model.View, tp model.TopicPartition) bool {
	if !c.simulatesBrokers() {
		return false
	}
	preferred := v.Assignment(tp).Replicas[0]
	return c.brokers.original.ReplicaMayLead(tp, preferred).Objection() != ""
}

// balanceLeaders simulates "kstate elect balance" for the topics in c. It uses the largest possible
// batches, because small ones serve only to limit the load on real brokers.
func (c *Copy) balanceLeaders() {
	cluster := leaders.OfEngine(c.engine.View())
	if c.simulatesBrokers() {
		cluster.Asked = c.brokers.original
		cluster.Releases = c.brokers.original.Releases()
	}
	plan := leaders.Plan(cluster, command.MoveLeaders{Goal: command.BalanceLeaders})

	rollout := leaders.NewRollout(plan.What, leaders.Batches(plan.Changes, len(plan.Changes)))
	for rollout.Batch() != nil {
		c.runBatch(rollout)
	}
}

// runBatch carries out the rollout's current batch and advances to the next. It reorders the
// replicas so that each planned leader comes first, and then holds a preferred election.
func (c *Copy) runBatch(rollout *leaders.Rollout) {
	current := func() leaders.Cluster { return leaders.OfEngine(c.engine.View()) }

	reorder := leaders.ReorderRequest(rollout.ToReorder(current()))
	c.sendRequest(reorder)

	toElect := rollout.ToElect(current().View, model.PreferredStrategy)
	if len(toElect) > 0 {
		election := &model.ElectLeaders{Type: model.PreferredElection, Partitions: toElect}
		c.sendRequest(election)
	}

	rollout.EndBatch(current().View)
}

// reassign sends an AlterPartitionReassignments request and records the error codes in after. The
// step maps each partition's name to its target replicas, or to null to cancel its reassignment.
func (c *Copy) reassign(step *finding.Change, after *After) error {
	var targets map[string][]int32
	if err := json.Unmarshal(step.Partitions, &targets); err != nil {
		return err
	}

	request := &model.AlterPartitionReassignments{}
	for _, name := range slices.Sorted(maps.Keys(targets)) {
		tp, err := model.ParseTopicPartition(name)
		if err != nil {
			return err
		}
		request.Partitions = append(request.Partitions, model.ReassignmentTarget{
			TopicPartition: tp,
			Target:         targets[name],
			Cancel:         targets[name] == nil,
		})
	}

	reply := c.sendRequest(request)
	response, ok := reply.(*model.AlterPartitionReassignmentsResponse)
	if !ok {
		return nil
	}

	after.ReassignResult = map[string]string{}
	for _, p := range response.Partitions {
		after.ReassignResult[p.TopicPartition.String()] = p.Error.String()
	}
	if response.Error != model.ErrNone {
		after.Error = response.Error.String()
	}
	return nil
}
