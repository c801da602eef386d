package ui

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/words"
)

// newHarm says what a command of the lab destroys, before it is given.
func newHarm(c model.Command, deed string, harm ...string) dialog {
	return &question{name: "Are you sure?", yes: deed, lines: append(describeChange(c), harm...),
		do: outcome{close: 1, command: c, confirmed: true}}
}

// dataLossWarning returns the question that must precede a command which can destroy data in the lab, from whichever
// key or menu. It returns nil for other commands.
func dataLossWarning(f *model.Frame, c model.Command) dialog {
	if deletion, ok := c.(model.DeleteTopic); ok {
		return newHarm(c, "delete", deletionWarnings(f, deletion.Topic)...)
	}
	s, ok := c.(model.ChangeSetting)
	if !ok || s.Name != model.UncleanSetting {
		return nil
	}
	byDefault := slices.ContainsFunc(f.Settings, func(x model.SettingValue) bool { return x.Name == s.Name && model.IsOn(x.Value) })
	if s.Unset && (s.Topic == "" || !byDefault) || !s.Unset && !model.IsOn(s.Value) {
		return nil
	}
	scope := "all topics"
	if s.Topic != "" {
		scope = "topic " + s.Topic
	}
	harm := "This allows unclean elections for " + scope + ". Records will be lost if all of a partition's in-sync replicas are down."
	if lossy := offlineIn(f.Cluster(), words.TopicSubject(s.Topic)).lossy; lossy != nil {
		harm += " They are already down for " + model.FirstOf(lossy, 3, ", ") + "."
	}
	return newHarm(c, "change the config", harm)
}

// needsYes reports whether an outcome changes the cluster, and neither a plan nor a warning asks about it.
func (d *dashboard) needsYes(o outcome) bool {
	return describeChange(o.command) != nil && !o.confirmed && !needsPlan(d, o.command) && dataLossWarning(d.frame, o.command) == nil
}

// newChangeQuestion lies over the dialog that the change comes from, so that esc leads back to what was typed.
func newChangeQuestion(o outcome) *question {
	o.close++
	o.confirmed = true
	return &question{name: "Confirm", yes: "apply", lines: describeChange(o.command), do: o}
}

// A reassignQuestion is the dialog that confirms a reassignment in the lab and shows which broker
// will lead afterwards. On a real cluster, a planDialog is used instead.
type reassignQuestion struct {
	*question
	move    model.Reassign
	asked   bool
	askedAt int                    // the length of the history at the last request for a preview
	old     *model.ElectionPreview // the one that the frame had at that time
}

func (q *reassignQuestion) follow(d *dashboard) {
	f := d.frame
	hasAnswer := q.asked && f.Preview != nil && f.Preview != q.old && f.Preview.MoveOutcome != ""
	if hasAnswer {
		q.lines = append(describeChange(q.move), "", f.Preview.MoveOutcome)
	}
	isOutdated := hasAnswer && f.History.End() != q.askedAt
	if !q.asked || isOutdated {
		q.asked = true
		q.askedAt = f.History.End()
		q.old = f.Preview
		d.sendCommand(model.PreviewElection{Strategy: model.ReassignStrategy, Move: &q.move})
	}
}

// confirmationOf returns the question for a change that was submitted with enter.
func confirmationOf(o outcome) dialog {
	q := newChangeQuestion(o)
	if move, ok := o.command.(model.Reassign); ok {
		q.lines = append(q.lines, "", "Calculating the next leader …")
		return &reassignQuestion{question: q, move: move}
	}
	return q
}

// describeChange says what a command does to the cluster; nil if it only looks or steps.
func describeChange(c model.Command) (lines []string) {
	switch c := c.(type) {
	case model.Pause, model.Continue, model.StepBy, model.RunUntil:
		return nil
	case model.Sequence:
		for _, step := range c.Commands {
			lines = append(lines, describeChange(step)...)
		}
		return lines
	case model.ResetLab:
		if c.Plain {
			return []string{"replace everything in the lab with a new cluster"}
		}
		return []string{"replace everything in the lab with " + cmp.Or(c.Scenario, "its initial state")}
	case model.CreateTopic: // its assignment can fill the screen
		return []string{fmt.Sprintf("create topic %s: %s, replication factor %d", c.Topic, model.Plural(c.Partitions, "partition"), c.ReplicationFactor)}
	case model.DropStep:
		if c.Abandon {
			return []string{"abandon the request being stepped"}
		}
		return []string{"drop the outdated step"}
	case model.MoveLeaders: // scenarios have no statement for it
		return []string{"reorder replicas and move leaders"}
	case model.ClearFault:
		return []string{"clear the selected faults"}
	}
	if text := model.CommandText(c); text != "" {
		return []string{text}
	}
	return nil
}
