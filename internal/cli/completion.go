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
		RunE: handler(func(inv *invocation) error {
			if len(inv.args) != 1 {
				return inv.usageErrorf("specify one shell: bash, zsh, fish or powershell")
			}
			root, out := inv.command.Root(), inv.console.out
			switch inv.args[0] {
			case "bash":
				return root.GenBashCompletionV2(out, true)
			case "zsh":
				return root.GenZshCompletion(out)
			case "fish":
				return root.GenFishCompletion(out, true)
			}
			return root.GenPowerShellCompletionWithDesc(out)
		}),
	})
}

// completionTimeout is how long the Tab key may wait for an answer of the cluster.
const completionTimeout = time.Second

// completeChildren completes the names of a znode's children, in the cluster that the command
// line names. It adds suffix to each. If the cluster doesn't answer, there are no names.
func completeChildren(parent, suffix string) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(c.Context(), completionTimeout)
		defer cancel()
		inv := newInvocation(c, args)
		inv.ctx = ctx
		found := make(chan []string, 1)
		go func() { found <- childrenOf(inv, parent) }()
		var names []string
		select {
		case names = <-found:
		case <-ctx.Done():
		}
		directive := cobra.ShellCompDirectiveNoFileComp
		if suffix != "" {
			directive |= cobra.ShellCompDirectiveNoSpace
		}
		for i := range names {
			names[i] += suffix
		}
		return names, directive
	}
}

var (
	completeTopics  = completeChildren(model.TopicsPath, "")
	completeBrokers = completeChildren(model.BrokerIDsPath, "")
)

// childrenOf reads the names of a znode's children, from a file or a live cluster.
func childrenOf(inv *invocation, parent string) []string {
	if inv.console.err = io.Discard; inv.addDefaults() != nil {
		return nil
	}
	var from admin.Source
	switch {
	case inv.has("tree") && inv.text("tree") != "-", inv.has("zookeeper-data"): // - is standard input, which is the terminal now
		f, err := snapshotOf(inv, source.ControllerZnodes)
		if err != nil {
			return nil
		}
		from = admin.OfSnapshot(f)
	case inv.has("zookeeper"):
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
	return from.Do(&model.Call{Ops: []model.Op{{Kind: model.OpChildren, Path: parent}}}).Ops[0].Children
}

// completeScenarios completes the built-in scenarios and file names.
func completeScenarios(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return script.Names(), cobra.ShellCompDirectiveDefault
}

// topicFlag names one topic.
func topicFlag(usage string) flags {
	return withCompletion(stringFlag("topic", "TOPIC", usage), completeTopics)
}
