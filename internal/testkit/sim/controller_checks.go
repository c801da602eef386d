package sim

import (
	"kstate/engine"
	"kstate/internal/testkit/invariants"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file checks a single controller after each of its steps, and records the dead ends that it
// runs into. A dead end is a state from which Kafka's own controller doesn't recover, and which
// therefore isn't a failure.

// processChecks holds what the checks know about one incarnation of a controller.
type processChecks struct {
	checker     *invariants.Checker
	stateCzxids map[model.TopicPartition]int64 // identifies the state znode that it last read or wrote

	// Evidence of dead ends.
	deadEnds      map[string]string // by topic, or under anyTopic
	hasStaleBatch bool              // its batches hold requests of an earlier term
	ineligibleAt  map[string]int64  // the zxid at which each topic became ineligible for deletion
}

func newProcessChecks(c *controller) processChecks {
	return processChecks{
		checker:      invariants.New(c.eng, c.znode),
		stateCzxids:  map[model.TopicPartition]int64{},
		deadEnds:     map[string]string{},
		ineligibleAt: map[string]int64{},
	}
}

// checkStep updates the statistics and checks the invariants after a step of the event thread.
func (c *controller) checkStep(step model.Step, result model.Result) {
	c.s.steps++
	c.steps++
	c.s.checking = c
	c.s.monitor.onStep(c, step)

	// Some invariants hold only in the absence of faults, so tell the checker about these two.
	epoch := c.eng.Epoch()
	if epoch != inactiveEpoch && epoch < c.s.monitor.zk.controllerEpoch { // its writes, and so its events, fail
		c.checker.Fault("another controller was elected")
	}
	if epoch == inactiveEpoch && c.eng.HasOpenRequests() { // it has resigned, and nothing removes them
		c.hasStaleBatch = true
		c.checker.Fault(batchOutlivedTerm)
	}

	c.checker.CheckStep(step, result)
	if end, ok := step.(*model.End); ok {
		c.onEventEnd(end)
	}
	if violations := c.checker.Violations(); len(violations) > 0 && c.s.failure == nil {
		c.s.fail("%s: %s", c, violations[0])
	}
	c.s.checking = nil
}

// inactiveEpoch is the epoch of an engine that hasn't been elected, or has resigned.
const inactiveEpoch = 0

func (c *controller) onEventEnd(end *model.End) {
	if _, expire := end.Event.Event.(*model.Expire); expire {
		c.renewSession()
	}
	if _, ok := engine.NeverLed(end.Err); ok {
		c.deadEnds[anyTopic] = reassignedBeforeFirstLeader // the event has stopped halfway, so anything may be missing
	}

	switch {
	case c.eng.Epoch() == inactiveEpoch: // it has no in-memory state, so no dead end remains in it
		clear(c.deadEnds)
		clear(c.ineligibleAt)
		if len(c.s.monitor.damagedTopics) == 0 {
			c.checker.Resigned()
		}
	case c.eng.IsActive() && c.countedEpoch != c.eng.Epoch():
		c.countedEpoch = c.eng.Epoch()
		c.s.stats.Failovers++
	}
	c.s.monitor.checkLeaderships(c)
}

// recordLastingFault records a fault from which Kafka's controller does not recover until the next
// term, so that the final check accepts what it leaves undone for the topic.
func (c *controller) recordLastingFault(deadEnd, topic string) {
	if c.running() {
		c.checker.Fault(deadEnd)
		c.deadEnds[topic] = deadEnd
	}
}

// recordResult records what a controller has learned about a znode from one operation.
func (c *controller) recordResult(op *model.Op, result *model.OpResult) {
	m := c.s.monitor
	succeeded := result.Code == model.CodeOK
	if result.Code == model.CodeNoNode || (succeeded && op.Kind == model.OpDelete) {
		m.absentAt[op.Path] = m.zk.zxid
	}

	if !succeeded || op.Kind == model.OpDelete || op.Kind == model.OpExists {
		return
	}
	if ref := znode.ParsePath(op.Path); ref.Kind == znode.PartitionStateKind {
		c.stateCzxids[ref.TopicPartition()] = result.Stat.Czxid
	}
}

// A topicExistence records, by path, whether a topic's znode and config still existed when a call
// deleted the topic's marker. The invariant checks can't read this from ZooKeeper because they run
// later, when the response arrives.
type topicExistence map[string]bool

// record is called just before ops are executed. It doesn't count znodes of a recreated or damaged
// topic as existing.
func (existed topicExistence) record(s *Sim, ops []model.Op) {
	for _, op := range ops {
		if op.Kind != model.OpDelete {
			continue
		}
		marker := znode.ParsePath(op.Path)
		if marker.Kind != znode.DeleteTopicKind {
			continue
		}

		damaged := s.monitor.damagedTopics[marker.Topic]
		for _, path := range []string{znode.TopicPath(marker.Topic), znode.TopicConfigPath(marker.Topic)} {
			stat, code := s.store.Exists(path)
			existed[path] = code == server.OK && !damaged && !s.monitor.isRecreated(path, stat.Czxid)
		}
	}
}

// znode reads a znode for the controller's invariants.Checker. While a call is being checked, it
// reports the fence and the existence of topics as they were when ZooKeeper executed the call.
func (c *controller) znode(path string) (data []byte, stat model.Stat, exists bool) {
	data, serverStat, code := c.s.store.Get(path)
	stat = serverStat.Stat
	exists = code == server.OK
	if c.checkedCall == nil {
		return data, stat, exists
	}

	if path == znode.ControllerEpochPath {
		stat.Version = c.checkedCall.call.Epoch // SIM1 has checked it at the time of the write
		return data, stat, exists
	}
	switch znode.ParsePath(path).Kind {
	case znode.TopicKind, znode.ConfigEntityKind:
		exists = c.checkedCall.topicExistence[path] // false if the marker's deletion was not executed
	}
	return data, stat, exists
}
