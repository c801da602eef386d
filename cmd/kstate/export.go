package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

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
		Long: `The file holds every znode under the chroot except delegation tokens. Secret settings (passwords, SCRAM credentials, JAAS, keys) are left out, and so are brokers' settings that Kafka does not know. Znodes that kstate has no permission to read are listed as such.

Of --properties and --override, it saves the settings by which kstate judges a cluster, and no others. So whoever reads the file gets the same answers.`,
		Example: `  kstate export --zookeeper zk1:2181/kafka --out tree.json`,
		RunE: running(func(inv *invocation) error {
			if !inv.has("out") {
				return inv.misuse("which file? Give --out FILE")
			}
			snap, err := snapshotOf(inv, source.AllZnodes)
			if err != nil {
				return err
			}
			saving := progress.Begin(inv.ctx, "saving the cluster", progress.Bytes)
			defer saving.End()
			snap, secrets := snap.WithoutSecrets()
			f := snap.File()
			if inv.text("out") == "-" {
				return state.Write(inv.console.out, f)
			}
			if err := writeFile(inv.text("out"), func(w io.Writer) error { return state.Write(saving.Writer(inv.ctx, w), f) }); err != nil {
				return err
			}
			fmt.Fprintf(inv.console.err, "kstate: %s written to %s%s\n", model.Plural(len(f.Znodes), "znode"), inv.text("out"), withoutSecrets(secrets))
			return nil
		}),
	}, sourceFlags(),
		file("out", "FILE", "file to write (-: standard output); an existing file is replaced at the end"))
}

// withoutSecrets is the part of a message that says how many znodes had secrets.
func withoutSecrets(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("; secrets left out of %s", model.Plural(n, "znode"))
}

// writeFile replaces a file only if everything could be written.
func writeFile(name string, write func(io.Writer) error) error {
	file, err := os.CreateTemp(filepath.Dir(name), "."+filepath.Base(name)+".*")
	if err != nil {
		return fmt.Errorf("--out %s: %w", name, errors.Unwrap(err)) // without the temporary name
	}
	defer os.Remove(file.Name()) // does nothing if the file was renamed
	err = write(file)
	if closing := file.Close(); err == nil {
		err = closing
	}
	if err == nil {
		err = os.Rename(file.Name(), name)
	}
	if err != nil {
		return fmt.Errorf("--out %s: %w", name, err)
	}
	return nil
}
