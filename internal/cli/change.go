package cli

import (
	"errors"
	"slices"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/ops/admin"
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
