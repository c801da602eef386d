package main

import (
	"slices"

	"github.com/spf13/cobra"
)

// The help lists the commands in the order below, not alphabetically.
func init() { cobra.EnableCommandSorting = false }

// listed is a command of the first level. Each is defined in its own file.
type listed struct {
	name  string
	build func() *cobra.Command
}

// sections are those of the help.
var sections = []struct {
	title    string
	commands []listed
}{
	{"Lab", []listed{{"lab", labCommand}, {"run", runCommand}}},
	{"Inspect a cluster", []listed{
		{"observe", observeCommand}, {"state", stateCommand}, {"audit", auditCommand}, {"check", checkCommand}, {"why", whyCommand},
		{"watch", watchCommand}, {"failover", failoverCommand}, {"export", exportCommand},
	}},
	{"Analyze history", []listed{{"replay", replayCommand}, {"history", historyCommand}, {"bundle", bundleCommand}}},
	{"Manage a cluster", []listed{
		{"admin", adminCommand}, {"control", controlCommand}, {"topics", topicsCommand},
		{"reassign", reassignCommand}, {"elect", electCommand}, {"controller", controllerCommand},
	}},
	{"Migrate to KRaft", []listed{{"migrate", migrateCommand}}},
	{"Tools", []listed{{"context", contextCommand}, {"completion", completionCommand}, {"man", manCommand}, {"version", versionCommand}}},
}

// aboutAllCommands are those that describe the others.
var aboutAllCommands = []string{"help", "completion", "man"}

func topicsCommand() *cobra.Command {
	return newGroup("topics", "List, describe, create, extend and delete topics",
		topicsListCommand(), topicsDescribeCommand(), topicsCreateCommand(), topicsAlterCommand(), topicsDeleteCommand())
}

func electCommand() *cobra.Command {
	return newGroup("elect", "Elect, balance and drain leaders",
		electPreviewCommand(), electRunCommand(), electBalanceCommand(), electDrainCommand(), electRestoreCommand())
}

func controllerCommand() *cobra.Command {
	return newGroup("controller", "Make another broker the controller", controllerMoveCommand())
}

func migrateCommand() *cobra.Command {
	return newGroup("migrate", "Check, follow or roll back a migration to KRaft", migrateCheckCommand(), migrateStatusCommand(), migrateBackCommand())
}

// commands returns all commands of kstate.
func commands() *cobra.Command { return rootWith(func(string) bool { return true }) }

// commandsFor leaves out the commands that a command line does not need: to make all their flags would be
// an eighth of a quick command.
func commandsFor(args []string) *cobra.Command {
	if len(args) == 0 || slices.Contains(aboutAllCommands, args[0]) || slices.Contains(args, "--version") {
		return commands()
	}
	root := rootWith(func(name string) bool { return name == args[0] })
	if !slices.ContainsFunc(root.Commands(), func(c *cobra.Command) bool { return c.Name() == args[0] }) {
		return commands()
	}
	return root
}

func rootWith(wanted func(name string) bool) *cobra.Command {
	root := newGroup("kstate", "Debugger for the controller of Kafka clusters with ZooKeeper")
	root.Long = "Without a command, kstate starts the lab."
	root.Example = `  kstate observe --zookeeper zk1:2181/kafka
  kstate audit --zookeeper zk1:2181/kafka
  kstate why topic orders --zookeeper zk1:2181/kafka`
	for _, s := range sections {
		root.AddGroup(&cobra.Group{ID: s.title, Title: s.title + ":"})
		for _, l := range s.commands {
			if wanted(l.name) {
				c := l.build()
				c.GroupID = s.title
				root.AddCommand(c)
			}
		}
	}
	if wanted("sim") {
		root.AddCommand(simCommand())
	}
	root.SetGlobalNormalizationFunc(currentFlagName)
	root.SetHelpCommand(helpCommand())
	root.SetHelpCommandGroupID("Tools")
	root.InitDefaultHelpCmd()
	root.SetFlagErrorFunc(flagMisuse)
	root.SilenceErrors, root.SilenceUsage = true, true // report prints them
	return root
}
