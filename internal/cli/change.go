package cli

import (
	"errors"
	"fmt"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/ops/admin"
)

// This file has the steps that all commands that change a cluster share. Such a command passes a
// function that plans the change to runOperation. That opens the cluster, calls the function, and
// lets a changeReporter show the plan, ask for confirmation and follow the outcome.

var (
	dryRunFlag = boolFlag("dry-run",
		"print the full plan and its exact writes without changing anything; required with --tree and --zookeeper-data")
	yesFlag = boolFlag("yes",
		"skip the confirmation prompt (short: -y); this accepts only a data loss that the command names")
	auditLogFlag = fileFlag("audit-log", "FILE",
		"append every change to this file as a JSON line (default: kstate/audit.log in $XDG_STATE_HOME or ~/.local/state); kstate won't make a change it cannot record")

	// acceptDataLossFlag must not become one of the connectionFlags: a variable or a context would accept
	// losses in commands that nobody has thought about.
	acceptDataLossFlag = boolFlag("accept-data-loss",
		"go ahead even if the plan can lose data that the command doesn't name; without --yes, kstate still asks")

	outcomeTimeoutFlag = timeoutFlag.withDefault(time.Minute).
				withUsage("how long to wait for the outcome (default {default}; 0: do not wait)")

	planLimitFlag = limitFlag.withDefault(noLimit).withTerminalDefault(defaultListLimit).
			withUsage("limit the expected outcome and the list of new leaders to N lines each (default: up to {terminal default} on a terminal, otherwise all; 0: all)")

	// shortPlanLimitFlag reads --limit for the short form of a plan, which a terminal gets.
	shortPlanLimitFlag = limitFlag.withDefault(fitToScreen)
)

// auditAndSettingsFlags are the flags of all commands that can write to a live cluster.
var auditAndSettingsFlags = joinFlags(auditLogFlag, settingsFlags)

// changeFlags are the flags of the commands that make one change.
var changeFlags = joinFlags(
	znodeFlags, dryRunFlag, yesFlag, acceptDataLossFlag, outcomeTimeoutFlag, planLimitFlag, auditAndSettingsFlags,
	jsonFlags)

// planAndConfirmHelp is the last paragraph of these commands' help.
const planAndConfirmHelp = `

kstate prints the plan and asks you to confirm it. See kstate help changes.`

var changeExits = exitCodeHelp{
	exitOK:      "the change is complete, or the dry run passed",
	exitError:   "the change failed or was refused",
	exitFound:   "the change is only partly complete or needs action from you, such as starting a broker",
	exitUnknown: "--timeout expired, the connection failed, permission was denied, or the outcome is unknown",
}

// runZnodeChange is runOperation for a change that consists only of writing znodes.
func runZnodeChange(inv *invocation, plan admin.PlanFunc) error {
	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) { return a.Prepare(plan) })
}

// runOperation opens the cluster, plans a change, carries it out and prints the report.
func runOperation(inv *invocation, plan func(*admin.Administrator) (*admin.Operation, error)) error {
	a := &admin.Administrator{Ctx: inv.ctx}
	defer a.Close()

	var op *admin.Operation
	err := withPlanner(inv, a, func() (err error) {
		op, err = plan(a)
		return err
	})
	if err != nil && inv.has(jsonFlag) {
		// This can't be left to reportCommandFailure, because deleteTopics may join the error with one
		// that has been reported already.
		return writeJSONFailure(inv.console.out, inv.command, err)
	}
	if err != nil {
		return err
	}

	reporter := &changeReporter{inv: inv}
	err = reporter.run(op)
	if !inv.has(jsonFlag) {
		return err
	}

	if err != nil {
		reporter.report.failureJSON = failureOf(err)
		err = &alreadyInJSONError{err}
	}
	return errors.Join(err, writeJSON(inv.console.out, reporter.report))
}

// withPlanner opens the cluster with openPlanner, and then calls plan. Planning changes nothing, so
// Ctrl-C ends the wait at once. The reads of an abandoned plan stop when the caller closes a.
func withPlanner(inv *invocation, a *admin.Administrator, plan func() error) error {
	if err := openPlanner(inv, a); err != nil {
		return err
	}

	task := a.ShowPlanningProgress()
	defer task.End()

	err := doUntilInterrupted(inv, plan)
	switch {
	case errors.Is(err, admin.ErrBrokersNotQueried):
		return fmt.Errorf("%w. Pass --ask-brokers instead of --zookeeper-only", err)
	case errors.Is(err, admin.ErrLoginOnlyReads):
		return fmt.Errorf("%w. Allow more with --ask-brokers, or pass another login with --command-config", err)
	}
	return err
}

// openPlanner prepares the administrator to plan changes, for a live cluster or a saved one.
func openPlanner(inv *invocation, a *admin.Administrator) error {
	if err := checkOneSource(inv); err != nil {
		return err
	}
	live := inv.has(zookeeperFlag)
	if !live && !inv.has(dryRunFlag) {
		return inv.usageErrorf("only a live cluster can be changed; pass --dry-run")
	}
	if inv.has(auditLogFlag) && !inv.has(dryRunFlag) {
		if err := admin.CheckAudit(inv.get(auditLogFlag)); err != nil {
			return err
		}
	}

	settings, err := adminSettings(inv)
	if err != nil {
		return err
	}
	if live {
		err = connectAdmin(inv, a, settings)
	} else {
		err = loadSavedCluster(inv, a, settings)
	}
	if err != nil {
		return err
	}

	a.Planner.Pace = paceOf(inv)
	if a.Brokers, err = optionalBrokerClient(inv); err != nil {
		return err
	}
	a.Probe, err = optionalProber(inv)
	a.BorrowsBrokerLogin = func() bool { return borrowsBrokerLogin(a.Probe) }
	return err
}

// connectAdmin connects the administrator to the cluster in --zookeeper. If writes are forbidden,
// it allows only a dry run.
func connectAdmin(inv *invocation, a *admin.Administrator, settings admin.Settings) error {
	if err := inv.checkWritable(); err != nil && !inv.has(dryRunFlag) {
		return source.Tag(errReadOnly, err)
	}
	opt, err := zookeeperOptions(inv)
	if err != nil {
		return err
	}

	doneConnecting := showConnecting(inv, &opt)
	defer doneConnecting()
	a.Ctx = inv.ctx // showConnecting may have replaced it
	return inv.interruptedOr(a.Connect(opt, settings, inv.has(dryRunFlag)))
}

// loadSavedCluster reads the cluster in --tree or --zookeeper-data, and sets a.Saved and a.Planner.
func loadSavedCluster(inv *invocation, a *admin.Administrator, settings admin.Settings) error {
	from, err := sourceWithSettings(inv, settings.Broker)
	if err != nil {
		return err
	}
	if a.SavedSnapshot, err = readUntilInterrupted(inv, from, source.ControllerZnodes); err != nil {
		return err
	}

	settings.Broker = a.SavedSnapshot.Config.Settings
	a.Planner = &admin.Planner{
		Znodes:      admin.NewSnapshotSource(a.SavedSnapshot),
		ClusterName: from.String(),
		Settings:    settings,
	}
	return nil
}

// adminSettings returns the settings that a plan depends on, such as those in --properties.
func adminSettings(inv *invocation) (admin.Settings, error) {
	broker, err := analysisSettings(inv)
	return admin.Settings{
		Broker:          broker,
		ContextName:     inv.savedContext.name,
		IsAuthenticated: inv.hasAny(zookeeperDigestFlag, tlsCertFlag),
	}, err
}
