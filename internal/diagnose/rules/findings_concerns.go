package rules

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"kstate/model"
)

const namesInConcern = 3

// Concerns groups findings into the entries that the dashboard shows. Like WriteFindings, it puts the most
// severe first and nests effects under their causes. Each entry takes its Since time from its findings.
func Concerns(list []model.Finding) []model.Concern {
	var out []model.Concern
	for _, p := range asOneOutage(paragraphs(list)) {
		var lines []model.Concern
		for _, b := range p.bundles(1) {
			lines = append(lines, b.concern())
		}
		if p.cause == nil {
			out = append(out, lines...)
			continue
		}
		c := bundle{[]*model.Finding{p.cause}, Of(p.cause)}.concern()
		if p.deadBrokers != nil {
			c.Key, c.Others = c.Kind, nil
			for _, id := range p.deadBrokers {
				c.Others = append(c.Others, fmt.Sprint(id))
			}
		}
		for i := range lines {
			lines[i].Key += " by " + c.Key
		}
		slices.SortStableFunc(lines, func(x, y model.Concern) int { return cmp.Compare(worst[x.Severity], worst[y.Severity]) })
		c.Severity, c.Effects, c.Fix = p.severity, lines, alternatives(append([]*model.Finding{p.cause}, p.effects...))
		out = append(out, c)
	}
	slices.SortStableFunc(out, func(x, y model.Concern) int { return cmp.Or(worst[x.Severity]-worst[y.Severity], harm(&y)-harm(&x)) })
	return out
}

// urgent are the kinds of concerns that come before all others of their severity.
var urgent = append([]Kind{ControllerCannotStart, ControllerRival, ControllerReplaced, ControllerPaused, KRaftController, ControllerNotReacting,
	StateFromNewerEpoch, StateEpochAbove, LabFailure}, ControllerOutOfAction...)

// harm returns a score for sorting dashboard entries of equal severity, highest first. CopySkipped
// ranks highest because it is time-critical. Next come controller problems, since nothing recovers
// without a controller, along with faults injected in the lab. For any other entry, the score is
// the number of findings that have the entry's severity.
func harm(c *model.Concern) int {
	if Kind(c.Kind) == CopySkipped { // there are only seconds
		return math.MaxInt32
	}
	if slices.Contains(urgent, Kind(c.Kind)) {
		return math.MaxInt32 - 1
	}
	n := c.Count
	for i := range c.Effects {
		if c.Effects[i].Severity == c.Severity {
			n += c.Effects[i].Count
		}
	}
	return n
}

func (b bundle) concern() model.Concern {
	first := b.findings[0]
	c := model.Concern{Key: first.Kind, Kind: first.Kind, Severity: first.Severity, Text: b.text(namesInConcern), Count: len(b.findings), Since: b.since(), About: first.About(), Fix: alternatives(b.findings)}
	if b.rule.Many == "" || rootName(first) != "" { // these never share a line
		c.Key += " " + subjectOf(first)
	}
	if first.Severity != b.rule.Severity { // those of the usual one have a line of their own
		c.Key += " " + string(first.Severity)
	}
	if b.rule == workInProgress {
		c.Key = b.rule.Label
		moves := slices.DeleteFunc(slices.Clone(b.findings), awaitsController)
		c.Fix = alternatives(moves)
		if len(c.Fix) > 0 { // the explanation must have the fix that the line names
			c.About = c.Fix[0].Helps[0]
		} else if len(moves) > 0 {
			c.About = moves[0].About()
		}
	}
	c.Headline = b.headline()
	if len(b.findings) > 1 {
		c.Label = cmp.Or(b.rule.Label, b.pluralPhrase())
		c.First = model.Printable(first.Text)
	}
	for _, f := range b.findings {
		if f.LeftOut && f.Fix == nil {
			c.LeftOut++
		}
		switch s := f.About(); s.Kind {
		case model.PartitionSubject:
			c.Partitions = append(c.Partitions, model.TP(s.Topic, s.Partition))
		case model.TopicSubject:
			c.Topics = append(c.Topics, s.Topic)
		default:
			c.Others = append(c.Others, subjectOf(f))
		}
	}
	slices.SortFunc(c.Partitions, model.TopicPartition.Compare)
	if b.rule == workInProgress { // a move and its throttle are two findings
		c.Partitions = slices.Compact(c.Partitions)
	}
	slices.Sort(c.Topics)
	return c
}

// alternatives returns the distinct remedies for the given findings, least harmful first. It omits
// remedies that retire a broker.
func alternatives(list []*model.Finding) []model.Fix {
	var out []model.Fix
	at := map[model.RemedyKey]int{}
	for _, f := range list {
		for _, a := range f.Advice {
			if isRetirement(a) { // the explanation of the broker has it
				continue
			}
			j, known := at[a.ID()]
			if !known {
				j, at[a.ID()] = len(out), len(out)
				out = append(out, model.Fix{Remedy: a.Remedy, Tried: a.Tried})
			}
			out[j].Helps = append(out[j].Helps, f.About())
		}
	}
	slices.SortStableFunc(out, func(x, y model.Fix) int { return model.LeastHarmFirst(x.Remedy, y.Remedy) })
	return out
}
