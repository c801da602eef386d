package ui

import (
	"fmt"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// A method is one of the election dialog's options for changing partition leaders. It either runs
// one of Kafka's election strategies or reorders replicas to reach a goal, such as draining a
// broker. Its position in the methods table determines which digit key selects it.
type method struct {
	name     string
	command  string // in the palette
	means    string
	strategy model.Strategy
	goal     model.LeaderGoal
}

var methods = []method{
	{"preferred", "preferred leader election", "Rebalances leadership by electing the first replica if it is in sync.", model.PreferredStrategy, 0},
	{"offline", "offline leader election", "Elects the first live, in-sync replica when a leader fails.", model.OfflineStrategy, 0},
	{"unclean", "unclean leader election", "Last resort, even if disabled: elects an out-of-sync replica. " +
		"Risks data loss.", model.OfflineUncleanStrategy, 0},
	{"reassign", "reassign leader election", "Elects the first in-sync target replica if the leader is reassigned.", model.ReassignStrategy, 0},
	{"controlled shutdown", "controlled shutdown leader election", "Elects the first remaining in-sync replica when a leader shuts down.", model.ControlledShutdownStrategy, 0},
	{"balance", "balance leaders", "Spreads leaders evenly across brokers with as few changes as possible.", 0, model.BalanceLeaders},
	{"drain", "drain brokers or a rack", "Moves all leaders off the chosen brokers or rack and keeps them off.", 0, model.DrainLeaders},
	{"restore", "restore leaders", "Moves leaders back to where they were before the last balance or drain.", 0, model.RestoreLeaders},
	{"named leader", "named leader election", "Makes the broker you choose both the leader and the preferred replica.", 0, model.NamedLeader},
}

// methodOf is the place in methods of a strategy, or of a goal.
func methodOf(s model.Strategy, goal model.LeaderGoal) int {
	return slices.IndexFunc(methods, func(m method) bool { return m.strategy == s && m.goal == goal })
}

// spreads tells that it is about whole brokers, so that the selected row is not its scope.
func (m method) spreads() bool { return m.goal != 0 && m.goal != model.NamedLeader }

// undecided is the method until the first preview has shown which one helps.
const undecided = -1

// election is the dialog that previews a leadership change and runs it when the operator presses y.
type election struct {
	method  int
	advises bool // the dialog chooses the method, until the operator presses a key
	scopes  []model.Scope
	// Which of them is chosen: for the methods that spread leaders, and for the others.
	wideScope, rowScope int

	whatIf  bool        // the tab previews a broker's failure or shutdown
	brokers list[int32] // beside the preview, in the tabs that are about a broker
	broker  int32       // the one that the preview is about
	named   drainTarget // from the form; if set, a drain ignores the cursor

	forecast   *forecast // nil until the first answer about this method and scope
	guard      confirmGuard
	stale      bool        // the preview has to be asked for
	asked      *request    // nil unless an answer is awaited
	basis      basis       // of the forecast
	planDialog *planDialog // has its plan; nil unless it needs one
	hidden     int         // warnings for which the screen had no room

	group    int       // the one that is listed
	rows     list[int] // of that group
	explains bool      // where only one fits, the reasons are shown instead of the brokers
	message  span      // the answer to the last key
}

// A request represents the election dialog's pending request for a preview. It records the previews
// and the latest notice that existed when the request was sent, so that the dialog doesn't mistake
// them for the response.
type request struct {
	preview *model.ElectionPreview
	plan    *model.LeaderPlan
	notice  uint64
}

// A basis records the cluster's state at the time a preview was requested. It is used to detect
// that the preview has become out of date.
type basis struct {
	records   int // the length of the history
	findings  *model.Attention
	connected bool
	at        int64
}

func basisOf(f *model.Frame) basis {
	return basis{f.History.End(), f.Attention, f.Connection.Connected, f.Now}
}

// newElection begins on the method that helps, for the selected row or for all partitions. While leaders are being
// changed in batches, it offers to stop that instead.
func newElection(d *dashboard) dialog {
	if p := d.frame.Batches; isMovingLeaders(d.frame) {
		return &question{name: words.Capitalized(p.What), yes: "stop after this batch", do: outcome{close: 1, command: model.StopBatches{}},
			lines: []string{"Leaders are still being moved. If you stop now, completed moves won't be undone."}}
	}
	return electionOf(d, undecided, scopesOf(d.row())[0])
}

// electionOf begins on a method and a scope.
func electionOf(d *dashboard, method int, scope model.Scope) *election {
	e := &election{method: method, advises: method == undecided, scopes: scopesOf(d.row()), broker: model.NoBroker}
	e.wideScope = len(e.scopes) - 1
	e.choose(scope)
	e.brokers.choose(words.BrokerIn(d.row()))
	return e
}

// previewOf shows what a command would do; nil unless that is one of the methods, or a drop.
func previewOf(d *dashboard, c model.Command) dialog {
	switch c := c.(type) {
	case model.RunElection:
		return electionOf(d, methodOf(c.Strategy, 0), c.Scope)
	case model.DropStep:
		return newDropConsent(d, c)
	case model.MoveLeaders:
		if c.Partitions == nil && c.Order == nil {
			e := electionOf(d, methodOf(0, c.Goal), c.Scope)
			if c.Goal == model.NamedLeader {
				e.brokers.choose(c.Leader)
			} else {
				e.nameTarget(drainTarget{c.Brokers, c.Rack})
			}
			return e
		}
	}
	return nil
}

// chosen is the zero method while that is undecided.
func (e *election) chosen() method {
	if e.method == undecided {
		return method{}
	}
	return methods[e.method]
}

// scope is the place in scopes of the one that the chosen method has.
func (e *election) scope() *int {
	if e.chosen().spreads() {
		return &e.wideScope
	}
	return &e.rowScope
}

// scopesOf are a subject, what it belongs to, and all partitions.
func scopesOf(s model.Subject) (scopes []model.Scope) {
	add := func(s model.Subject) { scopes = append(scopes, model.Scope{Subject: s}) }
	switch s.Kind {
	case model.ReplicaSubject, model.PartitionSubject:
		add(model.PartitionAsSubject(model.TP(s.Topic, s.Partition)))
		add(words.TopicSubject(s.Topic))
		if s.Kind == model.ReplicaSubject {
			add(words.BrokerSubject(s.Broker))
		}
	case model.TopicSubject, model.BrokerSubject:
		add(s)
	}
	add(model.Subject{})
	return scopes
}

func scopeName(s model.Scope) string {
	switch s.Subject.Kind {
	case model.NoSubject:
		return "all partitions"
	case model.BrokerSubject:
		return "the partitions on broker " + itoa(s.Subject.Broker)
	}
	return words.SubjectName(s.Subject)
}

// choose takes another scope, and adds it if it is new.
func (e *election) choose(s model.Scope) {
	if !slices.Contains(e.scopes, s) {
		e.scopes = append(e.scopes, s)
	}
	*e.scope() = slices.Index(e.scopes, s)
	e.forget()
}

// forget drops the forecast after the method or the scope has changed.
func (e *election) forget() {
	e.forecast, e.stale, e.guard = nil, true, confirmGuard{}
	e.planDialog = nil
	e.list(0)
}

// previewedPerMilli slows the previews of a large cluster down: 200,000 partitions once in ten seconds.
const previewedPerMilli = 20

// follow takes the answer from a frame, and asks again when the cluster has changed.
func (e *election) follow(d *dashboard) {
	f := d.frame
	e.beginWhatIf(f)
	e.followCursor(f)
	switch p := f.Preview; {
	case e.cause(d) != nil:
		e.forget()
		return
	case e.planDialog != nil: // it stays as it is read, and is checked again after the y
		e.followPlan(f)
		return
	case e.stale:
	case e.asked != nil && e.chosen().goal != 0:
		e.takePlan(f)
	case e.asked != nil:
		e.take(f)
	case p != nil && p != e.forecast.of && e.wants(p): // the brokers have answered
		e.show(forecastOf(f, p))
	}
	if e.advises && e.forecast != nil && e.forecast.better != nil {
		e.electBetter()
	}
	if e.requestPlan(d); e.planDialog != nil {
		return
	}
	changed := e.asked == nil && f.Past == nil && f.Run != model.Paused && f.History.End() != e.basis.records
	if e.whatIf { // its verdict also follows the findings, and the events that wait during a pause
		now := basisOf(f)
		now.at = e.basis.at
		changed = e.asked == nil && f.Past == nil && now != e.basis
	}
	if e.stale || changed && f.Now >= e.basis.at+int64(f.Cluster().PartitionCount()/previewedPerMilli) {
		e.ask(d)
	}
}

func (e *election) ask(d *dashboard) {
	f := d.frame
	e.stale = false
	e.asked = &request{f.Preview, f.LeaderPreview, d.notices.lastSeq()}
	e.basis = basisOf(f)
	if c := e.move(); c.Goal != 0 {
		d.sendCommand(model.PreviewLeaders(c))
	} else {
		d.sendCommand(model.PreviewElection{Strategy: e.chosen().strategy, Scope: e.previewScope(), Stops: e.whatIf})
	}
}

func (e *election) previewScope() model.Scope {
	if e.whatIf {
		return model.Scope{Subject: words.BrokerSubject(e.broker)}
	}
	scope := e.scopes[e.rowScope]
	scope.OnlyOffline = e.chosen().strategy == model.OfflineStrategy
	return scope
}

func (e *election) wants(p *model.ElectionPreview) bool {
	if (p.Stop != nil) != e.whatIf {
		return false
	}
	if e.method == undecided {
		return p.Scope == e.scopes[e.rowScope] || p.Scope == model.Scope{}
	}
	return p.Strategy == e.chosen().strategy && p.Scope == e.previewScope()
}

// take shows the preview of an election, if the frame has the one that was asked for.
func (e *election) take(f *model.Frame) {
	p := f.Preview
	if p == nil || p == e.asked.preview || !e.wants(p) {
		return
	}
	switch drained := restorable(f, p.Drained); {
	case e.method != undecided:
	case len(drained) > 0:
		e.turn(methodOf(0, model.RestoreLeaders))
		e.message = span{plain, "kstate has drained " + words.BrokersText(drained) + "; this will undo the drain."}
		return
	case p.Drained != nil:
		e.turn(methodOf(model.PreferredStrategy, 0))
		e.message = span{plain, "If you drained broker " + model.JoinIDs(p.Drained) + ", run kstate elect restore. Otherwise, choose balance."}
		return
	case p.Uneven && p.Tally.Changes() == 0:
		e.turn(methodOf(0, model.BalanceLeaders))
		e.message = span{plain, "An election won't help, but the preferred replicas are unevenly spread."}
		return
	}
	if asked := e.previewScope(); p.Scope != asked {
		e.message = span{warn, "No election is needed for " + scopeName(asked) + "; showing all partitions instead."}
		e.rowScope = slices.Index(e.scopes, model.Scope{})
	}
	e.method = methodOf(p.Strategy, 0)
	e.show(forecastOf(f, p))
}

func (e *election) show(c *forecast) {
	if e.forecast == nil && !e.whatIf {
		e.explains = c.harm != ""
	}

	// A message about the previous preview, such as "There is nothing to do", must not contradict this one.
	if e.forecast != nil && (e.forecast.run == nil) != (c.run == nil) {
		e.message = span{}
	}

	e.asked = nil
	e.forecast = c
}

func (e *election) turn(method int) {
	e.method = method
	e.whatIf = false
	e.forget()
}

// scoped tells that the method has a scope to choose.
func (e *election) scoped() bool { return e.chosen().goal != model.RestoreLeaders && !e.whatIf }

func (e *election) press(d *dashboard, k tea.KeyPressMsg) outcome {
	e.message = span{}
	e.advises = false
	cause := e.cause(d)
	if e.listsBrokers() && (k.String() == "up" || k.String() == "down") {
		e.brokers.move(e.listedBrokers(d.frame), movementOf(k))
		e.useCursor()
		return outcome{}
	}
	if e.whatIf && cause == nil {
		if o, handled := e.pressInWhatIf(d, k); handled {
			return o
		}
	}
	switch s := d.demoKey(k); {
	case s == "esc", s == "q":
		return e.cancel()
	case cause != nil && slices.Contains([]string{"enter", "y", stepThroughKey.Key}, s):
		if cause.dialog != nil {
			return outcome{open: cause.dialog(d)}
		}
	case s == "b" && e.chosen().goal == model.DrainLeaders:
		return outcome{open: e.drainForm()}
	case s == "y":
		return e.run(d, atOnce)
	case s == stepThroughKey.Key && canStepThrough(d):
		return e.run(d, stepByStep)
	case turnOf(k) != 0:
		e.turn((max(0, e.method) + turnOf(k) + len(methods)) % len(methods))
	case len(s) == 1 && s[0] >= '1' && int(s[0]-'1') < len(methods):
		if method := int(s[0] - '1'); method != e.method { // the preview on the screen stays good for a y
			e.turn(method)
		}
	case s == "tab" && e.scoped() && len(e.scopes) > 1:
		e.choose(e.nextScope())
	case s == "/" && e.scoped():
		return outcome{open: e.scopeForm()}
	case s == "L":
		return outcome{close: 1, then: forkKey.try}
	case e.forecast == nil:
	case s == "p" && e.planReady():
		return outcome{close: 1, open: e.planDialog}
	case s == "p" && e.plansOnRequest(d):
		return e.run(d, notAnswered)
	case s == "w":
		e.explains = !e.explains
	case s == "b" && e.forecast.better != nil:
		e.electBetter()
	case s == "f" && e.forecast.rescues(d.frame) != nil:
		o := e.cancel()
		o.open = newFix(d, e.forecast.rescues(d.frame)[0])
		return o
	case s == "f" && e.startable(d) != model.NoBroker:
		return outcome{open: newChangeQuestion(outcome{command: model.StartBroker{Broker: e.startable(d)}})}
	case s == "enter":
		e.nextGroup()
	case movementOf(k) != 0 && e.group < len(e.forecast.groups):
		e.rows.move(e.forecast.groups[e.group].rows, movementOf(k))
	}
	return outcome{}
}

func (e *election) cancel() outcome {
	if e.planDialog != nil {
		return e.planDialog.cancel()
	}
	return outcome{close: 1}
}

func (e *election) nextScope() model.Scope { return e.scopes[(*e.scope()+1)%len(e.scopes)] }

// list shows the partitions of another group.
func (e *election) list(group int) { e.group, e.rows = group, list[int]{} }

func (e *election) nextGroup() {
	if e.forecast != nil && len(e.forecast.groups) > 1 {
		e.list((e.group + 1) % len(e.forecast.groups))
	}
}

// startable is the first broker of a lab that is in the way because it is down, or NoBroker.
func (e *election) startable(d *dashboard) int32 {
	for _, g := range e.forecast.groups {
		if b := facts.BrokerOf(d.frame, g.waitsFor); b != nil && !facts.IsUp(b) && labOnly(d) == "" {
			return b.ID
		}
	}
	return model.NoBroker
}

// run sends the command that was previewed. On a real cluster, it confirms or opens the plan instead.
func (e *election) run(d *dashboard, how answer) outcome {
	c := e.forecast
	switch refusal := e.refusal(d); {
	case refusal != "":
		e.message = span{warn, "Nothing was done: " + refusal + "."}
	case !e.guard.accepts() || c == nil:
		e.message = span{warn, "Nothing was done: the preview wasn't ready. Press the key again."}
	case cannotWrite(d) != "":
		e.message = span{warn, "Nothing was done: " + cannotWrite(d) + "."}
	case e.planDialog != nil:
		return e.confirm(d, how)
	case e.plansOnRequest(d):
		return e.openPlan(d, how)
	case c.run == nil:
		e.message = span{plain, "There is nothing to do."}
	default:
		return outcome{close: 1, command: c.run, steps: how == stepByStep}
	}
	return outcome{}
}

// scopeForm asks for any topic, partition or broker.
func (e *election) scopeForm() dialog {
	return &form{name: "Elect leaders for", yes: "preview", fields: []formField{newField("name", "", "empty: all partitions").picking(offerScopes)},
		about: []string{"Enter a topic, a partition such as orders-0, or broker 3."},
		build: func(d *dashboard, v []string) (model.Command, error) {
			s := subjectNamed(d.frame.Cluster(), v[0])
			id, isID := model.ParseID(strings.TrimPrefix(v[0], "broker "))
			switch {
			case v[0] == "":
				e.choose(model.Scope{})
			case s.Kind != model.NoSubject:
				e.choose(scopesOf(s)[0])
			case isID && facts.BrokerOf(d.frame, id) != nil:
				e.choose(model.Scope{Subject: words.BrokerSubject(id)})
			default:
				return nil, notFound(d.frame, "topic, partition or broker", v[0])
			}
			return nil, nil
		}}
}

func (e *election) title() string {
	scope := e.scopes[*e.scope()]
	switch c := e.forecast; {
	case e.whatIf && e.broker != model.NoBroker:
		return e.whatIfTitle()
	case c == nil:
	case c.of == nil:
		return strings.TrimSuffix(words.Sentence(c.what), ".")
	case c.of.Scope.OnlyOffline:
		return "Elect leaders for " + model.Plural(c.of.Total, "offline partition")
	case c.of.Total > 1 && scope == model.Scope{}:
		return fmt.Sprintf("Elect leaders for all %d partitions", c.of.Total)
	}
	return "Elect leaders for " + scopeName(scope)
}

func (e *election) size(*dashboard) (w, h int) { return wholeScreen, wholeScreen }
