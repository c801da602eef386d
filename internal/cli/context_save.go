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
