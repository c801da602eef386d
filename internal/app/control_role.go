package app

import (
	"context"
	"fmt"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/ops/admin"
	"kstate/model"
	"kstate/zkwatch"
)

// resignTimeout is how long the controller may take to resign properly. After that, closing
// the session has the same effect.
const resignTimeout = 5 * time.Second

// successorTimeout is how long kstate waits at its end for a broker to take over.
const successorTimeout = 3 * time.Second

// maxExpected is how many lines of what a takeover changes are printed.
const maxExpected = 40

// term ends when kstate is no longer the controller.
type term struct {
	context.Context
	end context.CancelFunc
}

// announce says what kstate will do as the controller. If it takes over at once, that is a change like any other,
// except that the operator has agreed by starting kstate.
func (c *Control) announce() error {
	notes, warnings := ownEngine{c}.Terms()
	for _, warning := range warnings {
		notes = append(notes, "WARNING: "+warning)
	}
	for _, line := range notes { // for the journal and the log
		c.Session().Remark(model.Printable(line))
	}
	holder, err := (&znodeReader{c.admin.Conn}).holder()
	if err != nil {
		return err
	}
	vacant := holder == engine.NoController
	if vacant || c.opt.TakeOver {
		err := c.takeOver(vacant)
		if err == nil || !vacant {
			return err
		}
		c.opt.Say(fmt.Sprintf("WARNING: %v. kstate tries anyway, because the cluster has no controller", err))
	}
	for _, line := range notes {
		c.opt.Say(line)
	}
	return nil
}

func (c *Control) takeOver(vacant bool) error {
	if vacant { // a cluster without a controller must not wait for brokers that do not answer
		c.admin.Probe = nil
		defer func() { c.admin.Probe = c.opt.Probe }()
	}
	op, err := c.admin.TakeOver()
	if err != nil {
		return fmt.Errorf("cannot tell what the takeover would do: %w", err)
	}
	_, err = op.Run(admin.RunOptions{Show: c.showTakeover, Wrote: func() {}, Tell: func(admin.Progress) {}})
	return err
}

func (c *Control) showTakeover(p *model.Plan) error {
	short := *p
	if more := len(p.Expect) - maxExpected; more > 0 {
		short.Expect = append(p.Expect[:maxExpected:maxExpected], "and more: kstate failover lists them all")
	}
	for _, line := range short.Summary() {
		c.opt.Say(line.Text)
	}
	if !c.headless { // the dashboard is about to cover these lines
		c.Session().Notify(model.Info, fmt.Sprintf("%s %s", p.Outcome, p.Risk))
		for _, warning := range p.Warnings {
			c.Session().Notify(model.Warn, model.Printable("WARNING: "+warning))
		}
	}
	return nil
}

// noteRole records each term in the audit log, also one that begins because /controller became vacant.
func (c *Control) noteRole(active bool, epoch int32) {
	switch t := c.term.Load(); {
	case active && t == nil:
		ctx, end := context.WithCancel(context.Background())
		c.term.Store(&term{ctx, end})
		c.auditRole("become the controller", fmt.Sprintf("done: kstate is the controller, with id %d and epoch %d", c.id, epoch))
	case !active && t != nil:
		t.end()
		c.term.Store(nil)
		c.auditRole("lose the controller's role", errNotController.Error())
	}
}

func (c *Control) auditRole(what, outcome string) {
	p := &model.Plan{What: what, Source: c.admin.Planner.Name, ClusterID: c.clusterID}
	if err := c.admin.Audit.End(p, c.outside.Conn.State().SessionID, outcome); err != nil {
		c.failed(err)
	}
}

// resign gives up the controller's role. If that takes too long, closing the session has
// the same effect.
func (c *Control) resign(s *debugger.Session) {
	if t := c.term.Load(); t != nil {
		defer t.end()
		defer c.reportSuccessor()
	} else {
		defer c.opt.Say("stopped; kstate is not the controller")
	}
	defer c.outside.Close()
	ctx, cancel := context.WithTimeout(context.Background(), resignTimeout)
	defer cancel()
	if err := s.Resign(ctx); err != nil {
		c.opt.Say(fmt.Sprintf("the controller did not stop within %s; its session is closed anyway", resignTimeout))
		return
	}
	left := make(chan error, 1)
	go func() { left <- c.leave() }() // if the connection is lost, this waits until it is closed
	var err error
	select {
	case err = <-left:
	case <-ctx.Done():
		err = fmt.Errorf("%s was not deleted: ZooKeeper did not answer within %s", model.ControllerPath, resignTimeout)
	}
	if err != nil {
		c.opt.Say(err.Error() + "; it will disappear with the session")
	}
}

// leave deletes /controller if it belongs to this session, so that the brokers elect a new
// controller at once. ZooKeeper might notice the end of the session only later. The check
// of the epoch makes sure that we don't delete the znode of a successor.
func (c *Control) leave() error {
	conn := c.outside.Conn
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
		return fmt.Errorf("delete %s: ZooKeeper answered %s", model.ControllerPath, r.Code)
	}
	if code := r.Ops[1].Code; code != model.CodeOK {
		return fmt.Errorf("delete %s: ZooKeeper answered %s", model.ControllerPath, code)
	}
	return nil
}

// reportSuccessor says which broker has taken over from kstate.
func (c *Control) reportSuccessor() {
	ctx, cancel := context.WithTimeout(context.Background(), successorTimeout)
	defer cancel()
	found := make(chan string, 1)
	go func() { found <- c.awaitSuccessor(ctx) }() // if the connection is lost, this waits until it is closed
	outcome := unknownSuccessor
	select {
	case outcome = <-found:
	case <-time.After(successorTimeout + time.Second):
	}
	c.auditRole("resign as the controller", outcome)
	c.opt.Say("stopped; " + outcome)
}

const unknownSuccessor = "ZooKeeper does not answer, so it is not known which broker takes over"

func (c *Control) awaitSuccessor(ctx context.Context) string {
	const pollPeriod = 50 * time.Millisecond
	zr := &znodeReader{c.admin.Conn}
	for ; ctx.Err() == nil; time.Sleep(pollPeriod) {
		holder, err := zr.holder()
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
	return fmt.Sprintf("kstate is not the controller, and no broker has taken over within %v. See: kstate why controller", successorTimeout)
}
