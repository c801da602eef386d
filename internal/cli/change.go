package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/ops/admin"
	"kstate/internal/util/progress"
	"kstate/internal/util/term"
	"kstate/model"
)

// followTimeout is how long kstate follows the outcome of a change by default.
const followTimeout = time.Minute

// writeFlags are the flags of all commands that can write to a live cluster.
func writeFlags() flags {
	return slices.Concat(auditLogFlag(), settingsFlags())
}

func auditLogFlag() flags {
	return fileFlag("audit-log", "FILE", "append every change to this file as a JSON line (default: kstate/audit.log in $XDG_STATE_HOME or "+
		"~/.local/state); kstate won't make a change it cannot record")
}

// changeFlags are the flags of the commands that make one change.
func changeFlags() flags {
	return slices.Concat(znodeFlags(),
		boolFlag("dry-run", "print the full plan and its exact writes without changing anything; required with --tree and --zookeeper-data"),
		boolFlag("yes", "skip the confirmation prompt"),
		durationFlag("timeout", inMilliseconds, 0, maxTimeout, "how long to wait for the outcome (default 1m; 0: do not wait)"),
		intFlag("limit", "N", 0, unbounded, "limit the expected outcome and the list of new leaders to N lines each "+
			"(default: up to 40 on a terminal, otherwise all; 0: all)"),
		writeFlags(), jsonFlags())
}

// changeDetail is the end of the help for these commands.
const changeDetail = `

kstate prints the plan and asks you to confirm it. See kstate help changes.`

var changeExits = exitCodeHelp{
	exitOK:      "the change is complete, or the dry run passed",
	exitError:   "the change failed or was refused",
	exitFound:   "the change is only partly complete or needs action from you, such as starting a broker",
	exitUnknown: "--timeout expired, the connection failed, permission was denied, or the outcome is unknown",
}

// runZnodeChange makes one change by writing znodes: it plans, asks, writes and follows the
// outcome.
func runZnodeChange(inv *invocation, plan admin.PlanFunc) error {
	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) { return a.Prepare(plan) })
}

// runOperation connects to the cluster, carries out a change, and prints the report.
func runOperation(inv *invocation, plan func(*admin.Administrator) (*admin.Operation, error)) error {
	a := &admin.Administrator{Ctx: inv.ctx}
	defer a.Close()
	var ch *admin.Operation
	err := withPlanner(inv, a, func() (err error) {
		ch, err = plan(a)
		return err
	})
	if err != nil && inv.has("json") { // here, because the error of an earlier deletion may be joined to it
		return writeFailure(inv.console.out, inv.command, err)
	}
	if err != nil {
		return err
	}
	c := &changeReporter{inv: inv}
	if err = c.run(ch); !inv.has("json") {
		return err
	}
	if err != nil {
		c.report.failureJSON = failureOf(err)
		err = &reportedError{err}
	}
	return errors.Join(err, writeJSON(inv.console.out, c.report))
}

// withPlanner opens the cluster and calls plan. That changes nothing, so Ctrl-C ends it at once; its reads stop
// when the caller closes a.
func withPlanner(inv *invocation, a *admin.Administrator, plan func() error) error {
	if err := openPlanner(inv, a); err != nil {
		return err
	}
	defer a.CountStages().End()
	return doUntilInterrupted(inv, plan)
}

// openPlanner connects to the cluster in the flags, or reads the tree file.
func openPlanner(inv *invocation, a *admin.Administrator) error {
	if err := checkOneSource(inv); err != nil {
		return err
	}
	saved := !inv.has("zookeeper")
	if saved && !inv.has("dry-run") {
		return inv.usageErrorf("only a live cluster can be changed; pass --dry-run")
	}
	if inv.has("audit-log") && !inv.has("dry-run") {
		if err := admin.CheckAudit(inv.text("audit-log")); err != nil {
			return err
		}
	}
	s, err := adminSettings(inv)
	if err != nil {
		return err
	}
	if saved {
		from, err := sourceWith(inv, s.Broker)
		if err != nil {
			return err
		}
		if a.Saved, err = readUntilInterrupted(inv, from, source.ControllerZnodes); err != nil {
			return err
		}
		s.Broker = a.Saved.Config.Settings
		a.Planner = &admin.Planner{Source: admin.OfSnapshot(a.Saved), Name: from.String(), Settings: s}
	} else if err := connectAdmin(inv, a, s); err != nil {
		return err
	}
	a.Planner.Pace = paceOf(inv)
	if inv.has("bootstrap-server") {
		if a.Brokers, err = openBrokers(inv); err != nil {
			return err
		}
	}
	a.Probe, err = optionalProber(inv)
	return err
}

func connectAdmin(inv *invocation, a *admin.Administrator, s admin.Settings) error {
	if err := inv.checkWritable(); err != nil && !inv.has("dry-run") {
		return source.Tag(errReadOnly, err)
	}
	opt, err := zookeeperOptions(inv)
	if err != nil {
		return err
	}
	defer showConnecting(inv, &opt)()
	a.Ctx = inv.ctx
	return inv.interruptedOr(a.Connect(opt, s, inv.has("dry-run")))
}

// adminSettings are the settings from --properties and --override that a change needs.
func adminSettings(inv *invocation) (admin.Settings, error) {
	given, err := brokerSettings(inv)
	return admin.Settings{Broker: given, Context: inv.context.name, Identity: inv.has("zookeeper-digest") || inv.has("zookeeper-tls-cert")}, err
}

// A changeReporter prints the progress and outcome of a command that modifies the cluster.
type changeReporter struct {
	inv          *invocation
	report       changeReport
	progressTask *progress.Task // counts the partitions of a large reassignment, or of batches; may be nil
}

// run carries out a change and decides on the exit code.
func (c *changeReporter) run(ch *admin.Operation) error {
	opt := admin.RunOptions{Show: c.showPlan, DryRun: c.inv.has("dry-run"), AuditLog: c.inv.text("audit-log"),
		Ask:     func(string) (string, error) { return c.confirm(ch.Plan()) },
		Timeout: c.inv.duration("timeout", followTimeout),
		Wrote: func() {
			if c.report.Written = true; len(ch.Plan().Request) == 0 {
				c.printLine(term.Strong.Of("written"))
			}
		},
		Tell: c.printProgress}
	if c.inv.has("yes") {
		opt.Ask = nil
	}
	end, err := ch.Run(opt)
	c.progressTask.End()
	if p := ch.Plan(); p.OrderFile != "" && (c.report.Written || p.Nothing != "" && !opt.DryRun) {
		defer c.printRestoreCommand(p.OrderFile)
	}
	if err != nil && ch.Plan().Refused() != "" {
		return source.Tag(errRefused, err)
	}
	unknown := hasType[*source.UnknownError](err)
	if unknown && (c.report.Written || admin.UnderWay(ch.Plan())) {
		err = source.Tag(errUnfinished, err)
	}
	if unknown && !opt.DryRun && !isPermissionDenied(err) {
		err = fmt.Errorf("%w\nTo see the cluster's current state:\n  %s%s", err, ch.StatusCommand(), liveClusterArguments(c.inv))
	}
	if end == nil {
		return err
	}
	c.report.Outcome = &outcomeJSON{end.State, end.Text}
	for _, r := range end.Denied {
		c.printLine(term.Bad.Sprintf("%s  %s: ", r.TopicPartition, r.Error), term.Plain.Of(r.Message))
	}
	c.noteLeaders(end)
	if err != nil && (end.Result == admin.Partly || end.Blocked) {
		return &exitCodeError{exitFound, err}
	}
	return err
}

// showPlan prints the plan.
func (c *changeReporter) showPlan(p *model.Plan) error {
	c.report.Plan, c.report.DryRun = planAsJSON(p), c.inv.has("dry-run")
	if c.inv.has("json") {
		c.report.leadersReport = leadersAsJSON(p)
	}
	out := c.textOutput()
	if out == nil {
		return nil
	}
	if (!c.report.DryRun || c.inv.briefPlan) && term.NewPrinter(out).OnTerminal() {
		return writeDecision(out, p, c.inv.number("limit", -1))
	}
	if err := writePlan(out, p, c.inv.limit(defaultLimit, 0)); err != nil {
		return err
	}
	if c.report.DryRun && !c.inv.has("out") && p.Refused() == "" && p.Nothing == "" {
		c.printLine(term.Strong.Of("--dry-run: nothing was written"))
	}
	return nil
}

// textOutput is where to print the plan as text, or nil.
func (c *changeReporter) textOutput() io.Writer {
	switch {
	case !c.inv.has("json"):
		return c.inv.console.out
	case !c.inv.has("yes") && !c.inv.has("dry-run"):
		return c.inv.console.err
	}
	return nil
}

func (c *changeReporter) printLine(text ...term.Span) {
	if out := c.textOutput(); out != nil {
		p := term.NewPrinter(out)
		p.Line(text...)
		p.Flush() // the change goes on, even if nobody reads this
	}
}

func (c *changeReporter) confirm(plan *model.Plan) (string, error) {
	return c.inv.prompt(c.textOutput(), func(p *term.Printer) {
		if !p.OnTerminal() { // the whole plan was printed, and its verdict is far above
			p.Prompt(term.Plain.Of(plan.RiskText() + " "))
		}
		printQuestion(p, plan)
	})
}

// prompt returns what the operator types. It also returns after Ctrl-C, although the read
// itself can't be stopped.
func (inv *invocation) prompt(out io.Writer, question func(*term.Printer)) (string, error) {
	if f, ok := inv.console.in.(*os.File); ok && !term.IsTerminal(f) {
		return "", inv.usageErrorf("cannot ask for confirmation because standard input is not a terminal; pass --yes to skip the prompt")
	}
	p := term.NewPrinter(out)
	question(p)
	if err := p.Flush(); err != nil {
		return "", err
	}
	read, typed := make(chan string, 1), ""
	go func() {
		line, _ := bufio.NewReader(inv.console.in).ReadString('\n') // empty after an error
		read <- line
	}()
	select {
	case typed = <-read:
		inv.statusLine.Answered()
	case <-inv.ctx.Done():
	}
	switch {
	case inv.ctx.Err() != nil: // then it doesn't matter what was typed
		fmt.Fprintln(out)
		return "", source.Tag(errInterrupted, errors.New("interrupted: nothing was written"))
	case typed == "":
		return "", errors.New("not confirmed: nothing was written")
	}
	return typed, nil
}
