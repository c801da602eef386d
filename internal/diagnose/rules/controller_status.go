package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// classifyController says why no controller does what has to be done. It is empty if one does, or if
// that is not known.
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
	switch {
	case c.znodes.LostWatch() != "":
		return ControllerWatchLost
	case c.znodes.Backlog().ControllerStopped():
		return ControllerNotDraining
	}
	return ""
}

// controllerCauses says the same for the explanation of something that waits for the controller.
func (e *explainer) controllerCauses() []model.Cause {
	if e.knows(state.ControllerMemory) {
		return e.otherController()
	}
	if kind := e.controllerTrouble(); kind != "" && e.applies(byKind[kind]) {
		return []model.Cause{e.causeOf(e.firstOf(kind))}
	}
	return nil
}

// otherController: only the memory of an active controller explains anything.
func (e *explainer) otherController() []model.Cause {
	st := e.status()
	if id, ok := e.successor(st); ok {
		return []model.Cause{{What: string(ControllerReplaced), Subject: replacedBy(id), Holds: true,
			Evidence: []model.Evidence{e.controllerEvidence(), e.epochEvidence()}, Resumes: advise(letItNotice)}}
	}
	if st.Self {
		return nil
	}
	return []model.Cause{{What: string(NoController), Subject: holder(st) + "; kstate knows nothing until it takes over", Holds: true,
		Evidence: []model.Evidence{e.at(model.ControllerPath, holder(st), "there is no controller")}, Resumes: advise("restart kstate control with --take-over")}}
}

// successor is the broker that has taken over from kstate's own controller, while that still acts as one.
// The epoch decides: a copy of the znodes may be a moment behind, and name the one before.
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

func replacedBy(id int32) string {
	return fmt.Sprintf("broker %d has taken over; this controller does not know yet", id)
}

const letItNotice = "let the controller continue: ZooKeeper refuses its next write, and it resigns"

// missedWithout says what a controller does not notice if it has lost its watch on a znode.
var missedWithout = map[string]string{
	model.DeleteTopicsPath:            "requests to delete topics",
	model.TopicsPath:                  "new topics",
	model.BrokerIDsPath:               "brokers that start or stop",
	model.IsrChangeNotificationPath:   "changes of in-sync replicas",
	model.LogDirEventNotificationPath: "failed log directories",
}

// MayMoveController tells whether moving the controller needs no precaution, and has no price.
func (adv *adviser) MayMoveController() bool {
	plain := moveController()
	guarded := adv.WithPrecautions(plain)
	return len(guarded.actions) == len(plain.actions) && guarded.harm == model.Harmless && guarded.condition == ""
}

// brokerEvidence is the registration of a broker, or that there is none.
func (c *knownCluster) brokerEvidence(id int32) model.Evidence {
	return c.at(model.BrokerIDPath(id), fmt.Sprintf("broker %d is registered", id), fmt.Sprintf("broker %d is not registered", id))
}

// down says why the controller cannot reach a broker that is not live.
func (c *knownCluster) down(id int32) string {
	if c.illegible(id) {
		return fmt.Sprintf("broker %d has a registration that cannot be read", id)
	}
	return fmt.Sprintf("broker %d is %s", id, c.absence(id))
}

// illegible: a broker is registered, but neither kstate nor Kafka's controller can read how
// to reach it. Older controllers perhaps can.
func (c *knownCluster) illegible(id int32) bool {
	t, ok := c.znodes.ZnodeError(model.BrokerIDPath(id))
	return ok && !t.Refused
}

func correctRegistration(id int32) Plan {
	return startByHand([]int32{id}, "restart broker %d with listeners that each have a security protocol (listener.security.protocol.map); no newer controller can start before that", id)
}

// holder says in words who the controller is.
func holder(st model.ControllerStatus) string {
	switch {
	case st.Status == model.ControllerUnparsable:
		return "not a JSON object with brokerid"
	case st.Status == model.ControllerKRaft:
		return fmt.Sprintf("%d is a KRaft controller", st.ID)
	case st.Status == model.ControllerPersistent:
		return fmt.Sprintf("broker %d is named, but the znode belongs to no session and stays forever", st.ID)
	case st.Status == model.ControllerUnknown:
		return "no controller is named"
	case st.ID < 0:
		return "there is no controller"
	}
	return fmt.Sprintf("broker %d is the controller", st.ID)
}

// controllerEvidence is who the controller is by its znode, and by memory if that
// says otherwise.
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
