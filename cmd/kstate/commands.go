package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// The help lists the commands in the order below, not alphabetically.
func init() { cobra.EnableCommandSorting = false }

// commands returns all commands of kstate. Each one is defined in its own file.
func commands() *cobra.Command {
	root := newGroup("kstate", "Debugger for the controller of Kafka clusters with ZooKeeper")
	root.Long = "Without a command, kstate starts the lab.\n\nExit codes: " + exitCodes()
	for _, g := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{"Lab", []*cobra.Command{labCommand(), runCommand()}},
		{"Look at a cluster", []*cobra.Command{
			observeCommand(), stateCommand(), auditCommand(), checkCommand(), whyCommand(),
			newGroup("topics", "List, describe, create, extend and delete topics",
				topicsListCommand(), topicsDescribeCommand(), topicsCreateCommand(), topicsAlterCommand(), topicsDeleteCommand()),
			watchCommand(), failoverCommand(), exportCommand(),
		}},
		{"Look at the past", []*cobra.Command{replayCommand(), historyCommand(), bundleCommand()}},
		{"Change a cluster", []*cobra.Command{
			adminCommand(), controlCommand(), reassignCommand(),
			newGroup("elect", "Elect, balance and drain leaders",
				electPreviewCommand(), electRunCommand(), electBalanceCommand(), electDrainCommand(), electRestoreCommand()),
			newGroup("controller", "Make another broker the controller", controllerMoveCommand()),
		}},
		{"Leave ZooKeeper", []*cobra.Command{
			newGroup("migrate", "Move a cluster from ZooKeeper to KRaft", migrateCheckCommand(), migrateStatusCommand(), migrateBackCommand()),
		}},
		{"Tools", []*cobra.Command{contextCommand(), completionCommand(), manCommand(), versionCommand()}},
	} {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title + ":"})
		for _, c := range g.commands {
			c.GroupID = g.title
		}
		root.AddCommand(g.commands...)
	}
	root.AddCommand(simCommand())
	root.SetGlobalNormalizationFunc(currentFlagName)
	root.SetHelpCommand(helpCommand())
	root.SetHelpCommandGroupID("Tools")
	root.InitDefaultHelpCmd()
	root.SetFlagErrorFunc(flagMisuse)
	root.SilenceErrors, root.SilenceUsage = true, true // report prints them
	return root
}

func exitCodes() string {
	var codes []string
	for _, e := range exitMeanings {
		codes = append(codes, fmt.Sprintf("%d %s", e.code, e.meaning))
	}
	return strings.Join(codes, "; ") + "."
}
