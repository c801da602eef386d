package ui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// method is a way to change leaders that the election dialog offers. Its key is its number in methods.
type method struct {
	name     string
	command  string // in the palette
	means    string
	strategy model.Strategy
}

var methods = []method{
	{"preferred", "preferred leader election", "Give each partition back to its first replica, if that is in sync.", model.PreferredStrategy},
	{"offline", "offline leader election", "Elect the first replica that is up and in sync, as when a leader fails.", model.OfflineStrategy},
	{"unclean", "unclean leader election", "Give offline partitions a leader, even one that lacks records.", model.OfflineUncleanStrategy},
	{"reassign", "reassign leader election", "Elect the first new replica that is in sync, as at the end of a move.", model.ReassignStrategy},
	{"controlled shutdown", "controlled shutdown leader election", "Elect the first replica in sync whose broker is not shutting down.", model.ControlledShutdownStrategy},
}

// methodOf is the place of a strategy in methods.
func methodOf(s model.Strategy) int {
	return slices.IndexFunc(methods, func(m method) bool { return m.strategy == s })
}

// undecided is the method until the first preview has shown which one helps.
const undecided = -1

// election shows what a change of leaders would do, and runs it on y.
type election struct {
	method int
	scopes []model.Scope
	scope  int

	forecast *forecast // nil until the first answer about this method and scope
	sight    sight
	barred   string   // why nothing can be run from here
	stale    bool     // the preview has to be asked for
	asked    *request // nil unless an answer is awaited
	basis    basis    // of the forecast

	group, row, top int  // the group that is listed, its selected row, and its first visible one
	page            int  // how many of its rows are visible
	explains        bool // where only one fits, the reasons are shown instead of the brokers
	message         span // the answer to the last key
}

// request is what was there before a preview was asked for.
type request struct {
	preview *model.ElectionPreview
	notice  uint64
}

// basis is when a preview was asked for: the length of the history, and the time.
type basis struct {
	records int
	at      int64
}

// newElection begins on the strategy that helps, for the selected row or for all partitions.
func newElection(d *dashboard) dialog {
	return &election{method: undecided, scopes: scopesOf(d.row()), stale: true}
}

// electionOf begins on a method and a scope.
func electionOf(d *dashboard, method int, scope model.Scope) dialog {
	e := &election{method: method, scopes: scopesOf(d.row())}
	e.choose(scope)
	return e
}

// scopesOf are a subject, what it belongs to, and all partitions.
func scopesOf(s model.Subject) (scopes []model.Scope) {
	add := func(s model.Subject) { scopes = append(scopes, model.Scope{Subject: s}) }
	switch s.Kind {
	case model.ReplicaSubject, model.PartitionSubject:
		add(model.Subject{Kind: model.PartitionSubject, Topic: s.Topic, Partition: s.Partition})
		add(model.Subject{Kind: model.TopicSubject, Topic: s.Topic})
		if s.Kind == model.ReplicaSubject {
			add(model.Subject{Kind: model.BrokerSubject, Broker: s.Broker})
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
	return subjectName(s.Subject)
}

// choose takes another scope, and adds it if it is new.
func (e *election) choose(s model.Scope) {
	if !slices.Contains(e.scopes, s) {
		e.scopes = append(e.scopes, s)
	}
	e.scope = slices.Index(e.scopes, s)
	e.forget()
}

// forget drops the forecast after the method or the scope has changed.
func (e *election) forget() {
	e.forecast, e.stale, e.sight = nil, true, sight{}
	e.group, e.row, e.top = 0, 0, 0
}

// previewedPerMilli slows the previews of a large cluster down: 200,000 partitions once in ten seconds.
const previewedPerMilli = 20

// follow takes the answer from a frame, and asks again when the cluster has changed.
func (e *election) follow(d *dashboard) {
	f := d.frame
	e.barred = cannotWrite(d)
	if e.asked != nil && !e.stale {
		e.take(d)
	} else if p := f.Preview; e.forecast != nil && p != nil && p != e.forecast.of && e.wants(p) { // the brokers have answered
		e.forecast = forecastOf(f, p)
	}
	// A question tells a paused controller that the operator is still there, so only a key may ask it one.
	changed := e.asked == nil && f.Past == nil && f.Run != model.Paused && f.History.End() != e.basis.records
	if e.stale || changed && f.Now >= e.basis.at+int64(clusterOf(f).PartitionCount()/previewedPerMilli) {
		e.stale, e.asked, e.basis = false, &request{f.Preview, d.seen}, basis{f.History.End(), f.Now}
		d.do(model.PreviewElection{Strategy: e.strategy(), Scope: e.scopes[e.scope]})
	}
}

func (e *election) strategy() model.Strategy {
	if e.method == undecided {
		return 0
	}
	return methods[e.method].strategy
}

func (e *election) wants(p *model.ElectionPreview) bool {
	if e.method == undecided {
		return p.Scope == e.scopes[e.scope] || p.Scope == model.Scope{}
	}
	return p.Strategy == e.strategy() && p.Scope == e.scopes[e.scope]
}

func (e *election) take(d *dashboard) {
	p := d.frame.Preview
	if p == nil || p == e.asked.preview || !e.wants(p) {
		return
	}
	if asked := e.scopes[e.scope]; p.Scope != asked {
		e.message = span{warn, "No election is needed for " + scopeName(asked) + ", so this is for all partitions."}
		e.scope = slices.Index(e.scopes, model.Scope{})
	}
	if e.forecast == nil {
		e.explains = p.Tally[model.ChangesUncleanly] > 0
	}
	e.method, e.asked, e.forecast = methodOf(p.Strategy), nil, forecastOf(d.frame, p)
}

func (e *election) press(d *dashboard, k tea.KeyPressMsg) outcome {
	e.message = span{}
	turn := func(to int) {
		e.method = (to + len(methods)) % len(methods)
		e.forget()
	}
	switch s := k.String(); {
	case s == "esc", s == "q":
		return outcome{close: 1}
	case s == "y":
		return e.run(d)
	case turnOf(k) != 0:
		turn(max(e.method, 0) + turnOf(k))
	case len(s) == 1 && s[0] >= '1' && int(s[0]-'1') < len(methods):
		turn(int(s[0] - '1'))
	case s == "tab" && len(e.scopes) > 1:
		e.choose(e.scopes[(e.scope+1)%len(e.scopes)])
	case s == "/":
		return outcome{open: e.scopeForm()}
	case s == "L":
		return outcome{close: 1, then: forkKey.try}
	case e.forecast == nil:
	case s == "w":
		e.explains = !e.explains
	case s == "f" && e.startable(d) != model.NoBroker:
		return outcome{command: model.StartBroker{Broker: e.startable(d)}}
	case s == "enter" && len(e.forecast.groups) > 1:
		e.list((e.group + 1) % len(e.forecast.groups))
	default:
		cursor := scroll{y: e.row, page: e.page}
		cursor.move(movementOf(k))
		e.row = cursor.y
	}
	return outcome{}
}

// list shows the partitions of another group.
func (e *election) list(group int) { e.group, e.row, e.top = group, 0, 0 }

// startable is the first broker of a lab that is in the way because it is down, or NoBroker.
func (e *election) startable(d *dashboard) int32 {
	for _, g := range e.forecast.groups {
		if b := brokerOf(d.frame, g.waitsFor); b != nil && !isUp(b) && labOnly(d) == "" {
			return b.ID
		}
	}
	return model.NoBroker
}

// run gives the command that was previewed. Admin mode goes on to its plan, which has its own confirmation.
func (e *election) run(d *dashboard) outcome {
	c := e.forecast
	switch {
	case !e.sight.agrees():
		e.message = span{warn, "Nothing was done: y came before the preview. Press it again."}
	case e.barred != "":
		e.message = span{warn, "Nothing was done: " + e.barred + "."}
	case c.run == nil:
		e.message = span{plain, "There is nothing to do."}
	case c.harm == "" || planned(d, c.run):
		return outcome{close: 1, command: c.run}
	default:
		name := cmp.Or(e.scopes[e.scope].Subject.Name(), "all")
		return outcome{close: 1, open: newHarm(c.run, "run the election", name, c.harm)}
	}
	return outcome{}
}

// scopeForm asks for any topic, partition or broker.
func (e *election) scopeForm() dialog {
	return &form{name: "Elect leaders for", yes: "preview", fields: []formField{newField("name", "", "empty: all partitions")},
		about: []string{"Enter a topic, a partition such as orders-0, or broker 3."},
		build: func(d *dashboard, v []string) (model.Command, error) {
			s := subjectNamed(clusterOf(d.frame), v[0])
			id, isID := model.ParseID(strings.TrimPrefix(v[0], "broker "))
			switch {
			case v[0] == "":
				e.choose(model.Scope{})
			case s.Kind != model.NoSubject:
				e.choose(scopesOf(s)[0])
			case isID && brokerOf(d.frame, id) != nil:
				e.choose(model.Scope{Subject: model.Subject{Kind: model.BrokerSubject, Broker: id}})
			default:
				return nil, fmt.Errorf("there is no topic, partition or broker %s", v[0])
			}
			return nil, nil
		}}
}

func (e *election) title() string {
	scope := e.scopes[e.scope]
	if c := e.forecast; c != nil && c.total > 1 && scope == (model.Scope{}) {
		return fmt.Sprintf("Elect leaders, for all %d partitions", c.total)
	}
	return "Elect leaders, for " + scopeName(scope)
}

func (e *election) size(*dashboard) (w, h int) { return wholeScreen, wholeScreen }

// keys are in the order of their use, because a narrow screen drops the last ones.
func (e *election) keys() (keys []key.Help) {
	if c := e.forecast; c != nil && c.run != nil && e.barred == "" {
		keys = append(keys, key.Help{Key: "y", Desc: c.verb})
	}
	keys = append(keys, key.Help{Key: "← →", Desc: "strategy"})
	if n := len(e.scopes); n > 1 {
		keys = append(keys, key.Help{Key: "tab", Desc: cmp.Or(e.scopes[(e.scope+1)%n].Subject.Kind.String(), "all")})
	}
	return append(keys, key.Help{Key: "/", Desc: "narrow down"}, key.Help{Key: "w", Desc: "why"}, key.Help{Key: "↑ ↓", Desc: "partition"},
		key.Help{Key: "L", Desc: "try on a copy"}, cancelKey)
}
