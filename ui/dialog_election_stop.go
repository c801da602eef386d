package ui

import (
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// A broker's failure or shutdown causes the elections of two strategies, so their tabs preview that. A tab remains such
// a what-if until it is left: otherwise a partition that goes offline would turn y into a real election.

// beginWhatIf turns the tab into a what-if, if it has no real election to preview.
func (e *election) beginWhatIf(f *model.Frame) {
	strategy := e.chosen().strategy
	nothingIsOffline := strategy == model.OfflineStrategy && f.Cluster().OfflinePartitionCount == 0
	if !e.whatIf && (nothingIsOffline || strategy == model.ControlledShutdownStrategy) {
		e.whatIf = true
		e.forget()
	}
}

// stop returns the lab's command for the what-if, and what it does.
func (e *election) stop() (c model.Command, does string) {
	if e.chosen().strategy == model.ControlledShutdownStrategy {
		return model.ShutDownBroker{Broker: e.broker}, "shut down"
	}
	return model.KillBroker{Broker: e.broker}, "kill"
}

func (e *election) whatIfTitle() string {
	if e.chosen().strategy == model.ControlledShutdownStrategy {
		return "Simulation: what if broker " + itoa(e.broker) + " shuts down?"
	}
	return "Simulation: what if broker " + itoa(e.broker) + " fails?"
}

// pressInWhatIf handles the keys that mean something else in a what-if.
func (e *election) pressInWhatIf(d *dashboard, k tea.KeyPressMsg) (o outcome, handled bool) {
	switch k.String() {
	case "tab":
		e.nextGroup()
	case "enter", "y", stepThroughKey.Key:
		if labOnly(d) != "" {
			e.message = span{warn, "Nothing was done: this is only a simulation. Press L to try it on a copy."}
			break
		}
		c, _ := e.stop()
		return outcome{open: stopQuestion{newChangeQuestion(outcome{command: c}), e}}, true
	default:
		return outcome{}, false
	}
	return outcome{}, true
}

// A stopQuestion is the dialog that confirms stopping a broker in the lab. It keeps its preview of
// the effects up to date while it is open.
type stopQuestion struct {
	*question
	preview *election
}

func (q stopQuestion) follow(d *dashboard) {
	e := q.preview
	e.follow(d)
	q.lines = describeChange(q.do.command)
	if c, _ := e.stop(); c == q.do.command && e.forecast != nil {
		q.lines = append(q.lines, "", slices.Concat(e.forecast.outcome, e.forecast.risk).Text())
	}
}

func (e *election) whatIfKeys(d *dashboard) []key.Help {
	keys := []key.Help{brokerKeys, tryOnCopyKey}
	if _, does := e.stop(); labOnly(d) == "" {
		keys[1] = key.Help{Key: "enter", Desc: does}
	}
	if e.forecast != nil && len(e.forecast.groups) > 1 {
		keys = append(keys, key.Help{Key: "tab", Desc: "next group"})
	}
	keys = append(keys, e.whyKeys(d)...)
	return append(keys, key.Help{Key: "j k", Desc: "row"}, strategyKeys, cancelKey)
}

var harmTexts = [...]string{
	0:                       "only change leader",
	model.StopRejectsWrites: "reject acks=all writes",
	model.StopTakesOffline:  "go offline",
	model.StopIsHeldUp:      "delay the shutdown, then go offline",
	model.StopLosesRecords:  "lose records",
}

// forecastOfStop has no command to run.
func forecastOfStop(f *model.Frame, p *model.ElectionPreview) *forecast {
	c := &forecast{of: p, leaders: p.Leaders}
	var harms []string
	for _, g := range p.Groups {
		c.groups = append(c.groups, forecastGroup{title: "Would " + harmTexts[g.Harm], waitsFor: model.NoBroker,
			count: g.Count, rows: numbers{0, len(g.Shown)}, unlisted: g.Count - len(g.Shown),
			row: func(f *model.Frame, i int) forecastRow { return stopRow(f, &p.Results[g.Shown[i]]) }})
		if g.Harm != 0 {
			subject := model.Plural(g.Count, "partition")
			if harms != nil { // each partition is in only one group
				subject = itoa(g.Count) + " more"
			}
			harms = append(harms, subject+" would "+harmTexts[g.Harm])
		}
	}
	if p.Stop.Objection != "" {
		harms = slices.Insert(harms, 0, p.Stop.Objection)
	}
	for _, text := range p.Stop.Unknown {
		c.warnings = append(c.warnings, panes.WithAskKey(f, text, panes.CloseAndAsk))
	}
	switch {
	case harms != nil:
		c.outcome = line{{bad, "Not safe: " + strings.Join(harms, "; ") + ". "}}
	case c.warnings != nil:
		c.outcome = line{{warn, words.Sentence(c.warnings[0]) + " "}}
		c.warnings = c.warnings[1:]
	case p.Stop.Stall != "": // green would hide the difference from a shutdown
		c.outcome = line{{plain, words.Sentence(p.Stop.Safe) + " "}}
	default:
		c.outcome = line{{good, words.Sentence(p.Stop.Safe) + " "}}
	}
	if p.Stop.Stall != "" {
		c.warnings = append(c.warnings, words.Capitalized(p.Stop.Stall))
	}
	if p.Leaders != nil {
		moved := 0
		for _, b := range p.Leaders {
			moved += b.Gains
		}
		c.risk = line{{strong, model.Plural(moved, "leader") + " would move."}}
	}
	return c
}

func stopRow(f *model.Frame, r *model.PreviewResult) forecastRow {
	v := &r.Verdict
	row := forecastRow{TopicPartition: r.TopicPartition, from: r.OldLeader, to: v.Leader, detail: "ISR " + model.JoinIDs(v.New.ISR)}
	row.why = askedCandidates(f, r.TopicPartition, v, model.LogEnds{})
	switch {
	case r.Harm == model.StopRejectsWrites:
		row.why = append(row.why, line{{bad, "With " + row.detail + ", it would " + harmTexts[r.Harm] + "."}})
	case r.Harm == model.StopLosesRecords:
		row.why = append(row.why, line{{bad, "The new leader may be missing records."}})
	case v.Why != "":
		row.why = append(row.why, line{{bad, words.Sentence(v.Why)}})
	}
	return row
}
