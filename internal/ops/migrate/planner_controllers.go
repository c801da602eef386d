package migrate

import (
	"fmt"
	"slices"
)

// This file builds the planner's steps for KRaft controllers. A controller's mode is HybridMode if it has
// the migration flag, and KRaftMode if not.

// flagPhrases says how a controller is started in each mode.
var flagPhrases = map[Mode]string{
	HybridMode: "with the migration flag",
	KRaftMode:  "without the migration flag and zookeeper.connect",
}

// controllerStep returns a step for the given controllers, or for all if kstate knows none. The format's
// %s stands for their names.
func controllerStep(action Action, controllers Controllers, format string) Step {
	step := Step{Action: action, Text: fmt.Sprintf(format, "the KRaft controllers")}
	if len(controllers) > 0 {
		step.Text = fmt.Sprintf(format, controllers)
	}
	if !controllers.has(func(c Controller) bool { return c.ID == unknownID }) {
		for _, c := range controllers {
			step.Nodes = append(step.Nodes, c.ID)
		}
	}
	return step
}

// activeLast returns the controllers with the standbys first. Stopping them in that order causes the
// fewest elections, each of which raises the quorum's epoch.
func (cs Controllers) activeLast() Controllers {
	isActive := func(c Controller) bool { return c.Active }
	return slices.Concat(slices.DeleteFunc(slices.Clone(cs), isActive), cs.where(isActive))
}

func (p planner) stopControllers() Steps {
	all := p.status.Controllers
	if len(all) < 2 {
		return Steps{controllerStep(StopControllers, all, "stop %s")}
	}
	return Steps{controllerStep(StopControllers, all.activeLast(), "stop %s, the active one last")}
}

func startControllers(controllers Controllers, mode Mode) Steps {
	step := controllerStep(StartControllers, controllers, "start %s "+flagPhrases[mode])
	step.Mode = mode
	return Steps{step}
}

// restartControllers returns the step that restarts controllers one at a time. If another is down, that
// could cost the quorum, so the step then starts that one instead.
func (p planner) restartControllers(controllers Controllers, mode Mode) Steps {
	if start := p.startDownControllers(); start != nil {
		return start
	}

	step := controllerStep(RestartControllers, controllers.activeLast(), "restart %s "+flagPhrases[mode])
	step.Mode = mode
	if len(controllers) != 1 {
		step.Text += ", one at a time"
	}
	return p.onlyWithKeptLog(Steps{step})
}

// startDownControllers returns the step for controllers that don't respond while others do, or nil.
func (p planner) startDownControllers() Steps {
	down := p.status.controllersDown()
	if len(down) == 0 {
		return nil
	}

	mode := HybridMode // without the flag, a controller could finalize the migration
	if p.is(Finalized) {
		mode = KRaftMode
	}
	steps := startControllers(down, mode).adding("Stop nothing else until then: the quorum needs a majority")
	return p.onlyWithKeptLog(steps)
}

// controllersDown returns the controllers that seem to be down. If no controller responds at all, it
// returns none, because this host may just have no route to them.
func (st *Status) controllersDown() Controllers {
	reachesSome := st.Controllers.has(func(c Controller) bool { return c.Contact != NoAnswer })
	if !reachesSome {
		return nil
	}
	return st.Controllers.where(Controller.isUnresponsive)
}

// onlyWithKeptLog guards steps that make the controllers elect a leader, unless their log is known to hold
// the cluster. A leader without that log skips the copy, and deletes every topic from ZooKeeper as soon as
// its epoch passes the one in /controller. Kafka: KRaftMigrationDriver.BecomeZkControllerEvent.
func (p planner) onlyWithKeptLog(steps Steps) Steps {
	leader := p.Quorum.Leader
	logHoldsCluster := p.dualWriting || (leader != nil && isTrue(leader.Copied))
	if !p.kraftOwnsController() || logHoldsCluster || p.is(Finalized) {
		return steps
	}
	return steps.onlyIf(IfLogKept)
}

// restoreQuorum returns the steps for controllers that have no leader.
func (p planner) restoreQuorum() Steps {
	if start := p.startDownControllers(); start != nil {
		return start
	}
	look := inspect("read the logs of the controllers: they run, but elect no leader. " +
		"Correct the network between them, their login, ssl.client.auth, or super.users, which needs their own users")
	return append(look, p.restartControllers(p.status.Controllers, HybridMode)...)
}

// repairLogins returns the steps for controllers that reject a login which others accept, or nil.
func (p planner) repairLogins() Steps {
	rejecting := p.status.Controllers.misconfigured()
	if len(rejecting) == 0 {
		return nil
	}
	look := inspect("check the keytab, JAAS file and certificates of %s "+
		"before you restart anything else: the quorum needs a majority", rejecting)
	return append(look, p.restartControllers(rejecting, HybridMode)...)
}

// restoreFlags returns the steps that keep a failover from finalizing the migration.
func (p planner) restoreFlags() Steps {
	return p.restartControllers(p.status.Controllers.where(Controller.lacksMigrationFlag), HybridMode)
}

// controllersByClusterID returns a phrase that identifies this cluster's controllers by what is on
// their disks, which stays true even if kstate was given a wrong address.
func (st *Status) controllersByClusterID() string {
	if st.znodes.clusterID == "" {
		return "the KRaft controllers whose meta.properties has the cluster.id of these brokers"
	}
	return "the KRaft controllers whose meta.properties has the cluster.id " + st.znodes.clusterID
}
