package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/config/contexts"
	"kstate/internal/lab"
	"kstate/internal/lab/hosted"
	"kstate/internal/util/shell"
	"kstate/internal/util/term"
	"kstate/model"
	"kstate/zkwatch"
)

// This file has kstate lab --zookeeper. No variable, context or file selects it, because it writes to that server.

// checkZooKeeperHasCommand is the error for a command line that has --zookeeper and no command, or nil for any other.
func checkZooKeeperHasCommand(args []string) error {
	args = beforeDoubleDash(args)
	for i, arg := range args {
		name, value, hasValue := strings.Cut(arg, "=")
		if !strings.HasPrefix(name, "--") || currentFlagName(nil, name[2:]) != "zookeeper" {
			continue
		}
		if !hasValue && i+1 < len(args) {
			value = args[i+1]
		}
		address, err := zkwatch.ParseServers(trimServerComma(value))
		if err != nil { // it may hold a password
			address = zkwatch.Address{Servers: []string{"HOST:PORT"}}
		}
		return &usageError{"--zookeeper needs a command, such as audit or topics list. Nothing was written", fmt.Sprintf(
			"To look at the Kafka cluster there, read-only:\n  kstate observe --zookeeper %s\n"+
				"To run kstate's controller and simulated brokers there, in a new znode:\n  kstate lab --zookeeper %s\n",
			shell.Word(address.String()), shell.Word(strings.Join(address.Servers, ",")))}
	}
	return nil
}

// checkHostedLabFlags rejects what cannot go with --zookeeper.
func checkHostedLabFlags(inv *invocation) error {
	for _, name := range []string{"fork", "tree", "zookeeper-port", "zookeeper-tick", "zookeeper-data"} {
		if inv.has(name) {
			return inv.usageErrorf("pass --zookeeper or --%s, not both: --%[1]s needs the built-in ZooKeeper", name)
		}
	}
	for _, f := range forkFlags() {
		switch {
		case !inv.has(f.Name), f.Name == "zookeeper-timeout", f.Name == "context" && !inv.hasContextFlag():
		case f.Name == "context":
			return inv.usageErrorf("pass --zookeeper or --context, not both: --context copies a cluster into the built-in ZooKeeper")
		case f.Name == "read-rate":
			return inv.usageErrorf("--read-rate needs --fork")
		default:
			return inv.usageErrorf("--%s: the lab's simulated brokers have neither TLS nor a login, so --zookeeper needs a server that asks for neither", f.Name)
		}
	}
	address, err := zkwatch.ParseServers(inv.text("zookeeper"))
	switch brokers := inv.number("brokers", 1); {
	case err != nil:
		return inv.usageErrorf("--zookeeper: %v", err)
	case address.Chroot != "":
		return inv.usageErrorf("--zookeeper: leave out the chroot, because the lab makes its own. To look at the cluster there:\n"+
			"  kstate observe --zookeeper %s\nTo practise on a copy of it:\n  kstate lab --fork %[1]s", shell.Word(address.String()))
	case brokers == 0:
		return inv.usageErrorf("--brokers 0 runs only the built-in ZooKeeper, which --zookeeper replaces")
	case brokers > hosted.MaxBrokers:
		return inv.usageErrorf("--brokers: %v", lab.ErrTooManyBrokers)
	}
	return refuseReadOnly(inv)
}

// refuseReadOnly takes nothing from the current context but its ban on writes, which may be for this very server.
func refuseReadOnly(inv *invocation) (err error) {
	inv.readOnlyByEnv, err = inv.readOnlyVariable()
	if err != nil {
		return err
	}
	if name := cmp.Or(inv.text("context"), os.Getenv(envVarName("context")), contexts.None); name != contexts.None {
		current, _, err := loadContext(name)
		if err != nil {
			return fmt.Errorf("%s: %w", envVarName("context"), err)
		}
		if current.readOnly {
			inv.readOnlyContext = name
		}
	}
	return inv.checkWritable()
}

// runOnHost runs a lab in a new znode of the user's ZooKeeper, and removes that.
func runOnHost(inv *invocation, opt app.LabOptions) (err error) {
	if opt.Scenario != nil {
		if err := app.CheckHosted(opt.Scenario); err != nil {
			return fmt.Errorf("nothing was written: %w", err)
		}
	}
	address, _ := zkwatch.ParseServers(inv.text("zookeeper")) // checkHostedLabFlags has checked it
	connection := zkwatch.Options{Servers: address.String(), SessionTimeout: inv.duration("zookeeper-timeout", zkwatch.DefaultSessionTimeout)}
	connected := showConnecting(inv, &connection)
	chroot, err := hosted.Connect(inv.ctx, address.Servers, connection.SessionTimeout, connection.OnState)
	connected()
	if errors.Is(err, zkwatch.ErrLoginRequired) {
		err = fmt.Errorf("ZooKeeper %s %w, and the lab's simulated brokers have no login. Leave out --zookeeper to use the built-in one", address, zkwatch.ErrLoginRequired)
	}
	if err != nil {
		return inv.interruptedOr(source.DialError(err))
	}

	signal.Ignore(syscall.SIGPIPE)
	if !signal.Ignored(syscall.SIGHUP) { // as under nohup
		var stop context.CancelFunc
		inv.ctx, stop = signal.NotifyContext(inv.ctx, syscall.SIGHUP)
		defer stop()
	}
	defer func() {
		leftOver := chroot.Close()
		if leftOver == nil && opt.Cluster.Host != nil {
			inv.notify(chroot.Address().Chroot + " was removed")
		}
		if leftOver != nil {
			warnIfError(inv, err)
			err = leftOver
		}
	}()

	left, lookErr := chroot.Abandoned(inv.ctx)
	warnIfError(inv, lookErr)
	for _, other := range left {
		inv.notify(other.Chroot + " has no controller and no broker, so it seems to be left from a lab that was killed. " + hosted.HowToRemove(other))
	}
	if err := confirmHost(inv, chroot.Address()); err != nil {
		return err
	}
	if err := chroot.Create(); err != nil {
		return err
	}
	mirroring, stopMirror := context.WithCancel(inv.ctx)
	defer stopMirror()
	opt.Cluster.Host = app.HostIn(mirroring, chroot)
	return inv.interruptedOr(serveLab(inv, opt))
}

// ifDataIsLost comes before an offer of the lab, because a server that has lost its data looks like a new one.
const ifDataIsLost = "If there was a cluster here, ZooKeeper has lost its data. Restore it before any broker restarts."

// labHint is what follows the error for a server without any Kafka cluster, or "" for another error.
func labHint(err error) string {
	none, ok := errors.AsType[*zkwatch.NoKafkaError](err)
	if !ok || len(none.Candidates) > 0 {
		return ""
	}
	servers := strings.Join(none.Address.Servers, ",")
	if len(none.Labs) == 0 {
		return "\n" + ifDataIsLost + "\nTo run a simulated cluster on this server:\n  kstate lab --zookeeper " + shell.Word(servers)
	}
	text := "\nThe server has the znodes of a simulated cluster. To look at that, give its chroot:"
	for _, chroot := range none.Labs {
		text += "\n  --zookeeper " + shell.Word(servers+chroot)
	}
	return text
}

// suggestLab is for a server that has Kafka's empty znodes, as kstate control leaves them, and no cluster elsewhere.
func suggestLab(inv *invocation, v *model.View) {
	servers, _, _ := strings.Cut(inv.text("zookeeper"), "/")
	if servers != "" && v.ShowsWhoIsDown() && v.TopicCount+len(v.Brokers()) == 0 && !inv.has("json") {
		inv.notify("no brokers or topics found. " + ifDataIsLost + "\nFor simulated brokers on this server:\n  kstate lab --zookeeper " + shell.Word(servers))
	}
}

func confirmHost(inv *invocation, at zkwatch.Address) error {
	if inv.has("yes") {
		return nil
	}
	typed, err := inv.prompt(inv.console.err, func(p *term.Printer) {
		p.Line(term.Plain.Sprintf("The lab will create %s on %s.", at.Chroot, strings.Join(at.Servers, ",")))
		p.Line(term.Plain.Of("It will write nothing outside that znode and will remove it on exit."))
		p.Line(term.Plain.Sprintf("It will use at most %d connections and %d partitions.", hosted.MaxConnections, hosted.MaxPartitions))
		p.Prompt(term.Plain.Of("Type "), term.Heading.Of("yes"), term.Plain.Of(" to write this znode. Anything else cancels: "))
	})
	if err == nil && strings.TrimSpace(typed) != "yes" {
		return errors.New("not confirmed: nothing was written")
	}
	return err
}
