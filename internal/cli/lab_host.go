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
	"kstate/zkwatch"
)

// This file has kstate lab --zookeeper, which runs the lab under a new chroot on an existing
// ZooKeeper server, called the host. Because that writes to the server, only the command line can
// select it, and no variable, context or file.

// The messages about a host that the lab can't use, or that an earlier lab has used.
const (
	msgHostNeedsLogin  = "ZooKeeper %s %w, and the lab's simulated brokers have no login. Leave out --zookeeper to use the built-in one"
	msgHostIsSecured   = "--%s: the lab's simulated brokers have neither TLS nor a login, so --zookeeper needs a server that asks for neither"
	msgHostWithContext = "pass --zookeeper or --context, not both: --context copies a cluster into the built-in ZooKeeper"
	msgHostWithChroot  = "--zookeeper: leave out the chroot, because the lab makes its own. To look at the cluster there:\n" +
		"  kstate observe --zookeeper %s\nTo practise on a copy of it:\n  kstate lab --fork %[1]s"
	msgAbandonedLab = "%s has no controller and no broker, so it seems to be left from a lab that was killed. %s"
)

// runOnHost creates a chroot on the host, runs a lab in it, and removes it again.
func runOnHost(inv *invocation, opt app.LabOptions) error {
	if opt.Scenario != nil {
		if err := app.CheckHosted(opt.Scenario); err != nil {
			return fmt.Errorf("nothing was written: %w", err)
		}
	}
	chroot, err := connectToHost(inv)
	if err != nil {
		return err
	}

	// The chroot must be removed even if the output's reader goes away.
	signal.Ignore(syscall.SIGPIPE)
	return runInChroot(inv, opt, chroot)
}

// connectToHost connects to the server in --zookeeper. The chroot that it returns doesn't exist yet.
func connectToHost(inv *invocation) (*hosted.Chroot, error) {
	address, _ := zkwatch.ParseServers(inv.get(zookeeperFlag)) // checkHostedLabFlags has validated it
	opt := zkwatch.Options{
		Servers:        address.String(),
		SessionTimeout: inv.get(zookeeperTimeoutFlag),
	}

	doneConnecting := showConnecting(inv, &opt)
	chroot, err := hosted.Connect(inv.ctx, address.Servers, opt.SessionTimeout, opt.OnState)
	doneConnecting()

	if errors.Is(err, zkwatch.ErrLoginRequired) {
		err = fmt.Errorf(msgHostNeedsLogin, address, zkwatch.ErrLoginRequired)
	}
	if err != nil {
		return nil, inv.interruptedOr(source.DialError(err))
	}
	return chroot, nil
}

// runInChroot creates the chroot once the operator has confirmed, and runs the lab in it. It always
// closes the chroot, which removes it.
func runInChroot(inv *invocation, opt app.LabOptions, chroot *hosted.Chroot) (err error) {
	created := false
	defer func() {
		// Znodes that are left behind matter more than an earlier error, which is then only printed.
		if closeErr := chroot.Close(); closeErr != nil {
			warnIfError(inv, err)
			err = closeErr
		} else if created {
			inv.notify(chroot.Address().Chroot + " was removed")
		}
	}()

	warnOfAbandonedLabs(inv, chroot)
	if err := confirmHost(inv, chroot.Address()); err != nil {
		return err
	}
	if err := chroot.Create(); err != nil {
		return err
	}
	created = true

	hostCtx, stopHost := context.WithCancel(inv.ctx)
	defer stopHost()
	opt.Cluster.Host = app.HostIn(hostCtx, chroot)
	return inv.interruptedOr(serveLab(inv, opt))
}

// warnOfAbandonedLabs lists the chroots that earlier labs have left on the host.
func warnOfAbandonedLabs(inv *invocation, chroot *hosted.Chroot) {
	abandoned, err := chroot.Abandoned(inv.ctx)
	warnIfError(inv, err)
	for _, other := range abandoned {
		inv.notify(fmt.Sprintf(msgAbandonedLab, other.Chroot, hosted.HowToRemove(other)))
	}
}

// confirmHost asks for permission to create the chroot, unless --yes is given.
func confirmHost(inv *invocation, address zkwatch.Address) error {
	if inv.has(yesFlag) {
		return nil
	}

	answer, err := inv.prompt(inv.console.err, func(p *term.Printer) {
		p.Line(term.Plain.Sprintf("The lab will create %s on %s.", address.Chroot, strings.Join(address.Servers, ",")))
		p.Line(term.Plain.Of("It will write nothing outside that znode and will remove it on exit."))
		p.Line(term.Plain.Sprintf("It will use at most %d connections and %d partitions.", hosted.MaxConnections, hosted.MaxPartitions))
		p.Prompt(term.Plain.Of("Type "), term.Heading.Of("yes"), term.Plain.Of(" to write this znode. Anything else cancels: "))
	})
	if err != nil {
		return err
	}
	if strings.TrimSpace(answer) != "yes" {
		return errors.New("not confirmed: nothing was written")
	}
	return nil
}

// checkHostedLabFlags rejects the flags that can't be combined with --zookeeper. It also returns an
// error if writes are forbidden.
func checkHostedLabFlags(inv *invocation) error {
	for _, f := range []anyFlag{forkFlag, treeFlag, zookeeperPortFlag, zookeeperTickFlag, labDataFlag} {
		if inv.has(f) {
			return inv.usageErrorf("pass --zookeeper or --%s, not both: --%[1]s needs the built-in ZooKeeper", f.Name())
		}
	}

	for _, f := range forkFlags {
		if !inv.has(f) {
			continue
		}
		switch f.Name() {
		case zookeeperTimeoutFlag.Name():
			// It applies to the host too.
		case contextFlag.Name():
			if inv.hasContextFlag() { // --context none is allowed
				return inv.usageErrorf(msgHostWithContext)
			}
		case readRateFlag.Name():
			return inv.usageErrorf("--read-rate needs --fork")
		default:
			return inv.usageErrorf(msgHostIsSecured, f.Name())
		}
	}

	address, err := zkwatch.ParseServers(inv.get(zookeeperFlag))
	if err != nil {
		return inv.usageErrorf("--zookeeper: %v", err)
	}
	if address.Chroot != "" {
		return inv.usageErrorf(msgHostWithChroot, shell.Word(address.String()))
	}

	brokers := inv.get(brokersFlag)
	if brokers == 0 {
		return inv.usageErrorf("--brokers 0 runs only the built-in ZooKeeper, which --zookeeper replaces")
	}
	if brokers > hosted.MaxBrokers {
		return inv.usageErrorf("--brokers: %v", lab.ErrTooManyBrokers)
	}
	return checkHostWritable(inv)
}

// checkHostWritable returns an error if KSTATE_READ_ONLY or the current context forbids writes. The
// lab uses nothing else from that context, but the ban may be meant for this very server.
func checkHostWritable(inv *invocation) error {
	var err error
	if inv.readOnlyByEnv, err = inv.parseReadOnlyEnv(); err != nil {
		return err
	}

	name := cmp.Or(inv.get(contextFlag), os.Getenv(envVarName(contextFlag)))
	if name != "" && name != contexts.None {
		current, _, err := loadContext(name)
		if err != nil {
			return fmt.Errorf("%s: %w", envVarName(contextFlag), err)
		}
		if current.readOnly {
			inv.readOnlyContext = name
		}
	}
	return inv.checkWritable()
}
