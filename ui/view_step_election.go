package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/story"
)

// This file is the part of the Step view that follows an election.

// election is the one that the Step view shows, or nil.
func (d *dashboard) election() *story.Election { return d.following.Election(d.frame) }

// drawElection shows how far an election is, and why each replica of the selected partition wins or is passed over.
// It takes at most h rows of the area.
func (d *dashboard) drawElection(a *area, e *story.Election, h int) {
	f, c := d.frame, e.Selected
	lines := []line{electionStages(f, e)}
	if e.Count() > 1 {
		lines = append(lines, outcomeCounts(f, e, a.w))
	}
	lines = append(lines, choiceLine(f, e, c, a.w))
	replicas := standings(f, c)
	if h-1-len(lines) < len(replicas) { // the sentences below say as much as the stages
		lines = lines[1:]
	}
	lines = append(lines, standingLines(replicas, h-1-len(lines), e.Inferred)...)
	if c.Setting != "" && e.Strategy == model.OfflineStrategy && settingMatters(&c.Verdict) && len(lines) < h-1 {
		lines = append(lines, line{{faint, "   " + c.Setting}})
	}
	pane := a.take(1 + len(lines))
	title := marked("Election of "+electorateText(e, e.Count())+strategyText(e), e.Inferred)
	title = fitNames(f.Cluster(), line{{plain, title}}, pane.w-frameWidth).text()
	pane.title(title, false, d.electionCause(e)).putLines(lines)
	if e.Count() > 1 {
		pane.onClick(open(newChoices))
	}
}

// electionCause names the event of an election, after the time of one that is over.
func (d *dashboard) electionCause(e *story.Election) string {
	var parts []string
	if e.Ended(d.frame) {
		parts = append(parts, d.clock(e.At))
	}
	switch e.Cause.(type) {
	case nil:
	case *model.OperatorElection: // its title would repeat the strategy
		parts = append(parts, "on request")
	default:
		parts = append(parts, eventTitle(episodeAt(d.frame, e.EventFirst, e.Cause)))
	}
	return strings.Join(parts, " ")
}

func electionStages(f *model.Frame, e *story.Election) line {
	stage := e.Stage(f)
	done := func(text string) line { return line{{good, "✓ "}, {plain, text}} }
	ahead := func(text string) line { return line{{faint, "○ " + text}} }
	chosen, written, told := done("chosen"), ahead("written to ZooKeeper"), ahead("brokers told")
	switch {
	case stage == story.Choosing:
		chosen = line{{warn, "● "}, {strong, "choosing"}}
	case e.Elected() == 0:
		chosen, written, told = line{{bad, "✗ "}, {plain, "no candidate"}}, line{{faint, "nothing to write"}}, line{{faint, "nothing to tell"}}
	case stage == story.Chosen:
	case e.Unwritten == e.Elected():
		written = line{{bad, "✗ not written"}}
	case e.Unwritten > 0:
		written = line{{warn, "● " + itoa(e.Elected()-e.Unwritten) + " of " + itoa(e.Elected()) + " written to ZooKeeper"}}
	default:
		written = done("written to ZooKeeper")
	}
	if stage == story.Told {
		told = done(marked("brokers told", f.Mode.Beside()))
		if ids := unreached(f, e); ids != nil {
			told = line{{warn, "● no answer from " + brokersText(ids)}}
		}
	}
	l := append(line{{plain, "   "}}, chosen...)
	l = append(append(l, span{border, " ─ "}), written...)
	return append(append(l, span{border, " ─ "}), told...)
}

// unreached lists the recipients of an election that leave requests unanswered, because they are cut off or silent.
func unreached(f *model.Frame, e *story.Election) (ids []int32) {
	if f.Past != nil {
		return nil
	}
	for _, c := range f.Channels {
		stuck := c.Depth > 0 && !c.Connected || c.Silent(f.Now) > 0
		if stuck && slices.Contains(e.Recipients, c.Broker) {
			ids = append(ids, c.Broker)
		}
	}
	return ids
}

// settingMatters tells that an unclean election has, or would have, a candidate.
func settingMatters(v *model.Verdict) bool {
	return slices.ContainsFunc(v.Candidates, func(c model.Candidate) bool { return c.Online })
}

var (
	outcomeNames  = [...]string{model.ChangesUncleanly: "unclean", model.ChangesLeader: "new leader", model.CannotChange: "no candidate", model.ElectsAgain: "same leader"}
	outcomeStyles = [...]style{model.ChangesUncleanly: bad, model.ChangesLeader: good, model.CannotChange: bad, model.ElectsAgain: plain}
)

// outcomeCounts counts the partitions by outcome. If there is room, it names the brokers that were chosen.
func outcomeCounts(f *model.Frame, e *story.Election, w int) line {
	l := line{{plain, "   "}}
	for _, effect := range listedOutcomes {
		if n := e.Tally[effect]; n > 0 {
			st := outcomeStyles[effect]
			if f.Outdated != nil {
				st = bad
			}
			l = append(l, span{st, outcomeText(e, effect, n)}, span{plain, "   "})
		}
	}
	hint := line{{keyName, "enter"}, {plain, " lists them"}}
	if winners := "chosen: " + brokersText(e.Winners) + "   "; e.Winners != nil && width(l.text()+winners+hint.text()) <= w {
		l = append(l, span{plain, winners})
	}
	return append(l, hint...)
}

// outcomeText begins with the count, so that nobody takes that for the id of a broker.
func outcomeText(e *story.Election, effect model.ElectionEffect, n int) string {
	verb := func(one, several string) string {
		if n == 1 {
			return "1 " + one
		}
		return itoa(n) + " " + several
	}
	switch {
	case effect == model.ChangesUncleanly:
		return verb("is unclean", "are unclean")
	case effect == model.ChangesLeader:
		return verb("gets", "get") + " a new leader"
	case effect == model.ElectsAgain:
		return verb("keeps its leader", "keep their leader")
	case e.Strategy == model.OfflineStrategy:
		return verb("has", "have") + " no in-sync replica up"
	}
	return verb("has", "have") + " no candidate"
}

// choiceLine says what the election does to one partition.
func choiceLine(f *model.Frame, e *story.Election, c story.Choice, w int) line {
	change := span{plain, changeText(c)}
	if code := e.Failure(c); code != model.CodeOK && e.Stage(f) >= story.Written {
		change = span{bad, "not written: ZooKeeper answered " + code.String()}
	}
	return fitNames(f.Cluster(), line{{plain, "   "}, {strong, c.TopicPartition.String()}, {plain, ": "}, change}, w)
}

// listedOutcomes has the outcomes that need the operator first.
var listedOutcomes = []model.ElectionEffect{model.ChangesUncleanly, model.CannotChange, model.ChangesLeader, model.ElectsAgain}

// drawChoiceList lists the first partitions of an election. A click selects one.
func (d *dashboard) drawChoiceList(a area, e *story.Election) {
	a = a.title("Partitions of this election", false, itoa(e.Count()))
	shown := 0
	for _, effect := range listedOutcomes {
		for _, c := range e.Choices[effect] {
			if shown == a.h-1 && e.Count() > a.h {
				a.put(3, shown, faint, "and "+itoa(e.Count()-shown)+" more")
				return
			}
			row := a.sub(0, shown, a.w, 1)
			row.putLine(0, choiceLine(d.frame, e, c, a.w))
			if c.Elect == e.Selected.Elect {
				row.put(1, 0, heading, "►")
			}
			row.onClick(func(*dashboard) { e.Selected = c })
			shown++
		}
	}
}

// newChoices lists the partitions of the election by outcome. The Step view then explains the one that is chosen.
func newChoices(d *dashboard) dialog {
	const noteWidth = len("  leader 1001 → 1002")
	e, names := d.election(), min(menuWidth, d.w-frameWidth)-itemIndent-noteWidth
	m := &menu{name: "Partitions of this election", yes: "explain"}
	if d.frame.At != nil {
		m.items = append(m.items, menuItem{text: "the next step in full", yes: "open", do: outcome{close: 1, open: newStepDetail(d)}})
		m.at = len(m.items)
	}
	for _, effect := range listedOutcomes {
		list := slices.Clone(e.Choices[effect])
		if len(list) == 0 {
			continue
		}
		heading := capitalized(outcomeNames[effect]) + ": " + itoa(e.Tally[effect])
		if len(list) < e.Tally[effect] {
			heading += "; these are the first " + itoa(len(list)) + ", and the records (v) have all"
		}
		m.head(heading)
		slices.SortStableFunc(list, func(a, b story.Choice) int { return model.InternalLast(a.Topic, b.Topic) })
		for _, c := range list {
			m.items = append(m.items, menuItem{text: shortPartition(d.frame.Cluster(), c.TopicPartition, names), note: leaderChange(c),
				do: outcome{close: 1, then: func(*dashboard) { e.Selected = c }}})
		}
	}
	return m
}
