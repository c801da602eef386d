package cli

import (
	"context"
	"io"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/lab/script"
	"kstate/internal/ops/admin"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

func completionCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "completion bash|zsh|fish|powershell",
		Short: "Print a completion script for your shell",
		Long: "Topic and broker names are also completed if the command line or environment specifies a cluster. The bash script " +
			"requires the bash-completion package, and the zsh script requires compinit.",
		Example: `  source <(kstate completion bash)
  source <(kstate completion zsh)
  kstate completion fish | source
  kstate completion powershell | Out-String | Invoke-Expression`,
		ValidArgs: []string{"bash", "zsh", "fish", "powershell"},
		RunE:      handler(runCompletion),
	})
}

func runCompletion(inv *invocation) error {
	if len(inv.args) != 1 {
		return inv.usageErrorf("specify one shell: bash, zsh, fish or powershell")
	}

	const withDescriptions = true
	root := inv.command.Root()
	out := inv.console.out
	switch inv.args[0] {
	case "bash":
		return root.GenBashCompletionV2(out, withDescriptions)
	case "zsh":
		return root.GenZshCompletion(out)
	case "fish":
		return root.GenFishCompletion(out, withDescriptions)
	default:
		return root.GenPowerShellCompletionWithDesc(out)
	}
}

// completionTimeout is how long the Tab key may wait for the cluster to respond.
const completionTimeout = time.Second

var (
	completeTopics  = completeChildren(znode.TopicsPath, "")
	completeBrokers = completeChildren(znode.BrokerIDsPath, "")
)

// completeChildren returns a function that completes the names of a znode's children, in the
// cluster that the command line names. If the cluster doesn't respond in time, there are no names.
// A suffix is appended to each name, and the user can then keep typing the same word.
func completeChildren(parent, suffix string) cobra.CompletionFunc {
	directive := cobra.ShellCompDirectiveNoFileComp
	if suffix != "" {
		directive |= cobra.ShellCompDirectiveNoSpace
	}

	return func(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(c.Context(), completionTimeout)
		defer cancel()
		inv := newInvocation(c, args)
		inv.ctx = ctx

		found := make(chan []string, 1)
		go func() { found <- childrenOf(inv, parent) }()
		select {
		case names := <-found:
			for i := range names {
				names[i] += suffix
			}
			return names, directive
		case <-ctx.Done():
			return nil, directive
		}
	}
}

// childrenOf reads the names of a znode's children, from a file or a live cluster. It returns nil
// after any error and prints nothing, because output would disturb the shell's prompt.
func childrenOf(inv *invocation, parent string) []string {
	inv.console.err = io.Discard
	if err := inv.addDefaults(); err != nil {
		return nil
	}

	var from admin.Source
	hasTreeFile := inv.has(treeFlag) && inv.get(treeFlag) != "-" // standard input is the shell's terminal
	switch {
	case hasTreeFile, inv.has(zookeeperDataFlag):
		snap, err := snapshotOf(inv, source.ControllerZnodes)
		if err != nil {
			return nil
		}
		from = admin.NewSnapshotSource(snap)
	case inv.has(zookeeperFlag):
		opt, err := zookeeperOptions(inv)
		if err != nil {
			return nil
		}
		conn, err := zkwatch.Dial(inv.ctx, opt)
		if err != nil {
			return nil
		}
		defer conn.Close()
		from = conn
	default:
		return nil
	}

	result := from.Do(&model.Call{Ops: []model.Op{{Kind: model.OpChildren, Path: parent}}})
	return result.Ops[0].Children
}

// completeScenarios completes the built-in scenarios and file names.
func completeScenarios(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return script.Names(), cobra.ShellCompDirectiveDefault
}
