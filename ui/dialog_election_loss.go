package ui

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// What the election dialog says and offers before records are given up.

// maxRescues is how many remedies without a loss the dialog names.
const maxRescues = 3

// noteLoss remembers a partition that loses records. One stands for all that wait for the same brokers.
func (c *forecast) noteLoss(v *model.View, tp model.TopicPartition) {
	sameISR := func(other model.TopicPartition) bool {
		a, b := v.Leadership(tp), v.Leadership(other)
		return a != nil && b != nil && slices.Equal(a.ISR, b.ISR)
	}
	if len(c.atRisk) < maxRescues && !slices.ContainsFunc(c.atRisk, sameISR) {
		c.atRisk = append(c.atRisk, tp)
	}
}

const unknownLogs = "kstate can't tell which replica has the most records for "

// compareLogs warns where Kafka's unclean election passes over a better log, or may do so.
func (c *forecast) compareLogs(f *model.Frame, p *model.ElectionPreview) {
	var passedOver, unknown []model.TopicPartition
	for i := range p.Results {
		r := &p.Results[i]
		if !r.Verdict.Unclean {
			continue
		}
		tp := r.TopicPartition
		c.noteLoss(f.Cluster(), tp)
		switch logs := p.Logs[tp]; {
		case logs.Loss != "" && logs.Best != r.Verdict.Leader && objectionTo(f, tp, logs.Best) == "":
			passedOver = append(passedOver, tp)
			if c.better == nil && !f.Cluster().Assignment(tp).IsBeingReassigned() { // then it can't be reordered
				c.better = r
			}
		case hasUnknownRival(&r.Verdict, logs):
			unknown = append(unknown, tp)
		}
	}
	if passedOver != nil {
		c.warnings = append(c.warnings, words.Capitalized(model.WarnBetterReplica)+model.FirstOf(passedOver, 2, ", "))
	}
	if unknown != nil {
		c.warnings = append(c.warnings, unknownLogs+model.FirstOf(unknown, 2, ", "))
	}
}

// hasUnknownRival tells that several replicas are up, and not all of their logs are known.
func hasUnknownRival(v *model.Verdict, logs model.LogEnds) bool {
	up := slices.DeleteFunc(slices.Clone(v.Candidates), func(c model.Candidate) bool { return !c.Online })
	return len(up) > 1 && slices.ContainsFunc(up, func(c model.Candidate) bool {
		_, known := logs.ByBroker[c.Broker]
		return !known
	})
}

// electBetter turns from Kafka's unclean election to the replica that it passes over.
func (e *election) electBetter() {
	r, p := e.forecast.better, e.forecast.of
	logs := p.Logs[r.TopicPartition]
	text := fmt.Sprintf("Kafka's own unclean election (press %d) would pick broker %d, with %s.",
		methodOf(model.OfflineUncleanStrategy, 0)+1, r.Verdict.Leader, logs.Loss)
	if others := p.Tally.Changes() - 1; others > 0 {
		text += " Afterwards, press V for " + model.Plural(others, "more offline partition") + "."
	}
	e.method = methodOf(0, model.NamedLeader)
	e.brokers.choose(logs.Best)
	e.broker = logs.Best
	e.choose(model.Scope{Subject: model.PartitionAsSubject(r.TopicPartition)})
	e.message = span{plain, text}
}

// rescues are what f offers for the partitions at risk, if its first remedy loses nothing.
func (c *forecast) rescues(f *model.Frame) (list []*model.Concern) {
	for _, tp := range c.atRisk {
		found := facts.FixesFor(f.Attention, model.PartitionAsSubject(tp))
		if found == nil {
			continue
		}
		x := &found.Fix[0]
		listed := slices.ContainsFunc(list, func(other *model.Concern) bool { return other.Fix[0].ID() == x.ID() })
		if x.Tried && x.Harm < model.LosesRecords && len(x.Loses) == 0 && !listed {
			list = append(list, found)
		}
	}
	return list
}

// rescueLines come before all else.
func (c *forecast) rescueLines(f *model.Frame, w int) (lines []line) {
	for _, x := range c.rescues(f) {
		lines = append(lines, canvas.WrapText(good, "To avoid data loss, "+words.FixTitle(&x.Fix[0].Remedy)+".", w, 0)...)
	}
	return lines
}
