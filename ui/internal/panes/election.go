package panes

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file draws the Step view's election pane. For each partition that fits, the pane shows the
// election's choice of a leader, followed by the reason why each replica won or was skipped.

// MinElectionHeight is the minimum height of the election pane: a title, one partition and three replicas.
const MinElectionHeight = 5

// DrawElection draws the election pane, which explains why each replica was elected or skipped. The
// title shows the election's stages, unless another pane is already showing the stages of request
// r. The request may be nil.
func DrawElection(a area, f *model.Frame, e *story.Election, r *story.Request) {
	title := words.MarkInferred("Election for "+narration.PartitionsText(e, e.Count()), e.Inferred)

	// Without the stages, the title bar has room for the strategy. Prefer Kafka's class name for it.
	suffix := titleBarStages(f, e, r)
	if suffix == nil {
		class := StrategyClass(e.Strategy)
		if class != "" && canvas.Width(title+class)+2*frameWidth <= a.W {
			suffix = line{{jsonWord, " " + class + " "}}
		} else {
			title += narration.StrategySuffix(e)
		}
	}
	titleWidth := max(a.W/2, a.W-frameWidth-canvas.Width(suffix.Text()))
	title = fitNames(f, title, titleWidth)

	body := a.Title(title, false, "")
	body.PutLines(electionLines(f, e, a.W, a.H-titleRows))
	a.Sub(canvas.Width(title)+frameWidth, 0, a.W, 1).PutLine(0, suffix)
}

// titleBarStages returns the election's stages for the pane's title bar, or nil if the pane of
// request r already shows the progress. r may be nil.
func titleBarStages(f *model.Frame, e *story.Election, r *story.Request) line {
	if r != nil && r.Kind == story.Elects {
		return nil
	}

	space := span{plain, " "}
	stages := electionStages(f, e, "written")
	if unresponsiveBrokers(f) != nil && e.Stage(f) == story.BrokersNotified {
		// The last stage names those brokers, which leaves no room for the other stages.
		return line{space, stages[len(stages)-1], space}
	}
	if r != nil && r.Tasks() != nil {
		return nil
	}

	stages[0] = space // replaces the row's indentation
	return append(stages, space)
}

// electionLines explains the selected partition, then the worst of the others, and counts the rest.
// It returns at most h lines, unless that is too few for one partition and its new leader.
func electionLines(f *model.Frame, e *story.Election, w, h int) []line {
	const briefRows = 2 // a partition, and one row for all of its replicas

	lines := explainChoice(f, e, e.Selected, w, h)

	// Keep count of the partitions that aren't shown, in total and by outcome.
	omitted := e.Count() - 1
	omittedTally := e.Tally
	omittedTally[e.Selected.Effect]--

	for _, choice := range e.Worst {
		if choice.Elect == e.Selected.Elect {
			continue
		}

		room := h - len(lines)
		others := omitted - 1
		block := explainChoice(f, e, choice, w, h)
		crowdsOutOthers := len(block)+others*briefRows > room
		if crowdsOutOthers && len(block) > briefRows {
			block = append(block[:1], briefReasonLines(replicaReasons(f, choice), w, e.Inferred)...)
		}

		if others > 0 {
			room-- // for the row that counts them
		}
		if len(block) > room {
			break
		}
		lines = append(lines, block...)
		omitted--
		omittedTally[choice.Effect]--
	}

	// If this row doesn't fit, the counts are still in the title and in the dashboard's "Next" row.
	if omitted > 0 && len(lines) < h {
		row := line{{faint, "   and " + itoa(omitted) + " more: "}}
		lines = append(lines, append(row, outcomeCounts(f, e, omittedTally)...))
	}
	return lines
}

// explainChoice returns a line for the partition and one for each replica, as far as h lines allow.
// If the config for unclean elections affects the choice, a last line describes it.
func explainChoice(f *model.Frame, e *story.Election, c story.Choice, w, h int) []line {
	lines := []line{choiceLine(f, e, c, w)}
	lines = append(lines, reasonLines(replicaReasons(f, c), h-1, e.Inferred)...)

	configMatters := c.Setting != "" && e.Strategy == model.OfflineStrategy && hasOnlineCandidate(&c.Verdict)
	if configMatters && len(lines) < h {
		lines = append(lines, line{{faint, reasonIndent + c.Setting}})
	}
	return lines
}

// hasOnlineCandidate reports whether there is a replica that an unclean election could choose.
func hasOnlineCandidate(v *model.Verdict) bool {
	return slices.ContainsFunc(v.Candidates, func(c model.Candidate) bool { return c.Online })
}

// choiceLine says what the election does to one partition.
func choiceLine(f *model.Frame, e *story.Election, c story.Choice, w int) line {
	sign := span{plain, "   "}
	if c.IsHarmful() {
		sign = span{bad, " ✗ "}
	}

	change := span{plain, narration.ElectionChangeText(c)}
	if code := e.Failure(c); code != model.CodeOK && e.Stage(f) >= story.Written {
		change = span{bad, "not written: ZooKeeper returned " + code.String()}
	}

	row := line{sign, {strong, c.TopicPartition.String()}, {plain, ": "}, change}
	return words.FitNames(f.Cluster(), row, w)
}

// electionStages returns the row of an election's stages. The controller chooses the leaders, writes
// them to ZooKeeper and notifies the brokers. writeLabel names the second stage. e is nil before the
// election has begun.
//
// One key press takes the debugger through both the write and the notification. They therefore
// appear as a single stage while both are pending, and again when both have succeeded.
func electionStages(f *model.Frame, e *story.Election, writeLabel string) line {
	const notifyLabel = "brokers notified"

	stage := story.Choosing
	if e != nil {
		stage = e.Stage(f)
	}
	chosen := doneStage("chosen")
	switch {
	case stage == story.Choosing:
		return joinStages(activeStage("choosing"), pendingStage(writeLabel+" and "+notifyLabel))
	case e.Elected() == 0:
		return joinStages(line{{bad, "✗ "}, {plain, "no eligible leader"}}, line{{faint, "nothing to write"}})
	case stage == story.Chosen:
		return joinStages(chosen, pendingStage(writeLabel+" and "+notifyLabel))
	}

	// ZooKeeper has responded to the writes, some of which may have failed.
	written := doneStage(writeLabel)
	if e.Unwritten == e.Elected() {
		written = line{{bad, "✗ not written"}}
	} else if e.Unwritten > 0 {
		succeeded := e.Elected() - e.Unwritten
		written = line{{warn, "● " + itoa(succeeded) + " of " + itoa(e.Elected()) + " " + writeLabel}}
	}
	if stage != story.BrokersNotified {
		return joinStages(chosen, written, pendingStage(notifyLabel))
	}

	// The controller has sent its requests. If kstate only observes the controller, it has inferred that.
	if brokers := unresponsiveBrokers(f); brokers != nil {
		return joinStages(chosen, written, line{{warn, "● no response from " + words.BrokersText(brokers)}})
	}
	notified := words.MarkInferred(notifyLabel, f.Mode.Beside())
	if e.Unwritten > 0 {
		return joinStages(chosen, written, doneStage(notified))
	}
	return joinStages(chosen, doneStage(writeLabel+" and "+notified))
}

// unresponsiveBrokers returns the brokers that leave the controller's requests unanswered, because
// they are cut off or silent. It returns nil if f shows the past.
func unresponsiveBrokers(f *model.Frame) []int32 {
	if f.Past != nil {
		return nil
	}

	var brokers []int32
	for _, channel := range f.Channels {
		isCutOff := channel.Depth > 0 && !channel.Connected
		if isCutOff || channel.Silent(f.Now) > 0 {
			brokers = append(brokers, channel.Broker)
		}
	}
	return brokers
}

// OutcomesByUrgency gives the order in which to list an election's outcomes. Those that need the
// operator's attention come first.
var OutcomesByUrgency = []model.ElectionEffect{
	model.ChangesUncleanly,
	model.CannotChange,
	model.ChangesLeader,
	model.ElectsAgain,
}

var outcomeStyles = [...]style{
	model.ChangesUncleanly: bad,
	model.CannotChange:     bad,
	model.ChangesLeader:    good,
	model.ElectsAgain:      plain,
}

// outcomeCounts returns a row that gives the tally's number of partitions for each outcome.
func outcomeCounts(f *model.Frame, e *story.Election, tally model.ElectionTally) line {
	var row line
	for _, effect := range OutcomesByUrgency {
		n := tally[effect]
		if n <= 0 {
			continue
		}

		// No outcome is good if the cluster has changed so that the pending step would do harm.
		st := outcomeStyles[effect]
		if f.Outdated != nil {
			st = bad
		}
		row = append(row, span{st, OutcomeText(e, effect, n)}, span{plain, "   "})
	}
	return row
}

// OutcomeText describes the outcome for n partitions, such as "3 get a new leader". The count comes
// first so that it can't be mistaken for a broker ID.
func OutcomeText(e *story.Election, effect model.ElectionEffect, n int) string {
	withCount := func(singular, plural string) string {
		if n == 1 {
			return "1 " + singular
		}
		return itoa(n) + " " + plural
	}

	switch {
	case effect == model.ChangesUncleanly:
		return withCount("is unclean", "are unclean")
	case effect == model.ChangesLeader:
		return withCount("gets", "get") + " a new leader"
	case effect == model.ElectsAgain:
		return withCount("keeps its leader", "keep their leader")
	case e.Strategy == model.OfflineStrategy:
		return withCount("has", "have") + " no live in-sync replica"
	}
	return withCount("has", "have") + " no eligible leader"
}
