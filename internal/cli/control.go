package cli

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/config"
	"kstate/internal/debug/env"
	"kstate/internal/kafka/security"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/zkwatch"
)

// deadManSeconds is how long a paused controller waits for a command by default.
const deadManSeconds = 20

// readingTime replaces it while only the operator's own request waits. One step takes half a minute to read.
const readingTime = 2 * time.Minute

func controlCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "control",
		Short: "Run as a real cluster's controller and step through its work",
		Long: `A Kafka controller runs inside the kstate process. Brokers and clients see kstate as a broker with no replicas. While a broker is the controller, kstate waits on standby. To take over, press M or pass --take-over. kstate also takes over if the cluster has no controller and kstate wins the election.

To step through a topic deletion:
  1. Press M to preview the takeover, y to confirm, and esc to close the dialog.
  2. Press D, choose a topic, and press enter. Type its name and press enter.
  3. Press s to pause before anything changes. Q abandons the deletion.
  4. Press the right arrow to step. The step that destroys data is marked.
  5. Press space, then ctrl+y, to finish. (For elections, press V.)
  6. Press q, then y, to quit. A broker will take over.

A paused controller does not react when a broker fails, so pauses have a time limit. If you are stepping through your own request, the controller resumes after 2 minutes without a keypress. Otherwise, it resumes once work has been waiting for 20 seconds. If urgent work is waiting, you must keep stepping to stay paused. A pause ends immediately if a broker hosting replicas dies, unless you are at a breakpoint or passed --dead-man. If you quit or a pause ends automatically, kstate abandons any deletion you were stepping through.

kstate takes the controller's configuration from the brokers; --properties and --override take precedence. The brokers' authorizer settings are not copied, so supply them with --properties. Every change is planned, confirmed and recorded in the audit log, and the journal records every step. See docs/control.md for details.`,
		Example: `  kstate control --zookeeper zk1:2181/kafka --listener kstate-host:9092
  kstate control --take-over --paused --zookeeper zk1:2181/kafka --listener kstate-host:9092`,
		RunE: handler(runControl),
	}, zookeeperFlags(),
		repeated(stringFlag("listener", "NAME://HOST:PORT", "address where brokers and clients can reach kstate (NAME defaults to PLAINTEXT)")),
		intFlag("id", "N", 0, unbounded, "kstate's broker id, which must not be in use (default: the first free id, starting at 1000)"),
		boolFlag("take-over", "print the takeover plan and replace the current controller without asking"),
		stringFlag("inter-broker-protocol", "V", "inter.broker.protocol.version (default: the version the brokers use)"),
		fileFlag("properties", "FILE", "a broker's server.properties, which supplies the ZooKeeper address "+
			"and the TLS, listener security and controller settings"),
		overrideFlag(), auditLogFlag(),
		fileFlag("authorization", "FILE", "authorization rules, written as kafka-acls options (default: the ACLs in ZooKeeper if authorizer.class.name is set; otherwise everything is allowed)"),
		boolFlag("paused", "pause as soon as kstate has taken over"),
		boolFlag("allow-faults", "enable fault injection (ZooKeeper errors, session expiry, and held, dropped or altered responses); never use this on a cluster that matters"),
		durationFlag("dead-man", inSeconds, 0, unbounded*time.Second, "resume a paused controller only after this long without a keypress "+
			"(0: never). With this flag, a broker failure won't end the pause, and a second broker failure could cause data loss "+
			"(default: 2m for your own request, otherwise 20s)"),
		fixFlag(), askFlags(), recordingFlags(), dashboardFlags())
}

func runControl(inv *invocation) error {
	if err := inv.checkWritable(); err != nil {
		return err
	}
	s, err := controllerSettings(inv)
	if err != nil {
		return err
	}
	opt := app.ControlOptions{Settings: s, Context: inv.context.name, ID: int32(inv.number("id", -1)), TakeOver: inv.has("take-over"), Paused: inv.has("paused"), AllowFaults: inv.has("allow-faults"),
		DeadMan: inv.duration("dead-man", deadManSeconds*time.Second), Journal: journalOptions(inv), AuditLog: inv.text("audit-log"), Say: inv.notify}
	if !inv.has("dead-man") {
		opt.ReadingTime = readingTime
		opt.ResumeOnBrokerDeath = true
	}
	if opt.Time, err = timeOptions(inv, historyMB, ""); err != nil {
		return err
	}
	if opt.Poller, err = newPoller(inv); err != nil {
		return err
	}
	if opt.Probe, err = newProber(inv); err != nil {
		return err
	}
	if opt.Listeners, err = parseListeners(inv, s); err != nil {
		return err
	}
	if opt.ZooKeeper, err = controlledZooKeeper(inv, s); err != nil {
		return err
	}
	opt.ClusterFlags = clusterArguments(inv, source.Live{ZooKeeper: opt.ZooKeeper})
	if opt.Rules, err = readAuthorizationRules(inv, s); err != nil {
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
	connected := showConnecting(inv, &opt.ZooKeeper)
	c, err := app.NewControl(inv.ctx, opt)
	connected()
	if taken, ok := errors.AsType[*app.TakenError](err); ok {
		return inv.usageErrorf("--id %v", taken)
	}
	if err != nil {
		return err
	}
	signal.Ignore(syscall.SIGPIPE) // or a reader of the output that exits would kill the controller
	setGCPercent(60)               // a takeover has to be quick, too
	if inv.has("headless") {
		ctx, stop := signal.NotifyContext(inv.ctx, syscall.SIGTERM, syscall.SIGHUP)
		defer stop()
		return c.Run(ctx, nil)
	}
	ctx, stop := signal.NotifyContext(context.WithoutCancel(inv.ctx), syscall.SIGTERM, syscall.SIGHUP) // Ctrl-C is a key on the screen, and SIGHUP means that the terminal is lost
	defer stop()
	return c.Run(ctx, func(ctx context.Context, s app.Screen) error { return runDashboard(ctx, inv, s) })
}

// parseListeners reads --listener.
func parseListeners(inv *invocation, s *config.Controller) ([]env.Listener, error) {
	var out []env.Listener
	var missing, unmapped []string
	names := []string{}
	for _, text := range inv.flagValues["listener"] {
		name, address, named := strings.Cut(text, "://")
		if !named {
			name, address = "PLAINTEXT", text
		}
		name = strings.ToUpper(name)
		host, port, err := splitPort(address)
		if err != nil || port < 0 || port > 65535 {
			return nil, inv.usageErrorf("--listener %s: must be NAME://HOST:PORT or HOST:PORT", text)
		}
		if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
			return nil, inv.usageErrorf("--listener %s: this address is advertised to brokers and clients, so it needs a host they can reach", text)
		}
		if slices.Contains(names, name) {
			return nil, inv.usageErrorf("--listener %s: the name %s is given twice", text, name)
		}
		names = append(names, name)
		protocol, err := listenerProtocol(s, name)
		switch {
		case err != nil:
			missing = append(missing, fmt.Sprintf("--listener %s: %v", text, err))
		case protocol == "":
			unmapped = append(unmapped, name+":PLAINTEXT")
		default:
			out = append(out, env.Listener{Name: name, Address: address, Protocol: protocol})
		}
	}
	if len(names) == 0 {
		return nil, inv.usageErrorf("where can brokers and clients reach kstate? Pass --listener")
	}
	if len(unmapped) > 0 && s.SecurityProtocols != nil {
		missing = append(missing, fmt.Sprintf("listener.security.protocol.map has only %s; pass --listener NAME://HOST:PORT for those that the brokers use",
			strings.Join(slices.Sorted(maps.Keys(s.SecurityProtocols)), ", ")))
	} else if len(unmapped) > 0 {
		missing = append(missing, fmt.Sprintf("which security protocol does each --listener use? Pass a broker's server.properties with "+
			"--properties, or --override listener.security.protocol.map=%s (or other protocols, "+
			"with their ssl.* and sasl.* settings)", strings.Join(unmapped, ",")))
	}
	if want := s.Engine.InterBrokerListener; !slices.Contains(names, want) {
		missing = append(missing, fmt.Sprintf("kstate uses %s as the inter-broker listener; pass a --listener with that name, not only "+
			"%s, or --override inter.broker.listener.name=NAME", want, strings.Join(names, ", ")))
	}
	missing = append(missing, securityProblems(s, out)...)
	if len(missing) > 0 {
		return nil, inv.usageErrorf("%s", strings.Join(missing, ". Also: "))
	}
	return out, nil
}

// listenerProtocol is the security protocol of a listener; empty if the settings do not say.
// Kafka: listener.security.protocol.map.
func listenerProtocol(s *config.Controller, name string) (security.Protocol, error) {
	if s.SecurityProtocols == nil {
		if p, err := security.ParseProtocol(name); err == nil {
			return p, nil
		}
	}
	mapped, ok := s.SecurityProtocols[name]
	if !ok {
		return "", nil
	}
	p, err := security.ParseProtocol(mapped)
	if err != nil {
		err = fmt.Errorf("listener.security.protocol.map: %w", err)
	}
	return p, err
}

// securityProblems checks the TLS and SASL settings of all listeners, and those for
// connections to brokers, before anything starts.
func securityProblems(s *config.Controller, listeners []env.Listener) (missing []string) {
	unasked := func(string, security.Mechanism) (security.ScramCredential, bool, error) {
		return security.ScramCredential{}, false, nil
	}
	for _, l := range listeners {
		host, _, _ := splitPort(l.Address) // it has been checked
		how, err := security.NewListener(l.Name, l.Protocol, s.Security, unasked)
		if err != nil {
			missing = append(missing, fmt.Sprintf("--listener %s://%s (%s): %v", l.Name, l.Address, l.Protocol, err))
		} else if err := how.CheckHost(host); err != nil {
			missing = append(missing, fmt.Sprintf("--listener %s://%s: %v", l.Name, l.Address, err))
		}
		if l.Name == s.Engine.InterBrokerListener {
			if _, err := security.BrokerChannel(s.Security, l.Name, l.Protocol); err != nil {
				missing = append(missing, fmt.Sprintf("cannot connect to brokers on listener %s (%s): %v", l.Name, l.Protocol, err))
			}
		}
	}
	return missing
}

// readAuthorizationRules reads --authorization. It returns nil without that flag, and then the
// settings apply.
func readAuthorizationRules(inv *invocation, s *config.Controller) (*security.Rules, error) {
	name := inv.text("authorization")
	if name == "" {
		return nil, nil
	}
	if s.Authorizer != "" {
		return nil, inv.usageErrorf("--authorization %s: authorizer.class.name is set too; pass only one of them", name)
	}
	text, err := userfile.Read(inv.file(name), limit.SmallFile)
	if err != nil {
		return nil, fmt.Errorf("--authorization %s: %w", name, err)
	}
	list, err := security.ReadRules([]byte(text))
	if err != nil {
		return nil, inv.usageErrorf("--authorization %s: %v", name, err)
	}
	return security.NewRules(list, s.SuperUsers, s.EveryoneIfNone), nil
}

// controlledZooKeeper says how to reach the cluster. Flags win over settings.
func controlledZooKeeper(inv *invocation, s *config.Controller) (zkwatch.Options, error) {
	if !inv.has("zookeeper") {
		return zkwatch.Options{}, inv.usageErrorf(whichLiveCluster)
	}
	zk, err := zookeeperOptions(inv)
	if err != nil {
		return zk, err
	}
	if t := s.SessionTimeout; t > 0 && !inv.has("zookeeper-timeout") {
		zk.SessionTimeout = t
	}
	zk.Window, zk.SetACL = s.Window, s.SetACL
	if s.SetACL { // it can't protect a znode without an identity. Kafka: KafkaZkClient.createZkClient
		zk.SASLOptional = false
		if zk.SASL == nil && zk.Digest == "" && zk.TLSIdentity == "" {
			return zk, inv.usageErrorf("zookeeper.set.acl is true, but there are no credentials for ZooKeeper. Pass the brokers' JAAS file with --jaas, or their certificate with zookeeper.ssl.keystore.location")
		}
	}
	return zk, nil
}
