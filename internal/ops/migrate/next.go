package migrate

import (
	"slices"
)

// Next returns the operator's next step, or "" if it is unclear.
func (st *Status) Next() string {
	// Dangers come first, and then failures that aren't dangers yet.
	problems := st.Problems()
	switch {
	case slices.Contains(problems, CopySkipped), slices.Contains(problems, LeftBehind): // more controllers would do harm
		return ""
	case slices.Contains(problems, QuorumLost) && st.stall != stallForeignCluster:
		return st.restoreQuorumStep()
	case slices.Contains(problems, FlagMissing):
		return st.restoreFlagsStep()
	case slices.Contains(problems, Stalled):
		return st.stallStep()
	case slices.Contains(problems, MetadataUndelivered):
		return "stop no broker. The server.log and state-change.log of the active controller tell the causes apart. " +
			"Correct the controllers' files, and restart them; if the brokers' files need the change, roll back first"
	case st.nodes.noKRaftNodeResponds:
		return "kstate migrate back, if you have stopped the controllers to roll back. Otherwise see that they run"
	case len(st.UnsyncedBrokers) > 0:
		return "wait, and stop no broker: the controller may need a minute to reach " + nameBrokers(st.UnsyncedBrokers)
	case len(problems) > 0: // the text of the danger says what to do
		return ""
	case len(st.Controllers.misconfigured()) > 0:
		return st.repairLoginsStep()
	case !st.Known() && st.mayLackQuorum():
		silent := st.Controllers.where(Controller.silent)
		return "see that " + silent.String() + silent.inflect(" runs", " run") + ". If not, the quorum is lost: stop no broker until it is back"
	case !st.Known():
		return ""
	}
	return st.nextInPhase()
}

// nextInPhase returns the next step of a healthy migration whose phase is known.
func (st *Status) nextInPhase() string {
	switch st.Phases[0] {
	case NotBegun:
		return st.nextWithoutMigration()
	case Waiting:
		return st.nextWhileWaiting()
	case Claimed, Copying, WritingBack:
		return "wait. If it takes more than a few minutes, read the log of the KRaft controller"
	case DualWrite:
		return st.nextInDualWrite()
	case Finalized:
		return st.nextAfterFinalizing()
	}
	return ""
}

// nextWithoutMigration returns the next step if ZooKeeper shows no migration. That includes the last
// steps of a rollback, of which ZooKeeper has no trace.
func (st *Status) nextWithoutMigration() string {
	const check = "see whether a migration would go through: kstate migrate check"
	const oldFile = " without the migration flag, " + votersSetting + " and " + controllerListenersSetting
	deleteLogs := "delete the log directories of " + st.controllersByClusterID()
	flagged := st.Brokers(HybridMode)
	down := st.Brokers(Down)

	switch {
	case len(flagged) > 0 && len(down) > 0:
		return "start " + nameBrokers(down) + oldFile + ", before you restart another"
	case len(flagged) > 0:
		return "restart " + nameBrokers(flagged[:1]) + oldFile + ", once kstate check --if-down " + flagged[0] +
			" allows it, and no sooner than a minute after the rollback. After the last broker, " + deleteLogs
	case len(st.Controllers) > 0:
		return "if you have started the KRaft controllers, none answers: their server.log says why. If you have rolled back, " + deleteLogs
	case st.nodes.brokersQueried:
		return check + ". After a rollback, first " + deleteLogs
	}
	return check
}

func (st *Status) nextWhileWaiting() string {
	switch {
	case st.nodes.brokersQueried && len(st.Controllers) == 0:
		return "before you restart a broker, see that the controllers have a leader: add --properties with a controller's file, so that kstate can ask them"
	case len(st.Brokers(Down)) > 0:
		return "start " + nameBrokers(st.Brokers(Down)) + ", and stop no other. If a broker does not start with the migration flag, its server.log says why"
	case len(st.WaitsFor) == 0:
		return "wait up to a minute. If nothing happens, ask kstate migrate check what is in the way"
	}
	return "fix what it waits for. The migration continues within a minute after that"
}

func (st *Status) nextInDualWrite() string {
	if step := st.completeQuorumStep(); step != "" {
		return step
	}
	if down := st.Brokers(Down); len(down) > 0 {
		return "start " + nameBrokers(down)
	}

	// The brokers are restarted one by one. While one is down, the others must learn of the new leaders.
	if remaining := st.zooKeeperBrokers(); len(remaining) > 0 {
		next := remaining[:1]
		if len(without(st.UnconfirmedBrokers, next)) > 0 {
			return "before you restart a broker, " + st.confirmSyncAdvice(st.UnconfirmedBrokers)
		}
		return "restart " + nameBrokers(next) + " in KRaft mode, once kstate check --if-down " + next[0] + " allows it. Check its new file first, with kstate migrate check"
	}

	if !*st.Finalize.Safe {
		return ""
	}
	if flagless := st.Controllers.where(Controller.lacksFlag); len(flagless) > 0 {
		return "restart the other controllers without the migration flag, one at a time. The way back ends as soon as one without it is active, as " +
			flagless.String() + " may be after the next failover"
	}
	return "finalize it: restart the KRaft controllers without the migration flag, one at a time. The way back can end with the first restart"
}

func (st *Status) nextAfterFinalizing() string {
	flagged := st.Controllers.where(Controller.hasFlag)
	if len(flagged) == 0 {
		return "switch ZooKeeper off"
	}
	if step := st.completeQuorumStep(); step != "" {
		return step
	}
	return "restart " + flagged.String() + " without the migration flag and zookeeper.connect, one at a time. Then switch ZooKeeper off"
}

// completeQuorumStep returns the step that must precede any restart while a controller seems to be
// down, or "" if none does. If no controller responds at all, this host may just have no route to them.
func (st *Status) completeQuorumStep() string {
	silent := st.Controllers.where(Controller.silent)
	reachesSome := st.Controllers.has(func(c Controller) bool { return c.Contact != NoAnswer })
	if len(silent) == 0 || !reachesSome {
		return ""
	}
	return "see that " + silent.String() + silent.inflect(" runs", " run") + " before you restart anything else: the quorum needs a majority"
}

// repairLoginsStep returns the step for controllers that reject a login which others accept.
func (st *Status) repairLoginsStep() string {
	repair := "check the keytab, JAAS file and certificates of " + st.Controllers.misconfigured().String()
	if rest := st.completeQuorumStep(); rest != "" {
		return repair + ", and " + rest
	}
	return repair + " before you restart anything else: the quorum needs a majority"
}

// mayLackQuorum reports whether this host reaches some of the controllers, but not a majority.
func (st *Status) mayLackQuorum() bool {
	running := len(st.Controllers.where(Controller.runs))
	return running > 0 && 2*running <= len(st.Controllers)
}

// restoreQuorumStep returns the step for a quorum without an active controller.
func (st *Status) restoreQuorumStep() string {
	if silent := st.Controllers.where(Controller.silent); len(silent) > 0 {
		return "start " + silent.String() + ", which " + silent.inflect("does", "do") + " not answer. Stop no broker until a controller is active"
	}
	return "read the logs of the controllers: they run, but elect no leader. Check the network between them, their login, ssl.client.auth, and that super.users has their own users"
}

// restoreFlagsStep returns the step that keeps a failover from finalizing the migration.
func (st *Status) restoreFlagsStep() string {
	return "restart " + st.Controllers.where(Controller.lacksFlag).String() + " with the migration flag"
}
