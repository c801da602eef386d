package app

import (
	"context"
	"fmt"
	"time"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// This file ends control mode. kstate lets the operator's last write finish, stops its controller,
// deletes /controller, and waits for a broker to take over. Each of those steps has a timeout,
// because kstate must exit even if ZooKeeper is unreachable.

const (
	// lastWriteTimeout is how long kstate waits for an operator's change that is being written.
	lastWriteTimeout = time.Second
	// resignTimeout is how long the controller may take to repair assignments and resign. After that,
	// closing the ZooKeeper session ends its term.
	resignTimeout = 5 * time.Second
	// successorTimeout is how long kstate waits after its term for a broker to take over, and then
	// for the other brokers to learn of that.
	successorTimeout    = 3 * time.Second
	successorPollPeriod = 50 * time.Millisecond
)

// unknownSuccessor is the result of awaitSuccessor if ZooKeeper can't be read.
const unknownSuccessor = "ZooKeeper is not responding, so kstate can't tell which broker will take over"

// stepDown ends control mode and returns the messages for the operator. It prints nothing, because
// the terminal may have stopped reading.
func (c *Control) stepDown() (report []string) {
	c.stopping.Store(true)
	c.admin.StopBatches()
	if finished := c.awaitLastWrite(); !finished {
		report = append(report, "your last change was still being written. If it arrives, the next controller will carry it out")
	}

	timeout := c.opt.atLeastMinTimeout(resignTimeout)
	if err := resign(timeout, c.Session().Resign, c.deleteControllerZnode); err != nil {
		report = append(report, err.Error())
	}
	if dropOutcome := c.drops.unseenOutcome.Load(); dropOutcome != nil {
		report = append(report, *dropOutcome)
	}
	c.conns.Close()

	outcome := "kstate is not the controller"
	if t := c.term.Load(); t != nil {
		var err error
		outcome, err = c.endLastTerm(t)
		if err != nil {
			report = append(report, err.Error())
		}
	}
	report = append(report, "stopped; "+outcome)

	zooKeeperResponds := outcome != unknownSuccessor
	return append(report, c.leftoversAtExit(zooKeeperResponds)...)
}

// endLastTerm ends the term from which kstate has resigned, and describes who has taken over. It
// returns an error if it can't record that in the audit log.
func (c *Control) endLastTerm(t *term) (outcome string, err error) {
	t.end()

	// The last read may begin when the wait is nearly over, so it gets as much time again.
	outcome = withTimeout(2*c.opt.atLeastMinTimeout(successorTimeout), unknownSuccessor, c.awaitSuccessor)
	plan := c.rolePlan("resign as the controller")
	return outcome, c.admin.Audit.RecordEnd(plan, c.conns.Conn.State().SessionID, outcome)
}

// leftoversAtExit returns warnings about replicas that the brokers may have assigned to kstate's ID.
func (c *Control) leftoversAtExit(zooKeeperResponds bool) []string {
	cannotTell := c.unknownLeftovers(errNoAnswer)
	if !zooKeeperResponds {
		return cannotTell
	}
	if !c.hadTerm.Load() {
		return nil
	}
	return withTimeout(c.opt.atLeastMinTimeout(leftoversTimeout), cannotTell, c.findLeftovers)
}

// awaitLastWrite waits for the operator's writes, and reports whether they finished in time.
func (c *Control) awaitLastWrite() (finished bool) {
	const onTimeout = false
	return withTimeout(c.opt.atLeastMinTimeout(lastWriteTimeout), onTimeout, func() bool {
		c.admin.AwaitWrites()
		return true
	})
}

// resign gives up the controller's role in two steps, each of which may take up to the timeout. If it
// fails, closing the ZooKeeper session has the same effect.
func resign(timeout time.Duration, stopController func(context.Context) error, deleteZnode func() error) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	if err := stopController(ctx); err != nil {
		return fmt.Errorf("the controller did not stop within %s; its session is closed anyway", timeout)
	}

	errTimeout := fmt.Errorf("%s was not deleted: ZooKeeper did not answer within %s", znode.ControllerPath, timeout)
	if err := withTimeout(timeout, errTimeout, deleteZnode); err != nil {
		return fmt.Errorf("%w; it will disappear with the session", err)
	}
	return nil
}

// deleteControllerZnode deletes /controller if it belongs to kstate's session, so that the brokers
// elect a new controller at once. ZooKeeper might notice the end of the session only later.
func (c *Control) deleteControllerZnode() error {
	conn := c.conns.Conn
	if phase := conn.State().Phase; phase != zkwatch.Connected {
		return fmt.Errorf("%s was not deleted: ZooKeeper is %s", znode.ControllerPath, phase)
	}

	read := conn.Do(&model.Call{Purpose: "leave", Ops: []model.Op{
		{Kind: model.OpGet, Path: znode.ControllerEpochPath},
		{Kind: model.OpExists, Path: znode.ControllerPath},
	}})
	if len(read.Ops) != 2 {
		return nil
	}
	epoch, controller := read.Ops[0], read.Ops[1]
	if controller.Code != model.CodeOK || controller.Stat.EphemeralOwner != conn.State().SessionID {
		return nil // there is no controller, or it is somebody else
	}

	// The check of the epoch protects the znode of a successor that was elected since the read.
	write := conn.Do(&model.Call{Purpose: "leave", Atomic: true, Ops: []model.Op{
		{Kind: model.OpCheck, Path: znode.ControllerEpochPath, Version: epoch.Stat.Version},
		{Kind: model.OpDelete, Path: znode.ControllerPath, Version: controller.Stat.Version},
	}})
	if len(write.Ops) != 2 {
		return fmt.Errorf("delete %s: ZooKeeper returned %s", znode.ControllerPath, write.Code)
	}
	if deletion := write.Ops[1]; deletion.Code != model.CodeOK {
		return fmt.Errorf("delete %s: ZooKeeper returned %s", znode.ControllerPath, deletion.Code)
	}
	return nil
}

// awaitSuccessor waits for a broker to take over from kstate, and describes the outcome.
func (c *Control) awaitSuccessor() string {
	zr := c.reader()
	timeout := c.opt.atLeastMinTimeout(successorTimeout)
	for start := time.Now(); time.Since(start) < timeout; time.Sleep(successorPollPeriod) {
		controller, err := zr.controllerID()
		if err != nil {
			return unknownSuccessor
		}
		if controller != engine.NoController && controller != c.id {
			return fmt.Sprintf("broker %d is the controller now", controller)
		}
		if brokers, err := zr.children(znode.BrokerIDsPath); err == nil && len(brokers) == 0 {
			return "kstate is not the controller, and no broker is registered that could take over"
		}
	}
	return fmt.Sprintf("kstate is not the controller, and no broker has taken over within %v. See: kstate why controller", timeout)
}

// atLeastMinTimeout returns the usual timeout, raised to o.MinTimeout.
func (o *ControlOptions) atLeastMinTimeout(usual time.Duration) time.Duration {
	return max(usual, o.MinTimeout)
}

// withTimeout returns the result of work, or onTimeout if work takes longer than limit. In that case
// work keeps running. It is for calls to ZooKeeper, which wait for a lost connection until that is closed.
func withTimeout[T any](limit time.Duration, onTimeout T, work func() T) T {
	done := make(chan T, 1)
	go func() { done <- work() }()
	select {
	case result := <-done:
		return result
	case <-time.After(limit):
		return onTimeout
	}
}
