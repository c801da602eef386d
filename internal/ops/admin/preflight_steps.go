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

// A simulationStep is either writes or a request to apply to a simulated copy of the cluster.
type simulationStep struct {
	writes  []model.Op
	request model.Request
}

// simulationSteps returns the steps that the preflight applies to its copy. For a plan with batches,
// all the simulated changes form a single batch.
func (p *Plan) simulationSteps() []simulationStep {
	b := p.batches
	if b == nil && !p.hasMainAction() {
		return []simulationStep{{writes: p.throttleOps()}}
	}
	if b == nil {
		return []simulationStep{{writes: opsOf(p), request: p.Ask}}
	}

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
		if partitions := partitionsToElect(b.simulated, strategy); len(partitions) > 0 {
			data := znode.EncodePreferredReplicaElection(partitions)
			steps = append(steps,
				b.stepFor(electionRequest(strategy, partitions), znode.PreferredReplicaElectionPath, data))
		}
	}
	return steps
}

// movedPartitions returns the partitions whose leaders or replicas the simulation steps move. A plan
// that has any changes nothing else.
func (p *Plan) movedPartitions() []model.TopicPartition {
	if p.batches != nil {
		return partitionsOfChanges(p.batches.simulated)
	}
	return p.reassignment.partitions
}

// stepFor returns a step that either sends the request or creates the equivalent znode, depending on
// b's route.
func (b *batches) stepFor(request model.Request, path string, data []byte) simulationStep {
	if b.via == viaZooKeeper {
		return simulationStep{writes: []model.Op{{Kind: model.OpCreate, Path: path, Data: data}}}
	}
	return simulationStep{request: request}
}

func applySteps(ctx context.Context, c *whatif.Copy, steps []simulationStep) error {
	defer c.CountSteps(ctx, "simulating the plan on a copy").End()
	for _, step := range steps {
		if step.request != nil {
			c.Ask(step.request)
		} else if err := c.Write(step.writes); err != nil {
			return err
		}
	}
	return nil
}
