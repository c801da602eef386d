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

	// First check whether the znodes name a usable controller.
	if c.isUnparsableZnode(model.ControllerEpochPath) {
		return ControllerEpochUnparsable
	}
	switch c.znodes.Role().Status {
	case model.ControllerUnstable:
		return ControllerNotAnswering
	case model.ControllerAbsent:
		if c.Patience() == state.ForVacancy {
			return "" // the brokers still have time to elect one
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

	// Then check whether it keeps up with its backlog, which is its pending work according to ZooKeeper.
	backlog := c.znodes.Backlog()
	switch {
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

// Patience returns the work that the controller is being given time to finish. It gets none if no
// broker can complete a takeover, because each new controller would then get the time anew.
func (c *knownCluster) Patience() state.Patience {
	if len(c.facts.StartupBlockers) > 0 {
		return state.NoPatience
	}
	return c.znodes.Backlog().Patience()
}

// idleControllerRoot returns the Finding.Because value (the root cause) for work that the controller
// has left undone, or "" if no finding blames the controller.
func (c *knownCluster) idleControllerRoot() string {
	switch kind := c.controllerTrouble(); kind {
	case ControllerNotDraining, ControllerNotReacting, ControllerZnodeEdited:
		return rootOf(kind, c.controllerStatus().ID)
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
	controllerZnode, exists := c.readZnode(model.ControllerPath)
	epochZnode, _ := c.readZnode(model.ControllerEpochPath)
	if !own.Self || !exists {
		return 0, false
	}

	id, namesBroker, idErr := model.DecodeController(controllerZnode.Path, controllerZnode.Data)
	epoch, epochErr := model.DecodeControllerEpoch(epochZnode.Path, epochZnode.Data)
	isValid := namesBroker && idErr == nil && epochErr == nil
	return id, isValid && id != own.ID && epoch > own.Epoch
}

// missedWithout maps the path of a znode to what a controller misses if it loses its watch on it.
var missedWithout = map[string]string{
	model.DeleteTopicsPath:            "topic deletion requests",
	model.TopicsPath:                  "new topics",
	model.BrokerIDsPath:               "brokers starting or stopping",
	model.IsrChangeNotificationPath:   "ISR changes",
	model.LogDirEventNotificationPath: "failed log directories",
}

// describeDown describes why the controller can't reach a broker that isn't live.
func (c *knownCluster) describeDown(id int32) string {
	if c.hasUnparsableRegistration(id) {
		return fmt.Sprintf("broker %d's registration cannot be read", id)
	}
	return fmt.Sprintf("broker %d is %s", id, c.describeAbsence(id))
}

// hasUnparsableRegistration reports whether a broker's registration znode exists but can't be
// parsed by kstate or a current Kafka controller. Older controllers may still be able to parse it.
func (c *knownCluster) hasUnparsableRegistration(id int32) bool {
	return c.isUnparsableZnode(model.BrokerIDPath(id))
}

// correctRegistration returns the remedy for a broker with an unparsable registration.
func correctRegistration(id int32) Plan {
	return startByHand([]int32{id},
		"restart broker %d with a security protocol for every listener (listener.security.protocol.map); "+
			"until then, no newer controller can start", id)
}

// describeController returns a phrase that describes who the controller is.
func describeController(controller model.ControllerStatus) string {
	switch controller.Status {
	case model.ControllerUnparsable:
		return "not a JSON object with brokerid"
	case model.ControllerKRaft:
		return fmt.Sprintf("%d is a KRaft controller", controller.ID)
	case model.ControllerPersistent:
		return fmt.Sprintf("it names broker %d, but the znode is not tied to a session and will never expire",
			controller.ID)
	case model.ControllerUnknown:
		return "no controller is named"
	}

	if controller.ID < 0 {
		return "there is no controller"
	}
	return fmt.Sprintf("broker %d is the controller", controller.ID)
}

// epochUnknown reports whether /controller_epoch is unreadable or invalid. If so, it is unknown which
// partition states the controller may change.
func (c *knownCluster) epochUnknown() bool {
	_, hasError := c.znodes.ZnodeError(model.ControllerEpochPath)
	return hasError
}

// dualWrite reports whether a KRaft controller is in charge and is keeping the znodes up to date.
func (c *knownCluster) dualWrite() bool {
	return c.view.KRaft && c.znodes.Config().DualWrite
}

// leaderlessCause returns the cause for an offline partition when nothing is known about the
// controller's state. It assumes that the controller will elect a leader as soon as an in-sync
// replica is up.
func (c *knownCluster) leaderlessCause(tp model.TopicPartition, p *model.Partition) model.Cause {
	text := "it has no leader"
	if p.Leadership != nil && len(p.Leadership.ISR) > 0 {
		text = "it has no leader, and only " + nameBrokers(p.Leadership.ISR) + " could lead it without losing records"
	}

	return model.Cause{
		What:     state.LeaderNone,
		Subject:  text,
		Holds:    true,
		Evidence: []model.Evidence{c.stateEvidence(tp)},
	}
}

// EpochMissing reports whether /controller_epoch is known not to exist.
func (c *knownCluster) EpochMissing() bool {
	return c.isKnownToBeAbsent(model.ControllerEpochPath)
}

// hasLeftoverMigration reports whether /migration is left over from an earlier migration. This is the case if
// the znode says that the metadata was copied to KRaft, but no KRaft controller owns the cluster.
func (c *knownCluster) hasLeftoverMigration() bool {
	z, ok := c.readZnode(model.MigrationPath)
	if !ok {
		return false
	}
	migration, err := model.DecodeMigration(z.Path, z.Data)
	if err != nil {
		return false
	}

	status := c.controllerStatus().Status
	mayBeKRaft := status == model.ControllerKRaft || status == model.ControllerUnparsable
	return SkipsCopy(&migration) && !mayBeKRaft
}

// A migrationStage classifies the contents of /migration into the cases that need different advice.
type migrationStage uint8

const (
	otherStage          migrationStage = iota // needs no special advice
	emptyMigrationZnode                       // the znode has no data, which prevents any migration
	awaitingBrokers                           // the KRaft controllers are waiting for the brokers to register
)

// migrationState returns the stage of a KRaft migration according to /migration, along with a description.
func (c *knownCluster) migrationState() (stage migrationStage, text string) {
	z, ok := c.readZnode(model.MigrationPath)
	if !ok {
		return otherStage, "/migration exists, but kstate cannot read how far the KRaft migration has progressed"
	}
	if len(z.Data) == 0 {
		return emptyMigrationZnode, "/migration exists with no data: " +
			"no migration has begun, and none can begin until it is removed"
	}

	m, err := model.DecodeMigration(z.Path, z.Data)
	switch {
	case err != nil:
		// Nothing more specific is known.
	case c.dualWrite():
		return otherStage, "/migration exists, because a migration to KRaft is under way"
	case c.hasLeftoverMigration():
		return otherStage, "/migration exists, although no KRaft controller owns the cluster"
	case m.KRaftControllerID < 0 && m.KRaftControllerEpoch < 0 && m.KRaftMetadataOffset < 0:
		return awaitingBrokers, "/migration contains only -1: " +
			"KRaft controllers are running, but none will take over until every broker has registered with them"
	}
	return otherStage, "/migration exists: a migration to KRaft has begun"
}

// startupBlockerText describes a znode that keeps any new controller from starting.
func (c *knownCluster) startupBlockerText(bad *state.ZnodeError) string {
	culprit := cmp.Or(bad.Path, "this: "+bad.Err)
	if c.controllerStatus().Status != model.ControllerActive {
		return "no broker can become the controller: startup fails on " + culprit
	}
	return "no other broker can become the controller: startup fails on " + culprit +
		". If the current controller is working, don't restart it until you have fixed this"
}
