package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
)

// bundleMB is the memory for the past of a bundle, by default.
const bundleMB = 512

func bundleCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "bundle",
		Short: "Save a cluster's state and recent history to a shareable file",
		Long: `A bundle is a zip archive of text files. It contains the ZooKeeper tree, findings, version information, relevant broker configs, and the last few minutes of history from --journal or --zookeeper-data. To open a bundle, use kstate replay.

A bundle never contains secrets, users, tokens or ACLs. --mask hosts replaces the names of hosts, racks and listeners, and --mask topics replaces topic names. A masked bundle contains no free text. Only numeric and boolean configs are kept, and their names are not masked. The findings are computed from the data in the bundle.`,
		Example: `  kstate bundle --zookeeper zk1:2181/kafka --journal incident.journal --out incident.zip
  kstate bundle --zookeeper-data /var/lib/zookeeper --at 03:20 --mask hosts,topics --out incident.zip`,
		RunE: handler(runBundle),
	}, sourceFlags(),
		fileFlag("journal", "FILE", "read the history from this recording; if no cluster is specified, also read the tree from it"),
		durationFlag("minutes", inMinutes, time.Second, (1<<20)*time.Minute, "how much history to include, counting back from the last "+
			"record (default 15m)"),
		intFlag("history-size", "MB", 1, 1<<20, fmt.Sprintf("memory limit for the history (default %d)", bundleMB)),
		commaSeparated(choiceFlag("mask", "NAMES", []string{"hosts", "topics"}, "anonymize host or topic names")),
		fileFlag("out", "FILE", "file to write (default kstate-bundle-TIME.zip)"))
}

func runBundle(inv *invocation) (err error) {
	now := time.Now()
	name := cmp.Or(inv.text("out"), now.Format("kstate-bundle-20060102-150405.zip"))
	if err := checkBundleOut(inv, name); err != nil {
		return err
	}
	opt := replay.BundleOptions{Last: inv.duration("minutes", 15*time.Minute), Bytes: int64(inv.number("history-size", bundleMB)) << 20,
		Versions: replay.Versions{Kstate: version(), Made: now.UnixMilli(), Masked: append([]string{}, inv.flagValues["mask"]...)}}
	switch {
	case inv.has("zookeeper-data") && !inv.has("journal"):
		err = cmp.Or(checkOneSource(inv), checkChroot(inv))
		opt.Past = &replay.PastOptions{Data: inv.filesNamed(inv.flagValues["zookeeper-data"]), ReplayOptions: source.ReplayOptions{Chroot: inv.text("chroot"), To: inv.text("at")}}
	case countSourceFlags(inv) > 0 || !inv.has("journal") || inv.has("at"):
		opt.Cluster, err = sourceOf(inv)
	}
	if err != nil {
		return err
	}
	if inv.has("journal") {
		opt.Past = &replay.PastOptions{File: inv.file(inv.text("journal"))}
	}
	if opt.Cluster == nil {
		if opt.Past.Given, err = brokerSettings(inv); err != nil {
			return err
		}
	}
	if inv.has("properties") { // if the journal has the tree, they only give settings, and no cluster is needed
		opt.Otherwise = func() (source.Source, error) {
			if err := inv.addDefaultsFor("zookeeper"); err != nil {
				return nil, err
			}
			return sourceOf(inv)
		}
	}
	b, err := untilInterrupted(inv, func() (*replay.Bundle, error) { return replay.CollectBundle(inv.ctx, opt) })
	if err != nil {
		return err
	}
	if err := writeOut(inv, name, func(w io.Writer) error { return b.Write(inv.ctx, w) }); err != nil || name == "-" {
		return err
	}
	if b.Past == nil {
		inv.notify("the bundle has no history; pass --journal or --zookeeper-data to add it")
	} else {
		for _, n := range b.Past.Frame.Notices {
			inv.notify(n.Text)
		}
	}
	inv.notify("written; open it with: kstate replay " + name)
	return nil
}

// checkBundleOut is checkOut for a file that must not be one of those that are read.
func checkBundleOut(inv *invocation, name string) error {
	out, _ := os.Stat(name)
	for _, flag := range []string{"journal", "tree"} {
		if in, err := os.Stat(inv.text(flag)); err == nil && os.SameFile(in, out) {
			return inv.usageErrorf("--out %s would replace the file in --%s", name, flag)
		}
	}
	return checkOut(name)
}
