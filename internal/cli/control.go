package cli

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"kstate/engine"
	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/config"
	"kstate/internal/kafka/security"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/zkwatch"
)

// ownRequestPauseLimit replaces the default of --dead-man while only the operator's own request is
// waiting. Reading one step can take half a minute.
const ownRequestPauseLimit = 2 * time.Minute

// controlFixes are the fixes that are on by default, because a real cluster must not suffer these bugs.
var controlFixes = engine.Fixes{ClearBatches: true, GhostStates: true, NonLeaderISR: true}

// firstFreeID is the app.ControlOptions.ID that lets the controller choose its own broker id.
const firstFreeID = -1

var (
	listenerFlag = repeated(stringFlag("listener", "NAME://HOST:PORT",
		"address where brokers and clients can reach kstate (NAME defaults to PLAINTEXT)"))
	idFlag = intFlag("id", "N", 0, unbounded,
		"kstate's broker id, which must not be in use (default: the first free id, starting at 1000)").
		withDefault(firstFreeID)
	takeOverFlag = boolFlag("take-over",
		"print the takeover plan, become the controller without asking, and run in every later election")
	interBrokerProtocolFlag = stringFlag("inter-broker-protocol", "V",
		"inter.broker.protocol.version (default: the version the brokers use)")
	authorizationFlag = fileFlag("authorization", "FILE",
		"authorization rules, written as kafka-acls options (default: the ACLs in ZooKeeper if authorizer.class.name is set; otherwise the brokers must have no authorizer)")
	allowFaultsFlag = boolFlag("allow-faults",
		"enable fault injection (ZooKeeper errors, session expiry, and held, dropped or altered responses); never use this on a cluster that matters")
	deadManFlag = durationFlag("dead-man", inSeconds, 0, unbounded*time.Second,
		"resume a paused controller after this long without a keypress "+
			"(0: never). A broker's death still ends a pause, except at a breakpoint "+
			"(default: "+shortDuration(ownRequestPauseLimit)+" for your own request, otherwise {default})").
		withDefault(20 * time.Second)
	controlFixFlag = fixFlag.withDefault(controlFixes.String())
)

func controlCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "control",
		Short: "Run as a real cluster's controller and step through its work",
		Long: `A Kafka controller runs inside the kstate process. Brokers and clients see kstate as a broker with no replicas. kstate waits on standby until you ask it to take over. M asks for one term. With --take-over, kstate takes over at once and also runs in every later election.

To step through a topic deletion:
  1. Press M to preview the takeover, and y to confirm.
  2. Press D, choose a topic, and press enter. Type its name and press enter.
  3. Press s to pause before anything changes. Q abandons the deletion.
  4. Press the right arrow to step. A step that erases data asks for ctrl+y.
  5. Press space, then ctrl+y, to finish. (For elections, press V.)
  6. Press q, then y, to quit. A broker will take over.

A paused controller does not react when a broker fails, so pauses have a time limit (see --dead-man). If you quit or a pause ends automatically, kstate abandons a deletion whose NO WAY BACK step you have not confirmed.

kstate takes the controller's configuration from the brokers; --properties and --override take precedence. The brokers' authorizer settings are not copied, so supply them with --properties. kstate refuses to take over if it would protect the cluster less than the brokers do. Every change is planned, confirmed and recorded in the audit log, and the journal records every step. See docs/deletion.md and docs/control.md for details.`,
		Example: `  kstate control --zookeeper zk1:2181/kafka --listener kstate-host:9092
  kstate control --take-over --paused --zookeeper zk1:2181/kafka --listener kstate-host:9092`,
		RunE: handler(runControl),
	},
		zookeeperFlags, listenerFlag, idFlag, takeOverFlag,
		acceptDataLossFlag.withUsage("with --take-over, go ahead even if the takeover can lose data"),
		interBrokerProtocolFlag,
		propertiesFlag.withUsage("a broker's server.properties, which supplies the ZooKeeper address and the TLS, listener security and controller settings"),
		overrideFlag, auditLogFlag, authorizationFlag,
		pausedFlag.withUsage("pause as soon as kstate has taken over"),
		allowFaultsFlag, deadManFlag, controlFixFlag, brokerQueryFlags, recordingFlags, dashboardFlags)
}

func runControl(inv *invocation) error {
	if err := inv.checkWritable(); err != nil {
		return err
	}
	opt, err := controlOptions(inv)
	if err != nil {
		return err
	}
	if err := requireTerminal(inv); err != nil {
		return err
	}

	log, closeLog, err := openStateChangeLog(inv)
	if err != nil {
		return err
	}
	defer closeLog()
	opt.StateChangeLog = log

	doneConnecting := showConnecting(inv, &opt.ZooKeeper)
	control, err := app.NewControl(inv.ctx, opt)
	doneConnecting()
	if taken, ok := errors.AsType[*app.TakenError](err); ok {
		return inv.usageErrorf("--id %v", taken)
	}
	if err != nil {
		return err
	}

	// The controller must survive if a program that reads its output exits.
	signal.Ignore(syscall.SIGPIPE)
	setGCPercent(controlGCPercent)

	if inv.has(headlessFlag) {
		return control.Run(inv.ctx, nil)
	}

	ctx, stop := dashboardContext(inv)
	defer stop()
	return control.Run(ctx, func(ctx context.Context, s app.Screen) error { return showDashboardUntil(ctx, inv, s) })
}

// controlOptions reads and validates the flags and the files that they name. It doesn't connect.
func controlOptions(inv *invocation) (app.ControlOptions, error) {
	settings, err := controllerSettings(inv)
	if err != nil {
		return app.ControlOptions{}, err
	}

	opt := app.ControlOptions{
		Settings:    settings,
		Context:     inv.savedContext.name,
		ID:          int32(inv.get(idFlag)),
		TakeOver:    inv.has(takeOverFlag),
		Paused:      inv.has(pausedFlag),
		AllowFaults: inv.has(allowFaultsFlag),
		DeadMan:     inv.get(deadManFlag),
		Journal:     journalOptions(inv),
		AuditLog:    inv.get(auditLogFlag),
		Say:         inv.notify,

		AcceptDataLoss: inv.has(acceptDataLossFlag),
	}
	if !inv.has(deadManFlag) {
		opt.ReadingTime = ownRequestPauseLimit
	}

	if opt.Time, err = historyOptions(inv, historySizeFlag, noBreakpointFile); err != nil {
		return opt, err
	}
	if opt.Poller, opt.Probe, err = newPoller(inv); err != nil {
		return opt, err
	}
	opt.ProbeOff = func() bool { return forbidsQueries(inv) && !opt.Poller.Status().On }
	if opt.Listeners, err = parseListeners(inv, settings); err != nil {
		return opt, err
	}
	if opt.ZooKeeper, err = controlledZooKeeper(inv, settings); err != nil {
		return opt, err
	}
	opt.ClusterFlags = clusterArguments(inv, source.Live{ZooKeeper: opt.ZooKeeper})
	opt.Rules, err = readAuthorizationRules(inv, settings)
	return opt, err
}

const msgACLNeedsCredentials = "zookeeper.set.acl is true, but there are no credentials for ZooKeeper. Pass the brokers' JAAS file with --jaas, or their certificate with zookeeper.ssl.keystore.location"

// controlledZooKeeper returns the options for the controller's connection to ZooKeeper. Flags take
// precedence over the broker settings.
func controlledZooKeeper(inv *invocation, settings *config.Controller) (zkwatch.Options, error) {
	if !inv.has(zookeeperFlag) {
		return zkwatch.Options{}, inv.usageErrorf("%s", inv.whichCluster())
	}
	opt, err := zookeeperOptions(inv)
	if err != nil {
		return opt, err
	}

	if settings.SessionTimeout > 0 && !inv.has(zookeeperTimeoutFlag) {
		opt.SessionTimeout = settings.SessionTimeout
	}
	opt.Window = settings.Window
	opt.SetACL = settings.SetACL

	// A client can't protect its znodes with an ACL unless it has an identity.
	// Kafka: KafkaZkClient.createZkClient
	if settings.SetACL {
		opt.SASLOptional = false
		if opt.SASL == nil && opt.Digest == "" && opt.TLSIdentity == "" {
			return opt, inv.usageErrorf(msgACLNeedsCredentials)
		}
	}
	return opt, nil
}

// readAuthorizationRules reads the file in --authorization. Without that flag it returns nil, and
// the authorizer in the broker settings applies.
func readAuthorizationRules(inv *invocation, settings *config.Controller) (*security.Rules, error) {
	name := inv.get(authorizationFlag)
	if name == "" {
		return nil, nil
	}
	if settings.Authorizer != "" {
		return nil, inv.usageErrorf("--authorization %s: authorizer.class.name is set too; pass only one of them", name)
	}

	text, err := userfile.Read(inv.inputFile(name), limit.SmallFile)
	if err != nil {
		return nil, fmt.Errorf("--authorization %s: %w", name, err)
	}
	list, err := security.ReadRules([]byte(text))
	if err != nil {
		return nil, inv.usageErrorf("--authorization %s: %v", name, err)
	}
	return security.NewRules(list, settings.SuperUsers, settings.EveryoneIfNone), nil
}
