package migrate

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// This file says what the operator should do about the verdict on a rollback. The "migration flag" is
// zookeeper.metadata.migration.enable.

// firstRollbackStep says how to begin a rollback that is safe. It follows the word "yes":
//
//	Go back:  yes, but first start broker 2 in ZooKeeper mode, with the migration flag
func (b *statusBuilder) firstRollbackStep() string {
	st := b.status

	// The way back must stay open while the nodes are restarted.
	if b.kraftOwnsController() && st.Controllers.has(Controller.lacksMigrationFlag) {
		return fmt.Sprintf("but first %s: the next failover may finalize the migration", st.restoreFlagsStep())
	}

	// The brokers go back before the controllers are stopped.
	if inKRaftMode := b.brokers(KRaftMode); len(inKRaftMode) > 0 {
		return st.afterCheckingHiddenFlags(b.restartInZooKeeperModeStep(inKRaftMode))
	}

	// If the only danger is a /migration from an earlier migration, that is the only znode to reset.
	if slices.Equal(st.Dangers, []Danger{MigrationLeftBehind}) {
		return "stop all KRaft controllers, then run kstate migrate back --clean"
	}

	// The controllers should keep running until everything that the rollback needs is there.
	switch down := b.brokers(Down); {
	case b.dualWriting && len(down) > 0:
		return fmt.Sprintf("but first start %s in ZooKeeper mode, with the migration flag", model.NameBrokers(down))
	case b.LacksZooKeeperLogin:
		return "but only with the brokers' ZooKeeper login, which kstate lacks: " +
			"pass --jaas or their certificate, and ask again"
	case !st.nodes.brokersQueried:
		return "stop the KRaft controllers, then run kstate migrate back with --bootstrap-server"
	}
	return "stop the KRaft controllers, then run kstate migrate back"
}

// restartInZooKeeperModeStep returns the first step of a rollback for one or more brokers in KRaft mode.
func (b *statusBuilder) restartInZooKeeperModeStep(brokers []string) string {
	step := text.Pluralf(len(brokers),
		"restart %s in ZooKeeper mode first, with the migration flag",
		"restart %s in ZooKeeper mode first, with the migration flag, one at a time", model.NameBrokers(brokers))
	if b.dualWriting || b.Quorum.anyIsRunning() {
		return step
	}
	return step + ". Before that, see that the KRaft controllers run: a broker that is restarted waits for them"
}

// afterCheckingHiddenFlags prefixes step with the advice to check the migration flag of any controllers
// that don't reveal it, as happens if they reject kstate's certificate.
func (st *Status) afterCheckingHiddenFlags(step string) string {
	hidesFlag := func(c Controller) bool { return c.rejectsLogin() && c.Flag == nil && !c.Active }
	unchecked := st.Controllers.where(hidesFlag)
	if len(unchecked) == 0 {
		return step
	}
	return text.Pluralf(len(unchecked),
		"but first make sure that %s has the migration flag, which kstate cannot see. Then %s",
		"but first make sure that %s have the migration flag, which kstate cannot see. Then %s", unchecked, step)
}

// howToTellIfFinalized returns a sentence on how to find out whether the migration is finalized. An
// active controller can show that, so it names the first thing that keeps kstate from reaching one.
func (b *statusBuilder) howToTellIfFinalized() string {
	st := b.status
	switch {
	case !st.nodes.brokersQueried:
		return "Pass --bootstrap-server to find out"
	case st.nodes.leaderless:
		return "That shows once a controller is active again"
	case st.Controllers.has(Controller.rejectsLogin):
		return st.loginAdvice()
	case b.Quorum.anyIsRunning():
		return "Ask again once a majority of the controllers answers"
	case len(b.brokers(KRaftMode)) > 0:
		return "Start the KRaft controllers as they ran last, or ask from a host that reaches them"
	}
	return "If you have stopped the KRaft controllers, and none ever ran without the migration flag, run kstate migrate back"
}

// whyNothingToRollBack describes a cluster in which no migration is under way, including what is
// left to do after a rollback.
func (b *statusBuilder) whyNothingToRollBack() string {
	if slices.Contains(b.status.Dangers, StateEpochAbove) {
		return "you are back, but the controller's epoch is too low: run kstate migrate back"
	}
	if flagged := b.brokers(HybridMode); len(flagged) > 0 {
		return "you are back, but the migration flag is still on " + model.NameBrokers(flagged)
	}
	return "there is nothing to go back from"
}
