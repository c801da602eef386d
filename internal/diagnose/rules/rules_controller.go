package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about the controller.
const (
	NoController              Kind = "no-controller"
	ControllerNotRegistered   Kind = model.FindingControllerNotRegistered
	ControllerZnodePersistent Kind = "controller-znode-persistent"
	ControllerZnodeUnparsable Kind = "controller-znode-unparsable"
	ControllerCannotStart     Kind = model.FindingControllerCannotStart
	ControllerNotAnswering    Kind = "controller-not-answering"
	ControllerNotDraining     Kind = model.FindingControllerNotDraining
	ControllerNotReacting     Kind = model.FindingControllerNotReacting
	ControllerZnodeEdited     Kind = model.FindingControllerZnodeEdited
	BrokerReturnMissed        Kind = "broker-return-missed"
	ControllerWatchLost       Kind = "controller-watch-lost"
	ControllerEpochUnparsable Kind = "controller-epoch-unparsable"
	ControllerEpochMissing    Kind = "controller-epoch-missing"
	KRaftController           Kind = "kraft-controller"
	ISRNotificationsPending   Kind = "isr-notifications-pending"
)

// ControllerOutOfAction are the kinds of findings with which nobody elects leaders.
var ControllerOutOfAction = []Kind{NoController, ControllerNotRegistered, ControllerZnodePersistent, ControllerZnodeUnparsable, ControllerNotAnswering,
	ControllerZnodeEdited, ControllerNotDraining, ControllerWatchLost, ControllerEpochUnparsable, ControllerEpochMissing}

var controllerRules = []Rule{
	{
		Kind: NoController, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "no broker is the controller",
		Cluster: func(r *finder) {
			if r.controllerTrouble() == NoController {
				r.add(model.Finding{}, "there is no controller")
			}
		},
		Explain:  holding,
		Remedies: []Proposer{(*adviser).startController},
	},
	{
		Kind: ControllerNotRegistered, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.ControllerID,
		Means: "the broker in `/controller` is down",
		Cluster: func(r *finder) {
			switch id := r.status().ID; {
			case r.controllerTrouble() != ControllerNotRegistered:
			case r.hasUnparsableRegistration(id):
				r.add(ofBroker(id), "the controller, broker %d, has a registration that cannot be read", id)
			default:
				r.add(ofBroker(id), "the controller, broker %d, is not registered", id)
			}
		},
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Holds, x.Evidence = true, append(x.Evidence, e.brokerEvidence(*f.Broker))
		},
		Remedies: []Proposer{startBrokers, anotherController, each(func(adv *adviser, f *model.Finding) []Plan {
			if adv.hasUnparsableRegistration(*f.Broker) {
				return []Plan{correctRegistration(*f.Broker)}
			}
			if version := adv.lookup(model.ControllerPath).Version; version != nil && *version > 0 { // Kafka never rewrites it
				return []Plan{moveController().noting("somebody has edited /controller").withoutTrial()}
			}
			return nil
		})},
		MayBeTorn: func(c *knownCluster, _ *model.Finding) bool { return c.znodes.UnstablePaths().Members() },
	},
	{
		Kind: ControllerZnodePersistent, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "`/controller` is not tied to a session and never expires, so no broker can become the controller",
		Cluster: func(r *finder) {
			if r.controllerTrouble() == ControllerZnodePersistent {
				r.add(ofZnode(model.ControllerPath), "there is no controller, and a stale /controller is preventing the election of a new one")
			}
		},
		Since: sinceItsZnode, Explain: showControllerZnode,
		Remedies: []Proposer{removeItsZnode},
	},
	{
		Kind: ControllerZnodeUnparsable, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "`/controller` doesn't name a broker",
		Cluster: func(r *finder) {
			if r.controllerTrouble() == ControllerZnodeUnparsable {
				r.add(ofZnode(model.ControllerPath), "/controller cannot be read, so the controller is unknown")
			}
		},
		Since: sinceItsZnode, Explain: showControllerZnode,
		Remedies: []Proposer{removeItsZnode},
	},
	{
		Kind: ControllerNotAnswering, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "on a live cluster: controllers keep being elected and resigning",
		Cluster: func(r *finder) {
			if r.controllerTrouble() == ControllerNotAnswering {
				r.add(model.Finding{}, "the controller keeps changing: one broker after another is elected and then resigns")
			}
		},
		Frame: func(r *finder, f *model.Frame) {
			if f.Mode.Beside() && f.Alert != "" && f.Controller.Status == model.ControllerUnstable {
				r.add(model.Finding{}, "%s", f.Alert)
			}
		},
		Advice: "check controller.log on the most recently elected broker",
	},
	{
		Kind: ControllerNotDraining, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.ControllerID,
		Means: "the controller has pending work but has made no progress for 90 seconds. Without timestamps, this is reported " +
			"when the backlog is too large for a working controller",
		Cluster: checkStuck,
		Root:    kindAndBrokerAsRoot,
		Explain: func(e *explainer, _ *model.Finding, x *model.Cause) {
			x.Holds = true
			if stuck := e.stuckEvidence(); stuck != nil {
				x.Evidence = append(x.Evidence, stuck...)
				return
			}
			if n := e.children(model.IsrChangeNotificationPath); n > 0 {
				x.Evidence = append(x.Evidence, e.at(model.IsrChangeNotificationPath, model.Plural(n, "unread notification"), ""))
			}
			if e.lookup(model.PreferredReplicaElectionPath).Exists {
				x.Evidence = append(x.Evidence, e.at(model.PreferredReplicaElectionPath, "a preferred election request", ""))
			}
		},
		Remedies: []Proposer{anotherController}, Goal: newControllerWorks,
	},
	{
		Kind: ControllerNotReacting, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.ControllerID,
		Means: "the controller has done nothing for 3 seconds since a leader registered again, or (dashboard only) for 10 seconds " +
			"since one died. After 90 seconds, this becomes `controller-not-draining`",
		Cluster: func(r *finder) {
			if r.controllerTrouble() == ControllerNotReacting {
				f := r.add(ofBroker(r.status().ID), "the controller, broker %d, may have stopped working", r.status().ID)
				r.addUndone(f, r.tasks(state.Neglected))
			}
		},
		Root: kindAndBrokerAsRoot,
		Explain: func(e *explainer, _ *model.Finding, x *model.Cause) {
			x.Holds = true
			x.Evidence = append(x.Evidence, e.stuckEvidence()...)
		},
		Remedies: []Proposer{anotherController}, Goal: newControllerWorks,
	},
	{
		Kind: BrokerReturnMissed, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.ControllerID,
		Means:   "a broker has registered again, and the controller has not noticed. If it has restarted, it serves no partition",
		Cluster: checkMissedReturns,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Holds = true
			x.Evidence = []model.Evidence{e.at(model.BrokerIDPath(f.Brokers[0]), "no partition's state has been written since it was created", "")}
		},
		Remedies: []Proposer{anotherController},
	},
	{
		Kind: ControllerZnodeEdited, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.ControllerID,
		Means: "somebody has written `/controller`, so the broker that it names is not acting as the controller (a warning " +
			"if the source does not show who owns the znode, or if the id was changed back)",
		Cluster: checkEditedController,
		Root:    kindAndBrokerAsRoot,
		Since:   func(*knownCluster, *model.Finding) []string { return []string{model.ControllerPath} },
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Holds = true
			x.Evidence = []model.Evidence{e.at(model.ControllerPath, fmt.Sprintf("it names broker %d, and has been written by hand", *f.Broker), "")}
		},
		Remedies: []Proposer{anotherController}, Goal: newControllerWorks,
	},
	{
		Kind: ControllerWatchLost, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "the controller is missing some changes because a znode it watches was deleted and recreated",
		Cluster: func(r *finder) {
			if r.controllerTrouble() == ControllerWatchLost {
				path := r.znodes.LostWatch()
				r.add(ofZnode(path), "the controller, broker %d, won't notice %s because %s was deleted and recreated", r.status().ID, missedWithout[path], path)
			}
		},
		Since: sinceItsZnode,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			role, _ := e.data(model.ControllerPath)
			z, _ := e.data(f.Path)
			x.Holds = true
			x.Evidence = []model.Evidence{e.at(f.Path, fmt.Sprintf("created by transaction 0x%x, after the controller took over (0x%x)", z.Stat.Czxid, role.Stat.Czxid), "")}
		},
		Remedies: []Proposer{anotherController}, Goal: newControllerWorks,
	},
	{
		Kind: ControllerEpochUnparsable, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "no broker can become the controller, because `/controller_epoch` can't be read",
		Cluster: func(r *finder) {
			if r.controllerTrouble() == ControllerEpochUnparsable {
				r.add(ofZnode(model.ControllerEpochPath), "no broker can become the controller, because /controller_epoch cannot be read")
			}
		},
		Since:    sinceItsZnode,
		Explain:  holding,
		Remedies: []Proposer{raiseToHighestEpoch},
	},
	{
		Kind: KRaftController, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "a KRaft controller owns the cluster, or owned it and left `/controller` behind (info while it keeps ZooKeeper up to date)",
		Cluster: func(r *finder) {
			switch f, id := ofZnode(model.ControllerPath), r.status().ID; {
			case r.controllerTrouble() != KRaftController:
			case r.dualWrite():
				r.add(f, "a migration to KRaft is under way: "+
					"KRaft controller %d is in charge and is keeping ZooKeeper up to date", id).Severity = model.SeverityInfo
			default:
				r.add(f, "KRaft controller %d owns the cluster, so no broker can become the controller", id)
			}
		},
		Since: sinceItsZnode,
		Explain: func(e *explainer, _ *model.Finding, x *model.Cause) {
			x.Holds, x.Evidence = !e.dualWrite(), []model.Evidence{e.controllerEvidence()}
		},
		Remedies: []Proposer{fixed(seeMigration())},
	},
	{
		Kind: ControllerEpochMissing, Severity: model.SeverityError, Needs: state.Znodes,
		Means: "`/controller_epoch` is missing, so the next controller will restart from epoch 1",
		Cluster: func(r *finder) {
			if r.EpochMissing() && r.view.TopicCount > 0 {
				r.add(ofZnode(model.ControllerEpochPath), "/controller_epoch is missing: the next controller will restart from epoch 1 "+
					"and won't be able to change partitions written in a later epoch")
			}
		},
		Explain: func(e *explainer, _ *model.Finding, x *model.Cause) {
			x.Holds, x.Evidence = true, []model.Evidence{e.epochEvidence()}
		},
		Remedies: []Proposer{raiseToHighestEpoch},
	},
	{
		Kind: ControllerCannotStart, Severity: model.SeverityError, Needs: state.Znodes | state.ZooKeeperMode, ByPath: true,
		Means: "a znode would prevent any new controller from taking over (tested on a copy)",
		Many:  "znodes prevent any broker from becoming the controller",
		Cluster: func(r *finder) {
			for _, blocker := range r.facts.StartupBlockers {
				if blocker.Path != model.ControllerEpochPath { // ControllerEpochUnparsable says so
					r.add(model.Finding{Path: blocker.Path}, "%s", r.blockerText(&blocker))
				}
			}
		},
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			i := slices.IndexFunc(e.facts.StartupBlockers, func(b state.ZnodeError) bool { return b.Path == f.Path })
			*x = e.blockerCause(&e.facts.StartupBlockers[i])
		},
		Remedies: []Proposer{each((*adviser).unblock), correctBlockers},
	},
	{
		Kind: ISRNotificationsPending, Severity: model.SeverityWarning, Needs: state.Znodes,
		Means: "the controller has not read the ISR change notifications",
		Cluster: func(r *finder) {
			if n := len(r.znodesOf(model.IsrChangeZnode)); n > 0 {
				r.add(model.Finding{Path: model.IsrChangeNotificationPath, Count: n}, "the controller has not read %s", model.Plural(n, "ISR change notification"))
			}
		},
		Behind:   causeWords(string(ControllerNotDraining)),
		Remedies: usualRemedies,
		Goal: func(after *knownCluster, f *model.Finding) bool {
			return f.Count >= state.ManyNotifications && after.children(f.Path) == 0
		}, // a few go by themselves
		Task: func(*knownCluster, *model.Finding) (state.TaskID, string) {
			return state.TaskID{Kind: state.ReadISRChanges}, "ISR changes are being propagated"
		},
	},
}

// newControllerWorks is a Rule.Goal that reports whether the controller problem described by f is gone.
func newControllerWorks(after *knownCluster, f *model.Finding) bool {
	return after.controllerTrouble() != KindOf(f)
}

func checkEditedController(r *finder) {
	if r.controllerTrouble() != ControllerZnodeEdited {
		return
	}
	id := r.status().ID
	if r.znodes.Backlog().ControllerEdited() == state.RoleEdited {
		detailed(r.add(ofBroker(id), "there is no working controller"), ": /controller names broker %d, but another session has "+
			"written it, and no broker can take over while it exists", id)
		return
	}
	f := r.add(ofBroker(id), "there may be no working controller")
	f.Severity = model.SeverityWarning
	detailed(f, ": somebody has edited /controller. If that changed the id, the controller has resigned, and broker %d has not "+
		"taken over", id)
}

func checkMissedReturns(r *finder) {
	for _, task := range r.tasks(state.Neglected, state.Overdue, state.Stuck) {
		if task.Kind != state.HandleReturn {
			continue
		}
		led := r.znodes.LedBy(task.Broker)
		f := model.Finding{Brokers: []int32{task.Broker}, Topics: topicsOf(led), Reported: naming(led), Because: r.idleControllerRoot()}
		detailed(r.add(f, "broker %d has registered again, unnoticed by the controller", task.Broker),
			": if it has restarted, it is not serving %s or replicating any partition", NamePartitions(led))
	}
}
