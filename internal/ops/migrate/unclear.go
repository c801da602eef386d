package migrate

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Status.Unknowns says what kstate couldn't determine, and why. This file adds its entries about the
// KRaft controllers.

func (b *statusBuilder) addUnknown(format string, args ...any) {
	b.status.Unknowns = append(b.status.Unknowns, fmt.Sprintf(format, args...))
}

// reportUnknownNewControllers qualifies the phase RolledBack if there were no controllers to query.
func (b *statusBuilder) reportUnknownNewControllers() {
	if b.is(RolledBack) && len(b.status.Controllers) == 0 {
		b.addUnknown("whether new KRaft controllers are waiting already: no broker has their address. " +
			"If there are any, stop them")
	}
}

// fixLoginAdvice says what to do about a controller that rejects kstate's login.
const fixLoginAdvice = "Pass --command-config a login that the controllers' listener accepts"

// explainUnknownPhase says why the controllers haven't shown whether the migration is in dual-write
// mode or in a phase that looks the same in ZooKeeper.
func (b *statusBuilder) explainUnknownPhase() {
	if b.status.nodes.finalization == finalizationUnverified {
		b.addUnknown(unverifiedUnknown)
		return
	}

	isAmbiguous := b.mayBe(DualWrite) && !b.is(DualWrite)
	if !isAmbiguous || !b.status.nodes.brokersQueried || b.status.nodes.leaderless {
		return
	}

	// Collect every reason that applies.
	all := b.status.Controllers
	var why []string
	if silent := all.where(Controller.silent); len(silent) > 0 {
		why = append(why, silent.String()+silent.inflect(" does", " do")+" not answer")
	}
	if refusing := all.where(Controller.refuses); len(refusing) > 0 {
		why = append(why, refusing.String()+refusing.inflect(" refuses", " refuse")+" kstate's login")
	}
	if len(all) == 0 {
		why = append(why, b.whyNoControllers())
	}
	if b.Quorum.BrokerProblem != "" {
		why = append(why, b.Quorum.BrokerProblem)
	}
	if len(why) == 0 {
		why = append(why, "no active controller writes to ZooKeeper, and kstate could not find out why. Ask again in a moment")
	}
	b.addUnknown("what the KRaft controllers are doing: %s", strings.Join(why, "; "))
}

// reportMisconfiguredVoters reports controllers that run, but may be unable to take part in an election.
func (b *statusBuilder) reportMisconfiguredVoters() {
	if misconfigured := b.status.Controllers.misconfigured(); len(misconfigured) > 0 {
		b.addUnknown("whether the quorum would survive a failover: %s %s a login that another controller accepts",
			misconfigured, misconfigured.inflect("rejects", "reject"))
	}
}

// loginAdvice says what to do about a rejected login. It blames kstate's login only if no controller
// stands out by rejecting it.
func (st *Status) loginAdvice() string {
	if misconfigured := st.Controllers.misconfigured(); len(misconfigured) > 0 {
		return "Another controller accepts the login in --command-config, so check the security settings of " + misconfigured.String()
	}
	return fixLoginAdvice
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

// reportUnknownLeader reports waiting controllers for which nothing shows that they have a leader.
// A broker starts with the migration flag only if they have one, so a hybrid broker is evidence too.
func (b *statusBuilder) reportUnknownLeader() {
	isKnown := b.Quorum.Leader != nil || b.status.nodes.leaderless || len(b.brokers(HybridMode)) > 0
	if len(b.status.Controllers) > 0 && !isKnown {
		b.addUnknown("whether the KRaft controllers have a leader, " +
			"without which a broker does not start with the migration flag: none has named one")
	}
}
