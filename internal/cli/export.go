package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/progress"
	"kstate/model"
)

func exportCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "export",
		Short: "Save the cluster's ZooKeeper tree to a file, for --tree",
		Long: `The file holds every znode under the chroot except delegation tokens. Secrets (passwords, SCRAM credentials, JAAS, keys) are left out, and so are broker configs that Kafka does not know. From --properties and --override, kstate saves only the configs that affect the result.

Other applications' znodes are saved too. With --zookeeper-data, that includes everything outside the cluster's chroot, unless you name the chroot with --chroot. Their data is left out if it looks like a secret, but that is only a guess. To share a cluster, use kstate bundle.

A znode on which permission is denied is recorded as unreadable. Answers that depend on it are unknown for every reader of the file.`,
		Example: `  kstate export --zookeeper zk1:2181/kafka --out tree.json`,
		RunE: running(func(inv *invocation) error {
			if !inv.has("out") {
				return inv.misuse("which file? Give --out FILE")
			}
			name := inv.text("out")
			if err := checkOut(name); err != nil {
				return err
			}
			snap, err := snapshotOf(inv, source.AllZnodes)
			if err != nil {
				return err
			}
			saving := progress.Begin(inv.ctx, "saving the cluster", progress.Bytes)
			defer saving.End()
			snap, secrets := snap.WithoutSecrets()
			f := snap.File()
			err = writeOut(inv, name, func(w io.Writer) error { return state.Write(saving.Writer(inv.ctx, w), f) })
			if err != nil {
				return err
			}
			if name != "-" {
				fmt.Fprintf(inv.console.err, "kstate: %s written to %s%s\n", model.Plural(len(f.Znodes), "znode"), name, withoutSecrets(secrets))
			}
			warnOfForeignZnodes(inv, snap.ForeignPaths())
			return nil
		}),
	}, sourceFlags(),
		file("out", "FILE", "file to write (-: standard output); an existing file is replaced at the end"))
}

func warnOfForeignZnodes(inv *invocation, paths []string) {
	const pathsNamed = 30
	if len(paths) == 0 {
		return
	}
	fmt.Fprintf(inv.console.err, "kstate: the export includes other applications' znodes, which may contain secrets: %s\n",
		model.Printable(model.FirstOf(paths, pathsNamed, ", ")))
	fmt.Fprintln(inv.console.err, "kstate: to share this cluster, use kstate bundle instead")
}

// withoutSecrets is the part of a message that says how many znodes had secrets.
func withoutSecrets(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("; secrets left out of %s", model.Plural(n, "znode"))
}
