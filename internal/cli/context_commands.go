package cli

import (
	"errors"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/config/contexts"
	"kstate/internal/util/term"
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
