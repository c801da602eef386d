package panes

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file is the part of the Step view that follows an election.

// LeastElection is a title, the choice for a partition, and three replicas.
const LeastElection = 5

// DrawElection draws the election pane, which explains why each replica was elected or skipped. The
// title shows the election's stages, unless another pane is already showing the stages of request
// r. The request may be nil.
func DrawElection(a area, f *model.Frame, e *story.Election, r *story.Request) {
	title := words.Marked("Election for "+narration.ElectorateText(e, e.Count()), e.Inferred)
	stages := append(electionStages(f, e, "written"), span{plain, " "})
	stages[0].Text = " "
	switch {
	case r != nil && r.Kind == story.Elects:
		stages = nil
	case unreached(f) != nil && e.Stage(f) == story.Told: // there is room only for the last stage
		stages = line{stages[0], stages[len(stages)-2], stages[0]}
	case r != nil && r.Tasks() != nil:
		stages = nil
	}
	class := StrategyClass(e.Strategy)
	if stages == nil && class != "" && canvas.Width(title+class)+2*frameWidth <= a.W {
		stages = line{{jsonWord, " " + class + " "}}
	} else if stages == nil {
		title += narration.StrategyText(e)
	}
	title = words.FitNames(f.Cluster(), line{{plain, title}}, max(a.W/2, a.W-frameWidth-canvas.Width(stages.Text()))).Text()
	a.Title(title, false, "").PutLines(electionLines(f, e, a.W, a.H-1))
	a.Sub(canvas.Width(title)+frameWidth, 0, a.W, 1).PutLine(0, stages)
}

// electionLines explain the selected partition, then the worst of the others, and count the rest. They are at most h,
// unless that is too few for one choice and its winner.
func electionLines(f *model.Frame, e *story.Election, w, h int) []line {
	const briefRows = 2
	lines := explainedChoice(f, e, e.Selected, w, h)
	rest := e.Tally
	rest[e.Selected.Effect]--
	left := e.Count() - 1
	for _, c := range e.Worst {
		if c.Elect == e.Selected.Elect {
			continue
		}
		room := h - len(lines)
		if left > 1 { // for their count
			room--
		}
		block := explainedChoice(f, e, c, w, h)
		crowdsOutOthers := len(lines)+len(block)+(left-1)*briefRows > h
		if crowdsOutOthers && len(block) > briefRows {
			block = append(block[:1], briefReasonLines(replicaReasons(f, c), w, e.Inferred)...)
		}
		if len(block) > room {
			break
		}
		lines = append(lines, block...)
		rest[c.Effect]--
		left--
	}
	if left > 0 && len(lines) < h { // otherwise the title and the row Next have the counts
		lines = append(lines, append(line{{faint, "   and " + itoa(left) + " more: "}}, outcomeCounts(f, e, rest)...))
	}
	return lines
}

// explainedChoice has a line for each replica, as far as h lines allow.
func explainedChoice(f *model.Frame, e *story.Election, c story.Choice, w, h int) []line {
	lines := append([]line{choiceLine(f, e, c, w)}, reasonLines(replicaReasons(f, c), h-1, e.Inferred)...)
	if c.Setting != "" && e.Strategy == model.OfflineStrategy && settingMatters(&c.Verdict) && len(lines) < h {
		lines = append(lines, line{{faint, "     " + c.Setting}})
	}
	return lines
}

// electionStages shows how far an election is, which is nil before it has begun. write names the second stage.
func electionStages(f *model.Frame, e *story.Election, write string) line {
	stage := story.Choosing
	if e != nil {
		stage = e.Stage(f)
	}
	done := func(text string) line { return line{{good, "✓ "}, {plain, text}} }
	chosen, written, told := done("chosen"), line{{faint, "○ " + write}}, line{{faint, "○ brokers notified"}}
	switch {
	case stage == story.Choosing:
		chosen = line{{warn, "● "}, {strong, "choosing"}}
	case e.Elected() == 0:
		return joinStages(line{{bad, "✗ "}, {plain, "no eligible leader"}}, line{{faint, "nothing to write"}})
	case stage == story.Chosen:
	case e.Unwritten == e.Elected():
		written = line{{bad, "✗ not written"}}
	case e.Unwritten > 0:
		written = line{{warn, "● " + itoa(e.Elected()-e.Unwritten) + " of " + itoa(e.Elected()) + " " + write}}
	default:
		written = done(write)
	}
	if stage == story.Told {
		told = done(words.Marked("brokers notified", f.Mode.Beside()))
	}
	if ids := unreached(f); stage == story.Told && ids != nil {
		told = line{{warn, "● no response from " + words.BrokersText(ids)}}
	}
	if written[0].Style == told[0].Style && (told[0].Style == faint || told[0].Style == good) { // one key does both
		last := told[len(told)-1]
		return joinStages(chosen, append(written, span{last.Style, " and " + strings.TrimPrefix(last.Text, "○ ")}))
	}
	return joinStages(chosen, written, told)
}

// unreached lists the brokers that leave requests unanswered, because they are cut off or silent.
func unreached(f *model.Frame) (ids []int32) {
	if f.Past != nil {
		return nil
	}
	for _, c := range f.Channels {
		if c.Depth > 0 && !c.Connected || c.Silent(f.Now) > 0 {
			ids = append(ids, c.Broker)
		}
	}
	return ids
}

// settingMatters tells that an unclean election has, or would have, a candidate.
func settingMatters(v *model.Verdict) bool {
	return slices.ContainsFunc(v.Candidates, func(c model.Candidate) bool { return c.Online })
}

var outcomeStyles = [...]style{model.ChangesUncleanly: bad, model.ChangesLeader: good, model.CannotChange: bad, model.ElectsAgain: plain}

// outcomeCounts counts the partitions by outcome.
func outcomeCounts(f *model.Frame, e *story.Election, tally model.ElectionTally) (l line) {
	for _, effect := range ListedOutcomes {
		if n := tally[effect]; n > 0 {
			st := outcomeStyles[effect]
			if f.Outdated != nil {
				st = bad
			}
			l = append(l, span{st, OutcomeText(e, effect, n)}, span{plain, "   "})
		}
	}
	return l
}

// OutcomeText describes the outcome for n partitions, such as "3 get a new leader". The count comes
// first so that it can't be mistaken for a broker ID.
func OutcomeText(e *story.Election, effect model.ElectionEffect, n int) string {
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
		return verb("has", "have") + " no live in-sync replica"
	}
	return verb("has", "have") + " no eligible leader"
}

// choiceLine says what the election does to one partition.
func choiceLine(f *model.Frame, e *story.Election, c story.Choice, w int) line {
	change := span{plain, narration.ChangeText(c)}
	sign := span{plain, "   "}
	if c.IsHarmful() {
		sign = span{bad, " ✗ "}
	}
	if code := e.Failure(c); code != model.CodeOK && e.Stage(f) >= story.Written {
		change = span{bad, "not written: ZooKeeper returned " + code.String()}
	}
	return words.FitNames(f.Cluster(), line{sign, {strong, c.TopicPartition.String()}, {plain, ": "}, change}, w)
}

// ListedOutcomes has the outcomes that need the operator first.
var ListedOutcomes = []model.ElectionEffect{model.ChangesUncleanly, model.CannotChange, model.ChangesLeader, model.ElectsAgain}
