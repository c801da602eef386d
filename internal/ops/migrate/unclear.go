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
func (j *statusBuilder) read() (began int64) {
	if z, ok := j.Cluster.Znode(model.ControllerPath); !ok {
		j.byOther = true
	} else if reg, err := model.DecodeControllerRegistration(z.Path, z.Data); j.known(&z, err) {
		if j.byOther = !reg.IsKRaft(); !j.byOther {
			j.owner, j.byKRaft, j.status.byKRaft, began = reg, true, true, z.Stat.Mtime
		}
	}
	if z, ok := j.Cluster.Znode(model.MigrationPath); !ok && j.byKRaft {
		j.unclear = true
		j.addNotKnown("whether there is a controller: /controller belongs to KRaft controller %d, but /migration is gone. If no KRaft controller is running, run kstate migrate back", j.owner.Broker)
	} else if ok {
		m, err := model.DecodeMigration(z.Path, z.Data)
		if j.known(&z, err) {
			j.migration = &m
		}
		if !j.byKRaft {
			began = z.Stat.Mtime
		}
	}
	for _, t := range j.Cluster.ZnodeErrors() {
		if t.Refused && strings.HasPrefix(t.Path, model.TopicsPath+"/") {
			j.deniedPath = t.Path
			j.addNotKnown("the controller epochs of all partitions: permission denied on %s", t.Path)
			break
		}
	}
	return began
}

func (j *statusBuilder) addNotKnown(format string, args ...any) {
	j.status.NotKnown = append(j.status.NotKnown, fmt.Sprintf(format, args...))
}

// known notes if a znode could not be read or decoded.
func (j *statusBuilder) known(z *model.Znode, err error) bool {
	switch {
	case z.Err != "":
		j.deniedPath = z.Path
		j.addNotKnown("what is in %s: permission denied", z.Path)
	case err != nil:
		j.addNotKnown("what %s means: %s", z.Path, decodeProblem(err))
	default:
		return true
	}
	j.unclear = true
	return false
}

// unclearPhases are those that fit what little is known.
func (j *statusBuilder) unclearPhases() []Phase {
	_, there := j.Cluster.Znode(model.MigrationPath)
	fit := []Phase{RolledBack, Waiting, Copying, WritingBack, DualWrite, Finalized}
	switch {
	case !there && !j.byKRaft:
		fit = []Phase{NotBegun, RolledBack}
	case !there:
		fit = []Phase{RolledBack, DualWrite, Finalized}
	case j.byKRaft:
		fit = fit[2:]
	case j.byOther:
		fit = fit[:2]
	}
	if j.Quorum.isFinalized() && slices.Contains(fit, Finalized) {
		return []Phase{Finalized}
	}
	if j.Quorum.runs() {
		return slices.DeleteFunc(fit, func(p Phase) bool { return p == RolledBack || p == Finalized && j.leaderIsMigrating() })
	}
	return fit
}

// fixLoginAdvice is what to do about a controller that refuses kstate's login.
const fixLoginAdvice = "Pass --command-config a login that the controllers' listener accepts"

// explainUnknownPhase says why the controllers have not shown whether the migration is finalized, or still going on.
func (j *statusBuilder) explainUnknownPhase() {
	if j.Nodes == nil || !j.mayBe(DualWrite) || j.is(DualWrite) || j.status.leaderless {
		return
	}
	all := j.status.Controllers
	var why []string
	if silent := all.where(Controller.silent); len(silent) > 0 {
		why = append(why, silent.String()+silent.inflect(" does", " do")+" not answer")
	}
	if refusing := all.where(Controller.refuses); len(refusing) > 0 {
		why = append(why, refusing.String()+refusing.inflect(" refuses", " refuse")+" kstate's login")
	}
	if len(all) == 0 {
		why = append(why, j.whyNoControllers())
	}
	if j.Quorum.BrokerProblem != "" {
		why = append(why, j.Quorum.BrokerProblem)
	}
	if len(why) == 0 {
		why = append(why, "no active controller writes to ZooKeeper, and kstate could not find out why. Ask again in a moment")
	}
	j.addNotKnown("what the KRaft controllers are doing: %s", strings.Join(why, "; "))
}

// reportMisconfiguredVoters notes the controllers that run, but may be unable to take part in an election.
func (j *statusBuilder) reportMisconfiguredVoters() {
	if odd := j.status.Controllers.misconfigured(); len(odd) > 0 {
		j.addNotKnown("whether the quorum would survive a failover: %s %s a login that another controller accepts", odd, odd.inflect("rejects", "reject"))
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
func (j *statusBuilder) whyNoControllers() string {
	for _, id := range slices.Sorted(maps.Keys(j.Nodes)) {
		if n := j.Nodes[id]; n.Mode != Down && n.Problem != "" {
			return fmt.Sprintf("broker %d does not tell its settings, which have their addresses (%s)", id, n.Problem)
		}
	}
	return "no broker has their addresses"
}

// reportUnknownLeader is for controllers that were asked while they wait. A broker starts with the migration flag only if they
// have a leader, so one that has done so is evidence, too.
func (j *statusBuilder) reportUnknownLeader() {
	if len(j.status.Controllers) > 0 && j.Quorum.Leader == nil && !j.status.leaderless && len(j.brokers(HybridMode)) == 0 {
		j.addNotKnown("whether the KRaft controllers have a leader, without which a broker does not start with the migration flag: none has named one")
	}
}
