package cli

import (
	"cmp"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config/contexts"
	"kstate/internal/diagnose/rules"
	"kstate/internal/kafka/security"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model/znode"
)

// This file has kstate context test, which tries a saved context's connection. It records the
// cluster's id if the context lacks one, so that later commands can detect another cluster at the
// same address. kstate context save makes the same test.

func contextTestCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "test [NAME]",
		ValidArgsFunction: completeContexts,
		Short:             "Test a context's connection and authentication",
		Long:              `NAME defaults to the value of KSTATE_CONTEXT. The test reads from ZooKeeper and queries the brokers, unless the context has --zookeeper-only. The cluster is not changed. kstate saves the cluster id if the context does not have one yet.`,
		Annotations: exitCodeHelp{
			exitOK:      "the connection works",
			exitError:   "the cluster id doesn't match, or the context is invalid",
			exitUnknown: "the connection failed, or permission was denied",
		}.annotations(),
		RunE: handler(testContext),
	})
}

func testContext(inv *invocation) error {
	name, err := contextArgumentOrCurrent(inv)
	if err != nil {
		return err
	}

	// Connect exactly as a command that reads a cluster would, if it had only --context.
	readCommand := withFlags(&cobra.Command{Use: inv.command.Use}, sourceFlags)
	inv.command.Parent().AddCommand(readCommand) // so that errors name it correctly
	reader := newInvocation(readCommand, nil)
	reader.ctx = inv.ctx
	reader.console = inv.console
	reader.set(contextFlag, name)
	if err := reader.addDefaults(); err != nil {
		return err
	}

	from, err := sourceOf(reader)
	if err != nil {
		return reader.withOrigins(err)
	}
	id, err := tryConnection(reader, from)
	if err != nil {
		return reader.withOrigins(err)
	}

	if id == "" || reader.savedContext.clusterID != "" {
		return nil
	}
	return saveClusterID(inv, name, id)
}

// saveClusterID records a cluster's id in a context, unless the context has gained one meanwhile.
func saveClusterID(inv *invocation, name, id string) error {
	file, err := contexts.DefaultFile()
	if err != nil {
		return err
	}

	err = file.Update(func(all contexts.Set) error {
		c, err := all.Get(name)
		if err != nil {
			return err
		}
		c.ClusterID = cmp.Or(c.ClusterID, id)
		all[name] = c
		return nil
	})
	if err != nil {
		return err
	}
	return printDone(inv, term.Plain.Sprintf("Saved this cluster's id in context %s.", name))
}

// tryConnection reads a live cluster and prints what it found and how it authenticated. It returns
// the cluster's id, or "" if there is no readable one.
func tryConnection(inv *invocation, from source.Source) (clusterID string, err error) {
	live := from.(source.Live) // a context always has an address

	// The first connection only finds out as whom kstate is authenticated.
	conn, err := source.Connect(inv.ctx, live.ZooKeeper)
	if err != nil {
		return "", inv.interruptedOr(err)
	}
	identity := conn.Identity()
	conn.Close()

	snap, err := readUntilInterrupted(inv, live, source.ControllerZnodes)
	if err != nil {
		return "", err
	}
	cluster := state.Decode(inv.ctx, snap)
	if err := source.Unreadable(live.String(), cluster); err != nil {
		return "", err
	}
	if node, exists := cluster.Znode(znode.ClusterIDPath); exists {
		clusterID, _ = znode.DecodeClusterID(node.Path, node.Data) // a missing id is reported below
	}

	p := term.NewPrinter(inv.console.out)
	description := "cluster " + clusterID
	if clusterID == "" {
		description = "a cluster without a readable id, which kstate cannot tell from another"
	}
	p.Verdict(term.Good, term.Plain.Sprintf("ZooKeeper %s has %s: %s.", live, description, rules.DescribeSize(cluster)))
	if identity == "" {
		p.Line(term.Plain.Of("kstate has not authenticated to ZooKeeper."))
	} else {
		p.Line(term.Plain.Sprintf("kstate has authenticated to ZooKeeper as %s.", identity))
	}
	if answers := cluster.BrokerAnswers(); answers.Asked() {
		printBrokerResponses(p, answers, live.Brokers.Channel)
	}

	if len(inv.doubts) > 0 { // the reasons have been printed already
		err = &exitCodeError{code: exitUnknown, err: errors.New("the connection only partly works")}
	}
	return clusterID, errors.Join(p.Flush(), err)
}

// printBrokerResponses prints a line for each broker that didn't respond, and counts the others.
func printBrokerResponses(p *term.Printer, answers state.BrokerAnswers, channel security.Channel) {
	printedWarning := answers.Unasked() // an error that it ends with need not be repeated
	responded := 0
	for _, id := range answers.IDs() {
		broker := answers.Brokers[id]
		switch {
		case broker.Contact == state.Answered:
			responded++
		case broker.Err != "" && strings.HasSuffix(printedWarning, broker.Err):
			p.Verdict(term.Warn, term.Plain.Sprintf("Broker %d could not be queried.", id))
		default:
			why := cmp.Or(broker.Err, string(broker.Contact))
			p.Verdict(term.Warn, term.Plain.Sprintf("Broker %d did not respond: %s", id, why))
		}
	}

	if responded > 0 {
		p.Verdict(term.Good, term.Plain.Sprintf("%s responded (%s).", text.Plural(responded, "broker"), channel))
	}
}
