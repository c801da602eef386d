package cli

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/ops/admin"
	"kstate/internal/util/progress"
	"kstate/internal/util/term"
	"kstate/model"
)

// printProgress prints how far a change is.
func (c *changeReporter) printProgress(o admin.Progress) {
	out := c.textOutput()
	if out == nil {
		return
	}
	p, now := term.NewPrinter(out), time.Now().Format("15:04:05")
	defer p.Flush()
	if b := o.Batches; b != nil && b.Of > 1 && !b.Over {
		c.count(fmt.Sprintf("%d of %d batches done", b.Batch, b.Of), b.Done, b.Total)
		if !p.OnTerminal() || c.progressTask == nil {
			p.Line(term.Plain.Sprintf("%s %d of %d batches, %d of %d partitions", now, b.Batch, b.Of, b.Done, b.Total))
		}
		return
	}
	if p.OnTerminal() && o.Moves > maxMovesListed && c.count("reassigning", o.Moved, o.Moves) {
		return
	}
	p.Line(term.Faint.Of(now+" "), progressStyle(&o).Of(o.State+": "), term.Plain.Of(o.Text))
}

// maxMovesListed is up to how many partitions a terminal gets a line for each one that has moved.
const maxMovesListed = 10

// count shows on the status line how many partitions are done. It returns false for the first progress, and if
// there is no status line.
func (c *changeReporter) count(what string, done, total int) (counted bool) {
	counted = c.progressTask != nil
	if !counted {
		c.progressTask = progress.Begin(c.inv.ctx, what, progress.Partitions)
	}
	c.progressTask.Rename(what)
	c.progressTask.Set(done, total)
	return counted
}

// noteLeaders reports what has become of the partitions of an election or a reorder.
func (c *changeReporter) noteLeaders(end *admin.Progress) {
	for i := range end.Leads {
		c.noteElection(&end.Leads[i])
	}
	if p, leads := term.NewPrinter(c.inv.console.out), end.Leads; len(leads) > 0 && !c.inv.has("json") {
		if p.OnTerminal() && end.Batches.Of > 1 { // their result would scroll away
			leads = slices.DeleteFunc(slices.Clone(leads), electedWithoutIssue)
		}
		printElected(p, leads, c.inv.limit(defaultLimit, 0))
	}
	c.report.Missed = map[string]string{}
	for _, tp := range end.Pending {
		c.report.Missed[tp.String()] = "the run ended before its batch finished"
	}
	for _, m := range end.Missed {
		name := m.TopicPartition.String()
		if c.report.Missed[name] = m.Why; c.report.Elections[name] == nil && !c.inv.has("json") {
			c.printLine(term.Plain.Of(name+"  "), term.Bad.Of("not done: "+m.Why))
		}
	}
}

func (c *changeReporter) noteElection(o *admin.ElectionOutcome) {
	if c.report.Elections == nil {
		c.report.Elections = map[string]*electionJSON{}
	}
	j := &electionJSON{ISR: o.ISR, Why: o.Why, Verified: o.Verified}
	if o.Leader != model.NoLeader {
		j.Leader = &o.Leader
	}
	if o.Error != "" {
		j.Error = &o.Error
	}
	c.report.Elections[o.TopicPartition.String()] = j
}

// printRestoreCommand gives the command that undoes a change.
func (c *changeReporter) printRestoreCommand(file string) {
	c.printLine(term.Plain.Of("To restore the replica order: "), term.Command.Of("kstate elect restore "+model.QuoteTopic(file)+liveClusterArguments(c.inv)+brokerArguments(c.inv)))
}
