package cli

import (
	"fmt"
	"io"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/kafka/security"
	"kstate/internal/util/text"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// A command reads a cluster from exactly one source: a live ZooKeeper (--zookeeper), a file (--tree)
// or ZooKeeper's data directory (--zookeeper-data). sourceOf turns the flags into a source.Source.
// snapshotOf also reads its znodes, and loadCluster decodes them too.
//
// A "doubt" is a reason why the data may be incomplete or stale; see doubts.go.

// sourceOf returns the source that the flags name, with the settings in --properties and --override.
func sourceOf(inv *invocation) (source.Source, error) {
	if err := checkOneSource(inv); err != nil {
		return nil, err
	}
	settings, err := analysisSettings(inv)
	if err != nil {
		return nil, err
	}
	return sourceWithSettings(inv, settings)
}

// sourceWithSettings returns the source that the flags name, with the given settings. It reads files at
// once, but doesn't connect to a live cluster. Call checkOneSource first.
func sourceWithSettings(inv *invocation, settings *config.Broker) (source.Source, error) {
	if !inv.has(zookeeperFlag) {
		if err := rejectBrokerQueries(inv); err != nil {
			return nil, err
		}
	}

	switch {
	case inv.has(treeFlag):
		snap, err := loadTree(inv)
		if err != nil {
			return nil, err
		}
		if queryFailure := snap.Brokers.Unasked(); queryFailure != "" { // from when the file was saved
			inv.reportDoubt(queryFailure)
		}
		return source.File{Saved: snap.With(settings)}, nil

	case inv.has(zookeeperDataFlag):
		dir, err := openDataDir(inv)
		if err != nil {
			return nil, err
		}
		dir.Given = settings
		return dir, nil

	default:
		opt, err := zookeeperOptions(inv)
		if err != nil {
			return nil, err
		}
		opt.OnReadOnly = inv.reportNoQuorum
		opt.OnState = inv.recordConnectAttempt
		live := source.Live{ZooKeeper: opt, Given: settings, OnUnasked: inv.reportQueryFailure}
		if queryModeOf(inv) == defaultQueries { // a failure then changes no exit code; see sourceToJudge
			live.OnUnasked = inv.notify
			live.OmitFruitless = true
		}
		live.Brokers, err = optionalProber(inv)
		return live, err
	}
}

// zookeeperOptions returns the options for a read-only connection to the address in --zookeeper.
func zookeeperOptions(inv *invocation) (zkwatch.Options, error) {
	return zookeeperOptionsFrom(inv, zookeeperFlag)
}

// zookeeperOptionsFrom is like zookeeperOptions, but takes the address from the flag addressFlag.
func zookeeperOptionsFrom(inv *invocation, addressFlag *flagHandle[string]) (zkwatch.Options, error) {
	opt := zkwatch.Options{
		Servers:        inv.get(addressFlag),
		SessionTimeout: inv.get(zookeeperTimeoutFlag),
		ReadRate:       inv.get(readRateFlag),
		Gate:           zkwatch.ReadOnly(),
		ReadOnly:       inv.readOnly(),
		ClusterID:      inv.savedContext.clusterID,
	}

	servers, err := zkwatch.ParseServers(opt.Servers)
	if err != nil && inv.addressInSettings {
		hint := security.QuotesHint(config.ZooKeeperConnect, opt.Servers)
		return opt, inv.usageErrorf("%s in %s: %v%s", config.ZooKeeperConnect, inv.origin(addressFlag), err, hint)
	}
	if err != nil {
		return opt, inv.usageErrorf("--%s: %v", addressFlag.Name(), err)
	}

	if err := addTLS(inv, &opt, servers); err != nil {
		return opt, err
	}
	err = addLogin(inv, &opt)
	return opt, err
}

// openDataDir reads ZooKeeper's data directory, and prints any damage that it finds. If the
// resulting tree may differ from the cluster's, that counts as a doubt.
func openDataDir(inv *invocation) (*source.DataDir, error) {
	if err := checkChroot(inv); err != nil {
		return nil, err
	}
	dir, err := untilInterrupted(inv, func() (*source.DataDir, error) {
		return source.OpenDataDir(inv.inputFiles(inv.get(zookeeperDataFlag)), inv.get(chrootFlag), inv.get(atFlag))
	})
	if err != nil {
		return nil, inv.interruptedOr(fmt.Errorf("--zookeeper-data: %w", err))
	}

	if !dir.ResolvedTime.IsZero() {
		when := dir.ResolvedTime.Format("2006-01-02 at 15:04:05")
		inv.notify(fmt.Sprintf("this is the cluster on %s, after transaction %s", when, dir.Moment))
	}
	for _, anomaly := range dir.Anomalies {
		inv.notify(anomaly.String())
	}
	inv.addDoubts(dir.Caveats()...)
	return dir, nil
}

// snapshotOf reads the given extent of the cluster that the flags name.
func snapshotOf(inv *invocation, extent source.Extent) (*state.Snapshot, error) {
	from, err := sourceOf(inv)
	if err != nil {
		return nil, err
	}
	return readUntilInterrupted(inv, from, extent)
}

func readUntilInterrupted(inv *invocation, from source.Source, extent source.Extent) (*state.Snapshot, error) {
	return untilInterrupted(inv, func() (*state.Snapshot, error) { return from.Snapshot(inv.ctx, extent) })
}

// A loadedCluster holds the cluster state that a command has loaded, along with where it came from.
type loadedCluster struct {
	cluster      *state.Cluster
	unreadTopics []string // the topics that exist but are outside the extent that was read
	mode         string   // "observe" for a live cluster, and otherwise "tree"
	name         string   // the address or the file
	stderr       io.Writer
}

// loadCluster reads and decodes the cluster that the flags name. Call finish on the result once the
// command has printed its output.
func loadCluster(inv *invocation, extent source.Extent) (*loadedCluster, error) {
	from, err := sourceOf(inv)
	if err != nil {
		return nil, err
	}
	if file, ok := from.(source.File); ok {
		if n := file.Saved.Ignored(); n > 0 {
			fmt.Fprintf(inv.console.err, "kstate: tree file %s: ignored outside the chroot %s: %s\n",
				from, file.Saved.Chroot, text.Plural(n, "znode"))
		}
	}

	loaded := &loadedCluster{mode: "tree", name: from.String(), stderr: inv.console.err}
	snap, err := from.Snapshot(inv.ctx, extent)
	if err != nil {
		return nil, err
	}
	if _, live := from.(source.Live); live {
		loaded.mode = string(frame.ObserveMode)
	}

	loaded.unreadTopics = snap.Unread
	loaded.cluster = state.Decode(inv.ctx, snap)
	return loaded, nil
}

// finish ends a command that has printed its output. If printing has failed, it returns writeErr.
// Otherwise it returns the result of reportZnodeErrors.
func (l *loadedCluster) finish(writeErr error) error {
	if writeErr != nil {
		return writeErr
	}
	return reportZnodeErrors(l.stderr, l.name, l.cluster)
}

// reportZnodeErrors prints the znodes that could not be read. It returns an error if results that
// are based on the cluster can't be trusted.
func reportZnodeErrors(stderr io.Writer, sourceName string, cluster *state.Cluster) error {
	for _, znode := range cluster.ZnodeErrors() {
		fmt.Fprintf(stderr, "kstate: %s\n", text.Printable(znode.Err))
	}
	return source.CheckTrustworthy(sourceName, cluster)
}
