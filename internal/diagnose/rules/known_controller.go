package rules

import (
	"cmp"
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// classifyController returns the kind of finding that explains why the cluster has no working
// controller. It returns "" if the controller is working or its condition is unknown.
func (c *knownCluster) classifyController() Kind {
	if c.knows(state.ControllerMemory) || !c.knows(state.ControllerID) {
		return ""
	}
	if bad, ok := c.znodes.ZnodeError(model.ControllerEpochPath); ok && !bad.Refused {
		return ControllerEpochUnparsable
	}
	switch c.znodes.Role().Status {
	case model.ControllerUnstable:
		return ControllerNotAnswering
	case model.ControllerAbsent:
		if c.Patience() == state.ForVacancy {
			return ""
		}
		return NoController
	case model.ControllerNotRegistered:
		return ControllerNotRegistered
	case model.ControllerPersistent:
		return ControllerZnodePersistent
	case model.ControllerKRaft:
		return KRaftController
	case model.ControllerUnparsable:
		return ControllerZnodeUnparsable
	}
	switch backlog := c.znodes.Backlog(); {
	case backlog.ControllerEdited() == state.RoleEdited:
		return ControllerZnodeEdited
	case c.znodes.LostWatch() != "":
		return ControllerWatchLost
	case backlog.ControllerStopped():
		return ControllerNotDraining
	case backlog.Tasks(state.Neglected) != nil:
		return ControllerNotReacting
	case backlog.ControllerEdited() == state.RoleMaybeEdited:
		return ControllerZnodeEdited
	}
	return ""
}

// Patience returns the work that the controller is being given time to finish. It gets none if no broker can
// complete a takeover, because each new controller would then get the time anew.
func (c *knownCluster) Patience() state.Patience {
	if len(c.facts.StartupBlockers) > 0 {
		return state.NoPatience
	}
	return c.znodes.Backlog().Patience()
}

// idleControllerRoot returns the Finding.Because value for work that the controller has left
// undone, or "" if no finding blames the controller.
func (c *knownCluster) idleControllerRoot() string {
	switch kind := c.controllerTrouble(); kind {
	case ControllerNotDraining, ControllerNotReacting, ControllerZnodeEdited:
		return rootOf(kind, c.status().ID)
	}
	return ""
}

// missedReturnRoot returns the Finding.Because value that blames the controller for not handling a
// broker's restart. It returns "" unless the restart is still unhandled and there is a finding that
// blames the controller.
func (c *knownCluster) missedReturnRoot(id int32) string {
	if c.statusOf(state.TaskID{Kind: state.HandleReturn, Broker: id}) == state.NotPending {
		return ""
	}
	return c.idleControllerRoot()
}

// successor returns the broker that has taken over as controller while kstate's own controller
// still considers itself active. It compares epochs as well as IDs, because the cached znodes may
// lag and still name the previous controller.
func (c *knownCluster) successor(own model.ControllerStatus) (id int32, ok bool) {
	role, there := c.data(model.ControllerPath)
	z, _ := c.data(model.ControllerEpochPath)
	if !own.Self || !there {
		return 0, false
	}
	id, present, err := model.DecodeController(role.Path, role.Data)
	epoch, epochErr := model.DecodeControllerEpoch(z.Path, z.Data)
	return id, present && err == nil && epochErr == nil && id != own.ID && epoch > own.Epoch
}

// missedWithout says what a controller does not notice if it has lost its watch on a znode.
var missedWithout = map[string]string{
	model.DeleteTopicsPath:            "topic deletion requests",
	model.TopicsPath:                  "new topics",
	model.BrokerIDsPath:               "brokers starting or stopping",
	model.IsrChangeNotificationPath:   "ISR changes",
	model.LogDirEventNotificationPath: "failed log directories",
}

// brokerEvidence returns evidence showing whether a broker is registered.
func (c *knownCluster) brokerEvidence(id int32) model.Evidence {
	return c.at(model.BrokerIDPath(id), fmt.Sprintf("broker %d is registered", id), fmt.Sprintf("broker %d is not registered", id))
}

// down describes why the controller can't reach a broker that isn't live.
func (c *knownCluster) down(id int32) string {
	if c.hasUnparsableRegistration(id) {
		return fmt.Sprintf("broker %d's registration cannot be read", id)
	}
	return fmt.Sprintf("broker %d is %s", id, c.absence(id))
}

// hasUnparsableRegistration reports whether a broker's registration znode exists but can't be
// parsed by kstate or a current Kafka controller. Older controllers may still be able to parse it.
func (c *knownCluster) hasUnparsableRegistration(id int32) bool {
	t, ok := c.znodes.ZnodeError(model.BrokerIDPath(id))
	return ok && !t.Refused
}

func correctRegistration(id int32) Plan {
	return startByHand([]int32{id}, "restart broker %d with a security protocol for every listener (listener.security.protocol.map); until then, no newer controller can start", id)
}

// holder returns a phrase that describes who the controller is according to st.
func holder(st model.ControllerStatus) string {
	switch {
	case st.Status == model.ControllerUnparsable:
		return "not a JSON object with brokerid"
	case st.Status == model.ControllerKRaft:
		return fmt.Sprintf("%d is a KRaft controller", st.ID)
	case st.Status == model.ControllerPersistent:
		return fmt.Sprintf("it names broker %d, but the znode is not tied to a session and will never expire", st.ID)
	case st.Status == model.ControllerUnknown:
		return "no controller is named"
	case st.ID < 0:
		return "there is no controller"
	}
	return fmt.Sprintf("broker %d is the controller", st.ID)
}

// controllerEvidence returns evidence of who the controller is according to /controller. If the
// in-memory state disagrees, the evidence mentions both.
func (c *knownCluster) controllerEvidence() model.Evidence {
	st := c.status()
	ev := c.at(model.ControllerPath, holder(st), "there is no controller")
	z, ok := c.data(model.ControllerPath)
	if !c.knows(state.ControllerMemory) || !ok {
		return ev
	}
	switch id, present, err := model.DecodeController(z.Path, z.Data); {
	case err != nil || !present:
		ev.Says = "cannot be read; in memory " + holder(st)
	case id != st.ID:
		ev.Says = fmt.Sprintf("broker %d is the controller; in memory %s", id, holder(st))
	}
	return ev
}

// noEpoch reports whether /controller_epoch is unreadable or invalid. If so, it is unknown which
// partition states the controller may change.
func (c *knownCluster) noEpoch() bool {
	_, ok := c.znodes.ZnodeError(model.ControllerEpochPath)
	return ok
}

// dualWrite reports whether a KRaft controller is in charge and is keeping the znodes up to date.
func (c *knownCluster) dualWrite() bool {
	return c.view.KRaft && c.znodes.Config().DualWrite
}

// leaderless returns the cause for an offline partition when nothing is known about the
// controller's state. It assumes that the controller will elect a leader as soon as an in-sync
// replica is up.
func (c *knownCluster) leaderless(tp model.TopicPartition, p *model.Partition) model.Cause {
	x := model.Cause{What: state.LeaderNone, Subject: "it has no leader", Holds: true, Evidence: []model.Evidence{c.stateEvidence(tp)}}
	if p.Leadership != nil && len(p.Leadership.ISR) > 0 {
		isr := brokers(p.Leadership.ISR)
		x.Subject = "it has no leader, and only " + isr + " could lead it without losing records"
	}
	return x
}

// EpochMissing reports whether /controller_epoch is known not to exist.
func (c *knownCluster) EpochMissing() bool {
	see := c.lookup(model.ControllerEpochPath)
	return !see.Exists && see.Err == ""
}

// leftBehind reports whether /migration is left over from an earlier migration. This is the case if
// the znode says that the metadata was copied to KRaft, but no KRaft controller owns the cluster.
func (c *knownCluster) leftBehind() bool {
	z, ok := c.data(model.MigrationPath)
	m, err := model.DecodeMigration(z.Path, z.Data)
	status := c.status().Status
	return ok && err == nil && SkipsCopy(&m) && status != model.ControllerKRaft && status != model.ControllerUnparsable
}

// A migrationStage classifies the contents of /migration into the cases that need different advice.
type migrationStage uint8

const (
	otherStage migrationStage = iota
	emptyMigrationZnode
	awaitingBrokers
)

// migrationState returns the stage of a KRaft migration according to /migration, along with a description.
func (c *knownCluster) migrationState() (stage migrationStage, text string) {
	z, ok := c.data(model.MigrationPath)
	m, err := model.DecodeMigration(z.Path, z.Data)
	switch {
	case !ok:
		return otherStage, "/migration exists, but kstate cannot read how far the KRaft migration has progressed"
	case len(z.Data) == 0:
		return emptyMigrationZnode, "/migration exists with no data: no migration has begun, and none can begin until it is removed"
	case err != nil:
	case c.dualWrite():
		return otherStage, "/migration exists, because a migration to KRaft is under way"
	case c.leftBehind():
		return otherStage, "/migration exists, although no KRaft controller owns the cluster"
	case m.KRaftControllerID < 0 && m.KRaftControllerEpoch < 0 && m.KRaftMetadataOffset < 0:
		return awaitingBrokers, "/migration contains only -1: KRaft controllers are running, but none will take over until every broker has registered with them"
	}
	return otherStage, "/migration exists: a migration to KRaft has begun"
}

func (c *knownCluster) blockerText(t *state.ZnodeError) string {
	at := "broker can become the controller: startup fails on " + cmp.Or(t.Path, "this: "+t.Err)
	if c.status().Status != model.ControllerActive {
		return "no " + at
	}
	return "no other " + at + ". If the current controller is working, don't restart it until you have fixed this"
}
