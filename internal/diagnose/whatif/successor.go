package whatif

import (
	"cmp"
	"errors"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Successor simulates the given steps and a controller failover on a Copy of f, which it returns.
// The new controller takes over as soon as a step makes that possible, or else after the last step.
// The snapshot f may hold just some of the cluster's topics.
func Successor(f *state.Snapshot, whole *state.Cluster, steps []model.Change) (*Copy, error) {
	return succeed(f, brokersOf(f, whole), steps)
}

// NewTerm returns a Copy of f in which kstate's own controller has taken over again, as it does
// after the operator discards a pending step. The controller first undoes the changes listed in w.
// The snapshot f may hold just some of the cluster's topics.
func NewTerm(f *state.Snapshot, whole *state.Cluster, w model.Withdrawal) (*Copy, error) {
	return succeed(f, brokersOf(f, whole), nil, &model.StepDropped{Withdraw: w})
}

// succeed implements Successor and NewTerm. It queues the given inputs before the new controller
// takes its first step.
func succeed(f *state.Snapshot, b *brokers, steps []model.Change, inputs ...model.Input) (*Copy, error) {
	c, err := NewFailover(f)
	if err != nil {
		return nil, err
	}
	c.setBrokers(b)
	n := beforeTakeover(steps)
	if err = c.prepareAndTakeOver(steps[:n], inputs); err == nil {
		err = c.Change(steps[n:]...)
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// beforeTakeover returns the number of steps to apply before a new controller takes over. The
// takeover follows the first step that changes /controller. Failing that, it follows the first step
// that starts a broker, or else the last step.
func beforeTakeover(steps []model.Change) int {
	frees := slices.IndexFunc(steps, func(s model.Change) bool { return s.Path == model.ControllerPath })
	starts := slices.IndexFunc(steps, func(s model.Change) bool { return s.Do == "broker_up" })
	return cmp.Or(frees+1, starts+1, len(steps))
}

func (c *Copy) prepareAndTakeOver(steps []model.Change, inputs []model.Input) error {
	for i := range steps {
		if _, code := c.store.Exists(model.ControllerPath); steps[i].Path == model.ControllerPath && code != model.CodeOK {
			continue // this copy has left it out
		}
		if err := c.applyStep(&steps[i], &After{}); err != nil {
			return err
		}
	}
	c.world.Push(&model.Started{Session: c.world.Session})
	for _, in := range inputs {
		c.world.Push(in)
	}
	if err := c.runController(); err != nil {
		return err
	}
	if !c.engine.IsActive() || c.engine.TakeoverError() != nil {
		return errors.New("no controller starts")
	}
	return c.runUntilIdle()
}

// NextController simulates a controller failover in c and returns the result as a new Copy. The
// brokers keep their state. The new Copy holds only the topics that a new controller would act on
// or might fail on, and it omits their unaffected partitions. The given cluster must have been
// decoded from c.Snapshot().
func (c *Copy) NextController(now *state.Cluster) (*Copy, error) {
	return c.nextController(c.brokers.affectedPartitions(now.View()), now)
}

func (c *Copy) nextController(filter PartitionFilter, now *state.Cluster) (*Copy, error) {
	topics := Unsettled(now)
	for _, name := range Doubtful(now) {
		topics[name] = true
	}
	unsettled := onlyTopics(c.Snapshot(), topics, c.brokers.omitted)
	return copyFor(filter, unsettled, now, func(part *state.Snapshot) (*Copy, error) { return succeed(part, c.brokers.fork(), nil) })
}

// Unattended applies the given steps to a Copy of f that has no controller, and returns the Copy.
// Each step must be a znode change.
func Unattended(f *state.Snapshot, whole *state.Cluster, steps []model.Change) (*Copy, error) {
	c, _, err := load(f, controllerStays)
	if err != nil {
		return nil, err
	}
	c.setBrokers(brokersOf(f, whole))
	for i := 0; err == nil && i < len(steps); i++ {
		if steps[i].Path == "" {
			return nil, errors.New("nobody would do that")
		}
		err = c.applyStep(&steps[i], &After{})
	}
	return c, err
}
