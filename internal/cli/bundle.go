package cli

import (
	"cmp"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/debug/replay"
	"kstate/internal/util/shell"
)

// maxBundleSpan is the most history that a bundle may be asked for.
const maxBundleSpan = (1 << 20) * time.Minute // about two years

var (
	minutesFlag = durationFlag("minutes", inMinutes, time.Second, maxBundleSpan,
		"how much history to include, counting back from the last record (default {default})").
		withDefault(15 * time.Minute)

	bundleHistorySizeFlag = historySizeFlag.withDefault(512).
				withUsage("memory limit for the history (default {default})")

	maskFlag = commaSeparated(choiceFlag("mask", "NAMES", []string{"hosts", "topics"}, "anonymize host or topic names"))
)

func bundleCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "bundle",
		Short: "Save a cluster's state and recent history to a shareable file",
		Long: `A bundle is a zip archive of text files. It contains the ZooKeeper tree, findings, version information, relevant broker configs, and the last few minutes of history from --journal or --zookeeper-data. To open a bundle, use kstate replay.

A bundle never contains secrets, users, tokens or ACLs. --mask hosts replaces the names of hosts, racks and listeners, and --mask topics replaces topic names. A masked bundle contains no free text. Only numeric and boolean configs are kept, and their names are not masked. The findings are computed from the data in the bundle.`,
		Example: `  kstate bundle --zookeeper zk1:2181/kafka --journal incident.journal --out incident.zip
  kstate bundle --zookeeper-data /var/lib/zookeeper --at 03:20 --mask hosts,topics --out incident.zip`,
		RunE: handler(runBundle),
	},
		sourceFlags,
		journalFlag.withUsage("read the history from this recording; if no cluster is specified, also read the tree from it"),
		minutesFlag, bundleHistorySizeFlag, maskFlag,
		outFlag.withUsage("file to write (default kstate-bundle-TIME.zip)"))
}

func runBundle(inv *invocation) error {
	setGCPercent(bundleGCPercent)
	now := time.Now()
	name := cmp.Or(inv.get(outFlag), now.Format("kstate-bundle-20060102-150405.zip"))
	if err := checkBundleOut(inv, name); err != nil {
		return err
	}

	opt := replay.BundleOptions{
		HistoryDuration: inv.get(minutesFlag),
		MaxHistoryBytes: inv.get(bundleHistorySizeFlag).inBytes(),
		Metadata: replay.Versions{
			Kstate: version(),
			Made:   now.UnixMilli(),
			Masked: append([]string{}, inv.get(maskFlag)...), // never nil, for the sake of JSON
		},
	}
	if err := addBundleSources(inv, &opt); err != nil {
		return err
	}

	bundle, err := untilInterrupted(inv, func() (*replay.Bundle, error) { return replay.CollectBundle(inv.ctx, opt) })
	if err != nil {
		return err
	}
	if err := writeOut(inv, name, func(w io.Writer) error { return bundle.Write(inv.ctx, w) }); err != nil {
		return err
	}
	if name == "-" {
		return nil
	}

	switch {
	case opt.Recording == nil:
		inv.notify("the bundle has no history; pass --journal or --zookeeper-data to add it")
	case bundle.History == nil:
		inv.notify("the bundle has no history, because the recording has no records")
	default:
		for _, notice := range bundle.History.Frame.Notices {
			inv.notify(notice.Text)
		}
	}
	inv.notify("written; open it with: kstate replay " + shell.Word(name))
	return nil
}

// addBundleSources sets where the bundle's tree (opt.Cluster) and history (opt.Past) come from.
// Without opt.Cluster, the history supplies the tree too.
func addBundleSources(inv *invocation, opt *replay.BundleOptions) error {
	var err error
	treeFromJournal := inv.has(journalFlag) && countSourceFlags(inv) == 0 && !inv.has(atFlag)
	switch {
	case inv.has(zookeeperDataFlag) && !inv.has(journalFlag): // the data supplies both
		err = cmp.Or(checkOneSource(inv), checkChroot(inv))
		opt.Recording = &replay.RecordingOptions{
			ZooKeeperData: inv.inputFiles(inv.get(zookeeperDataFlag)),
			ReplayOptions: source.ReplayOptions{Chroot: inv.get(chrootFlag), To: inv.get(atFlag)},
		}
	case !treeFromJournal:
		opt.Cluster, err = sourceOf(inv)
	}
	if err != nil {
		return err
	}

	if inv.has(journalFlag) {
		opt.Recording = &replay.RecordingOptions{JournalOrBundle: inv.inputFile(inv.get(journalFlag))}
	}
	if opt.Cluster == nil {
		if opt.Recording.BrokerConfig, err = analysisSettings(inv); err != nil {
			return err
		}
	}

	// If the journal has a tree, --properties only supplies settings. The live cluster that the
	// file names is a fallback.
	if inv.has(propertiesFlag) {
		opt.FallbackCluster = func() (source.Source, error) {
			if err := inv.addDefaultsFor(zookeeperFlag); err != nil {
				return nil, err
			}
			return sourceOf(inv)
		}
	}
	return nil
}

// checkBundleOut is like checkOut, but also rejects a file that the command is going to read.
func checkBundleOut(inv *invocation, name string) error {
	out, _ := os.Stat(name) // nil if the file doesn't exist, which SameFile allows
	for _, flag := range []*flagHandle[string]{journalFlag, treeFlag} {
		if in, err := os.Stat(inv.get(flag)); err == nil && os.SameFile(in, out) {
			return inv.usageErrorf("--out %s would replace the file in --%s", name, flag.Name())
		}
	}
	return checkOut(name)
}
