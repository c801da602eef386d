package admin

import (
	"context"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/znode"
)

// The preflight tests a plan on a simulated copy of the cluster. This file turns a plan into the writes
// and requests for that copy, and applies them.

// A simulationStep is a request to the controller or, if there is none, a ZooKeeper transaction.
type simulationStep struct {
	writes  []model.Op
	request model.Request
}

// simulationSteps returns the steps that carry out p on the copy.
func (p *Plan) simulationSteps() []simulationStep {
	switch {
	case p.batches != nil:
		return p.batches.simulationSteps()
	case p.hasWritesOrRequest():
		return []simulationStep{{writes: opsOf(p), request: p.ControllerRequest}}
	default: // at most a replication throttle changes
		return []simulationStep{{writes: p.throttleOps()}}
	}
}

// simulationSteps returns the steps that carry out b.simulated, the changes chosen for the preflight, as a
// single batch: first the reorders of replicas, and then the elections, one strategy at a time.
func (b *batches) simulationSteps() []simulationStep {
	var reorders []znode.PartitionReassignment
	for _, c := range b.simulated {
		if c.Reorders() {
			reorders = append(reorders, znode.PartitionReassignment{TopicPartition: c.TopicPartition, Replicas: c.To})
		}
	}

	var steps []simulationStep
	if len(reorders) > 0 {
		data := znode.EncodeReassignPartitions(reorders)
		steps = append(steps, b.stepFor(leaders.ReorderRequest(reorders), znode.ReassignPartitionsPath, data))
	}
	for _, strategy := range leaders.Elections {
		partitions := partitionsToElect(b.simulated, strategy)
		if len(partitions) == 0 {
			continue
		}

		// Only preferred elections have a znode. A plan with other elections must use requests.
		request := electionRequest(strategy, partitions)
		data := znode.EncodePreferredReplicaElection(partitions)
		steps = append(steps, b.stepFor(request, znode.PreferredReplicaElectionPath, data))
	}
	return steps
}

// stepFor returns a step that sends the request or, if b goes through ZooKeeper, creates the equivalent znode.
func (b *batches) stepFor(request model.Request, path string, data []byte) simulationStep {
	if b.via == viaZooKeeper {
		return simulationStep{writes: []model.Op{{Kind: model.OpCreate, Path: path, Data: data}}}
	}
	return simulationStep{request: request}
}

// movedPartitions returns the partitions whose leaders or replicas p moves on the copy. If there are any, p
// changes nothing else, so the simulation can leave out the other partitions.
func (p *Plan) movedPartitions() []model.TopicPartition {
	if p.batches != nil {
		return partitionsOfChanges(p.batches.simulated)
	}
	return p.reassignment.partitions
}

// applySteps applies the steps to c while showing progress. It stops at the first write that fails.
func applySteps(ctx context.Context, c *whatif.Copy, steps []simulationStep) error {
	task := c.CountSteps(ctx, "simulating the plan on a copy")
	defer task.End()

	for _, step := range steps {
		if step.request != nil {
			c.Ask(step.request)
		} else if err := c.Write(step.writes); err != nil {
			return err
		}
	}
	return nil
}
