package rules

import (
	"fmt"

	"kstate/model"
)

// backlog is how many unread ISR change notifications show that a controller does
// not work: normally it reads and deletes them as they come.
const backlog = 10

// controllerCauses says why no controller does what has to be done; nil if one does,
// or if that is not known.
func (c *Checker) controllerCauses() []model.Cause {
	if c.memory != nil {
		return c.otherController()
	}
	if see := c.lookup(model.ControllerPath); see.Err != "" && see.Version == nil {
		return nil
	}
	if t, ok := c.znodes.ZnodeError(model.ControllerEpochPath); ok && !t.Refused {
		return []model.Cause{{What: "controller-epoch-unparsable", Subject: "no broker can become the controller, because /controller_epoch cannot be read", Holds: true,
			Evidence: []model.Evidence{c.at(t.Path, unreadable(t.Path, t.Err), "")},
			Resumes:  []advice{c.raiseEpoch(max(c.highestEpoch(), 1))}}}
	}
	st := c.status()
	x := model.Cause{Holds: true, Evidence: []model.Evidence{c.controllerEvidence()}}
	switch st.Status {
	case model.ControllerAbsent:
		x.What, x.Subject = "no-controller", "there is no controller"
		x.Resumes = advise("start a broker")
		if len(c.view.Brokers()) > 0 {
			x.Resumes = []advice{c.restartAny("restart a broker, which then becomes the controller")}
		}
	case model.ControllerNotRegistered:
		x.What, x.Subject = "controller-not-registered", fmt.Sprintf("the controller, broker %d, is not registered", st.ID)
		x.Evidence = append(x.Evidence, c.brokerEvidence(st.ID))
		if c.illegible(st.ID) {
			x.Subject = fmt.Sprintf("the controller, broker %d, has a registration that cannot be read", st.ID)
			x.Resumes = correctRegistration(st.ID)
			break
		}
		x.Resumes = []advice{startBroker(st.ID), moveController()}
	case model.ControllerPersistent:
		x.What, x.Subject = "controller-znode-persistent", "there is no controller, and an old /controller keeps every broker from becoming it"
		x.Resumes = []advice{remove(model.ControllerPath)}
	case model.ControllerKRaft:
		x.What, x.Subject = "kraft-controller", fmt.Sprintf("the KRaft controller %d owns the cluster, so no broker can be its ZooKeeper controller", st.ID)
		x.Resumes = seeMigration()
		if c.dualWrite() {
			x.Subject, x.Holds = fmt.Sprintf("a migration to KRaft is under way: KRaft controller %d is in charge, and keeps ZooKeeper up to date", st.ID), false
		}
	case model.ControllerUnparsable:
		x.What, x.Subject = "controller-znode-unparsable", "/controller cannot be read, so it is not known who the controller is"
		x.Resumes = []advice{remove(model.ControllerPath)}
	default:
		return c.controllerIdle()
	}
	return []model.Cause{x}
}

// otherController: only the memory of an active controller explains anything.
func (c *Checker) otherController() []model.Cause {
	st := c.status()
	if st.Self {
		return nil
	}
	return []model.Cause{{What: "no-controller", Subject: holder(st) + "; kstate knows nothing until it takes over", Holds: true,
		Evidence: []model.Evidence{c.at(model.ControllerPath, holder(st), "there is no controller")}, Resumes: advise("restart kstate control with --take-over")}}
}

// highestEpoch is the highest controller epoch in any state znode.
func (c *Checker) highestEpoch() int32 {
	highest := int32(0)
	for t := range c.view.Topics() {
		for _, p := range t.Partitions() {
			if p.Leadership != nil {
				highest = max(highest, p.Leadership.ControllerEpoch)
			}
		}
	}
	return highest
}

// watched are the znodes whose children every controller watches as long as it is one.
var watched = []struct{ path, misses string }{{model.DeleteTopicsPath, "requests to delete topics"}, {model.TopicsPath, "new topics"}, {model.BrokerIDsPath, "brokers that start or stop"},
	{model.IsrChangeNotificationPath, "changes of in-sync replicas"}, {model.LogDirEventNotificationPath, "failed log directories"}}

// lostWatch: a watch goes with its znode. If that was deleted and created again, the
// controller does not notice what happens below it.
func (c *Checker) lostWatch() []model.Cause {
	role, _ := c.data(model.ControllerPath)
	for _, w := range watched {
		if z, ok := c.data(w.path); ok && role.Stat.Czxid > 0 && z.Stat.Czxid > role.Stat.Czxid {
			return []model.Cause{{What: "controller-watch-lost", Subject: fmt.Sprintf("the controller, broker %d, does not notice %s, because %s was deleted and created again", c.status().ID, w.misses, w.path), Holds: true,
				Evidence: []model.Evidence{c.at(w.path, fmt.Sprintf("created by transaction 0x%x, after the controller took over (0x%x)", z.Stat.Czxid, role.Stat.Czxid), "")},
				Resumes:  []advice{moveController()}}}
		}
	}
	return nil
}

// controllerIdle: requests have piled up that a working controller would have read.
func (c *Checker) controllerIdle() []model.Cause {
	if lost := c.lostWatch(); lost != nil {
		return lost
	}
	evidence := []model.Evidence{c.controllerEvidence()}
	n := c.children(model.IsrChangeNotificationPath)
	if n > 0 {
		evidence = append(evidence, c.at(model.IsrChangeNotificationPath, model.Plural(n, "unread notification"), ""))
	}
	election := c.lookup(model.PreferredReplicaElectionPath).Exists
	if election {
		evidence = append(evidence, c.at(model.PreferredReplicaElectionPath, "a request for a preferred election", ""))
	}
	if n < backlog && !(election && c.idleDeletion()) {
		return nil
	}
	return []model.Cause{{What: "controller-not-draining", Subject: fmt.Sprintf("the controller, broker %d, has stopped working", c.status().ID), Holds: true,
		Evidence: evidence, Resumes: []advice{moveController()}}}
}

// idleDeletion: a topic is to be deleted, and nothing prevents that.
func (c *Checker) idleDeletion() bool {
	for topic := range c.view.TopicsToBeDeleted.All() {
		if t := c.view.Topic(topic); t != nil && t.Known && len(c.znodes.IneligibleReasons(topic)) == 0 {
			return true
		}
	}
	return false
}

// brokerEvidence is the registration of a broker, or that there is none.
func (c *Checker) brokerEvidence(id int32) model.Evidence {
	return c.at(model.BrokerIDPath(id), fmt.Sprintf("broker %d is registered", id), fmt.Sprintf("broker %d is not registered", id))
}

// down says why the controller cannot reach a broker that is not live.
func (c *Checker) down(id int32) string {
	if c.illegible(id) {
		return fmt.Sprintf("broker %d has a registration that cannot be read", id)
	}
	return fmt.Sprintf("broker %d is down", id)
}

// illegible: a broker is registered, but neither kstate nor Kafka's controller can read how
// to reach it. Older controllers perhaps can.
func (c *Checker) illegible(id int32) bool {
	if c.znodes == nil {
		return false
	}
	t, ok := c.znodes.ZnodeError(model.BrokerIDPath(id))
	return ok && !t.Refused
}

func correctRegistration(id int32) []advice {
	return advise(fmt.Sprintf("restart broker %d with listeners that each have a security protocol (listener.security.protocol.map); no newer controller can start before that", id))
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
	case st.ID < 0:
		return "there is no controller"
	}
	return fmt.Sprintf("broker %d is the controller", st.ID)
}

// controllerEvidence is who the controller is by its znode, and by memory if that
// says otherwise.
func (c *Checker) controllerEvidence() model.Evidence {
	st := c.status()
	ev := c.at(model.ControllerPath, holder(st), "there is no controller")
	z, ok := c.data(model.ControllerPath)
	if c.memory == nil || !ok {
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

// controllerUnread notes that it may not be read who the controller is.
func (c *Checker) controllerUnread(e *model.Explanation) {
	if see := c.lookup(model.ControllerPath); c.znodes != nil && see.Err != "" && see.Version == nil {
		e.NotKnown = append(e.NotKnown, "whether there is a controller: "+see.Err)
	}
}
