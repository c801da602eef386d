package migrate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/util/text"
)

// This file lists what kstate couldn't determine about a migration, and why. The "migration flag" is
// zookeeper.metadata.migration.enable.

// unknownEntry returns an entry for Status.Unknowns, which the status prints after a label:
//
//	Not known: what the KRaft controllers are doing: controller 3000 does not answer
func unknownEntry(question, reason string) string { return question + ": " + reason }

// findUnknowns returns the entries of Status.Unknowns.
func (b *statusBuilder) findUnknowns() []string {
	st := b.status
	entries := append([]string{}, b.znodeUnknowns...) // [] in JSON, not null

	if b.noBrokerResponds() {
		entries = append(entries, unknownEntry("whether the brokers run", "none answers this host"))
	}

	// ZooKeeper looks the same after a rollback as while the controllers of a new migration are waiting.
	if b.is(RolledBack) && len(st.Controllers) == 0 {
		entries = append(entries, unknownEntry("whether new KRaft controllers are waiting already",
			"no broker has their address"))
	}

	if st.nodes.finalization == finalizationUnverified {
		entries = append(entries, unverifiedFinalizationText)
	} else if b.controllersLeavePhaseOpen() {
		entries = append(entries, unknownEntry("what the KRaft controllers are doing",
			strings.Join(b.whyPhaseIsOpen(), "; ")))
	}

	// A controller that rejects a valid login probably rejects its peers too, and so can't vote.
	if rejecting := st.Controllers.misconfigured(); len(rejecting) > 0 {
		reason := text.Pluralf(len(rejecting),
			"%s rejects a login that another controller accepts",
			"%s reject a login that another controller accepts", rejecting)
		entries = append(entries, unknownEntry("whether the quorum would survive a failover", reason))
	}

	if b.ownControllersAreWaiting() && len(st.Controllers) > 0 && !b.knowsWhetherQuorumHasLeader() {
		entries = append(entries, unknownEntry(
			"whether the KRaft controllers have a leader, without which a broker does not start with the migration flag",
			"none has named one"))
	}

	for _, id := range b.brokersWithSync(SyncQueryFailed) {
		entries = append(entries, unknownEntry(fmt.Sprintf("whether broker %d hears from the KRaft controller", id),
			"it does not answer a request for metadata"))
	}
	return entries
}

// controllersLeavePhaseOpen reports whether the controllers have failed to show if the migration is in
// dual-write mode, or in a phase that looks the same in ZooKeeper.
func (b *statusBuilder) controllersLeavePhaseOpen() bool {
	if nodes := b.status.nodes; !nodes.brokersQueried || nodes.leaderless {
		return false // the status gives these reasons elsewhere
	}
	return b.mayBe(DualWrite) && !b.is(DualWrite)
}

// whyPhaseIsOpen returns each reason why the controllers haven't shown the phase. There is at least one.
func (b *statusBuilder) whyPhaseIsOpen() []string {
	controllers := b.status.Controllers

	var reasons []string
	if silent := controllers.where(Controller.isUnresponsive); len(silent) > 0 {
		reasons = append(reasons, text.Pluralf(len(silent), "%s does not answer", "%s do not answer", silent))
	}
	if refusing := controllers.where(Controller.rejectsLogin); len(refusing) > 0 {
		reasons = append(reasons,
			text.Pluralf(len(refusing), "%s refuses kstate's login", "%s refuse kstate's login", refusing))
	}
	if len(controllers) == 0 {
		reasons = append(reasons, b.whyNoControllerAddresses())
	}
	if b.Quorum.LeaderQueryFailure != "" {
		reasons = append(reasons, b.Quorum.LeaderQueryFailure)
	}

	if len(reasons) == 0 {
		return []string{"no active controller writes to ZooKeeper, and kstate could not find out why. Ask again in a moment"}
	}
	return reasons
}

// whyNoControllerAddresses says why kstate hasn't found the controllers in the brokers' settings.
func (b *statusBuilder) whyNoControllerAddresses() string {
	for _, id := range slices.Sorted(maps.Keys(b.Nodes)) {
		if n := b.Nodes[id]; n.Mode != Down && n.Problem != "" {
			return fmt.Sprintf("broker %d does not tell its settings, which have their addresses (%s)", id, n.Problem)
		}
	}
	return "no broker has their addresses"
}

// knowsWhetherQuorumHasLeader reports whether the controllers or the brokers have settled that question.
func (b *statusBuilder) knowsWhetherQuorumHasLeader() bool {
	if b.Quorum.Leader != nil || b.status.nodes.leaderless {
		return true
	}
	// A broker in HybridMode has started with the migration flag, which it can't do without a leader.
	return len(b.brokers(HybridMode)) > 0
}
