package cli

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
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

func contextCommand() *cobra.Command {
	list := withFlags(&cobra.Command{Use: "list", SuggestFor: []string{"get", "ls"}, Short: "List the saved contexts", RunE: handler(listContexts),
		Long: "The context selected by KSTATE_CONTEXT is marked with *. Running kstate context without a subcommand prints the same " +
			"list."}, jsonFlags())
	group := newGroup("context", "Save and manage named sets of connection flags",
		list,
		withFlags(&cobra.Command{Use: "show [NAME]", Short: "Show a context's settings", ValidArgsFunction: completeContexts, RunE: handler(showContext),
			SuggestFor: []string{"describe"}, Long: "NAME defaults to the value of KSTATE_CONTEXT."}, jsonFlags()),
		withFlags(&cobra.Command{Use: "save NAME", Short: "Save connection flags under a name", RunE: handler(saveContext),
			Long: `kstate connects first and records the cluster id. If a different cluster later appears at the same address, kstate refuses to use it. A context stores file paths, never passwords. Only flags on this command line are saved.

To use a context, pass --context NAME or set KSTATE_CONTEXT. See kstate help connection.`,
			Example: `  kstate context save prod --read-only --properties /etc/kafka/server.properties
  kstate context save test --zookeeper zk1:2181/kafka --ask-brokers`},
			connectionFlags(),
			boolFlag("read-only", "forbid all changes to this cluster"),
			boolFlag("read-write", "with --replace, make a read-only context writable"),
			boolFlag("replace", "overwrite an existing context, including its flags and cluster id; a read-only context stays read-only"),
			boolFlag("offline", "save without connecting; run kstate context test later to record the cluster id")),
		withFlags(&cobra.Command{Use: "test [NAME]", Short: "Test a context's connection and authentication", ValidArgsFunction: completeContexts, RunE: handler(testContext),
			Long: `NAME defaults to the value of KSTATE_CONTEXT. The test reads from ZooKeeper and also queries the brokers if the context enables broker queries. The cluster is not changed. kstate saves the cluster id if the context does not have one yet.`,
			Annotations: exitCodeHelp{
				exitOK:      "the connection works",
				exitError:   "the cluster id doesn't match, or the context is invalid",
				exitUnknown: "the connection failed, or permission was denied",
			}.annotations()}),
		withFlags(&cobra.Command{Use: "delete NAME", Short: "Delete a context", ValidArgsFunction: completeContexts, RunE: handler(deleteContext)}))
	group.RunE = func(c *cobra.Command, args []string) error {
		if len(args) > 0 {
			return unknownCommandError(c, args)
		}
		return list.RunE(c, nil)
	}
	return withFlags(group, jsonFlags())
}

// contextName is the argument. If it is optional, KSTATE_CONTEXT stands in.
func contextName(inv *invocation, optional bool) (string, error) {
	if name := os.Getenv(envVarName("context")); len(inv.args) == 0 && optional && name != "" {
		return name, nil
	}
	if len(inv.args) != 1 {
		return "", inv.usageErrorf("specify one context")
	}
	return inv.args[0], nil
}

// contextJSON is a context in the JSON output of kstate context list and kstate context show. Only
// show includes Flags.
type contextJSON struct {
	Name      string              `json:"name"`
	Current   bool                `json:"current"`
	ZooKeeper string              `json:"zookeeper"`
	ClusterID string              `json:"cluster_id"`
	ReadOnly  bool                `json:"read_only"`
	Flags     map[string][]string `json:"flags,omitempty"`
	Error     string              `json:"error,omitempty"`
}

func describeContext(name string) (contextJSON, flagLayer, error) {
	c, saved, err := loadContext(name)
	return contextJSON{Name: name, Current: name == os.Getenv(envVarName("context")), ZooKeeper: saved.text("zookeeper"), ClusterID: c.clusterID, ReadOnly: c.readOnly}, saved, err
}

func (c *contextJSON) access() term.Span {
	switch {
	case c.Error != "":
		return term.Bad.Of("not valid")
	case c.ReadOnly:
		return term.Plain.Of("read-only")
	}
	return term.Plain.Of("read-write")
}

func (c *contextJSON) id() term.Span {
	if c.ClusterID == "" {
		return term.Warn.Of("unknown")
	}
	return term.Plain.Of(c.ClusterID)
}

// printDone prints one line of success.
func printDone(inv *invocation, text ...term.Span) error {
	out := term.NewPrinter(inv.console.out)
	out.Verdict(term.Good, text...)
	return out.Flush()
}

func listContexts(inv *invocation) error {
	_, all, err := readContexts()
	if err != nil {
		return err
	}
	list := []contextJSON{}
	var invalid error
	for _, name := range all.Names() {
		c, _, err := describeContext(name)
		if err != nil {
			c.Error, invalid = errorText(err), errors.Join(invalid, err)
		}
		list = append(list, c)
	}
	if inv.has("json") {
		return errors.Join(writeJSON(inv.console.out, map[string][]contextJSON{"contexts": list}), invalid)
	}
	out := term.NewPrinter(inv.console.out)
	if len(list) == 0 {
		out.Line(term.Plain.Of("There are no contexts. To save one: "), term.Command.Of("kstate context save NAME --zookeeper HOST:PORT/CHROOT"))
		return out.Flush()
	}
	table := term.NewTable("", "name", "access", "cluster id", "ZooKeeper")
	for _, c := range list {
		mark := ""
		if c.Current {
			mark = "*"
		}
		table.Row(term.Strong.Of(mark), term.Strong.Of(c.Name), c.access(), c.id(), term.Plain.Of(c.ZooKeeper))
	}
	out.Table(table)
	return errors.Join(out.Flush(), invalid)
}

func showContext(inv *invocation) error {
	name, err := contextName(inv, true)
	if err != nil {
		return err
	}
	c, saved, err := describeContext(name)
	if err != nil {
		return err
	}
	if inv.has("json") {
		c.Flags = map[string][]string{}
		for flag, values := range saved {
			c.Flags[flag] = values
		}
		return writeJSON(inv.console.out, c)
	}
	file, err := contexts.DefaultFile()
	if err != nil {
		return err
	}
	table := term.NewTable()
	table.Row(term.Faint.Of("access"), c.access())
	table.Row(term.Faint.Of("cluster id"), c.id())
	for _, flag := range slices.Sorted(maps.Keys(saved)) {
		table.Row(term.Faint.Of("--"+flag), term.Plain.Of(strings.Join(saved[flag], ", ")))
	}
	out := term.NewPrinter(inv.console.out)
	out.Line(term.Strong.Of(name), term.Plain.Sprintf(", in %s", file))
	out.Table(table)
	return out.Flush()
}

func saveContext(inv *invocation) error {
	name, err := contextName(inv, false)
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
	free := func(all contexts.Set) error {
		if _, taken := all[name]; taken && !inv.has("replace") {
			return fmt.Errorf("context %s already exists; add --replace to overwrite it", name)
		}
		return nil
	}
	if err := free(all); err != nil {
		return err
	}
	c := contexts.Context{ReadOnly: inv.has("read-only")}
	if c.Flags, err = flagsToSave(inv); err != nil {
		return err
	}
	from, err := sourceOf(inv) // it checks the addresses, and reads the files
	if err != nil {
		return err
	}
	c.Connect = connectToSave(inv)
	if !inv.has("offline") {
		if c.ClusterID, err = tryConnection(inv, from); err != nil {
			return &notedError{err, "nothing was saved; --offline saves without connecting"}
		}
	}
	err = file.Update(func(all contexts.Set) error {
		if err := free(all); err != nil {
			return err
		}
		all[name] = keepGuards(inv, name, all[name], c)
		return nil
	})
	if err != nil {
		return err
	}
	warnUnsavedEnvironment(inv)
	return printDone(inv, term.Plain.Sprintf("Saved in %s. To use it: ", file), term.Command.Of("kstate observe --context "+name))
}

// keepGuards returns a context that replaces an old one, which may be the zero value. No guard goes without a word.
func keepGuards(inv *invocation, name string, old, c contexts.Context) contexts.Context {
	if old.ReadOnly && !c.ReadOnly && !inv.has("read-write") {
		c.ReadOnly = true
		inv.notify(fmt.Sprintf("context %s stays read-only. To allow changes, add --read-write", name))
	}
	if c.ClusterID == "" && sameAddress(flagLayer(old.Flags).text("zookeeper"), flagLayer(c.Flags).text("zookeeper")) {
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

// warnUnsavedEnvironment names what the environment has, and another shell may lack.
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

// flagsToSave are the connection flags of the command line.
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
	saved, err := storableFlags(given, absolutePath)
	if err != nil {
		return nil, inv.usageErrorf("%v", err)
	}
	return saved, nil
}

// connectToSave is zookeeper.connect in --properties, if that is a valid address.
func connectToSave(inv *invocation) string {
	b, _, _ := connectionSettings(inv) // flagsToSave has read them
	connect, _ := b.Resolved(config.ZooKeeperConnect)
	if _, err := zkwatch.ParseServers(connect); err != nil {
		return ""
	}
	return connect
}

func testContext(inv *invocation) error {
	name, err := contextName(inv, true)
	if err != nil {
		return err
	}
	// As a command that reads a cluster would, with --context and nothing else.
	reader := withFlags(&cobra.Command{Use: inv.command.Use}, sourceFlags())
	inv.command.Parent().AddCommand(reader) // for its name in errors
	as := newInvocation(reader, nil)
	as.ctx, as.console, as.flagValues["context"] = inv.ctx, inv.console, []string{name}
	if err := as.addDefaults(); err != nil {
		return err
	}
	from, err := sourceOf(as)
	if err != nil {
		return as.withOrigins(err)
	}
	id, err := tryConnection(as, from)
	if err != nil || id == "" || as.context.clusterID != "" {
		return as.withOrigins(err)
	}
	return rememberID(inv, name, id)
}

func rememberID(inv *invocation, name, id string) error {
	file, err := contexts.DefaultFile()
	if err != nil {
		return err
	}
	err = file.Update(func(all contexts.Set) error {
		c, err := all.Get(name)
		c.ClusterID = cmp.Or(c.ClusterID, id)
		all[name] = c
		return err
	})
	if err != nil {
		return err
	}
	return printDone(inv, term.Plain.Sprintf("Saved this cluster's id in context %s.", name))
}

// tryConnection reads a live cluster, prints what has answered to whom, and returns its id if it has one.
func tryConnection(inv *invocation, from source.Source) (id string, err error) {
	live := from.(source.Live) // a context has an address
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
	which := "a cluster without a readable id, which kstate cannot tell from another"
	if z, there := cluster.Znode(model.ClusterIDPath); there {
		if id, _ = model.DecodeClusterID(z.Path, z.Data); id != "" { // the line says if there is none
			which = "cluster " + id
		}
	}
	out := term.NewPrinter(inv.console.out)
	out.Verdict(term.Good, term.Plain.Sprintf("ZooKeeper %s has %s: %s.", live, which, rules.Size(cluster)))
	if identity == "" {
		out.Line(term.Plain.Of("kstate has not authenticated to ZooKeeper."))
	} else {
		out.Line(term.Plain.Sprintf("kstate has authenticated to ZooKeeper as %s.", identity))
	}
	if answers := cluster.BrokerAnswers(); answers.Asked() {
		printContacts(out, answers, live.Brokers.Channel)
	}
	if len(inv.doubts) > 0 { // it was said already
		err = &exitCodeError{exitUnknown, errors.New("the connection only partly works")}
	}
	return id, errors.Join(out.Flush(), err)
}

func printContacts(out *term.Printer, answers state.BrokerAnswers, how security.Channel) {
	answered, said := 0, answers.Unasked()
	for _, id := range answers.IDs() {
		if b := answers.Brokers[id]; b.Contact == state.Answered {
			answered++
		} else if b.Err != "" && strings.HasSuffix(said, b.Err) {
			out.Verdict(term.Warn, term.Plain.Sprintf("Broker %d could not be queried.", id))
		} else {
			out.Verdict(term.Warn, term.Plain.Sprintf("Broker %d did not respond: %s", id, cmp.Or(b.Err, string(b.Contact))))
		}
	}
	if answered > 0 {
		out.Verdict(term.Good, term.Plain.Sprintf("%s responded (%s).", model.Plural(answered, "broker"), how))
	}
}

func deleteContext(inv *invocation) error {
	name, err := contextName(inv, false)
	if err != nil {
		return err
	}
	file, err := contexts.DefaultFile()
	if err != nil {
		return err
	}
	err = file.Update(func(all contexts.Set) error {
		_, err := all.Get(name)
		delete(all, name)
		return err
	})
	if err != nil {
		return err
	}
	return printDone(inv, term.Plain.Sprintf("Deleted context %s.", name))
}
