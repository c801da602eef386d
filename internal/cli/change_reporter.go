package cli

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/ops/admin"
	"kstate/internal/util/progress"
	"kstate/internal/util/shell"
	"kstate/internal/util/term"
	"kstate/model/command"
)

// A changeReporter runs a planned change and keeps the operator informed. It prints the plan, the
// prompt, the progress and the outcome as text, and collects the report for --json.
type changeReporter struct {
	inv    *invocation
	report changeReport
	wrote  bool // the cluster has confirmed a write or a request

	// unattended is set if --yes lets the change go ahead. Nobody has to decide anything then, so the text
	// leaves out whatever goes as planned.
	unattended bool

	// progressTask counts the finished partitions of a large reassignment or of a change in
	// batches. It is nil until the first such update, and stays nil without a status line.
	progressTask *progress.Task
}

// run carries out the change. Its error determines the exit code.
func (c *changeReporter) run(op *admin.Operation) error {
	opt := admin.RunOptions{
		Show:     c.showPlan,
		DryRun:   c.inv.has(dryRunFlag),
		AuditLog: c.inv.get(auditLogFlag),
		Wrote:    func() { c.recordWrite(op.Plan()) },
		Timeout:  c.inv.get(outcomeTimeoutFlag),
		Report:   c.printProgress,

		AcceptDataLoss: c.inv.has(acceptDataLossFlag),
	}
	if !c.inv.has(yesFlag) {
		opt.Ask = func(string) (string, error) { return c.confirm(op.Plan()) }
	}
	c.unattended = goesAheadUnattended(op, &opt)

	final, err := op.Run(opt)
	c.progressTask.End()
	c.reportCleanUp(op.ThrottleCleanUp())
	err = explainDeniedThrottle(c.inv, op, err)

	written := state.Yes
	if !c.wrote {
		written = admin.WrittenDespite(err)
	}
	if written != state.Undecided {
		c.report.Written = new(written == state.Yes)
	}

	// A reordering that may be in effect, through this run or an earlier one, can be undone.
	plan := op.Plan()
	nothingToDo := plan.Nothing != ""
	inEffect := written != state.No || (nothingToDo && !opt.DryRun)
	if plan.OrderFile != "" && inEffect {
		c.report.OrderFile = plan.OrderFile         // saving may have changed it
		defer c.printRestoreCommand(plan.OrderFile) // it follows the outcome, even if printing that panics
	}

	return c.finish(op, final, err)
}

// goesAheadUnattended reports whether a run will neither prompt, nor be refused, nor only show its plan.
func goesAheadUnattended(op *admin.Operation, opt *admin.RunOptions) bool {
	plan := op.Plan()
	if opt.Ask != nil || opt.DryRun || plan.Refused() != "" {
		return false
	}
	return plan.Nothing != "" || op.CheckUnattended(opt.AcceptDataLoss) == nil
}

// finish reports how a change has ended, and marks its error with the reason and the exit code.
// final is the last update on the change, or nil if there was none.
func (c *changeReporter) finish(op *admin.Operation, final *admin.Progress, err error) error {
	if errors.Is(err, admin.ErrBrokersUnchecked) {
		return fmt.Errorf("%w\nIf the brokers serve their clients, go by the znodes alone:\n  %s",
			err, commandWithoutQueries(c.inv))
	}
	if err != nil && op.Plan().Refused() != "" {
		return source.Tag(errRefused, err)
	}
	if hasType[*source.UnknownError](err) {
		err = c.explainUnknownOutcome(op, err)
	}
	if final == nil {
		return err
	}

	c.reportOutcome(final)
	if err != nil && final.GiveBackCommands != nil {
		err = fmt.Errorf("%w\nTo give the leadership back:%s", err, c.commandLines(final.GiveBackCommands))
	}
	if err != nil && (final.Result == admin.PartlyDone || final.Blocked) {
		return &exitCodeError{code: exitFound, err: err}
	}
	return err
}

// commandLines returns each command on a new line, with the flags that connect it to this cluster.
func (c *changeReporter) commandLines(commands []string) (lines string) {
	for _, cmd := range commands {
		lines += fmt.Sprintf("\n  %s %s", cmd, c.connectionArguments())
	}
	return lines
}

func (c *changeReporter) connectionArguments() shell.Args {
	return slices.Concat(liveClusterArguments(c.inv), brokerConnectionArguments(c.inv))
}

// explainUnknownOutcome extends the error of a change whose outcome is unknown. It marks a change
// that may still be running, and adds the command that shows the cluster's state.
func (c *changeReporter) explainUnknownOutcome(op *admin.Operation, err error) error {
	if c.wrote || admin.UnderWay(op.Plan()) {
		err = source.Tag(errUnfinished, err)
	}
	if c.inv.has(dryRunFlag) || isPermissionDenied(err) {
		return err
	}
	flags := liveClusterArguments(c.inv)
	return fmt.Errorf("%w\nTo see the cluster's current state:\n  %s %s", err, op.StatusCommand(), flags)
}

// showPlan prints the plan and adds it to the report.
func (c *changeReporter) showPlan(plan *command.Plan) error {
	dryRun := c.inv.has(dryRunFlag)
	c.report.Plan = planAsJSON(plan)
	c.report.DryRun = dryRun
	if c.inv.has(jsonFlag) {
		c.report.leadersReport = leadersAsJSON(plan)
	}

	out := c.textOutput()
	if out == nil {
		return nil
	}

	limit := c.inv.get(planLimitFlag)
	if c.unattended {
		return writeUnattendedPlan(out, plan, limit)
	}

	// A terminal gets the whole plan only if the operator has asked for a dry run.
	wantsWholePlan := dryRun && !c.inv.briefPlan
	if !wantsWholePlan && term.NewPrinter(out).OnTerminal() {
		return writeShortPlan(out, plan, c.inv.get(shortPlanLimitFlag))
	}

	if err := writeFullPlan(out, plan, limit); err != nil {
		return err
	}
	wouldWrite := plan.Refused() == "" && plan.Nothing == ""
	if dryRun && wouldWrite && !c.inv.has(outFlag) {
		c.printLine(term.Strong.Of("--dry-run: nothing was written"))
	}
	return nil
}

// confirm asks the operator to confirm the plan, and returns the line that was typed.
func (c *changeReporter) confirm(plan *command.Plan) (string, error) {
	return c.inv.prompt(c.textOutput(), func(p *term.Printer) {
		// Without a terminal, the whole plan was printed and its risk is far above.
		if !p.OnTerminal() {
			p.Prompt(term.Plain.Of(plan.RiskText() + " "))
		}
		printQuestion(p, plan)
	})
}

// recordWrite is called once the znodes are written, or the controller has accepted the request.
func (c *changeReporter) recordWrite(plan *command.Plan) {
	c.wrote = true
	if wroteZnodes := len(plan.Request) == 0; wroteZnodes {
		c.printLine(term.Strong.Of("written"))
	}
}

// maxMovesListed is the size of the largest reassignment for which a terminal gets a line for each
// update. A larger one is counted on the status line.
const maxMovesListed = 10

// printProgress shows one update on a running change.
func (c *changeReporter) printProgress(update admin.Progress) {
	out := c.textOutput()
	if out == nil || update.IsFailure() { // the command's error reports a failure
		return
	}
	if c.unattended && update.IsRoutine() {
		return
	}

	p := term.NewPrinter(out)
	defer p.Flush()
	now := time.Now().Format("15:04:05")

	// A change in several batches is counted on the status line or, without one, in a line per batch.
	batches := update.Batches
	betweenBatches := batches != nil && batches.Of > 1 && !batches.Over
	if betweenBatches {
		finished, total := batches.Batch, batches.Of
		c.updateStatusLine(fmt.Sprintf("%d of %d batches done", finished, total), batches.Done, batches.Total)
		if !p.OnTerminal() || c.progressTask == nil {
			p.Line(term.Plain.Sprintf("%s %d of %d batches, %d of %d partitions",
				now, finished, total, batches.Done, batches.Total))
		}
		return
	}

	// A large reassignment is counted on the status line. Only its first update gets a line too.
	if p.OnTerminal() && update.MovesTotal > maxMovesListed {
		alreadyOnStatusLine := c.progressTask != nil
		c.updateStatusLine("reassigning", update.MovesDone, update.MovesTotal)
		if alreadyOnStatusLine {
			return
		}
	}
	p.Line(term.Faint.Of(now+" "), progressStyle(&update).Of(update.State+": "), term.Plain.Of(update.Text))
}

// updateStatusLine shows how many partitions are done, if there is a status line.
func (c *changeReporter) updateStatusLine(label string, done, total int) {
	if c.progressTask == nil {
		c.progressTask = progress.Begin(c.inv.ctx, label, progress.Partitions)
	}
	c.progressTask.Rename(label)
	c.progressTask.Set(done, total)
}

// reportOutcome prints the final result for each partition, and adds it to the report.
func (c *changeReporter) reportOutcome(final *admin.Progress) {
	c.report.Outcome = &outcomeJSON{State: final.State, Text: final.Text}
	for _, denied := range final.Rejected {
		c.printLine(term.Bad.Sprintf("%s  %s: ", denied.TopicPartition, denied.Error), term.Plain.Of(denied.Message))
	}
	if len(final.Elections) > 0 {
		c.reportElections(final)
	}

	c.report.Missed = map[string]string{}
	for _, tp := range final.Pending {
		c.report.Missed[tp.String()] = "the run ended before its batch finished"
	}
	for _, miss := range final.OffPlan {
		name := miss.TopicPartition.String()
		c.report.Missed[name] = miss.Why
		listedAsElection := c.report.Elections[name] != nil
		if !listedAsElection && !c.inv.has(jsonFlag) {
			c.printLine(term.Plain.Of(name+"  "), term.Bad.Of("not done: "+miss.Why))
		}
	}
}

func (c *changeReporter) reportElections(final *admin.Progress) {
	elections := final.Elections
	c.report.Elections = map[string]*electionJSON{}
	for i := range elections {
		c.report.Elections[elections[i].TopicPartition.String()] = electionAsJSON(&elections[i])
	}
	if c.inv.has(jsonFlag) {
		return
	}

	// After several batches, a list of all successes would scroll the result off the screen.
	p := term.NewPrinter(c.inv.console.out)
	wouldScroll := p.OnTerminal() && final.Batches.Of > 1
	if c.unattended || wouldScroll {
		elections = slices.DeleteFunc(slices.Clone(elections), electedWithoutIssue)
	}
	printElected(p, elections, c.inv.get(planLimitFlag))
}

// printRestoreCommand prints the command that restores the replica order saved in file.
func (c *changeReporter) printRestoreCommand(file string) {
	restore := fmt.Sprintf("kstate elect restore %s %s", quoteArgument(file), c.connectionArguments())
	c.printLine(term.Plain.Of("To restore the replica order: "), term.Command.Of(restore))
}

// textOutput returns the stream for human-readable text. With --json, that is standard error if
// the operator has to confirm the plan, and otherwise nil.
func (c *changeReporter) textOutput() io.Writer {
	switch {
	case !c.inv.has(jsonFlag):
		return c.inv.console.out
	case !c.inv.has(yesFlag) && !c.inv.has(dryRunFlag):
		return c.inv.console.err
	}
	return nil
}

func (c *changeReporter) printLine(text ...term.Span) {
	if out := c.textOutput(); out != nil {
		p := term.NewPrinter(out)
		p.Line(text...)
		p.Flush() // a write error must not stop the change
	}
}
