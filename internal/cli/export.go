package cli

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/internal/util/text"
	"kstate/model/znode"
)

func exportCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "export",
		Short: "Save the cluster's ZooKeeper tree to a file for use with --tree",
		Long: `The file contains Kafka's znodes, except delegation tokens. Secrets (passwords, SCRAM credentials, JAAS, keys) are omitted, as are broker configs that Kafka does not recognise. Configs from --properties and --override are saved only if they affect kstate's analysis.

Other applications' znodes are left out. If one is inside Kafka's own paths, such as /brokers/ids, only its name is saved.

If kstate is denied access to a znode, it records the znode as unreadable. When you use the file later, results that depend on that znode are reported as unknown.`,
		Example: `  kstate export --zookeeper zk1:2181/kafka --out tree.json`,
		RunE:    handler(runExport),
	},
		sourceFlags,
		outFlag.withUsage("file to write (-: standard output); an existing file is replaced only once the export is complete"))
}

func runExport(inv *invocation) error {
	if !inv.has(outFlag) {
		return inv.usageErrorf("which file? Pass --out FILE")
	}
	name := inv.get(outFlag)
	if err := checkOut(name); err != nil {
		return err
	}

	snap, err := snapshotOf(inv, source.KafkaZnodes)
	if err != nil {
		return err
	}
	if err := checkHasCluster(snap); err != nil {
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
			text.Plural(len(file.Znodes), "znode"), name, omittedSecretsNote(znodesWithSecrets))
	}
	return nil
}

// checkHasCluster returns an error if snap's clusters are all under other chroots, which an export
// leaves out. A tree file may hold a whole ZooKeeper.
func checkHasCluster(snap *state.Snapshot) error {
	others := snap.OtherChroots()
	if len(others) == 0 || snap.Znodes.Find(znode.BrokersPath) != nil {
		return nil
	}
	return source.Tag(source.ErrWrongChroot, fmt.Errorf(
		`%s has no cluster under its chroot, but there are Kafka trees under %s: set its "chroot" field`,
		snap.Source, text.Printable(strings.Join(others, ", "))))
}

// omittedSecretsNote returns a clause that says that n znodes had secrets, or "" if n is 0.
func omittedSecretsNote(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("; secrets omitted from %s", text.Plural(n, "znode"))
}
