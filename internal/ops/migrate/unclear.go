package migrate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// read finds out who has /controller, and what /migration says. It returns when a KRaft controller
// took over or, before that, when /migration was written last, in ms since 1970.
func (b *statusBuilder) read() (began int64) {
	if z, ok := b.Cluster.Znode(model.ControllerPath); !ok {
		b.byOther = true
	} else if reg, err := model.DecodeControllerRegistration(z.Path, z.Data); b.known(&z, err) {
		if b.byOther = !reg.IsKRaft(); !b.byOther {
			b.owner, b.byKRaft, b.status.byKRaft, began = reg, true, true, z.Stat.Mtime
		}
	}
	if z, ok := b.Cluster.Znode(model.MigrationPath); !ok && b.byKRaft {
		b.unclear = true
		b.addNotKnown("whether there is a controller: /controller belongs to KRaft controller %d, but /migration is gone. If no KRaft controller is running, run kstate migrate back", b.owner.Broker)
	} else if ok {
		m, err := model.DecodeMigration(z.Path, z.Data)
		if b.known(&z, err) {
			b.migration = &m
		}
		if !b.byKRaft {
			began = z.Stat.Mtime
		}
	}
	for _, t := range b.Cluster.ZnodeErrors() {
		if t.Refused && strings.HasPrefix(t.Path, model.TopicsPath+"/") {
			b.deniedPath = t.Path
			b.addNotKnown("the controller epochs of all partitions: permission denied on %s", t.Path)
			break
		}
	}
	return began
}

func (b *statusBuilder) addNotKnown(format string, args ...any) {
	b.status.NotKnown = append(b.status.NotKnown, fmt.Sprintf(format, args...))
}

// known notes if a znode could not be read or decoded.
func (b *statusBuilder) known(z *model.Znode, err error) bool {
	switch {
	case z.Err != "":
		b.deniedPath = z.Path
		b.addNotKnown("what is in %s: permission denied", z.Path)
	case err != nil:
		b.addNotKnown("what %s means: %s", z.Path, decodeProblem(err))
	default:
		return true
	}
	b.unclear = true
	return false
}

// unclearPhases are those that fit what little is known.
func (b *statusBuilder) unclearPhases() []Phase {
	_, there := b.Cluster.Znode(model.MigrationPath)
	fit := []Phase{RolledBack, Waiting, Copying, WritingBack, DualWrite, Finalized}
	switch {
	case !there && !b.byKRaft:
		fit = []Phase{NotBegun, RolledBack}
	case !there:
		fit = []Phase{RolledBack, DualWrite, Finalized}
	case b.byKRaft:
		fit = fit[2:]
	case b.byOther:
		fit = fit[:2]
	}
	if b.Quorum.isFinalized() && slices.Contains(fit, Finalized) {
		return []Phase{Finalized}
	}
	if b.Quorum.runs() {
		return slices.DeleteFunc(fit, func(p Phase) bool { return p == RolledBack || p == Finalized && b.leaderIsMigrating() })
	}
	return fit
}

// fixLoginAdvice is what to do about a controller that refuses kstate's login.
const fixLoginAdvice = "Pass --command-config a login that the controllers' listener accepts"

// explainUnknownPhase says why the controllers have not shown whether the migration is finalized, or still going on.
func (b *statusBuilder) explainUnknownPhase() {
	if b.Nodes == nil || !b.mayBe(DualWrite) || b.is(DualWrite) || b.status.leaderless {
		return
	}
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
	b.addNotKnown("what the KRaft controllers are doing: %s", strings.Join(why, "; "))
}

// reportMisconfiguredVoters notes the controllers that run, but may be unable to take part in an election.
func (b *statusBuilder) reportMisconfiguredVoters() {
	if odd := b.status.Controllers.misconfigured(); len(odd) > 0 {
		b.addNotKnown("whether the quorum would survive a failover: %s %s a login that another controller accepts", odd, odd.inflect("rejects", "reject"))
	}
}

// loginAdvice blames kstate's login only if no controller stands out by rejecting it.
func (st *Status) loginAdvice() string {
	if odd := st.Controllers.misconfigured(); len(odd) > 0 {
		return "Another controller accepts the login in --command-config, so check the security settings of " + odd.String()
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

// reportUnknownLeader is for controllers that were asked while they wait. A broker starts with the migration flag only if they
// have a leader, so one that has done so is evidence, too.
func (b *statusBuilder) reportUnknownLeader() {
	if len(b.status.Controllers) > 0 && b.Quorum.Leader == nil && !b.status.leaderless && len(b.brokers(HybridMode)) == 0 {
		b.addNotKnown("whether the KRaft controllers have a leader, without which a broker does not start with the migration flag: none has named one")
	}
}
