package migrate

import (
	"fmt"

	"kstate/internal/diagnose/rules"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file finds the reasons for which "kstate migrate back" refuses to return a cluster to ZooKeeper
// mode. The rollback lets a broker become the controller, which is safe only after all KRaft nodes have
// stopped.

// obstacleToRollback returns the gravest reason why kstate must not roll back the znodes yet, or ""
// if it may.
func (b *statusBuilder) obstacleToRollback() string {
	st := b.status
	kraftBrokers := b.brokers(KRaftMode)

	switch {
	case b.is(Finalized):
		return "the migration is finalized: there is no way back"

	case st.nodes.finalization != noFinalizationSeen:
		// Finalization has at least been attempted, so stopping the controllers would lose changes.
		return b.rollbackVerdictAfterFinalizing().Reason

	case st.stall == stallForeignCluster:
		// "KRaft controller 3000 at host:9093 has another cluster id (A) than ZooKeeper (B)"
		mismatch := st.Controllers.clusterIDMismatchText(st.znodes.clusterID)
		return mismatch + ". kstate migrate status says what to check"

	case len(kraftBrokers) > 0:
		return b.withFirstSteps(text.Pluralf(len(kraftBrokers),
			"%s still runs in KRaft mode, and would not listen to a controller in ZooKeeper",
			"%s still run in KRaft mode, and would not listen to a controller in ZooKeeper",
			model.NameBrokers(kraftBrokers)))

	case b.showsRunningController():
		return b.withFirstSteps("a KRaft controller is running, and would take over again")

	case b.noBrokerResponds():
		return "no broker answers, so some may run in KRaft mode. kstate migrate status says what to check"
	}
	return b.obstacleBesidesControllers()
}

// withFirstSteps adds to an obstacle what the operator must do about it.
func (b *statusBuilder) withFirstSteps(obstacle string) string {
	steps := b.status.Back.Steps
	if len(steps) == 0 {
		return obstacle + ". kstate migrate status says what to do first"
	}
	return obstacle + ". " + capitalize(steps.String())
}

// showsRunningController reports whether anything shows that a KRaft controller runs. Dual-write mode does,
// even if no controller responds.
func (b *statusBuilder) showsRunningController() bool {
	return b.Cluster.Config().DualWrite || b.Quorum.anyIsRunning()
}

// topicsAreGone reports whether a KRaft controller that skipped the copy has deleted the topics from ZooKeeper.
func (b *statusBuilder) topicsAreGone() bool {
	return b.copySkipped() && (b.is(DualWrite) || b.LostTopics > 0)
}

// obstacleBesidesControllers returns what would prevent a rollback even if no KRaft controller were running,
// or "" if nothing would.
func (b *statusBuilder) obstacleBesidesControllers() string {
	if b.topicsAreGone() {
		return "the topics are gone from ZooKeeper: restore them first"
	}

	// After the takeover, only a broker's own response shows whether it runs in KRaft mode.
	if !b.kraftOwnsController() || b.status.nodes.brokersQueried {
		return ""
	}
	if unregistered := b.brokersMissingFromZooKeeper(); len(unregistered) > 0 {
		return fmt.Sprintf(
			"not registered in ZooKeeper, and so either down or in KRaft mode: %s. Pass --bootstrap-server to find out",
			model.NameBrokers(unregistered))
	}
	return ""
}

// brokersMissingFromZooKeeper returns the IDs of brokers that have replicas but aren't registered.
func (b *statusBuilder) brokersMissingFromZooKeeper() []string {
	var ids []string
	for _, broker := range rules.OfCluster(b.Cluster).Unregistered() {
		// A broker that is only the target of a reassignment has no mode, and doesn't count.
		id := text.Itoa(broker)
		if _, hasMode := b.status.Modes[id]; hasMode {
			ids = append(ids, id)
		}
	}
	return ids
}
