package cli

import (
	"errors"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/config/contexts"
	"kstate/internal/util/term"
)

// This file has the subcommands of kstate context. The two that connect to a cluster, save and
// test, are in context_save.go and context_verify.go.

func contextCommand() *cobra.Command {
	list := contextListCommand()
	group := newGroup("context", "Save and manage named sets of connection flags",
		list, contextShowCommand(), contextSaveCommand(), contextTestCommand(), contextDeleteCommand())

	// Unlike other groups, this one has a default subcommand.
	group.DisableFlagParsing = false
	group.FParseErrWhitelist.UnknownFlags = true // report an unknown subcommand rather than its flags
	group.RunE = func(c *cobra.Command, args []string) error {
		if len(args) > 0 {
			return unknownCommandError(c, args)
		}
		return list.RunE(c, nil)
	}
	return withFlags(group, jsonFlags)
}

func contextListCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "list",
		Short: "List the saved contexts",
		Long:  "The context selected by KSTATE_CONTEXT is marked with *. Running kstate context without a subcommand prints the same list.",
		RunE:  handler(listContexts),
	}, jsonFlags)
}

func contextShowCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "show [NAME]",
		ValidArgsFunction: completeContexts,
		Short:             "Show a context's settings",
		Long:              "NAME defaults to the value of KSTATE_CONTEXT.",
		RunE:              handler(showContext),
	}, jsonFlags)
}

func contextDeleteCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "delete NAME",
		ValidArgsFunction: completeContexts,
		Short:             "Delete a context",
		RunE:              handler(deleteContext),
	})
}

// contextArgument returns the name of the context in the command's only argument.
func contextArgument(inv *invocation) (string, error) {
	if len(inv.args) != 1 {
		return "", inv.usageErrorf("specify one context")
	}
	return inv.args[0], nil
}

// contextArgumentOrCurrent is like contextArgument, but defaults to KSTATE_CONTEXT.
func contextArgumentOrCurrent(inv *invocation) (string, error) {
	if current := os.Getenv(envVarName(contextFlag)); current != "" && len(inv.args) == 0 {
		return current, nil
	}
	if len(inv.args) == 0 {
		return "", inv.usageErrorf("KSTATE_CONTEXT is not set, so specify one context. kstate context list shows them")
	}
	return contextArgument(inv)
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

// describeContext loads a context for display. Even after an error, the result has the context's name.
func describeContext(name string) (contextJSON, flagLayer, error) {
	c, savedFlags, err := loadContext(name)
	description := contextJSON{
		Name:      name,
		Current:   name == os.Getenv(envVarName(contextFlag)),
		ZooKeeper: savedFlags.text(zookeeperFlag),
		ClusterID: c.clusterID,
		ReadOnly:  c.readOnly,
	}
	return description, savedFlags, err
}

func (c *contextJSON) accessText() term.Span {
	switch {
	case c.Error != "":
		return term.Bad.Of("not valid")
	case c.ReadOnly:
		return term.Plain.Of("read-only")
	}
	return term.Plain.Of("read-write")
}

func (c *contextJSON) clusterIDText() term.Span {
	if c.ClusterID == "" {
		return term.Warn.Of("unknown")
	}
	return term.Plain.Of(c.ClusterID)
}

// listContexts prints all contexts, including invalid ones, and returns the errors of the latter.
func listContexts(inv *invocation) error {
	_, all, err := readContexts()
	if err != nil {
		return err
	}

	list := []contextJSON{}
	var loadErrs error
	for _, name := range all.Names() {
		c, _, err := describeContext(name)
		if err != nil {
			c.Error = errorText(err)
			loadErrs = errors.Join(loadErrs, err)
		}
		list = append(list, c)
	}

	if inv.has(jsonFlag) {
		err = writeJSON(inv.console.out, map[string][]contextJSON{"contexts": list})
	} else {
		err = writeContextTable(inv.console.out, list)
	}
	return errors.Join(err, loadErrs)
}

func writeContextTable(w io.Writer, list []contextJSON) error {
	p := term.NewPrinter(w)
	if len(list) == 0 {
		p.Line(term.Plain.Of("There are no contexts. To save one: "), term.Command.Of("kstate context save NAME --zookeeper HOST:PORT/CHROOT"))
		return p.Flush()
	}

	table := term.NewTable("", "name", "access", "cluster id", "ZooKeeper")
	for _, c := range list {
		mark := ""
		if c.Current {
			mark = "*"
		}
		table.Row(term.Strong.Of(mark), term.Strong.Of(c.Name), c.accessText(), c.clusterIDText(), term.Plain.Of(c.ZooKeeper))
	}
	p.Table(table)
	return p.Flush()
}

func showContext(inv *invocation) error {
	name, err := contextArgumentOrCurrent(inv)
	if err != nil {
		return err
	}
	c, savedFlags, err := describeContext(name)
	if err != nil {
		return err
	}

	if inv.has(jsonFlag) {
		c.Flags = map[string][]string{}
		for flag, values := range savedFlags {
			c.Flags[flag] = values
		}
		return writeJSON(inv.console.out, c)
	}

	file, err := contexts.DefaultFile()
	if err != nil {
		return err
	}
	table := term.NewTable()
	table.Row(term.Faint.Of("access"), c.accessText())
	table.Row(term.Faint.Of("cluster id"), c.clusterIDText())
	for _, flag := range slices.Sorted(maps.Keys(savedFlags)) {
		table.Row(term.Faint.Of("--"+flag), term.Plain.Of(strings.Join(savedFlags[flag], ", ")))
	}

	p := term.NewPrinter(inv.console.out)
	p.Line(term.Strong.Of(name), term.Plain.Sprintf(", in %s", file))
	p.Table(table)
	return p.Flush()
}

func deleteContext(inv *invocation) error {
	name, err := contextArgument(inv)
	if err != nil {
		return err
	}
	file, err := contexts.DefaultFile()
	if err != nil {
		return err
	}

	err = file.Update(func(all contexts.Set) error {
		if _, err := all.Get(name); err != nil {
			return err
		}
		delete(all, name)
		return nil
	})
	if err != nil {
		return err
	}
	return printDone(inv, term.Plain.Sprintf("Deleted context %s.", name))
}

// printDone prints a line that reports success.
func printDone(inv *invocation, text ...term.Span) error {
	out := term.NewPrinter(inv.console.out)
	out.Verdict(term.Good, text...)
	return out.Flush()
}
