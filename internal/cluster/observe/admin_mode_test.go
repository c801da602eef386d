package observe

import (
	"errors"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// clerk is an Administrator of its own making.
type clerk struct {
	err  error
	plan model.Plan
	file *paper
}

func (*clerk) Batches() *model.BatchProgress { return nil }
func (*clerk) SavedOrder() *model.SavedOrder { return nil }
func (*clerk) StopBatches() bool             { return false }

func (c *clerk) Plan(model.Command) (Operation, error) {
	if c.err != nil {
		return nil, c.err
	}
	c.plan.Number++
	p := c.plan
	c.file = &paper{plan: &p}
	return c.file, nil
}

type paper struct {
	plan  *model.Plan
	wrote int
	err   error
	state string
	done  bool
}

func (p *paper) Plan() *model.Plan { return p.plan }

func (p *paper) Write() (string, error) {
	p.wrote++
	return "written", p.err
}

func (p *paper) Poll(*state.Cluster, time.Time) (string, model.PlanLine, bool) {
	return p.state, model.PlanLine{At: 1, Level: model.Info, Text: p.state + ": seen"}, p.done
}

// desk is an observer that does not run: commands and news are given by hand.
type desk struct {
	*Observer
	t     *testing.T
	clerk *clerk
}

func newDesk(t *testing.T) *desk {
	c := &clerk{plan: model.Plan{What: "a change", Confirm: "t", Writes: make([]model.PlannedWrite, 1)}}
	d := &desk{New(Options{Admin: c}), t, c}
	d.conn.loaded = true
	return d
}

// settle takes what the goroutine at work brings.
func (d *desk) settle() {
	d.t.Helper()
	select {
	case n := <-d.admin.results:
		d.admin.HandleResult(n)
	case <-time.After(limit):
		d.t.Fatal("nothing came")
	}
}

func (d *desk) last() string {
	if len(d.out.notices) == 0 {
		return ""
	}
	return d.out.notices[len(d.out.notices)-1].Text
}

func TestOnlyTheNewestCommandGetsItsPlan(t *testing.T) {
	d := newDesk(t)
	d.handleCommand(model.DeleteTopic{Topic: "t"})
	d.handleCommand(model.MoveController{}) // while the first is being planned
	if d.settle(); d.admin.plan != nil {
		t.Errorf("the first plan is offered: %+v", d.admin.plan)
	}
	if d.settle(); d.admin.plan.Number != 2 || d.admin.planCommand != (model.MoveController{}) {
		t.Errorf("plan %+v is for %#v", d.admin.plan, d.admin.planCommand)
	}
}

func TestAChangeNeedsConsent(t *testing.T) {
	d := newDesk(t)
	d.handleCommand(model.DeleteTopic{Topic: "t"})
	d.settle()
	if d.admin.plan == nil || d.admin.plan.Number != 1 {
		t.Fatalf("plan %+v", d.admin.plan)
	}
	for _, c := range []model.Consent{{Number: 1, Typed: "T"}, {Number: 1}, {Number: 2, Typed: "t"}} {
		if d.handleCommand(c); !strings.HasPrefix(d.last(), "nothing was written: ") || d.admin.job != "" {
			t.Errorf("%+v: %q", c, d.last())
		}
	}
	d.handleCommand(model.Consent{Number: 1, Typed: "t"})
	d.handleCommand(model.Consent{Number: 1, Typed: "t"})
	d.settle()
	if d.clerk.file.wrote != 1 || d.last() != "a change: written" || d.admin.outcome.State != "written" {
		t.Errorf("written %d times, %q, %+v", d.clerk.file.wrote, d.last(), d.admin.outcome)
	}
	if d.handleCommand(model.Consent{Number: 1, Typed: "t"}); d.admin.job != "" {
		t.Error("consent is taken twice")
	}
}

func TestAWriteSaysOnceThatItWaitsForTheConnection(t *testing.T) {
	d := newDesk(t)
	d.handleCommand(model.DeleteTopic{Topic: "t"})
	d.settle()
	d.handleCommand(model.Consent{Number: 1, Typed: "t"})
	d.conn.loaded = false
	d.admin.Follow()
	d.admin.Follow()
	d.settle()
	lines := d.admin.outcome.Lines
	if len(lines) != 3 || !strings.Contains(lines[1].Text, "connection was lost") || lines[2].Text != "written" {
		t.Errorf("%+v", lines)
	}
}

func TestAWrittenChangeIsFollowed(t *testing.T) {
	d := newDesk(t)
	d.handleCommand(model.DeleteTopic{Topic: "t"})
	d.settle()
	d.handleCommand(model.Consent{Number: 1, Typed: "t"})
	d.settle()
	first := d.clerk.file
	look := func(state string, done bool) {
		first.state, first.done = state, done
		d.admin.polledAt = time.Time{}
		d.admin.Follow()
	}
	look("waiting", false)
	look("waiting", false)
	if d.last() != "a change: waiting: seen" || len(d.admin.outcome.Lines) != 3 || d.admin.outcome.Done {
		t.Errorf("%q, %+v", d.last(), d.admin.outcome)
	}
	before := d.admin.outcome
	d.handleCommand(model.DeleteTopic{Topic: "v"}) // another plan: the first is still followed
	d.settle()
	look("done", true)
	if d.last() != "a change: done: seen" || len(d.admin.takingEffect) != 0 || d.admin.outcome != nil {
		t.Errorf("%q, %d followed, outcome %+v", d.last(), len(d.admin.takingEffect), d.admin.outcome)
	}
	if len(before.Lines) != 3 {
		t.Error("the lines of an older frame have changed")
	}
}

// A deletion that was written here is told of by its change only, one of somebody
// else by the tree, and so is the next one of the same topic.
func TestADeletionIsToldOfOnce(t *testing.T) {
	d := newDesk(t)
	d.clerk.plan.Writes[0].Op = model.Op{Kind: model.OpCreate, Path: model.DeleteTopicPath("t")}
	var told []string
	d.out.onEvent = func(e Event) { told = append(told, e.What) }
	d.handleCommand(model.DeleteTopic{Topic: "t"})
	d.settle()
	d.handleCommand(model.Consent{Number: 1, Typed: "t"})
	marker := func(topic string, there bool) {
		d.cluster.Apply(model.Znode{Path: model.DeleteTopicPath(topic), Missing: !there})
		d.deletions.noteChange(model.ParsePath(model.DeleteTopicPath(topic)), !there, 1)
		d.checks.lastRun = time.Time{}
		d.runPeriodicChecks()
	}
	before := len(d.out.notices)
	marker("t", true) // seen before the write has come back
	marker("u", true)
	if len(told) != 2 || len(d.out.notices) != before+1 || !strings.HasPrefix(d.last(), "deletion of u is queued") {
		t.Fatalf("told %q, notices %+v", told, d.out.notices)
	}
	d.settle()
	d.clerk.file.state, d.clerk.file.done = "done", true
	d.admin.Follow()
	if before = len(d.out.notices); d.last() != "a change: done: seen" {
		t.Fatalf("%q", d.last())
	}
	if marker("t", false); len(d.out.notices) != before || len(told) != 3 {
		t.Errorf("told %q, notices %+v", told, d.out.notices[before:])
	}
	if marker("t", true); !strings.HasPrefix(d.last(), "deletion of t is queued") {
		t.Errorf("the next deletion of t is not told of: %q", d.last())
	}
}

// The marker has to be read, and may show when its topic is gone already.
func TestADeletionThatIsOverBeforeItsMarkerShows(t *testing.T) {
	d := newDesk(t)
	see := func(path string, c zkwatch.Change) {
		c.Path = path
		d.apply([]zkwatch.Change{c})
	}
	see("/brokers/topics/t", zkwatch.Change{Data: []byte(cluster["/brokers/topics/t"]), Stat: model.Stat{Czxid: 9}})
	see("/brokers/topics/t", zkwatch.Change{Deleted: true})
	see(model.DeleteTopicPath("t"), zkwatch.Change{})
	see(model.DeleteTopicPath("t"), zkwatch.Change{Deleted: true})
	if d.last() != "deletion of t is done: the topic is gone" {
		t.Errorf("%q", d.last())
	}
	see(model.DeleteTopicPath("u"), zkwatch.Change{})
	see(model.DeleteTopicPath("u"), zkwatch.Change{Deleted: true})
	if !strings.HasPrefix(d.last(), "deletion of u is refused: there is no such topic") {
		t.Errorf("%q", d.last())
	}
}

func TestChangesThatAreNotMade(t *testing.T) {
	d := newDesk(t)
	d.clerk.err = errors.New("read /x: NOAUTH")
	d.handleCommand(model.DeleteTopic{Topic: "t"})
	d.settle()
	if d.last() != "read /x: NOAUTH" || d.admin.plan != nil {
		t.Errorf("%q", d.last())
	}
	d.clerk.err = nil
	d.clerk.plan.Checks = []model.PlanCheck{{What: "a", Saw: "b"}}
	d.handleCommand(model.DeleteTopic{Topic: "t"})
	d.settle()
	if d.handleCommand(model.Consent{Number: 1, Typed: "t"}); d.admin.job != "" || d.last() != "cannot a change: b" {
		t.Errorf("a refused plan: %q", d.last())
	}
	d.clerk.plan.Checks = nil
	d.handleCommand(model.DeleteTopic{Topic: "t"})
	d.settle()
	d.handleCommand(model.Withdraw{Number: 2})
	if d.handleCommand(model.Consent{Number: 2, Typed: "t"}); d.admin.job != "" || d.clerk.file.wrote != 0 {
		t.Errorf("a withdrawn plan: %q", d.last())
	}
	d.handleCommand(model.DeleteTopic{Topic: "t"})
	d.settle()
	d.clerk.file.err = errors.New("create /x: NODEEXISTS")
	d.handleCommand(model.Consent{Number: 3, Typed: "t"})
	d.settle()
	if d.last() != "a change: create /x: NODEEXISTS" || !d.admin.outcome.Done || len(d.admin.takingEffect) != 0 {
		t.Errorf("a failed write: %q, %+v", d.last(), d.admin.outcome)
	}
	d.conn.outage = &outage{}
	if d.handleCommand(model.DeleteTopic{Topic: "t"}); d.admin.job != "" || !strings.Contains(d.last(), "kstate has lost the connection") {
		t.Errorf("a plan of what is not known: %q", d.last())
	}
	if d.handleCommand(model.KillBroker{Broker: 1}); !strings.Contains(d.last(), "not possible on a live cluster") {
		t.Errorf("%q", d.last())
	}
}

// Without an Administrator nothing is ever planned.
func TestObserveTakesNoChange(t *testing.T) {
	o := New(Options{})
	o.conn.loaded = true
	for _, c := range []model.Command{model.DeleteTopic{Topic: "t"}, model.MoveController{}, model.Consent{Number: 0}, model.Withdraw{}} {
		o.handleCommand(c)
		if n := o.out.notices[len(o.out.notices)-1].Text; !strings.Contains(n, "observe mode is read-only") {
			t.Errorf("%T: %q", c, n)
		}
	}
}

func TestAPlanWaitsUntilTheClusterIsRead(t *testing.T) {
	d := newDesk(t)
	d.conn.loaded = false
	d.handleCommand(model.MoveController{})
	d.admin.Follow()
	if d.admin.job != "" {
		t.Fatal("it plans on half a cluster")
	}
	d.conn.loaded = true
	d.admin.Follow()
	d.settle()
	if d.admin.planCommand != (model.MoveController{}) {
		t.Errorf("the plan is for %#v", d.admin.planCommand)
	}
}

func TestConsentWritesOnlyAPlanThatIsOpen(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(a *Administration)
		refusal string
	}{
		"other work is running":  {func(a *Administration) { a.job = "a plan is being made" }, "wait: a plan is being made"},
		"there is nothing to do": {func(a *Administration) { a.plan.Nothing = "it is gone" }, "there is nothing to do: it is gone"},
	} {
		d := newDesk(t)
		d.handleCommand(model.DeleteTopic{Topic: "t"})
		d.settle()
		c.prepare(d.admin)
		d.handleCommand(model.Consent{Number: 1, Typed: "t"})
		if d.admin.outcome != nil || d.last() != c.refusal {
			t.Errorf("%s: outcome %+v, notice %q", name, d.admin.outcome, d.last())
		}
	}
}

func TestAPlanIsVoidOnceAnotherWasAskedFor(t *testing.T) {
	d := newDesk(t)
	d.handleCommand(model.DeleteTopic{Topic: "t"})
	d.settle()
	d.clerk.err = errors.New("read /x: NOAUTH")
	d.handleCommand(model.MoveController{})
	d.settle()
	d.handleCommand(model.Consent{Number: 1, Typed: "t"})
	if d.admin.outcome != nil {
		t.Errorf("the earlier plan is written: %+v", d.admin.outcome)
	}
}
