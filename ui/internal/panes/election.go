package panes

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file draws the Step view's election pane. For each partition that fits, the pane shows the
// election's choice of a leader, followed by the reason why each replica won or was skipped:
//
//	orders-0: leader 1 → 2, ISR …
//	  broker 1  down
//	► broker 2  first live, in-sync replica
//	  broker 3  in sync, but listed later
//	and 36 more: 36 get a new leader

// MinElectionHeight is the minimum height of the election pane: a title, one partition and three replicas.
const MinElectionHeight = 5

// DrawElection draws the election pane, which explains why each replica was elected or skipped. The
// title shows the election's stages, unless another pane is already showing the stages of job,
// which may be nil.
func DrawElection(a area, f *frame.Frame, e *story.Election, job *story.Job) {
	title := words.MarkInferred("Election for "+narration.PartitionsText(e, e.Count()), e.Inferred)

	// Without the stages, the title bar has room for the strategy. Prefer Kafka's class name for it.
	suffix := titleBarStages(f, e, job)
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

// electionLines explains the selected partition, then the worst of the others, and counts the rest.
// It returns at most h lines, unless that is too few for one partition and its new leader.
func electionLines(f *frame.Frame, e *story.Election, w, h int) []line {
	omitted := omittedChoices{count: e.Count(), tally: e.Tally}

	lines := explainChoice(f, e, e.Selected, w, h)
	omitted.remove(e.Selected)

	for _, choice := range e.Worst {
		if choice.Elect == e.Selected.Elect {
			continue
		}
		room := roomForChoice(h-len(lines), omitted.count-1)

		block := explainChoice(f, e, choice, w, h)
		if len(block) > room.inFull && len(block) > briefChoiceRows {
			block = explainChoiceBriefly(f, e, choice, w)
		}
		if len(block) > room.atMost {
			break
		}
		lines = append(lines, block...)
		omitted.remove(choice)
	}

	// If this row doesn't fit, the counts are still in the title and in the dashboard's "Next" row.
	if omitted.count > 0 && len(lines) < h {
		row := line{{faint, "   and " + text.Itoa(omitted.count) + " more: "}}
		lines = append(lines, append(row, outcomeCounts(f, e, omitted.tally)...))
	}
	return lines
}

// omittedChoices counts the partitions of an election that aren't shown, in total and by outcome.
type omittedChoices struct {
	count int
	tally model.ElectionTally
}

func (o *omittedChoices) remove(shown story.Choice) {
	o.count--
	o.tally[shown.Effect]--
}

// briefChoiceRows is the usual height of a brief explanation: the partition, and a row for all its replicas.
const briefChoiceRows = 2

// choiceRoom holds the limits on the height of one partition's explanation.
type choiceRoom struct {
	inFull int // leaves room to explain each later partition briefly
	atMost int // leaves room only for a row that counts the later partitions
}

// roomForChoice divides the free rows between one partition and the given number of later ones.
func roomForChoice(freeRows, later int) choiceRoom {
	room := choiceRoom{inFull: freeRows - later*briefChoiceRows, atMost: freeRows}
	if later > 0 {
		room.atMost--
	}
	return room
}

// explainChoiceBriefly returns a line for the partition, followed by its replicas side by side.
func explainChoiceBriefly(f *frame.Frame, e *story.Election, c story.Choice, w int) []line {
	return append([]line{choiceLine(f, e, c, w)}, briefReasonLines(replicaReasons(f, c), w, e.Inferred)...)
}

// explainChoice returns a line for the partition and one for each replica, as far as h lines allow.
// If the config for unclean elections affects the choice, a last line describes it.
func explainChoice(f *frame.Frame, e *story.Election, c story.Choice, w, h int) []line {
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
func choiceLine(f *frame.Frame, e *story.Election, c story.Choice, w int) line {
	sign := span{plain, "   "}
	if c.IsHarmful() {
		sign = span{bad, " ✗ "}
	}

	change := span{plain, narration.ElectionChangeText(c)}
	if code := e.Failure(c); code != model.CodeOK && e.Stage(f) >= story.Written {
		change = span{bad, "not written: ZooKeeper returned " + code.String()}
	}

	row := line{sign, {strong, c.TopicPartition.String()}, {plain, ": "}, change}
	return ElectionNames(f, e).Fit(row, w)
}

// ElectionNames returns the Names for a pane that lists an election's partitions.
func ElectionNames(f *frame.Frame, e *story.Election) words.Names {
	return words.Among(f.Cluster(), func() (topics []string) {
		for _, choices := range e.Choices {
			for i := range choices {
				topics = append(topics, choices[i].Topic)
			}
		}
		return slices.Compact(topics)
	})
}
