package whatif

import (
	"cmp"
	"errors"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Successor carries out steps on a copy of some or all topics of a cluster. A new controller takes over as
// soon as a step lets it, or else after the last one.
func Successor(f *state.Snapshot, whole *state.Cluster, steps []model.Change) (*Copy, error) {
	return succeed(f, brokersOf(f, whole), steps)
}

// NewTerm lets a controller take over a copy of some or all topics, as kstate's own does after it has dropped a step.
func NewTerm(f *state.Snapshot, whole *state.Cluster, w model.Withdrawal) (*Copy, error) {
	return succeed(f, brokersOf(f, whole), nil, &model.StepDropped{Withdraw: w})
}

// succeed gives the new controller the inputs before its first step.
func succeed(f *state.Snapshot, b *brokers, steps []model.Change, inputs ...model.Input) (*Copy, error) {
	c, err := NewFailover(f)
	if err != nil {
		return nil, err
	}
	c.connect(b)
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

// beforeTakeover counts the steps up to the one that frees the role, or else starts the first broker.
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
		if err := c.do(&steps[i], &After{}); err != nil {
			return err
		}
	}
	c.world.Push(&model.Started{Session: c.world.Session})
	for _, in := range inputs {
		c.world.Push(in)
	}
	if err := c.run(); err != nil {
		return err
	}
	if !c.engine.IsActive() || c.engine.TakeoverError() != nil {
		return errors.New("no controller starts")
	}
	return c.rest()
}

// NextController returns another copy, on which a new controller has taken over from this one. The brokers
// are as they are here. now is what follows from this copy's Snapshot; only those of its topics are kept that
// a new controller does something about, or may fail at, and of these no bystanders.
func (c *Copy) NextController(now *state.Cluster) (*Copy, error) {
	return c.nextController(c.brokers.touched(now.View()), now)
}

func (c *Copy) nextController(filter PartitionFilter, now *state.Cluster) (*Copy, error) {
	topics := Unsettled(now)
	for _, name := range Doubtful(now) {
		topics[name] = true
	}
	unsettled := onlyTopics(c.Snapshot(), topics, c.brokers.omitted)
	return copyFor(filter, unsettled, now, func(part *state.Snapshot) (*Copy, error) { return succeed(part, c.brokers.fork(), nil) })
}

// Unattended carries out changes of znodes on a copy that has no controller.
func Unattended(f *state.Snapshot, whole *state.Cluster, steps []model.Change) (*Copy, error) {
	c, _, err := load(f, true)
	if err != nil {
		return nil, err
	}
	c.connect(brokersOf(f, whole))
	for i := 0; err == nil && i < len(steps); i++ {
		if steps[i].Path == "" {
			return nil, errors.New("nobody would do that")
		}
		err = c.do(&steps[i], &After{})
	}
	return c, err
}
