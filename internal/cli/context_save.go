package cli

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/config/contexts"
	"kstate/internal/diagnose/rules"
	"kstate/internal/kafka/security"
	"kstate/internal/util/term"
	"kstate/model"
	"kstate/zkwatch"
)

// This file has kstate context save and kstate context test. Both try a context's connection and
// record the cluster's id, by which later commands detect another cluster at the same address.

func contextSaveCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "save NAME",
		Short: "Save connection flags under a name",
		Long: `kstate connects first and records the cluster id. If a different cluster later appears at the same address, kstate refuses to use it. A context stores file paths, never passwords. Only flags on this command line are saved.

To use a context, pass --context NAME or set KSTATE_CONTEXT. See kstate help connection.`,
		Example: `  kstate context save prod --read-only --properties /etc/kafka/server.properties
  kstate context save test --zookeeper zk1:2181/kafka --ask-brokers`,
		RunE: handler(saveContext),
	},
		connectionFlags(),
		boolFlag("read-only", "forbid all changes to this cluster"),
		boolFlag("read-write", "with --replace, make a read-only context writable"),
		boolFlag("replace", "overwrite an existing context, including its flags and cluster id; a read-only context stays read-only"),
		boolFlag("offline", "save without connecting; run kstate context test later to record the cluster id"))
}

func contextTestCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "test [NAME]",
		ValidArgsFunction: completeContexts,
		Short:             "Test a context's connection and authentication",
		Long:              `NAME defaults to the value of KSTATE_CONTEXT. The test reads from ZooKeeper and also queries the brokers if the context enables broker queries. The cluster is not changed. kstate saves the cluster id if the context does not have one yet.`,
		Annotations: exitCodeHelp{
			exitOK:      "the connection works",
			exitError:   "the cluster id doesn't match, or the context is invalid",
			exitUnknown: "the connection failed, or permission was denied",
		}.annotations(),
		RunE: handler(testContext),
	})
}

func saveContext(inv *invocation) error {
	name, err := contextArgument(inv)
	if err != nil {
		return err
	}
	if err := contexts.CheckName(name); err != nil {
		return inv.usageErrorf("%v", err)
	}
	if inv.has("read-only") && inv.has("read-write") {
		return inv.usageErrorf("pass --read-only or --read-write, not both")
	}

	file, all, err := readContexts()
	if err != nil {
		return err
	}
	if err := checkNameAvailable(inv, all, name); err != nil {
		return err
	}
	c, err := newContext(inv)
	if err != nil {
		return err
	}

	err = file.Update(func(all contexts.Set) error {
		// Another process may have taken the name while this one was connecting.
		if err := checkNameAvailable(inv, all, name); err != nil {
			return err
		}
		all[name] = carryOverSafeguards(inv, name, all[name], c)
		return nil
	})
	if err != nil {
		return err
	}

	warnUnsavedEnvironment(inv)
	return printDone(inv,
		term.Plain.Sprintf("Saved in %s. To use it: ", file),
		term.Command.Of("kstate observe --context "+name))
}

func checkNameAvailable(inv *invocation, all contexts.Set, name string) error {
	if _, taken := all[name]; taken && !inv.has("replace") {
		return fmt.Errorf("context %s already exists; add --replace to overwrite it", name)
	}
	return nil
}

// newContext builds a context from the command line. Without --offline, it connects to learn the
// cluster's id.
func newContext(inv *invocation) (contexts.Context, error) {
	savedFlags, err := flagsToSave(inv)
	if err != nil {
		return contexts.Context{}, err
	}

	// Even with --offline, this validates the addresses and reads the files.
	from, err := sourceOf(inv)
	if err != nil {
		return contexts.Context{}, err
	}

	c := contexts.Context{ReadOnly: inv.has("read-only"), Flags: savedFlags, Connect: connectToSave(inv)}
	if inv.has("offline") {
		return c, nil
	}
	if c.ClusterID, err = tryConnection(inv, from); err != nil {
		return contexts.Context{}, &notedError{error: err, note: "nothing was saved; --offline saves without connecting"}
	}
	return c, nil
}

// flagsToSave returns the connection flags of the command line, in the form that a context stores.
func flagsToSave(inv *invocation) (flagLayer, error) {
	if err := inv.addAddressFromSettings(); err != nil {
		return nil, err
	}
	if !inv.has("zookeeper") {
		return nil, inv.usageErrorf(whichLiveCluster)
	}

	given := flagLayer{}
	for _, f := range connectionFlags() {
		if inv.has(f.Name) {
			given[f.Name] = inv.flagValues[f.Name]
		}
	}
	stored, err := storableFlags(given, absolutePath)
	if err != nil {
		return nil, inv.usageErrorf("%v", err)
	}
	return stored, nil
}

// connectToSave returns zookeeper.connect from --properties if it is a valid address, or else "".
func connectToSave(inv *invocation) string {
	broker, _, _ := connectionSettings(inv) // flagsToSave has already read the file
	connect, _ := broker.Resolved(config.ZooKeeperConnect)
	if _, err := zkwatch.ParseServers(connect); err != nil {
		return ""
	}
	return connect
}

// carryOverSafeguards returns the context that replaces old, which is zero if the name was free. It carries
// over the read-only mark and the cluster id where they still apply, and warns if the id is
// missing or different.
func carryOverSafeguards(inv *invocation, name string, old, c contexts.Context) contexts.Context {
	if old.ReadOnly && !c.ReadOnly && !inv.has("read-write") {
		c.ReadOnly = true
		inv.notify(fmt.Sprintf("context %s stays read-only. To allow changes, add --read-write", name))
	}

	oldAddress := flagLayer(old.Flags).text("zookeeper")
	newAddress := flagLayer(c.Flags).text("zookeeper")
	if c.ClusterID == "" && sameAddress(oldAddress, newAddress) {
		c.ClusterID = old.ClusterID
	}

	switch {
	case c.ClusterID == "":
		inv.notify(noClusterIDWarning(name))
	case old.ClusterID != "" && old.ClusterID != c.ClusterID:
		inv.notify(fmt.Sprintf("context %s was for cluster %s, and this is another one", name, old.ClusterID))
	}
	return c
}

// warnUnsavedEnvironment lists the connection settings that are only in this shell's environment.
// They aren't saved, so the context may not work in another shell.
func warnUnsavedEnvironment(inv *invocation) {
	if file := systemProperties().FileName(); file != "" && !inv.has("jaas") {
		inv.notify("the JAAS file in KAFKA_OPTS is not saved. To save it, add --replace --jaas " + model.QuoteTopic(file))
	}
	for _, flag := range slices.Sorted(maps.Keys(flagsFromEnv())) {
		if !inv.has(flag) {
			inv.notify(fmt.Sprintf("%s is not saved. To save it, add --replace and pass --%s", envVarName(flag), flag))
		}
	}
}

func testContext(inv *invocation) error {
	name, err := contextArgumentOrCurrent(inv)
	if err != nil {
		return err
	}

	// Connect exactly as a command that reads a cluster would, if it had only --context.
	readCommand := withFlags(&cobra.Command{Use: inv.command.Use}, sourceFlags())
	inv.command.Parent().AddCommand(readCommand) // so that errors name it correctly
	reader := newInvocation(readCommand, nil)
	reader.ctx = inv.ctx
	reader.console = inv.console
	reader.flagValues["context"] = []string{name}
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
	if znode, exists := cluster.Znode(model.ClusterIDPath); exists {
		clusterID, _ = model.DecodeClusterID(znode.Path, znode.Data) // a missing id is reported below
	}

	p := term.NewPrinter(inv.console.out)
	description := "cluster " + clusterID
	if clusterID == "" {
		description = "a cluster without a readable id, which kstate cannot tell from another"
	}
	p.Verdict(term.Good, term.Plain.Sprintf("ZooKeeper %s has %s: %s.", live, description, rules.Size(cluster)))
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
		p.Verdict(term.Good, term.Plain.Sprintf("%s responded (%s).", model.Plural(responded, "broker"), channel))
	}
}
