package app

import (
	"context"
	"fmt"
	"time"

	"kstate/engine"
	"kstate/model"
	"kstate/zkwatch"
)

// resignTimeout is how long the controller may take to repair assignments and resign. After that, closing
// the session ends its term.
const resignTimeout = 5 * time.Second

// lastWriteTimeout is how long a resignation waits for a change of the operator's that is being written.
const lastWriteTimeout = time.Second

// successorTimeout is how long kstate waits after its term for a broker to take over, and then for the others to
// learn of that.
const successorTimeout = 3 * time.Second

const successorPollPeriod = 50 * time.Millisecond

// timeout is one of the timeouts at the end of a term, as it applies.
func (c *Control) timeout(usual time.Duration) time.Duration { return max(usual, c.opt.MinTimeout) }

// withTimeout gives up on work that takes too long: a call to ZooKeeper waits for a lost connection until that is closed.
func withTimeout[T any](limit time.Duration, late T, work func() T) T {
	done := make(chan T, 1)
	go func() { done <- work() }()
	select {
	case result := <-done:
		return result
	case <-time.After(limit):
		return late
	}
}

// stepDown ends control mode, and returns what to tell the operator. It prints nothing, because the terminal may
// have stopped reading.
func (c *Control) stepDown() (report []string) {
	c.stopping.Store(true)
	c.admin.StopBatches()
	// A resignation does not raise the epoch, so it could not keep a marker from arriving after its withdrawal.
	isWriting := withTimeout(c.timeout(lastWriteTimeout), true, func() bool {
		c.admin.AwaitWrites()
		return false
	})
	if isWriting {
		report = append(report, "your last change was still being written. If it arrives, the next controller will carry it out")
	}
	if err := resign(c.timeout(resignTimeout), c.Session().Resign, c.deleteControllerZnode); err != nil {
		report = append(report, err.Error())
	}
	if dropped := c.unseenDrop.Load(); dropped != nil {
		report = append(report, *dropped)
	}
	c.conns.Close()
	outcome := "kstate is not the controller"
	if t := c.term.Load(); t != nil {
		t.end()
		// The last read may begin when the wait is nearly over, so it gets as much time again.
		outcome = withTimeout(2*c.timeout(successorTimeout), unknownSuccessor, c.awaitSuccessor)
		if err := c.admin.Audit.End(c.rolePlan("resign as the controller"), c.conns.Conn.State().SessionID, outcome); err != nil {
			report = append(report, err.Error())
		}
	}
	report = append(report, "stopped; "+outcome)
	switch {
	case outcome == unknownSuccessor:
		report = append(report, c.unknownLeftovers(errNoAnswer)...)
	case c.hadTerm.Load():
		report = append(report, withTimeout(c.timeout(leftoversTimeout), c.unknownLeftovers(errNoAnswer), c.findLeftovers)...)
	}
	return report
}

// resign gives up the controller's role in two steps, each of which may take the timeout. After an error, closing the
// session has the same effect.
func resign(timeout time.Duration, stopController func(context.Context) error, leave func() error) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	if err := stopController(ctx); err != nil {
		return fmt.Errorf("the controller did not stop within %s; its session is closed anyway", timeout)
	}
	late := fmt.Errorf("%s was not deleted: ZooKeeper did not answer within %s", model.ControllerPath, timeout)
	if err := withTimeout(timeout, late, leave); err != nil {
		return fmt.Errorf("%w; it will disappear with the session", err)
	}
	return nil
}

// deleteControllerZnode deletes /controller if it belongs to this session, so that the brokers elect a new
// controller at once. ZooKeeper might notice the end of the session only later. The check
// of the epoch makes sure that we don't delete the znode of a successor.
func (c *Control) deleteControllerZnode() error {
	conn := c.conns.Conn
	if st := conn.State(); st.Phase != zkwatch.Connected {
		return fmt.Errorf("%s was not deleted: ZooKeeper is %s", model.ControllerPath, st.Phase)
	}
	r := conn.Do(&model.Call{Purpose: "leave", Ops: []model.Op{{Kind: model.OpGet, Path: model.ControllerEpochPath}, {Kind: model.OpExists, Path: model.ControllerPath}}})
	if len(r.Ops) != 2 || r.Ops[1].Code != model.CodeOK || r.Ops[1].Stat.EphemeralOwner != conn.State().SessionID {
		return nil // there is none, or it belongs to somebody else
	}
	r = conn.Do(&model.Call{Purpose: "leave", Atomic: true, Ops: []model.Op{
		{Kind: model.OpCheck, Path: model.ControllerEpochPath, Version: r.Ops[0].Stat.Version},
		{Kind: model.OpDelete, Path: model.ControllerPath, Version: r.Ops[1].Stat.Version}}})
	if len(r.Ops) != 2 {
		return fmt.Errorf("delete %s: ZooKeeper returned %s", model.ControllerPath, r.Code)
	}
	if code := r.Ops[1].Code; code != model.CodeOK {
		return fmt.Errorf("delete %s: ZooKeeper returned %s", model.ControllerPath, code)
	}
	return nil
}

const unknownSuccessor = "ZooKeeper is not responding, so kstate can't tell which broker will take over"

// awaitSuccessor says which broker has taken over from kstate.
func (c *Control) awaitSuccessor() string {
	zr := &znodeReader{c.admin.Conn}
	timeout := c.timeout(successorTimeout)
	for start := time.Now(); time.Since(start) < timeout; time.Sleep(successorPollPeriod) {
		holder, err := zr.controllerID()
		if err != nil {
			return unknownSuccessor
		}
		if holder != engine.NoController && holder != c.id {
			return fmt.Sprintf("broker %d is the controller now", holder)
		}
		if brokers, err := zr.children(model.BrokerIDsPath); err == nil && len(brokers) == 0 {
			return "kstate is not the controller, and no broker is registered that could take over"
		}
	}
	return fmt.Sprintf("kstate is not the controller, and no broker has taken over within %v. See: kstate why controller", timeout)
}
