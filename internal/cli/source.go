package cli

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/kafka/security"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/zkwatch"
)

// A command reads a cluster from exactly one source: a live ZooKeeper (--zookeeper), a file (--tree)
// or ZooKeeper's data directory (--zookeeper-data). sourceOf turns the flags into a source.Source.
// snapshotOf also reads its znodes, and loadCluster decodes them too.

// sourceFlags returns the flags that say which cluster to read, and that supply what its znodes don't show.
func sourceFlags() flags { return slices.Concat(znodeFlags(), brokerQueryFlags(), settingsFlags()) }

// znodeFlags returns the flags that say where the znodes come from.
func znodeFlags() flags {
	return slices.Concat(
		zookeeperFlags(),
		fileFlag("tree", "FILE", "read a tree file written by kstate export, or the output of kafka-topics --describe or kcat -L (-: standard input)"),
		dataDirFlags())
}

// zookeeperFlags returns the flags that say how to reach a live cluster.
func zookeeperFlags() flags {
	return slices.Concat(
		serversFlag("zookeeper", "HOST:PORT[,...]/CHROOT", "ZooKeeper connection string; the port defaults to 2181, and the chroot goes at the very end (default: zookeeper.connect in --properties)"),
		contextFlag("saved context to connect with, or none to disable (default: $KSTATE_CONTEXT); see kstate context"),
		durationFlag("zookeeper-timeout", inMilliseconds, 100*time.Millisecond, time.Hour, "session and connection timeout (default 18s)"),
		loginFlags(),
		zookeeperTLSFlags(),
		intFlag("read-rate", "N", 0, unbounded, "read at most N znodes per second, on average (default 0: no limit)"))
}

// serversFlag returns a flag for the address of a ZooKeeper ensemble.
func serversFlag(name, placeholder, usage string) flags {
	return withNormalizer(stringFlag(name, placeholder, usage), trimServerComma)
}

// dataDirFlags returns the flags that select a cluster and a moment in ZooKeeper's data directory.
func dataDirFlags() flags {
	return slices.Concat(
		zookeeperDataFlag("read ZooKeeper's snapshots and transaction logs, without a server"),
		stringFlag("chroot", "/PATH", "with --zookeeper-data, the cluster's chroot (default: auto-detect if there is only one)"),
		momentFlag("at", "with --zookeeper-data, show the cluster as of this time: "+source.MomentHelp+" (default: the end of the data)"))
}

// zookeeperDataFlag returns --zookeeper-data. purpose is the beginning of its description.
func zookeeperDataFlag(purpose string) flags {
	return repeated(fileFlag("zookeeper-data", "DIR", purpose+"; pass the data directory, a parent directory or an archive (include both "+
		"dataDir and dataLogDir if they differ)"))
}

// momentFlag returns a flag for a moment in a recording, in a format that source.MomentHelp lists.
func momentFlag(name, usage string) flags {
	return newFlag(name, usage, flagValue{placeholder: "TIME", check: source.CheckMoment, complete: cobra.NoFileCompletions})
}

// The errors for a command line that names no cluster.
const (
	whichCluster     = "which cluster? Pass --zookeeper, --tree or --zookeeper-data, or a broker's server.properties with --properties"
	whichLiveCluster = "which cluster? Pass --zookeeper, or a broker's server.properties with --properties"
)

// checkOneSource returns a usage error unless the flags name exactly one source.
func checkOneSource(inv *invocation) error {
	count := countSourceFlags(inv)
	switch {
	case count > 1:
		return inv.usageErrorf("pass only one of --zookeeper, --tree and --zookeeper-data")
	case count == 0 && inv.has("bootstrap-server"):
		return inv.usageErrorf("--bootstrap-server is not enough, because kstate reads the cluster from ZooKeeper; pass --zookeeper too, or a broker's server.properties with --properties")
	case count == 0:
		return inv.usageErrorf(whichCluster)
	case !inv.has("zookeeper-data") && inv.hasAny("at", "chroot"):
		return inv.usageErrorf("--at and --chroot need --zookeeper-data")
	}
	return nil
}

func countSourceFlags(inv *invocation) int {
	count := 0
	for _, flag := range []string{"zookeeper", "tree", "zookeeper-data"} {
		if inv.has(flag) {
			count++
		}
	}
	return count
}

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
	if !inv.has("zookeeper") {
		if err := rejectBrokerQueries(inv); err != nil {
			return nil, err
		}
	}

	switch {
	case inv.has("tree"):
		snap, err := loadTree(inv)
		if err != nil {
			return nil, err
		}
		if why := snap.Brokers.Unasked(); why != "" { // some queries failed when the file was saved
			inv.reportDoubt(why)
		}
		return source.File{Saved: snap.With(settings)}, nil

	case inv.has("zookeeper-data"):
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
		prober, err := optionalProber(inv)
		return source.Live{ZooKeeper: opt, Given: settings, Brokers: prober, OnUnasked: inv.reportDoubt}, err
	}
}

// zookeeperOptions returns the options for a read-only connection to the address in --zookeeper.
func zookeeperOptions(inv *invocation) (zkwatch.Options, error) {
	return zookeeperOptionsFrom(inv, "zookeeper")
}

// zookeeperOptionsFrom is like zookeeperOptions, but takes the address from the flag addressFlag.
func zookeeperOptionsFrom(inv *invocation, addressFlag string) (zkwatch.Options, error) {
	opt := zkwatch.Options{
		Servers:        inv.text(addressFlag),
		SessionTimeout: inv.duration("zookeeper-timeout", zkwatch.DefaultSessionTimeout),
		ReadRate:       inv.number("read-rate", 0), // 0 means no limit
		Gate:           zkwatch.ReadOnly(),
		ReadOnly:       inv.readOnly(),
		ClusterID:      inv.savedContext.clusterID,
	}

	servers, err := zkwatch.ParseServers(opt.Servers)
	if err != nil && inv.addressInSettings {
		hint := security.QuotesHint(config.ZooKeeperConnect, opt.Servers)
		return opt, inv.usageErrorf("%s in %s: %v%s", config.ZooKeeperConnect, inv.flagOrigins[addressFlag], err, hint)
	}
	if err != nil {
		return opt, inv.usageErrorf("--%s: %v", addressFlag, err)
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
		return source.OpenDataDir(inv.inputFiles(inv.flagValues["zookeeper-data"]), inv.text("chroot"), inv.text("at"))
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

// checkChroot validates --chroot. It allows trailing slashes.
func checkChroot(inv *invocation) error {
	chroot := inv.text("chroot")
	if chroot == "" || chroot == "/" {
		return nil
	}
	if model.CheckPath(strings.TrimRight(chroot, "/")) != nil {
		return inv.usageErrorf("--chroot %s: not a path; for example, /kafka", chroot)
	}
	return nil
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
				from, file.Saved.Chroot, model.Plural(n, "znode"))
		}
	}

	loaded := &loadedCluster{mode: "tree", name: from.String(), stderr: inv.console.err}
	snap, err := from.Snapshot(inv.ctx, extent)
	if err != nil {
		return nil, err
	}
	if _, live := from.(source.Live); live {
		loaded.mode = string(model.ObserveMode)
		snap = snap.WithCodes()
	}

	loaded.unreadTopics = snap.Unread
	loaded.cluster = state.Decode(inv.ctx, snap)
	return loaded, nil
}

// finish returns the command's final error. That is err, unless err is nil. In that case, finish
// prints the znodes that could not be read, and returns an error if the output can't be trusted.
func (l *loadedCluster) finish(err error) error {
	if err != nil {
		return err
	}

	for _, znode := range l.cluster.ZnodeErrors() {
		fmt.Fprintf(l.stderr, "kstate: %s\n", model.Printable(znode.Err))
	}
	return source.CheckTrustworthy(l.name, l.cluster)
}

// A doubt is a reason why the data that was read may be incomplete or stale. It doesn't stop the
// command, but the exit code is exitUnknown unless the command finds something worse.

// reportDoubt records a doubt and prints it, unless it is already known.
func (inv *invocation) reportDoubt(why string) {
	if !slices.Contains(inv.doubts, why) {
		inv.addDoubts(why)
		inv.doubtPrinted = true
		inv.notify(why)
	}
}

// addDoubts records doubts without printing them.
func (inv *invocation) addDoubts(reasons ...string) { inv.doubts = append(inv.doubts, reasons...) }

// reportNoQuorum reports the doubt for a ZooKeeper server in read-only mode.
func (inv *invocation) reportNoQuorum(server string) {
	inv.reportDoubt(fmt.Sprintf("ZooKeeper %s has no quorum and is in read-only mode, so its data may be stale", server))
}

// uncertainResultError returns the error that replaces "nothing is wrong" if that is in doubt. It
// repeats the reason unless a person has just read it, because a program may see only this error.
func (inv *invocation) uncertainResultError(why string) error {
	alreadyPrinted := inv.doubtPrinted && slices.Contains(inv.doubts, why)
	if alreadyPrinted && !inv.hasAny("json", "format") {
		return source.Unknown(errors.New("no problems were found, but the result is uncertain for the reason above"))
	}
	return source.Unknown(errors.New("the readable znodes show no problems, but the check is incomplete: " + why))
}

// inputFile returns the named file, whose reading shows up as progress. The name - stands for standard input.
func (inv *invocation) inputFile(name string) userfile.Source {
	if name != "-" {
		return userfile.Path(name).Counted(inv.ctx)
	}

	// The status line would overwrite pasted text, or the password prompt of an ssh that feeds the pipe.
	inv.workingTask.End()
	return userfile.Stream("standard input", inv.console.in).Counted(inv.ctx)
}

// inputFiles returns the named files, sorted and without duplicates.
func (inv *invocation) inputFiles(names []string) (files []userfile.Source) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		files = append(files, inv.inputFile(name))
	}
	return files
}

// parseFileInFlag parses the file that a flag names, such as a reassignment plan.
func parseFileInFlag[T any](inv *invocation, flag string, parse func(io.Reader) (T, error)) (T, error) {
	out, err := userfile.Parse(inv.inputFile(inv.text(flag)), limit.Plan, parse)
	if err != nil {
		err = source.Tag(errBadFile, fmt.Errorf("--%s %s: %w", flag, inv.text(flag), err))
	}
	return out, err
}
