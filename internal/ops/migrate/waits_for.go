package migrate

import (
	"slices"
	"strconv"

	"kstate/model/znode"
)

// New KRaft controllers take over only once all of them and all brokers are ready. This file finds the
// nodes that aren't, for Status.WaitsFor.

// What keeps a node from being ready.
const (
	lacksFlagObstacle    = "restart it with the migration flag"
	noRouteObstacle      = "it does not reach the KRaft controllers. Check controller.quorum.voters and the network"
	downObstacle         = "it is down"
	neverExistedObstacle = "it never existed, but partitions are being reassigned to it. Cancel the reassignment"
)

// setWaitsFor lists the nodes for which the new controllers are still waiting.
func (b *statusBuilder) setWaitsFor() {
	// Kafka: QuorumFeatures.reasonAllControllersZkMigrationNotReady
	for _, c := range b.status.Controllers.where(Controller.lacksFlag) {
		b.addWaitsFor("controller "+c.name(), lacksFlagObstacle)
	}

	for _, id := range b.brokers(ZooKeeperMode) {
		b.addWaitsFor("broker "+id, lacksFlagObstacle)
	}
	if leader := b.Quorum.Leader; leader != nil {
		for _, id := range b.brokers(HybridMode) {
			if n, ok := znode.ParseID(id); ok && !slices.Contains(leader.Brokers, n) {
				b.addWaitsFor("broker "+id, noRouteObstacle)
			}
		}
	}
	for _, id := range b.brokers(Down) {
		b.addWaitsFor("broker "+id, downObstacle)
	}

	// A broker that is only the target of a reassignment has no mode (see setModes).
	for _, id := range b.Cluster.View().Assigned() {
		name := strconv.Itoa(int(id))
		if id >= 0 && b.status.Modes[name] == "" {
			b.addWaitsFor("broker "+name, neverExistedObstacle)
		}
	}
}

func (b *statusBuilder) addWaitsFor(node, obstacle string) {
	b.status.WaitsFor = append(b.status.WaitsFor, node+": "+obstacle)
}
