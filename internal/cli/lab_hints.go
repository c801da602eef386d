package cli

import (
	"errors"
	"fmt"
	"strings"

	"kstate/internal/util/shell"
	"kstate/model"
	"kstate/zkwatch"
)

// kstate lab --zookeeper runs simulated brokers on an existing ZooKeeper server. This file suggests
// that command to a user who has pointed kstate at a server without a cluster, or has named a server
// but no command.

const observeOrLabHelp = `To look at the Kafka cluster there, read-only:
  kstate observe --zookeeper %s
To run kstate's controller and simulated brokers there, in a new znode:
  kstate lab --zookeeper %s
`

// checkZooKeeperHasCommand returns an error if a command line without a command has --zookeeper.
// The default command is the lab, which would write to a server that the user may only want to read.
func checkZooKeeperHasCommand(args []string) error {
	value, found := findZooKeeperFlag(beforeDoubleDash(args))
	if !found {
		return nil
	}

	// An invalid address may contain a password, so it must not be printed.
	address, err := zkwatch.ParseServers(trimServerComma(value))
	if err != nil {
		address = zkwatch.Address{Servers: []string{"HOST:PORT"}}
	}
	return &usageError{
		text: "--zookeeper needs a command, such as audit or topics list. Nothing was written",
		help: fmt.Sprintf(observeOrLabHelp, shell.Word(address.String()), shell.Word(strings.Join(address.Servers, ","))),
	}
}

// findZooKeeperFlag returns the value of the first --zookeeper in unparsed arguments.
func findZooKeeperFlag(args []string) (value string, found bool) {
	for i, arg := range args {
		flag, value, hasValue := strings.Cut(longForm(arg), "=")
		name, isFlag := strings.CutPrefix(flag, "--")
		if !isFlag || string(ownFlagName(nil, name)) != zookeeperFlag.Name() {
			continue
		}
		if !hasValue && i+1 < len(args) {
			value = args[i+1]
		}
		return value, true
	}
	return "", false
}

// dataLossWarning precedes the suggestion of a lab, because a server that has lost its data looks
// just like a new one.
const dataLossWarning = "If there was a cluster here, ZooKeeper has lost its data. Restore it before any broker restarts."

// labHint returns the lines to add to the error for a server without any Kafka cluster. It returns
// "" for other errors.
func labHint(err error) string {
	noKafka, ok := errors.AsType[*zkwatch.NoKafkaError](err)
	if !ok || len(noKafka.Candidates) > 0 {
		return ""
	}

	servers := strings.Join(noKafka.Address.Servers, ",")
	if len(noKafka.Labs) == 0 {
		return fmt.Sprintf("\n%s\nTo run a simulated cluster on this server:\n  kstate lab --zookeeper %s",
			dataLossWarning, shell.Word(servers))
	}

	hint := "\nThe server has the znodes of a simulated cluster. To look at that, give its chroot:"
	for _, chroot := range noKafka.Labs {
		hint += "\n  --zookeeper " + shell.Word(servers+chroot)
	}
	return hint
}

// suggestLab prints a hint if a live cluster has neither brokers nor topics. kstate control leaves
// such an empty tree on a server that had no cluster.
func suggestLab(inv *invocation, view *model.View) {
	servers, _, _ := strings.Cut(inv.get(zookeeperFlag), "/")
	if servers == "" || inv.has(jsonFlag) {
		return
	}

	knownToBeEmpty := view.ShowsWhoIsDown() && view.TopicCount == 0 && len(view.Brokers()) == 0
	if knownToBeEmpty {
		inv.notify(fmt.Sprintf("no brokers or topics found. %s\nFor simulated brokers on this server:\n  kstate lab --zookeeper %s",
			dataLossWarning, shell.Word(servers)))
	}
}
