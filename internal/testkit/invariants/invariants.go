package invariants

import (
	"fmt"
	"maps"

	"kstate/engine"
	"kstate/model"
)

// A Checker checks the controller invariants for one engine. It keeps its own account of what the
// controller has done, and compares each step with that account. At the end of each event, it also
// examines the controller's in-memory state.
type Checker struct {
	engine    *engine.Engine
	readZnode ZnodeReader

	firstFault string // empty if there has been no fault
	violations []string

	before *model.View // the controller's in-memory state at the end of the previous event
	event  eventFacts
	batch  batchFacts

	states         machineStates // the states that the transitions so far have led to
	stateZnodes    stateZnodeHistory
	uncleanAllowed map[string]bool // by topic, as of the controller's latest read of its config

	// ghostTopics were deleted without the controller's involvement. Their partition and replica
	// states remain in memory until the next failover.
	ghostTopics map[string]bool
}

// eventFacts holds what a Checker has seen during the current event.
type eventFacts struct {
	current model.Event

	triedToTakeOver bool                          // the controller has tried to get itself elected
	deletedTopics   map[string]bool               // topics whose znodes it has tried to delete
	reassigned      map[model.TopicPartition]bool // partitions for which a reassignment tried an election

	missingPaths  map[string]bool // znodes that it has deleted or that ZooKeeper has reported as missing
	deleteMarkers []string        // the children of /admin/delete_topics, if it has listed them
}

func newEventFacts(event model.Event) eventFacts {
	return eventFacts{
		current:       event,
		deletedTopics: map[string]bool{},
		reassigned:    map[model.TopicPartition]bool{},
		missingPaths:  map[string]bool{},
	}
}

// batchFacts holds what a Checker has seen of the latest batch of transitions and requests.
type batchFacts struct {
	opened          *model.OpenBatch       // nil if the current event has not opened a batch
	sending         model.RequestKind      // the kind of request that the batch has got to, or 0
	deletionStarted map[model.Replica]bool // replicas that it has moved to ReplicaDeletionStarted
}

// ZnodeReader is a function that reads a znode from the controller's ZooKeeper. The path doesn't include
// the chroot.
type ZnodeReader func(path string) (data []byte, stat model.Stat, present bool)

// New returns a Checker for e, which must not have taken any steps yet.
func New(e *engine.Engine, read ZnodeReader) *Checker {
	return &Checker{
		engine:         e,
		readZnode:      read,
		before:         e.View(),
		event:          newEventFacts(nil),
		batch:          batchFacts{deletionStarted: map[model.Replica]bool{}},
		states:         newMachineStates(),
		stateZnodes:    newStateZnodeHistory(),
		uncleanAllowed: map[string]bool{},
		ghostTopics:    map[string]bool{},
	}
}

// Fault records that a fault has occurred, which turns off the checks for invariants that faults can break.
func (c *Checker) Fault(what string) {
	if !c.hadFault() {
		c.firstFault = what
	}
}

func (c *Checker) hadFault() bool { return c.firstFault != "" }

// Resigned records that the controller has resigned and cleared its state. This reenables the
// checks that earlier faults turned off. Resigned has an effect only if Fixes.ClearBatches is set,
// because stale requests can otherwise remain in the controller's batches.
func (c *Checker) Resigned() {
	if c.engine.Config().Fix.ClearBatches {
		c.firstFault = ""
	}
}

// Overwritten records that another process has overwritten tp's state znode by mistake. For
// example, the leader of an earlier topic with the same name may do this. The znode will no longer
// be compared with its earlier contents (INV5).
func (c *Checker) Overwritten(tp model.TopicPartition) {
	delete(c.stateZnodes.lastChecked, tp)
}

// Violations returns the violations found so far.
func (c *Checker) Violations() []string { return c.violations }

// report records a violation of inv.
func (c *Checker) report(inv invariant, format string, args ...any) {
	c.violations = append(c.violations, fmt.Sprintf("INV%d: ", inv)+fmt.Sprintf(format, args...))
}

// CheckStep checks step s. It must be called after each step of an event, with the result that was
// passed to Settle, but not for the steps of admin requests (Engine.AdminSteps).
func (c *Checker) CheckStep(s model.Step, r model.Result) {
	switch s := s.(type) {
	case *model.Begin:
		c.event = newEventFacts(s.Event.Event)
		c.batch.opened = nil
	case *model.End:
		c.endEvent()

	case *model.OpenBatch:
		c.batch = batchFacts{opened: s, deletionStarted: map[model.Replica]bool{}}
	case *model.CloseBatch:
		c.batch.sending = model.LeaderAndIsrKind // the batch's requests follow, starting with this kind

	case *model.MovePartition:
		c.checkPartitionMove(s)
	case *model.MoveReplica:
		c.checkReplicaMove(s)
	case *model.Elect:
		c.checkElection(s)
	case *model.Send:
		c.checkRequest(s)
	case *model.Call:
		c.checkCall(s, r)
	}
}

// endEvent checks the invariants that must hold at the end of an event, and makes the controller's
// state the starting point for the next one.
func (c *Checker) endEvent() {
	after := c.engine.View()
	actual := statesIn(after)

	// A controller that starts sets its states directly, without transitions. Those states remain
	// even if its attempt to take over fails.
	if c.epochChanged(after) || c.event.triedToTakeOver {
		clear(c.ghostTopics)
	} else {
		c.checkStatesMatchTransitions(actual)
	}
	c.states = actual
	c.updateGhostTopics(after)

	if c.engine.IsActive() {
		c.checkBetweenEvents(after)
	}
	c.before = after
}

// epochChanged reports whether the controller epoch in v differs from that before the event.
func (c *Checker) epochChanged(v *model.View) bool { return v.Epoch != c.before.Epoch }

// updateGhostTopics adds the topics that disappeared in this event without being deleted by the
// controller, and removes those that have no state left.
func (c *Checker) updateGhostTopics(after *model.View) {
	if !c.epochChanged(after) {
		for topic := range c.before.Topics() {
			if !after.KnowsTopic(topic.Name) && !c.event.deletedTopics[topic.Name] {
				c.ghostTopics[topic.Name] = true
			}
		}
	}
	maps.DeleteFunc(c.ghostTopics, func(topic string, _ bool) bool { return after.Topic(topic) == nil })
}

func (c *Checker) znodeExists(path string) bool {
	_, _, present := c.readZnode(path)
	return present
}
