package debugger_test

import (
	"kstate/model"
	"kstate/model/frame"
)

// A scriptCluster is the debugger.Environment of a script (see rig_test.go). It is a fakeCluster whose
// ZooKeeper can be stalled, and whose connections can be reported as faulty.
type scriptCluster struct {
	*fakeCluster

	// These are guarded by fakeCluster.mu.
	channels       []model.Channel // the state of the controller's request queues to the brokers
	disconnected   bool            // whether ZooKeeper is reported as unreachable
	stallEnded     chan struct{}   // closed at the end of the current stall; nil if there is none
	admitsNewCalls bool            // the stall holds only the calls that are already waiting
}

func newScriptCluster(topics int) *scriptCluster {
	return &scriptCluster{fakeCluster: newFakeCluster(topics)}
}

// stall makes ZooKeeper calls and lab commands wait until release is called.
func (c *scriptCluster) stall() {
	c.change(func() {
		c.stallEnded = make(chan struct{})
		c.admitsNewCalls = false
	})
}

// release ends the stall, if there is one.
func (c *scriptCluster) release() {
	c.change(func() {
		if c.stallEnded != nil {
			close(c.stallEnded)
			c.stallEnded = nil
		}
	})
}

func (c *scriptCluster) waitWhileStalled() {
	c.mu.Lock()
	stallEnded := c.stallEnded
	mustWait := stallEnded != nil && !c.admitsNewCalls
	c.mu.Unlock()
	if mustWait {
		<-stallEnded
	}
}

// The following methods override fakeCluster's implementation of debugger.Environment.

func (c *scriptCluster) Perform(step model.Step) model.Result {
	if _, isZooKeeperCall := step.(*model.Call); isZooKeeperCall {
		c.waitWhileStalled()
	}
	return c.fakeCluster.Perform(step)
}

func (c *scriptCluster) Channels() []model.Channel {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.channels
}

func (c *scriptCluster) Connection() frame.Connection {
	c.mu.Lock()
	defer c.mu.Unlock()
	return frame.Connection{Connected: !c.disconnected}
}
