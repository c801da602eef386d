package whatif

import (
	"errors"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file makes the Copies that simulate brokers but don't continue with the current controller.
// Either a new controller takes over, or there is none.

// Successor simulates the given steps and a controller failover on a Copy of snap, which it returns.
// The new controller takes over as soon as a step makes that possible, or else after the last step.
// The snapshot may hold just some of the cluster's topics.
func Successor(snap *state.Snapshot, whole *state.Cluster, steps []finding.Change) (*Copy, error) {
	return startSuccessor(snap, brokersOf(snap, whole), steps)
}

// NewTerm returns a Copy of snap in which kstate's own controller has taken over again, as it does
// after the operator drops a pending step. The controller first undoes the changes listed in w.
// The snapshot may hold just some of the cluster's topics.
func NewTerm(snap *state.Snapshot, whole *state.Cluster, w model.Withdrawal) (*Copy, error) {
	return startSuccessor(snap, brokersOf(snap, whole), nil, &model.StepDropped{Withdraw: w})
}

// startSuccessor is like Successor, but uses the brokers b. It queues the given inputs before the
// new controller starts to run.
func startSuccessor(snap *state.Snapshot, b *brokers, steps []finding.Change, inputs ...model.Input) (*Copy, error) {
	c, err := NewFailover(snap)
	if err != nil {
		return nil, err
	}
	c.setBrokers(b)

	n := stepsBeforeTakeover(steps)
	if err := c.takeOverAfter(steps[:n], inputs); err != nil {
		c.Close()
		return nil, err
	}
	if err := c.Change(steps[n:]...); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// stepsBeforeTakeover returns the number of steps to apply before a new controller takes over. The
// takeover follows the first step that changes /controller. Failing that, it follows the first step
// that starts a broker, or else the last step.
func stepsBeforeTakeover(steps []finding.Change) int {
	if i := slices.IndexFunc(steps, changesControllerZnode); i >= 0 {
		return i + 1
	}
	if i := slices.IndexFunc(steps, startsBroker); i >= 0 {
		return i + 1
	}
	return len(steps)
}

func changesControllerZnode(step finding.Change) bool { return step.Path == znode.ControllerPath }

func startsBroker(step finding.Change) bool { return step.Do == "broker_up" }

// takeOverAfter applies steps, then starts the controller with inputs in its queue and runs the
// simulation until it is idle. It returns an error if the takeover fails.
func (c *Copy) takeOverAfter(steps []finding.Change, inputs []model.Input) error {
	for i := range steps {
		// NewFailover has usually removed /controller already, in which case the step would fail.
		if changesControllerZnode(steps[i]) && !c.znodeExists(znode.ControllerPath) {
			continue
		}
		if err := c.applyStep(&steps[i], &After{}); err != nil {
			return err
		}
	}

	c.world.Push(&model.Started{Session: c.world.Session})
	for _, input := range inputs {
		c.world.Push(input)
	}
	c.runController()
	if !c.engine.IsActive() || c.engine.TakeoverError() != nil {
		return errors.New("no controller starts")
	}

	c.runUntilIdle()
	return nil
}

// NextController simulates a controller failover in c and returns the result as a new Copy. The
// brokers keep their state. The new Copy holds only the topics that a new controller would act on
// or might fail on, and it omits their unaffected partitions. The given cluster must have been
// decoded from c.Snapshot().
func (c *Copy) NextController(cluster *state.Cluster) (*Copy, error) {
	return c.nextController(c.brokers.affectedPartitions(cluster.View()), cluster)
}

// nextController implements NextController. It keeps the partitions that match filter.
func (c *Copy) nextController(filter PartitionFilter, cluster *state.Cluster) (*Copy, error) {
	topics := UnsettledTopics(cluster)
	for _, name := range SuspectTopics(cluster) {
		topics[name] = true
	}
	snap := onlyTopics(c.Snapshot(), topics, c.brokers.omitted)

	return copyFor(filter, snap, cluster, func(part *state.Snapshot) (*Copy, error) {
		return startSuccessor(part, c.brokers.fork(), nil)
	})
}

// Unattended applies the given steps to a Copy of snap that has no controller, and returns the
// Copy. Each step must be a znode change.
func Unattended(snap *state.Snapshot, whole *state.Cluster, steps []finding.Change) (*Copy, error) {
	c, _, err := load(snap, controllerStays)
	if err != nil {
		return nil, err
	}
	c.setBrokers(brokersOf(snap, whole))

	for i := range steps {
		if steps[i].Path == "" {
			return nil, errors.New("nobody would do that")
		}
		if err := c.applyStep(&steps[i], &After{}); err != nil {
			return nil, err
		}
	}
	return c, nil
}
