package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model"
)

func exportCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "export",
		Short: "Save the cluster's ZooKeeper tree to a file for use with --tree",
		Long: `The file contains every znode under the chroot except delegation tokens. Secrets (passwords, SCRAM credentials, JAAS, keys) are omitted, as are broker configs that Kafka does not recognise. Configs from --properties and --override are saved only if they affect kstate's analysis.

Other applications' znodes are saved too. With --zookeeper-data, the export also includes everything outside the cluster's chroot unless you pass --chroot. Data in these znodes is omitted if it looks like a secret, but the check is a heuristic and can miss secrets. To share a cluster's state, use kstate bundle.

If kstate is denied access to a znode, it records the znode as unreadable. When you use the file later, results that depend on that znode are reported as unknown.`,
		Example: `  kstate export --zookeeper zk1:2181/kafka --out tree.json`,
		RunE:    handler(runExport),
	},
		sourceFlags(),
		fileFlag("out", "FILE", "file to write (-: standard output); an existing file is replaced only once the export is complete"))
}

func runExport(inv *invocation) error {
	if !inv.has("out") {
		return inv.usageErrorf("which file? Pass --out FILE")
	}
	name := inv.text("out")
	if err := checkOut(name); err != nil {
		return err
	}

	snap, err := snapshotOf(inv, source.AllZnodes)
	if err != nil {
		return err
	}

	task := progress.Begin(inv.ctx, "saving the cluster", progress.Bytes)
	defer task.End()
	snap, znodesWithSecrets := snap.WithoutSecrets()
	file := snap.File()
	err = writeOut(inv, name, func(w io.Writer) error { return state.Write(task.Writer(inv.ctx, w), file) })
	if err != nil {
		return err
	}

	if name != "-" {
		fmt.Fprintf(inv.console.err, "kstate: %s written to %s%s\n",
			model.Plural(len(file.Znodes), "znode"), name, omittedSecretsNote(znodesWithSecrets))
	}
	warnOfForeignZnodes(inv, snap.ForeignPaths())
	return nil
}

// warnOfForeignZnodes lists the exported znodes that don't belong to Kafka, if there are any.
func warnOfForeignZnodes(inv *invocation, paths []string) {
	if len(paths) == 0 {
		return
	}

	const maxPathsListed = 30
	fmt.Fprintf(inv.console.err, "kstate: the export includes other applications' znodes, which may contain secrets: %s\n",
		model.Printable(model.FirstOf(paths, maxPathsListed, ", ")))
	fmt.Fprintln(inv.console.err, "kstate: to share this cluster, use kstate bundle instead")
}

// omittedSecretsNote returns a clause that says that n znodes had secrets, or "" if n is 0.
func omittedSecretsNote(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("; secrets omitted from %s", model.Plural(n, "znode"))
}
