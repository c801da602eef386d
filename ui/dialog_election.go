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

// election is the dialog that asks for a strategy and a scope. It leads to a preview, not
// to an election.
type election struct {
	scopes   []model.Scope
	scope    int
	strategy int
	plans    bool // admin mode shows a plan instead of a preview
}

var strategyMeanings = map[model.Strategy]string{
	model.OfflineStrategy:            "the first live replica in the ISR, as when a leader fails",
	model.OfflineUncleanStrategy:     "the same, or else the first live replica, which loses records",
	model.ReassignStrategy:           "the first of the new replicas that is live and in the ISR",
	model.PreferredStrategy:          "the first assigned replica, if it is live and in the ISR",
	model.ControlledShutdownStrategy: "the first replica in the ISR whose broker is not shutting down",
}

// newElection offers the selected row, its topic, and all partitions.
func newElection(d *dashboard) dialog {
	e := &election{plans: d.frame.Mode == model.AdminMode}
	if e.plans { // the only one that works by a znode
		e.strategy = slices.Index(model.Strategies, model.PreferredStrategy)
	}
	add := func(s model.Subject) { e.scopes = append(e.scopes, model.Scope{Subject: s}) }
	s := d.row()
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
	return e
}

func scopeName(s model.Scope) string {
	switch s.Subject.Kind {
	case model.NoSubject:
		return "all partitions"
	case model.BrokerSubject:
		return "partitions with a replica on broker " + itoa(s.Subject.Broker)
	}
	return subjectName(s.Subject)
}

func (e *election) title() string { return "Elect leaders" }

func (e *election) size(*dashboard) (w, h int) { return 72, 2 + 2*len(model.Strategies) }

func (e *election) draw(a area, _ *dashboard) {
	x := a.put(0, 0, plain, "for ")
	x = a.put(x, 0, strong, scopeName(e.scopes[e.scope]))
	if len(e.scopes) > 1 {
		a.put(x+1, 0, faint, fmt.Sprintf("(%d of %d)", e.scope+1, len(e.scopes)))
	}
	for i, s := range model.Strategies {
		y := 2 + 2*i
		a.put(0, y, keyName, itoa(i+1))
		a.put(2, y, strong, s.String())
		a.put(2, y+1, faint, strategyMeanings[s])
		if i == e.strategy {
			a.mark(y)
		}
	}
}

func (e *election) press(d *dashboard, k tea.KeyPressMsg) outcome {
	n := len(model.Strategies)
	switch s := k.String(); s {
	case "esc", "q":
		return outcome{close: 1}
	case "up", "k":
		e.strategy = (e.strategy + n - 1) % n
	case "down", "j", "tab":
		e.strategy = (e.strategy + 1) % n
	case "left", "h":
		e.scope = (e.scope + len(e.scopes) - 1) % len(e.scopes)
	case "right", "l":
		e.scope = (e.scope + 1) % len(e.scopes)
	case "1", "2", "3", "4", "5":
		e.strategy = int(s[0] - '1')
	case "enter":
		run := model.RunElection{Strategy: model.Strategies[e.strategy], Scope: e.scopes[e.scope]}
		if e.plans {
			return outcome{close: 1, command: run}
		}
		return previewOf(d, run)
	}
	return outcome{}
}

func (e *election) keys() []key.Help {
	enter := "previews"
	if e.plans {
		enter = "shows the plan"
	}
	keys := []key.Help{{Key: "enter", Desc: enter}, {Key: "↑ ↓", Desc: "strategy"}}
	if len(e.scopes) > 1 {
		keys = append(keys, key.Help{Key: "← →", Desc: "scope"})
	}
	return append(keys, cancelKey)
}

// preview shows what an election would do, and why. y runs it.
type preview struct {
	strategy model.Strategy
	scope    model.Scope
	before   *model.ElectionPreview // the previous preview
	seen     uint64                 // the newest notice when the dialog opened
	at       int                    // the selected row
	placed   bool                   // the cursor was put on the first change
	scroll   scroll
}

// previewOf asks for the preview of an election, and opens it.
func previewOf(d *dashboard, e model.RunElection) outcome {
	return outcome{open: &preview{strategy: e.Strategy, scope: e.Scope, before: d.frame.Preview, seen: d.seen}, command: model.PreviewElection(e)}
}

// answer is the result of the preview, nil until it is ready.
func (p *preview) answer(d *dashboard) *model.ElectionPreview {
	a := d.frame.Preview
	if a == nil || a == p.before || a.Strategy != p.strategy || a.Scope != p.scope {
		return nil
	}
	return a
}

func (p *preview) title() string { return "Preview: " + p.strategy.String() }

const (
	previewHead = 3 // scope, summary, titles
	previewFoot = 9 // a line, the reasons of the selected row, why it cannot run
)

func (p *preview) size(d *dashboard) (w, h int) {
	h = 1
	if a := p.answer(d); a != nil {
		h = len(a.Results)
	}
	return 100, max(h, 3) + previewHead + previewFoot
}

var previewTable = table{{title: "PARTITION", weight: 1}, {title: "LEADER", width: 11}, {title: "ISR", width: 9},
	{title: "EPOCH", width: 5, right: true}, {title: "OUTCOME", weight: 2}}

func (p *preview) draw(a area, d *dashboard) {
	a.put(0, 0, plain, "for "+scopeName(p.scope))
	r := p.answer(d)
	if r == nil {
		d.drawAwaited(a.below(2), "asking the controller …", p.seen)
		return
	}
	if x := a.put(0, 1, strong, previewSummary(r)); d.frame.Asking != nil && !d.frame.Asking.On {
		a.put(x+1, 1, faint, "The brokers were not asked (esc, a).")
	}
	previewTable.header(a.below(2))
	foot := min(previewFoot, max(2, a.h-previewHead-2))
	body := a.sub(0, previewHead, a.w, a.h-previewHead-foot)
	if !p.placed {
		p.at, p.placed = slices.IndexFunc(r.Results, func(x model.PreviewResult) bool { return x.Error == model.ErrNone }), true
	}
	p.at = max(0, min(p.at, len(r.Results)-1))
	p.scroll.y, p.scroll.page = window(p.scroll.y, p.at, len(r.Results), body.h), body.h
	for y := 0; y < body.h && p.scroll.y+y < len(r.Results); y++ {
		drawPreviewRow(body, y, d.frame, &r.Results[p.scroll.y+y])
		if p.scroll.y+y == p.at {
			body.mark(y)
		}
	}
	if len(r.Results) > 0 {
		drawPreviewReasons(a.sub(0, a.h-foot, a.w, foot-1), d.frame, r, p.at)
	}
	if why := cannotWrite(d); why != "" {
		a.put(0, a.h-1, warn, "cannot run: "+why)
	}
}

func previewSummary(r *model.ElectionPreview) string {
	moves := 0
	for i := range r.Results {
		if r.Results[i].Error == model.ErrNone {
			moves++
		}
	}
	if moves == 0 {
		return "Nothing would change."
	}
	if r.Total > len(r.Results) {
		return fmt.Sprintf("%d of the first %d partitions would change (%d in all).", moves, len(r.Results), r.Total)
	}
	return fmt.Sprintf("%d of %s would change.", moves, model.Plural(r.Total, "partition"))
}

func drawPreviewRow(a area, y int, f *model.Frame, r *model.PreviewResult) {
	v := &r.Verdict
	if r.Error != model.ErrNone || v.New == nil {
		previewTable.row(a, y, warn, r.TopicPartition.String(), model.LeaderName(r.OldLeader)+" stays", "", "", failedElection(r))
		return
	}
	st, outcome := plain, "elected"
	if v.Unclean {
		st, outcome = bad, "UNCLEAN: loses records"
	}
	if r.OldLeader == v.New.Leader {
		outcome += ", same leader"
	}
	if why := reportOf(f, v.New.Leader).Unfit; why != "" {
		st, outcome = bad, "NOT ADVISED: "+why
	}
	previewTable.row(a, y, st, r.TopicPartition.String(), model.LeaderName(r.OldLeader)+" → "+model.LeaderName(v.New.Leader),
		model.JoinIDs(v.New.ISR), itoa(v.New.LeaderEpoch), outcome)
}

// failedElection is Kafka's error, except where nothing is wrong.
func failedElection(r *model.PreviewResult) string {
	if r.Error == model.ErrElectionNotNeeded {
		return "not needed"
	}
	return r.Error.String()
}

// settingOf says whether a partition may be elected uncleanly, if the strategy asks for that.
func settingOf(f *model.Frame, p *model.ElectionPreview, i int) string {
	r := &p.Results[i]
	setting := p.Settings[r.Topic]
	if f.Mode.Beside() && p.ByDefault[r.Topic] { // ZooKeeper does not show that file
		setting = model.UncleanSetting + "=false, unless server.properties has it"
	}
	return cmp.Or(noUncleanNeeded(&r.Verdict), setting)
}

// drawPreviewReasons explains the result for one partition.
func drawPreviewReasons(a area, f *model.Frame, p *model.ElectionPreview, i int) {
	r, setting := &p.Results[i], settingOf(f, p, i)
	a.fill(0, 0, a.w, border, "─")
	a.put(1, 0, faint, " "+r.TopicPartition.String()+" ")
	var lines []line
	switch {
	case r.Error == model.ErrElectionNotNeeded:
		lines = append(lines, line{{plain, "no election is needed"}})
	case r.Error != model.ErrNone:
		lines = append(lines, line{{warn, r.Error.String() + ": " + orNone(r.Why)}})
	case r.Verdict.Why != "":
		lines = append(lines, line{{plain, r.Verdict.Why}})
	}
	if setting != "" {
		lines = append(lines, line{{faint, setting}})
	}
	lines = append(lines, askedCandidates(f, &r.Verdict, p.Logs[r.TopicPartition])...)
	if r.Verdict.New != nil {
		lines = append(lines, line{{faint, "LeaderAndIsr goes to "}, {plain, model.JoinIDs(r.Verdict.Recipients)}})
	}
	drawLines(a.below(1), lines, scroll{})
}

// askedCandidates lists the candidates, with what their brokers have said.
func askedCandidates(f *model.Frame, v *model.Verdict, logs model.LogEnds) []line {
	lines := candidateLines(v)
	for i, c := range v.Candidates {
		if end, known := logs.ByBroker[c.Broker]; known {
			lines[i] = append(lines[i], span{plain, "; its log ends at " + itoa(end)})
		}
		if why := reportOf(f, c.Broker).Unfit; why != "" {
			lines[i] = append(lines[i], span{bad, "; but " + why})
		}
	}
	if logs.Loss != "" {
		lines = slices.Insert(lines, 0, line{{bad, logs.Loss}, {faint, askedAgo(f)}})
	}
	return lines
}

func (p *preview) press(d *dashboard, k tea.KeyPressMsg) outcome {
	switch k.String() {
	case "esc", "q":
		return outcome{close: 1}
	case "enter": // has opened the preview, and may be pressed twice by mistake
		d.say(model.Info, "y runs the election")
	case "y":
		r := p.answer(d)
		if r == nil {
			d.say(model.Warn, "the preview is not ready yet")
			return outcome{}
		}
		if why := cannotWrite(d); why != "" {
			d.say(model.Warn, "cannot run: "+why)
			return outcome{}
		}
		if !slices.ContainsFunc(r.Results, func(x model.PreviewResult) bool { return x.Error == model.ErrNone }) {
			d.say(model.Info, "nothing would change")
			return outcome{}
		}
		run := model.RunElection{Strategy: p.strategy, Scope: p.scope}
		name := cmp.Or(p.scope.Subject.Name(), "all")
		harm := unfitLeader(d.frame, r)
		if lost := losers(r); len(lost) > 0 {
			what := "The new leaders lack records of " + model.FirstOf(lost, 3, ", ") + ". " + harm
			return outcome{close: 2, open: newLosses(run, "run the election", name, strings.TrimSpace(what))}
		}
		if harm != "" {
			return outcome{close: 2, open: newHarm("Not advised", run, "run the election", name, harm)}
		}
		return outcome{close: 2, command: run}
	}
	s := scroll{y: p.at, page: p.scroll.page}
	s.move(movementOf(k))
	p.at = s.y
	return outcome{}
}

func (p *preview) keys() []key.Help {
	return []key.Help{{Key: "y", Desc: "runs it"}, {Key: "↑ ↓", Desc: "other partitions"}, {Key: "esc", Desc: "back"}}
}

// losers are the partitions that would lose records.
func losers(r *model.ElectionPreview) (out []model.TopicPartition) {
	for i := range r.Results {
		if r.Results[i].Verdict.Unclean {
			out = append(out, r.Results[i].TopicPartition)
		}
	}
	return out
}

// unfitLeader says what comes of the first election of a broker that would not lead; empty if there is none.
func unfitLeader(f *model.Frame, p *model.ElectionPreview) string {
	for i := range p.Results {
		r := &p.Results[i]
		if why := reportOf(f, r.Verdict.Leader).Unfit; why != "" && r.Error == model.ErrNone {
			return "Nobody could write to " + r.TopicPartition.String() + " afterwards: " + why + "."
		}
	}
	return ""
}

// newLosses asks for the name of what loses records, before a command is given.
func newLosses(c model.Command, deed, name, what string) dialog {
	return newHarm("Records are lost", c, deed, name, what)
}

// newHarm asks for the name of what is harmed, before a command is given.
func newHarm(title string, c model.Command, deed, name, what string) dialog {
	name = clean(name)
	return &form{name: title, yes: "does it", fields: []formField{newField("name", "", "")},
		about: []string{what, "To " + deed + ", type " + name + "."},
		build: func(_ *dashboard, v []string) (model.Command, error) {
			if v[0] != name {
				return nil, fmt.Errorf("type %s to %s", name, deed)
			}
			return c, nil
		}}
}
