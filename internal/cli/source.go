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

// sourceFlags say which cluster to read, and what its znodes don't show.
func sourceFlags() flags { return slices.Concat(znodeFlags(), askFlags(), settingsFlags()) }

// znodeFlags say where the znodes come from. Exactly one source must be given.
func znodeFlags() flags {
	return slices.Concat(zookeeperFlags(), fileFlag("tree", "FILE", "read a tree file written by kstate export, or the output of kafka-topics --describe or kcat -L (-: standard input)"),
		dataDirFlags())
}

// dataDirFlags say which past to read.
func dataDirFlags() flags {
	return slices.Concat(dataFlag("read ZooKeeper's snapshots and transaction logs, without a server"), stringFlag("chroot", "/PATH", "with "+
		"--zookeeper-data, the cluster's chroot (default: auto-detect if there is only one)"),
		momentFlag("at", "with --zookeeper-data, show the cluster as of this time: "+source.MomentHelp+" (default: the end of the data)"))
}

// dataFlag says where ZooKeeper's own files are.
func dataFlag(purpose string) flags {
	return repeated(fileFlag("zookeeper-data", "DIR", purpose+"; pass the data directory, a parent directory or an archive (include both "+
		"dataDir and dataLogDir if they differ)"))
}

// momentFlag is a flag for a moment in ZooKeeper's data.
func momentFlag(name, usage string) flags {
	return newFlag(name, usage, flagValue{placeholder: "TIME", check: source.CheckMoment, complete: cobra.NoFileCompletions})
}

// zookeeperFlags say how to reach a live cluster.
func zookeeperFlags() flags {
	return slices.Concat(
		withNormalizer(stringFlag("zookeeper", "HOST:PORT[,...]/CHROOT", "ZooKeeper connection string; the port defaults to 2181, and the chroot goes at the very end (default: zookeeper.connect in --properties)"), trimServerComma),
		contextFlag("saved context to connect with, or none to disable (default: $KSTATE_CONTEXT); see kstate context"),
		durationFlag("zookeeper-timeout", inMilliseconds, 100*time.Millisecond, time.Hour, "session and connection timeout (default 18s)"),
		loginFlags(), zookeeperTLSFlags(),
		intFlag("read-rate", "N", 0, unbounded, "read at most N znodes per second, on average (default 0: no limit)"))
}

// A loadedCluster holds the cluster state that a command has loaded, along with where it came from.
type loadedCluster struct {
	cluster      *state.Cluster
	unreadTopics []string // the topics that it lacks
	mode         string   // observe or tree
	name         string   // the address or the file
	stderr       io.Writer
}

// loadCluster reads the cluster that the flags name.
func loadCluster(inv *invocation, extent source.Extent) (*loadedCluster, error) {
	from, err := sourceOf(inv)
	if err != nil {
		return nil, err
	}
	mode := "tree"
	switch saved := from.(type) {
	case source.Live:
		mode = string(model.ObserveMode)
	case source.File:
		if n := saved.Saved.Ignored(); n > 0 {
			fmt.Fprintf(inv.console.err, "kstate: tree file %s: ignored outside the chroot %s: %s\n", from, saved.Saved.Chroot, model.Plural(n, "znode"))
		}
	}
	src := &loadedCluster{mode: mode, name: from.String(), stderr: inv.console.err}
	snap, err := from.Snapshot(inv.ctx, extent)
	if err != nil {
		return nil, err
	}
	if _, live := from.(source.Live); live {
		snap = snap.WithCodes()
	}
	src.unreadTopics, src.cluster = snap.Unread, state.Decode(inv.ctx, snap)
	return src, nil
}

// sourceOf is the cluster in --zookeeper, --tree or --zookeeper-data, with the settings in
// --properties and --override.
func sourceOf(inv *invocation) (source.Source, error) {
	if err := checkOneSource(inv); err != nil {
		return nil, err
	}
	given, err := brokerSettings(inv)
	if err != nil {
		return nil, err
	}
	return sourceWith(inv, given)
}

// sourceWith is the cluster in the flags, with these settings. Call checkOneSource first.
func sourceWith(inv *invocation, given *config.Broker) (source.Source, error) {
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
		if why := snap.Brokers.Unasked(); why != "" {
			inv.reportDoubt(why)
		}
		return source.File{Saved: snap.With(given)}, nil
	case inv.has("zookeeper-data"):
		past, err := openDataDir(inv)
		if err != nil {
			return nil, err
		}
		past.Given = given
		return past, nil
	}
	opt, err := zookeeperOptions(inv)
	if err != nil {
		return nil, err
	}
	opt.OnReadOnly = inv.reportNoQuorum
	opt.OnState = inv.recordConnectAttempt
	brokers, err := optionalProber(inv)
	return source.Live{ZooKeeper: opt, Given: given, Brokers: brokers, OnUnasked: inv.reportDoubt}, err
}

// reportNoQuorum warns of a server that has no quorum.
func (inv *invocation) reportNoQuorum(server string) {
	inv.reportDoubt(fmt.Sprintf("ZooKeeper %s has no quorum and is in read-only mode, so its data may be stale", server))
}

// reportDoubt warns that what was read may not be all. The command then ends with exit code 3, unless it finds
// something worse.
func (inv *invocation) reportDoubt(why string) {
	if !slices.Contains(inv.doubts, why) {
		inv.addDoubts(why)
		inv.doubtPrinted = true
		inv.notify(why)
	}
}

// addDoubts is doubt without the warning.
func (inv *invocation) addDoubts(reasons ...string) { inv.doubts = append(inv.doubts, reasons...) }

// uncertainResultError stands in for "nothing is wrong" if that is in doubt.
// A person has just read the reason; a monitor reads only this.
func (inv *invocation) uncertainResultError(why string) error {
	if inv.doubtPrinted && slices.Contains(inv.doubts, why) && !inv.has("json") && !inv.has("format") {
		return source.Unknown(errors.New("no problems were found, but the result is uncertain for the reason above"))
	}
	return source.Unknown(errors.New("the readable znodes show no problems, but the check is incomplete: " + why))
}

// snapshotOf reads the cluster that the flags name; see source.Source.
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

const whichCluster = "which cluster? Pass --zookeeper, --tree or --zookeeper-data, or a broker's server.properties with --properties"

const whichLiveCluster = "which cluster? Pass --zookeeper, or a broker's server.properties with --properties"

// countSourceFlags counts the flags that name a cluster.
func countSourceFlags(inv *invocation) (given int) {
	for _, flag := range []string{"zookeeper", "tree", "zookeeper-data"} {
		if inv.has(flag) {
			given++
		}
	}
	return given
}

func checkOneSource(inv *invocation) error {
	switch given := countSourceFlags(inv); {
	case given > 1:
		return inv.usageErrorf("pass only one of --zookeeper, --tree and --zookeeper-data")
	case given == 0 && inv.has("bootstrap-server"):
		return inv.usageErrorf("--bootstrap-server is not enough, because kstate reads the cluster from ZooKeeper; pass --zookeeper too, or a broker's server.properties with --properties")
	case given == 0:
		return inv.usageErrorf(whichCluster)
	case !inv.has("zookeeper-data") && (inv.has("at") || inv.has("chroot")):
		return inv.usageErrorf("--at and --chroot need --zookeeper-data")
	}
	return nil
}

// openDataDir reads ZooKeeper's data directory, and prints what is wrong with it. If the tree may
// not be that of the cluster, the command ends with exit code 3 unless it finds something worse.
func openDataDir(inv *invocation) (*source.DataDir, error) {
	if err := checkChroot(inv); err != nil {
		return nil, err
	}
	p, err := untilInterrupted(inv, func() (*source.DataDir, error) {
		return source.OpenDataDir(inv.filesNamed(inv.flagValues["zookeeper-data"]), inv.text("chroot"), inv.text("at"))
	})
	if err != nil {
		return nil, inv.interruptedOr(fmt.Errorf("--zookeeper-data: %w", err))
	}
	if !p.ResolvedTime.IsZero() {
		inv.notify(fmt.Sprintf("this is the cluster on %s, after transaction %s", p.ResolvedTime.Format("2006-01-02 at 15:04:05"), p.Moment))
	}
	for _, doubt := range p.Anomalies {
		inv.notify(doubt.String())
	}
	inv.addDoubts(p.Caveats()...)
	return p, nil
}

func checkChroot(inv *invocation) error {
	if chroot := inv.text("chroot"); chroot != "" && chroot != "/" && model.CheckPath(strings.TrimRight(chroot, "/")) != nil {
		return inv.usageErrorf("--chroot %s: not a path; for example, /kafka", chroot)
	}
	return nil
}

// file is the one with this name. The name - stands for standard input.
func (inv *invocation) file(name string) userfile.Source {
	if name == "-" {
		inv.workingTask.End() // it would overwrite what is pasted, or the password prompt of an ssh before the pipe
		return userfile.Stream("standard input", inv.console.in).Counted(inv.ctx)
	}
	return userfile.Path(name).Counted(inv.ctx)
}

// filesNamed are the files with these names, each once.
func (inv *invocation) filesNamed(names []string) (files []userfile.Source) {
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		files = append(files, inv.file(name))
	}
	return files
}

// readFile parses the plan or the steps that a flag names.
func readFile[T any](inv *invocation, flag string, parse func(io.Reader) (T, error)) (T, error) {
	out, err := userfile.Parse(inv.file(inv.text(flag)), limit.Plan, parse)
	if err != nil {
		err = source.Tag(errBadFile, fmt.Errorf("--%s %s: %w", flag, inv.text(flag), err))
	}
	return out, err
}

func zookeeperOptions(inv *invocation) (zkwatch.Options, error) {
	return zookeeperOptionsFrom(inv, "zookeeper")
}

// zookeeperOptionsFrom returns the options for a read-only connection. flag is the one with the
// address.
func zookeeperOptionsFrom(inv *invocation, flag string) (zkwatch.Options, error) {
	timeout := inv.duration("zookeeper-timeout", zkwatch.DefaultSessionTimeout)
	opt := zkwatch.Options{Servers: inv.text(flag), SessionTimeout: timeout,
		ReadRate: inv.number("read-rate", 0), Gate: zkwatch.ReadOnly(), ReadOnly: inv.readOnly(), ClusterID: inv.context.clusterID}
	servers, err := zkwatch.ParseServers(opt.Servers)
	if err != nil && inv.addressInSettings {
		return opt, inv.usageErrorf("%s in %s: %v%s", config.ZooKeeperConnect, inv.flagOrigins[flag], err, security.QuotesHint(config.ZooKeeperConnect, opt.Servers))
	} else if err != nil {
		return opt, inv.usageErrorf("--%s: %v", flag, err)
	}
	if err := addTLS(inv, &opt, servers); err != nil {
		return opt, err
	}
	err = addLogin(inv, &opt)
	return opt, err
}

// finish ends a command that has read the source. It prints which znodes could not be read,
// and decides on the exit code.
func (src *loadedCluster) finish(err error) error {
	if err != nil {
		return err
	}
	for _, t := range src.cluster.ZnodeErrors() {
		fmt.Fprintf(src.stderr, "kstate: %s\n", model.Printable(t.Err))
	}
	return source.CheckTrustworthy(src.name, src.cluster)
}
