package migrate

import (
	"fmt"
	"slices"
	"strconv"

	"kstate/model/znode"
)

// findUnreadyNodes returns the entries of Status.WaitsFor. New KRaft controllers take over only once all of
// them and all brokers are ready, so each entry names a node that isn't, and says why: "broker 2: it is down".
func (b *statusBuilder) findUnreadyNodes() []string {
	entries := []string{} // [] in JSON, not null
	if !b.ownControllersAreWaiting() {
		return entries
	}

	// Every node needs the migration flag, zookeeper.metadata.migration.enable.
	// Kafka: QuorumFeatures.reasonAllControllersZkMigrationNotReady
	for _, c := range b.status.Controllers.where(Controller.lacksMigrationFlag) {
		entries = append(entries, fmt.Sprintf("controller %s: it lacks the migration flag", c.name()))
	}
	for _, id := range b.brokers(ZooKeeperMode) {
		entries = append(entries, fmt.Sprintf("broker %s: it lacks the migration flag", id))
	}
	for _, id := range b.brokersWithOtherProtocol() {
		entries = append(entries, fmt.Sprintf("broker %d: its inter.broker.protocol.version is %s instead of %s",
			id, b.Nodes[id].protocol(), b.neededProtocol()))
	}

	for _, id := range b.brokersNotReachingQuorum() {
		entries = append(entries, fmt.Sprintf("broker %s: it does not copy the controllers' metadata log", id))
	}
	for _, id := range b.brokers(Down) {
		entries = append(entries, fmt.Sprintf("broker %s: it is down", id))
	}
	for _, id := range b.brokersNeverSeen() {
		entries = append(entries, fmt.Sprintf(
			"broker %s: it never existed, but partitions are being reassigned to it", id))
	}
	return entries
}

// ownControllersAreWaiting reports whether KRaft controllers are waiting to take over, and none of them
// belongs to another cluster.
func (b *statusBuilder) ownControllersAreWaiting() bool {
	return b.is(Waiting) && !b.status.Controllers.has(Controller.isInOtherCluster)
}

// brokersNotReachingQuorum returns the brokers that have the migration flag, but don't replicate the
// metadata log. Only the quorum's leader knows that, so there are none if it hasn't responded.
func (b *statusBuilder) brokersNotReachingQuorum() []string {
	if b.Quorum.Leader == nil {
		return nil
	}
	replicating := b.Quorum.Leader.Brokers

	var brokers []string
	for _, broker := range b.brokers(HybridMode) {
		if id, ok := znode.ParseID(broker); ok && !slices.Contains(replicating, id) {
			brokers = append(brokers, broker)
		}
	}
	return brokers
}

// brokersNeverSeen returns the brokers that are only the target of a reassignment. They are assigned
// replicas, but have no entry in Status.Modes.
func (b *statusBuilder) brokersNeverSeen() []string {
	var brokers []string
	for _, id := range b.Cluster.View().Assigned() {
		if id < 0 {
			continue // no broker can have this ID
		}
		if broker := strconv.Itoa(int(id)); b.status.Modes[broker] == "" {
			brokers = append(brokers, broker)
		}
	}
	return brokers
}
