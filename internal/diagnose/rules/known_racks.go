package rules

import (
	"slices"

	"kstate/model"
)

// countRacks returns the number of distinct racks among the registered brokers.
func (c *knownCluster) countRacks() int {
	var racks []string
	for _, b := range c.view.Brokers() {
		if b.Rack != "" && !slices.Contains(racks, b.Rack) {
			racks = append(racks, b.Rack)
		}
	}
	return len(racks)
}

// crowdedRack returns the rack that holds the most replicas of p, and how many it holds. If p is
// being reassigned, it considers the target replicas. The count is 0 if no two replicas share a
// rack, any replica's rack is unknown, or the cluster has only one rack.
func (c *knownCluster) crowdedRack(p *model.Partition) (rack string, replicas int) {
	if c.rackCount() < 2 {
		return "", 0
	}

	// This runs for every partition, so it counts in a slice that fits on the stack instead of a map.
	racksSoFar := make([]string, 0, 8)
	for _, id := range p.Assignment.Target() {
		b := c.view.Broker(id)
		if b == nil || b.Rack == "" {
			return "", 0
		}
		racksSoFar = append(racksSoFar, b.Rack)

		inSameRack := 0
		for _, other := range racksSoFar {
			if other == b.Rack {
				inSameRack++
			}
		}
		if inSameRack > 1 && inSameRack > replicas {
			rack = b.Rack
			replicas = inSameRack
		}
	}
	return rack, replicas
}
