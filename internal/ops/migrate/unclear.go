package migrate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/util/text"
)

// This file records what kstate couldn't determine about the KRaft controllers, and why.

// addUnknown adds an entry to Status.Unknowns. The entry has the form "question: reason", and is
// printed after a label:
//
//	Not known: what the KRaft controllers are doing: controller 3000 does not answer
func (b *statusBuilder) addUnknown(format string, args ...any) {
	b.status.Unknowns = append(b.status.Unknowns, fmt.Sprintf(format, args...))
}

// reportUnknownNewControllers adds an entry if the migration seems to be rolled back, but there were no
// controllers to query. ZooKeeper looks the same while those of a new migration are waiting.
func (b *statusBuilder) reportUnknownNewControllers() {
	if b.is(RolledBack) && len(b.status.Controllers) == 0 {
		b.addUnknown("whether new KRaft controllers are waiting already: no broker has their address. " +
			"If there are any, stop them")
	}
}

// reportUnknownPhase adds an entry if the controllers haven't shown whether the migration is in
// dual-write mode or in a phase that looks the same in ZooKeeper.
func (b *statusBuilder) reportUnknownPhase() {
	nodes := b.status.nodes
	if nodes.finalization == finalizationUnverified {
		b.addUnknown(unverifiedFinalizationText) // "whether the migration is finalized: ..."
		return
	}
	if !nodes.brokersQueried || nodes.leaderless {
		return // the status gives these reasons elsewhere
	}

	isAmbiguous := b.mayBe(DualWrite) && !b.is(DualWrite)
	if isAmbiguous {
		b.addUnknown("what the KRaft controllers are doing: %s", strings.Join(b.whyControllersShowNoPhase(), "; "))
	}
}

// whyControllersShowNoPhase returns a clause for every reason that applies. There is at least one.
func (b *statusBuilder) whyControllersShowNoPhase() []string {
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
		reasons = append(reasons, b.whyNoControllers())
	}
	if whyBrokerNamedNoLeader := b.Quorum.BrokerProblem; whyBrokerNamedNoLeader != "" {
		reasons = append(reasons, whyBrokerNamedNoLeader)
	}

	if len(reasons) == 0 {
		return []string{"no active controller writes to ZooKeeper, and kstate could not find out why. Ask again in a moment"}
	}
	return reasons
}

// whyNoControllers says why no broker has given the addresses of the controllers.
func (b *statusBuilder) whyNoControllers() string {
	for _, id := range slices.Sorted(maps.Keys(b.Nodes)) {
		if n := b.Nodes[id]; n.Mode != Down && n.Problem != "" {
			return fmt.Sprintf("broker %d does not tell its settings, which have their addresses (%s)", id, n.Problem)
		}
	}
	return "no broker has their addresses"
}

// reportUnknownLeader adds an entry if nothing shows whether the waiting controllers have a leader.
func (b *statusBuilder) reportUnknownLeader() {
	quorumHasResponded := b.Quorum.Leader != nil || b.status.nodes.leaderless
	brokerHasFlag := len(b.brokers(HybridMode)) > 0 // it could start only because there was a leader
	if len(b.status.Controllers) == 0 || quorumHasResponded || brokerHasFlag {
		return
	}
	b.addUnknown("whether the KRaft controllers have a leader, " +
		"without which a broker does not start with the migration flag: none has named one")
}

// reportMisconfiguredVoters adds an entry for the controllers that run, but reject a login which another
// one accepts. They probably reject their peers too, and so can't take part in an election.
func (b *statusBuilder) reportMisconfiguredVoters() {
	misconfigured := b.status.Controllers.misconfigured()
	if len(misconfigured) == 0 {
		return
	}
	reason := text.Pluralf(len(misconfigured),
		"%s rejects a login that another controller accepts",
		"%s reject a login that another controller accepts", misconfigured)
	b.addUnknown("whether the quorum would survive a failover: %s", reason)
}

// loginAdvice says what to do about controllers that reject kstate's login. If another controller accepts
// the same login, the fault is probably theirs. Otherwise it is probably the login's.
func (st *Status) loginAdvice() string {
	if misconfigured := st.Controllers.misconfigured(); len(misconfigured) > 0 {
		return fmt.Sprintf("Another controller accepts the login in --command-config, so check the security settings of %s",
			misconfigured)
	}
	return fixLoginAdvice
}

const fixLoginAdvice = "Pass --command-config a login that the controllers' listener accepts"
