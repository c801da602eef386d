package ui

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

const (
	electionWide = 110 // from this width on, the brokers and the reasons are beside the partitions
	reasonsRows  = 8   // for the reasons of the selected partition
)

func (e *election) draw(a area, d *dashboard) {
	whole := a
	a = e.drawMethods(a.Sub(1, 0, a.W-1, a.H))
	if e.listsBrokers() && e.cause(d) == nil {
		whole = e.drawBrokers(whole.Below(a.Y-whole.Y), d.frame)
		a = whole.Sub(1, 0, whole.W-1, whole.H)
	}
	body := func(y int) area { return whole.Below(a.Y - whole.Y + y) } // its rules begin at the edge
	c := e.forecast
	switch {
	case e.cause(d) != nil:
		lines := e.cause(d).lines(a.W)
		if d.inAct(brokerIsBack) {
			lines = append(lines, line{e.remark(d)})
		}
		a.PutLines(lines)
		panes.DrawBrokerBars(framed(body(len(lines)+1)), d.frame)
		return
	case e.asked == nil && c == nil: // the cause has gone while its dialog is open
		return
	case c == nil:
		d.drawAwaited(a, "computing the preview …", e.asked.notice)
		a.Put(0, 1, e.message.Style, e.message.Text)
		return
	}
	if e.planDialog == nil || e.planReady() {
		e.guard.markDrawn()
	} else {
		e.guard.markChanged()
	}
	head := e.head(d, a.W, a.H)
	a.PutLines(head)
	if a.H > 2*reasonsRows {
		head = append(head, nil)
	}
	e.drawForecast(body(len(head)), d)
}

// head is the outcome, the risk, and the warnings that fit.
func (e *election) head(d *dashboard, w, h int) []line {
	risk, warnings := e.verdict(d)
	risk = slices.Clone(risk)
	for i := range risk {
		if risk[i].Style == good && (len(warnings) > 0 || len(risk) > 1) { // green says that nothing else does harm
			risk[i].Style = plain
		}
	}
	lines := e.forecast.rescueLines(d.frame, w)
	lines = append(lines, canvas.Wrap(slices.Concat(e.forecast.outcome, risk), w, 0)...)
	if remark := e.remark(d); remark.Text != "" {
		lines = append(lines, canvas.WrapText(remark.Style, remark.Text, w, 0)...)
	}
	if !canStepThrough(d) && e.forecast.run != nil {
		lines = append(lines, canvas.WrapText(faint, stepElsewhere("L"), w, 0)...)
	} else if e.planReady() && e.planDialog.asking() {
		lines = append(lines, canvas.WrapText(faint, d.stepNote(e.planDialog.command, e.planDialog.plan), w, 0)...)
	}
	room, more := h/2, ""
	if e.planReady() { // they matter more than the bars
		room, more = h-1, "; p shows the whole plan"
	}
	e.hidden = len(warnings)
	for _, text := range warnings {
		warning := canvas.WrapText(warn, "! "+strings.TrimSuffix(text, ".")+".", w, 2)
		if len(lines)+len(warning) > room {
			return append(lines, line{{warn, "and " + model.Plural(e.hidden, "more warning") + more}})
		}
		lines = append(lines, warning...)
		e.hidden--
	}
	return lines
}

// remark is the line below the outcome.
func (e *election) remark(d *dashboard) span {
	switch {
	case e.message.Text == "" && d.inAct(brokerIsBack) && e.chosen().strategy == model.PreferredStrategy:
		return span{heading, "Demo 2 of 3: broker " + itoa(d.demo.broker) + " has restarted. Press s to step through the election"}
	case e.message.Text == "" && d.inAct(brokerIsBack):
		return span{heading, "Demo 2 of 3: press 1 for the preferred election, then s"}
	case e.message.Text == "" && e.whatIf:
	case e.message.Text == "" && e.forecast.run == nil:
		return span{faint, e.howToNeed(d)}
	case e.message.Text != "":
		return e.message
	case d.frame.Mode == model.ObserveMode:
		return span{warn, "Preview only: observe mode is read-only. To apply it, run kstate admin."}
	case cannotWrite(d) != "":
		return span{warn, "Preview only: " + cannotWrite(d) + "."}
	case d.frame.Asking != nil && !d.frame.Asking.On && d.frame.Mode != model.ControlMode: // whose plans always ask
		return span{faint, "Brokers were not queried. To query them, close this and press a."}
	}
	return span{}
}

// drawMethods shows Kafka's strategies, the goals below them, and what the chosen one means. It returns the area below.
func (e *election) drawMethods(a area) area {
	const strategiesWidth = 75 // from which they fit into one row
	var names []string
	var numbers []int
	for i, m := range methods {
		name := itoa(i+1) + " " + m.name
		if a.W < strategiesWidth {
			name = strings.Replace(name, "controlled ", "", 1)
		}
		names = append(names, name)
		numbers = append(numbers, i)
	}
	goals := len(model.Strategies)
	a = drawChoices(a, names[:goals], e.method, numbers[:goals])
	a = drawChoices(a, names[goals:], e.method-goals, numbers[goals:])
	if e.method != undecided {
		x := a.Put(0, 0, faint, e.chosen().means) + keyGap
		if class := panes.StrategyClass(e.chosen().strategy); x+len(class) <= a.W {
			a.Put(x, 0, jsonWord, class)
		}
	}
	if a.H < viewHeight {
		return a.Below(1)
	}
	return a.Below(2)
}

// drawForecast shares the area among the partitions, the brokers, and the reasons.
func (e *election) drawForecast(a area, d *dashboard) {
	c := e.forecast
	if c.leaders == nil && e.whatIf { // it has no result
		return
	}
	if c.leaders == nil {
		c.leaders = panes.LeadersNow(d.frame)
	}
	if len(c.groups) == 0 {
		panes.DrawLeaders(framed(a), d.frame, panes.NowAndAfter, c.leaders)
		return
	}
	e.group = min(e.group, len(c.groups)-1)
	g := &c.groups[e.group]
	e.rows.settle(g.rows)
	row, brokers := g.row(d.frame, e.rows.cursor), len(c.leaders)+2
	switch {
	case d.w >= electionWide:
		var side area
		a, side = framedColumns(a, d.w*11/20) // the list of brokers must not take room from the names
		brokers = min(brokers, side.H-reasonsRows)
		panes.DrawLeaders(side.Sub(0, 0, side.W, brokers-1), d.frame, panes.NowAndAfter, c.leaders)
		drawReasons(side.Below(brokers), &row)
	case e.explains:
		h := min(reasonsRows, len(row.why)+2, a.H*3/5)
		drawReasons(a.Sub(0, 0, a.W, h), &row)
		a = a.Below(h)
	default:
		if brokers > min(reasonsRows, a.H-panes.LeastGrid) { // a few are shown in full
			brokers = min(brokers, a.H*2/5)
		}
		panes.DrawLeaders(a.Sub(0, 0, a.W, brokers-1), d.frame, panes.NowAndAfter, c.leaders)
		a = a.Below(brokers)
	}
	e.drawGroups(a, d)
}

var effectNames = [...]string{model.ChangesUncleanly: "Unclean elections", model.ChangesLeader: "Will change", model.CannotChange: "Cannot change",
	model.ElectsAgain: "Same leader, new leader epoch", model.NotNeeded: "Unchanged"}

// drawGroups has a title for each effect and a line for each reason, and lists the partitions of one group.
func (e *election) drawGroups(a area, d *dashboard) {
	groups := e.forecast.groups
	nextKey := "enter"
	if e.whatIf {
		nextKey = "tab"
	}
	tally := map[string]int{}
	titles, reasons := 0, 0
	for _, g := range groups {
		if tally[g.heading()] == 0 {
			titles++
		}
		tally[g.heading()] += g.count
		if g.reason != "" {
			reasons++
		}
	}
	shown := min(reasons, max(1, (a.H-titles)/2))
	first := slices.IndexFunc(groups, func(g forecastGroup) bool { return g.reason != "" })
	from := first + max(0, min(e.group-first+1, reasons)-shown)
	room, next := a.H-titles-shown, (e.group+1)%len(groups)
	for i, g := range groups {
		hint := ""
		if i == next && i != e.group {
			hint = nextKey + " lists them"
		}
		open := func(*dashboard) { e.list(i) }
		if i == 0 || g.heading() != groups[i-1].heading() {
			info := hint
			if g.reason != "" {
				info = ""
				if shown < reasons {
					info = fmt.Sprintf("%d of %d reasons; enter for more", shown, reasons)
				}
			}
			onClick(a.Sub(0, 0, a.W, 1), open)
			a = a.Title(g.heading()+": "+itoa(tally[g.heading()]), g.heading() == groups[e.group].heading(), info)
		}
		if g.reason != "" && i >= from && i < from+shown {
			x := a.Put(1, 0, warn, g.reason) + keyGap
			if g.waitsFor != model.NoBroker && g.waitsFor == e.startable(d) {
				x = a.Put(a.Put(x, 0, keyName, "f"), 0, plain, " to start it") + keyGap
			}
			if x+canvas.Width(hint) <= a.W {
				a.Put(x, 0, faint, hint)
			}
			onClick(a.Sub(0, 0, a.W, 1), open)
			a = a.Below(1)
		}
		if i == e.group {
			h := min(room, g.rows.to+1)
			e.drawRows(a.Sub(0, 0, a.W, h), d.frame, &g)
			a = a.Below(h)
		}
	}
}

// drawRows lists partitions. The last line counts those that follow.
func (e *election) drawRows(a area, f *model.Frame, g *forecastGroup) {
	h := max(1, a.H-1)
	if g.rows.to == a.H && g.unlisted == 0 {
		h = a.H
	}
	places := e.rows.rows(g.rows, h)
	var rows []forecastRow
	names, details := 0, 0
	for _, i := range places {
		r := g.row(f, i)
		rows, names, details = append(rows, r), max(names, canvas.Width(r.name(f.Cluster(), a.W))), max(details, canvas.Width(r.detail))
	}
	room := a.W - canvas.Width("   ") - keyGap - canvas.Width("1001 → 1002")
	if g.byTopic {
		room -= len("100 partitions") - canvas.Width("1001 → 1002")
	}
	names = min(names, room)
	if names+details+keyGap > room { // the reasons have them whole
		details = 0
	}
	for y, r := range rows {
		leader := fmt.Sprintf("%4s → %-4s", model.LeaderName(r.from), model.LeaderName(r.to))
		switch {
		case r.partitions > 0:
			leader = canvas.Pad(model.Plural(r.partitions, "partition"), len("100 partitions"))
		case r.from != r.to:
		case r.to == model.NoLeader:
			leader = "  no leader"
		default:
			leader = fmt.Sprintf("%4s stays ", model.LeaderName(r.from))
		}
		detail := ""
		if details > 0 {
			detail = "  " + canvas.Pad(r.detail, details)
		}
		if r.warning != "" {
			r.warning = "  " + r.warning
		}
		a.PutLine(y, line{{plain, "   " + canvas.Pad(r.name(f.Cluster(), names), names+2)}, {strong, leader}, {faint, detail}, {bad, r.warning}})
		if places[y] == e.rows.cursor {
			a.Put(1, y, plain, "►")
			a.Select(y)
		}
		onRow(a.Sub(0, y, a.W, 1), false, func() { e.rows.choose(places[y]) })
	}
	end := e.rows.top + len(rows)
	switch more := g.rows.to - end; {
	case more == 0 && g.unlisted > 0 && e.whatIf:
		a.Put(3, len(rows), faint, itoa(g.unlisted)+" more not shown")
	case more == 0 && g.unlisted > 0:
		a.Put(3, len(rows), faint, itoa(g.unlisted)+" more not shown; / to filter")
	case more > 0 && e.listsBrokers():
		a.Put(3, len(rows), faint, itoa(more)+" more; j to scroll")
	case more > 0:
		a.Put(3, len(rows), faint, "↓ "+itoa(more)+" more")
	}
}

func drawReasons(a area, r *forecastRow) {
	title := "Why " + r.String() + " goes to broker " + itoa(r.to)
	switch {
	case r.to == model.NoLeader:
		title = "Why " + r.String() + " gets no leader"
	case r.from == r.to:
		title = "Why " + r.String() + " stays on broker " + itoa(r.to)
	}
	a = a.Title(words.WithoutTopic(line{{plain, title}}, r.Topic, a.W-frameWidth).Text(), false, "")
	var lines []line
	for _, l := range r.why {
		lines = append(lines, canvas.Wrap(append(line{{plain, " "}}, l...), a.W, 3)...)
	}
	a.PutLines(lines)
}
