package cli

import (
	"github.com/spf13/cobra"
)

// The help lists the commands in the order below, not alphabetically.
func init() { cobra.EnableCommandSorting = false }

// A commandBuilder constructs a top-level command.
type commandBuilder func() *cobra.Command

// helpSections lists the top-level commands under their headings in the help. Register new commands
// here.
var helpSections = []struct {
	title    string
	commands []commandBuilder
}{
	{"Lab", []commandBuilder{labCommand, runCommand}},
	{"Inspect a cluster", []commandBuilder{
		observeCommand, stateCommand, auditCommand, checkCommand, whyCommand,
		watchCommand, failoverCommand, exportCommand,
	}},
	{"Analyze history", []commandBuilder{replayCommand, historyCommand, bundleCommand}},
	{"Manage a cluster", []commandBuilder{
		adminCommand, controlCommand, topicsCommand,
		reassignCommand, electCommand, controllerCommand,
	}},
	{"Migrate to KRaft", []commandBuilder{migrateCommand}},
	{"Tools", []commandBuilder{contextCommand, completionCommand, manCommand, versionCommand}},
}

// commands returns the root command, with all others below it.
func commands() *cobra.Command {
	root := newGroup("kstate", "A terminal dashboard and debugger for ZooKeeper-based Kafka clusters")
	root.Long = "With no command, kstate starts the lab. If there are no arguments and no terminal, it prints the lab's three demos instead."
	root.Example = `  kstate replay server.log*
  kstate observe --zookeeper zk1:2181/kafka
  kstate audit --zookeeper zk1:2181/kafka
  kstate why topic orders --zookeeper zk1:2181/kafka`

	for _, section := range helpSections {
		root.AddGroup(&cobra.Group{ID: section.title, Title: section.title + ":"})
		for _, build := range section.commands {
			c := build()
			c.GroupID = section.title
			root.AddCommand(c)
		}
	}

	root.SetGlobalNormalizationFunc(ownFlagName)
	root.SetHelpCommand(helpCommand())
	root.SetHelpCommandGroupID("Tools")
	root.InitDefaultHelpCmd()

	// Errors are printed by reportError rather than by cobra.
	root.SetFlagErrorFunc(explainFlagError)
	root.SilenceErrors = true
	root.SilenceUsage = true
	return root
}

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
	return newGroup("migrate", "Check, monitor or roll back a migration to KRaft",
		migrateCheckCommand(), migrateStatusCommand(), migrateBackCommand())
}
