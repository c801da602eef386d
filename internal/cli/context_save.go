package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"kstate/internal/config"
	"kstate/internal/config/contexts"
	"kstate/internal/util/shell"
	"kstate/internal/util/term"
	"kstate/zkwatch"
)

// This file has kstate context save, which stores connection flags under a name. Unless --offline
// is given, it first tries the connection and records the cluster's id, by which later commands
// detect another cluster at the same address.

var (
	readOnlyFlag  = boolFlag("read-only", "forbid all changes to this cluster")
	readWriteFlag = boolFlag("read-write", "with --replace, make a read-only context writable")
	replaceFlag   = boolFlag("replace",
		"overwrite an existing context, including its flags and cluster id; a read-only context stays read-only")
	offlineFlag = boolFlag("offline",
		"save without connecting; run kstate context test later to record the cluster id")
)

func contextSaveCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "save NAME",
		Short: "Save connection flags under a name",
		Long: `kstate connects first and records the cluster id. If a different cluster later appears at the same address, kstate refuses to use it. A context stores file paths, never passwords. Only flags on this command line are saved.

To use a context, pass --context NAME or set KSTATE_CONTEXT. See kstate help connection.`,
		Example: `  kstate context save prod --read-only --properties /etc/kafka/server.properties
  kstate context save test --zookeeper zk1:2181/kafka --zookeeper-only`,
		RunE: handler(saveContext),
	}, connectionFlags, readOnlyFlag, readWriteFlag, replaceFlag, offlineFlag)
}

func saveContext(inv *invocation) error {
	name, err := contextArgument(inv)
	if err != nil {
		return err
	}
	if err := contexts.CheckName(name); err != nil {
		return inv.usageErrorf("%v", err)
	}
	if inv.has(readOnlyFlag) && inv.has(readWriteFlag) {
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
	if _, taken := all[name]; taken && !inv.has(replaceFlag) {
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

	c := contexts.Context{ReadOnly: inv.has(readOnlyFlag), Flags: savedFlags, Connect: connectToSave(inv)}
	if inv.has(offlineFlag) {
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
	if !inv.has(zookeeperFlag) {
		return nil, inv.usageErrorf("%s", inv.whichCluster())
	}

	given := flagLayer{}
	for _, f := range connectionFlags {
		if inv.has(f) {
			given[f.Name()] = inv.rawValues(f)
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

// carryOverSafeguards returns the context that replaces old, which is zero if the name was free. It
// carries over the read-only mark and the cluster id where they still apply, and warns if the id is
// missing or different.
func carryOverSafeguards(inv *invocation, name string, old, c contexts.Context) contexts.Context {
	if old.ReadOnly && !c.ReadOnly && !inv.has(readWriteFlag) {
		c.ReadOnly = true
		inv.notify(fmt.Sprintf("context %s stays read-only. To allow changes, add --read-write", name))
	}

	oldAddress := flagLayer(old.Flags).text(zookeeperFlag)
	newAddress := flagLayer(c.Flags).text(zookeeperFlag)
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
	if file := systemProperties().FileName(); file != "" && !inv.has(jaasFlag) {
		jaas := shell.Option("--jaas", quoteArgument(file))
		inv.notify("the JAAS file in KAFKA_OPTS is not saved. To save it, add --replace " + jaas.String())
	}
	for _, f := range flagsFromEnv().flags() {
		if !inv.has(f) {
			inv.notify(fmt.Sprintf("%s is not saved. To save it, add --replace and pass --%s", envVarName(f), f.Name()))
		}
	}
}
