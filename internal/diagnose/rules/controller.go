package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// controller explains who the controller is, and what waits for it.
func (c *Checker) controller(e *model.Explanation) {
	st := c.status()
	e.State = string(st.Status)
	e.Facts = append(e.Facts, c.controllerEvidence(), c.epochEvidence())
	if st.ID >= 0 && !c.view.KRaft {
		e.Facts = append(e.Facts, c.brokerEvidence(st.ID))
	}
	trouble := c.controllerCauses()
	e.Causes = append(append(e.Causes, trouble...), c.stopped("")...)
	c.epochCauses(e)
	c.pending(e)
	if see := c.lookup(model.ControllerPath); c.znodes != nil && see.Err != "" && see.Version == nil {
		e.Undecided = true
		c.controllerUnread(e)
	}
	e.Found = !e.Undecided && slices.ContainsFunc(e.Causes, func(x model.Cause) bool { return x.Holds })
	switch {
	case e.Undecided:
		e.Answer = "It is not known who the controller is"
	case len(trouble) > 0:
		e.Answer = sentence(trouble[0].Subject)
	default:
		e.Answer = sentence(holder(st))
		if len(e.Causes) > 0 {
			e.Answer += ", but " + e.Causes[0].Subject
		}
	}
	if c.memory == nil {
		e.NotKnown = append(e.NotKnown, "what the controller remembers, and which events it has queued")
		return
	}
	e.Facts = append(e.Facts, remembers("%s in the queue or running", model.Plural(c.memory.Queued, "event")))
	for i := range c.memory.Channels {
		if ch := &c.memory.Channels[i]; ch.Depth > 0 {
			e.Facts = append(e.Facts, unanswered(ch))
		}
	}
}

// noEpoch: /controller_epoch has no valid number. Then nobody knows what the controller may
// change.
func (c *Checker) noEpoch() bool {
	if c.znodes == nil {
		return false
	}
	_, ok := c.znodes.ZnodeError(model.ControllerEpochPath)
	return ok
}

const epochMissing = "/controller_epoch is missing: the next controller begins again at epoch 1, and may not change partitions of a later epoch"

func (c *Checker) epochMissing() bool {
	see := c.lookup(model.ControllerEpochPath)
	return !see.Exists && see.Err == "" && c.view.TopicCount > 0
}

// epochCauses: ZooKeeper and brokers refuse what a controller of an older epoch does.
func (c *Checker) epochCauses(e *model.Explanation) {
	if c.epochMissing() {
		e.Causes = append(e.Causes, model.Cause{What: "controller-epoch-missing", Subject: epochMissing, Holds: true,
			Evidence: []model.Evidence{c.epochEvidence()}, Resumes: []advice{c.raiseEpoch(c.highestEpoch())}})
	}
	if c.memory != nil || c.noEpoch() {
		return
	}
	var newer []model.TopicPartition
	highest := int32(0)
	for t := range c.view.Topics() {
		for n, p := range t.Partitions() {
			if l := p.Leadership; l != nil && l.ControllerEpoch > c.view.Epoch {
				newer = append(newer, model.TP(t.Name, n))
				highest = max(highest, l.ControllerEpoch)
			}
		}
	}
	if len(newer) > 0 {
		e.Causes = append(e.Causes, model.Cause{What: "state-from-newer-controller-epoch", Subject: fmt.Sprintf("it may not change %s of a later controller epoch: %s", model.Plural(len(newer), "partition"), model.FirstOf(newer, numbersShown, ", ")), Holds: true,
			Evidence: append([]model.Evidence{c.epochEvidence()}, c.someStates(newer)...), Resumes: []advice{c.raiseEpoch(highest)}})
	}
}

// pending lists the requests in ZooKeeper that wait for the controller.
func (c *Checker) pending(e *model.Explanation) {
	c.pendingElection(e)
	c.pendingReassignment(e)
	if n := c.children(model.DeleteTopicsPath); n > 0 {
		e.Facts = append(e.Facts, c.at(model.DeleteTopicsPath, model.Plural(n, "topic")+" to be deleted", ""))
	}
	for _, x := range []struct{ path, what string }{{model.IsrChangeNotificationPath, "unread notification"},
		{model.LogDirEventNotificationPath, "unread notification"}, {model.ConfigChangesPath, "config change"}} {
		if n := c.children(x.path); n > 0 {
			e.Facts = append(e.Facts, c.at(x.path, model.Plural(n, x.what), ""))
		}
	}
	e.Causes = append(e.Causes, c.migration()...)
}

// migration says how far a migration to KRaft is, by its znode.
func (c *Checker) migration() []model.Cause {
	if !c.lookup(model.MigrationPath).Exists {
		return nil
	}
	x := model.Cause{What: "migration-state-present", Subject: "/migration exists: a migration to KRaft has begun",
		Evidence: []model.Evidence{c.at(model.MigrationPath, "the state of a migration", "")}, Resumes: seeMigration()}
	z, ok := c.data(model.MigrationPath)
	m, err := model.DecodeMigration(z.Path, z.Data)
	switch {
	case !ok:
		x.Subject = "/migration exists, but kstate cannot read how far the migration to KRaft is"
	case len(z.Data) == 0:
		x.Subject = "/migration exists, but has no data: no migration has begun, and none can while it is there"
		x.Resumes = advise("delete /migration before you begin a migration to KRaft; kstate migrate check says what else is in the way")
	case err != nil:
	case c.dualWrite():
		x.Subject, x.Resumes = "/migration exists, because a migration to KRaft is under way", seeMigration()
	case m.KRaftMetadataOffset > 0 && c.status().Status == model.ControllerActive:
		x.Subject = "/migration was left behind by an earlier migration: the next one would copy nothing, and delete all topics"
		x.Resumes = advise("stop all KRaft controllers, then run kstate migrate back --clean")
	case m.KRaftControllerID < 0 && m.KRaftControllerEpoch < 0 && m.KRaftMetadataOffset < 0:
		x.Subject = "/migration exists, but has only -1: KRaft controllers are there, and none has taken over. They wait until every broker has registered with them"
		x.Resumes = advise("restart each broker with zookeeper.metadata.migration.enable=true and the address of the KRaft controllers")
	}
	return []model.Cause{x}
}

func (c *Checker) pendingElection(e *model.Explanation) {
	z, ok := c.data(model.PreferredReplicaElectionPath)
	if !ok {
		return
	}
	x := model.Cause{What: "preferred-election-pending", Evidence: []model.Evidence{c.at(z.Path, "a request for a preferred election", "")},
		Resumes: advise("wait until the controller has done it and deleted the znode")}
	list, err := model.DecodePreferredReplicaElection(z.Path, z.Data)
	switch {
	case err != nil || model.WhyNotJSON(z.Path, z.Data) != nil:
		x.What, x.Subject = "preferred-election-unparsable", "the request for a preferred election cannot be read, and no other is possible while it is there"
		x.Resumes = []advice{remove(z.Path)}
	default:
		x.Subject = fmt.Sprintf("a preferred election for %s has not been done yet, and no other is possible before that", model.Plural(len(list), "partition"))
		c.electionStops(&x, list)
	}
	e.Causes = append(e.Causes, x)
}

// electionStops: a request that names a partition without a leader makes the event
// fail, and a new controller cannot start.
func (c *Checker) electionStops(x *model.Cause, list []model.TopicPartition) {
	for _, tp := range list {
		if p := c.view.Partition(tp); p != nil && p.Assignment != nil && len(p.Assignment.Replicas) > 0 && p.Leadership == nil && !(c.view.IsQueued(tp.Topic) && c.znodes == nil) {
			x.Holds = true
			x.Subject += "; a new controller cannot start, because " + tp.String() + " never had a leader"
			x.Evidence = append(x.Evidence, c.stateEvidence(tp))
			x.Resumes = []advice{remove(model.PreferredReplicaElectionPath)}
			return
		}
	}
}

func (c *Checker) pendingReassignment(e *model.Explanation) {
	z, ok := c.data(model.ReassignPartitionsPath)
	if ok {
		x := model.Cause{What: "reassignment-znode-present", Evidence: []model.Evidence{c.at(z.Path, "a request for reassignments", "")},
			Resumes: advise("wait until the controller has finished and deleted the znode")}
		list, err := model.DecodeReassignPartitions(z.Path, z.Data)
		if err != nil {
			x.What, x.Subject = "reassignment-unparsable", "the request for reassignments cannot be read, and no other is possible while it is there"
			x.Evidence = []model.Evidence{c.at(z.Path, unreadable(z.Path, err.Error()), "")}
			x.Resumes = []advice{remove(z.Path)}
		} else {
			x.Subject = fmt.Sprintf("reassignments for %s are requested; do not overwrite the request, for the controller reads it only when it is created", model.Plural(len(list), "partition"))
		}
		e.Causes = append(e.Causes, x)
	}
	var waiting []model.TopicPartition
	for t := range c.view.Topics() {
		if t.Reassigning == 0 {
			continue
		}
		for n, p := range t.Partitions() {
			if p.Reassigning {
				waiting = append(waiting, model.TP(t.Name, n))
			}
		}
	}
	if len(waiting) > 0 {
		e.Facts = append(e.Facts, c.at(model.TopicPath(waiting[0].Topic), fmt.Sprintf("%s running: %s", model.Plural(len(waiting), "reassignment"), model.FirstOf(waiting, numbersShown, ", ")), ""))
	}
}
