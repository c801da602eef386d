package cli

import (
	"fmt"
	"io"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/journal"
	"kstate/internal/util/text"
	"kstate/internal/zk/server"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file starts a lab from a copy of another cluster: a live one (--fork) or a file (--tree).

// forkReadRateFlag has a default that limits the load on the live cluster.
var forkReadRateFlag = readRateFlag.withDefault(10000).
	withUsage("with --fork, read at most N znodes per second (default {default}; 0: no limit)")

// forkFlags say how to reach the cluster that --fork copies. The address is in --fork itself, because
// the lab's own --zookeeper means something else. A fork never queries the real brokers.
var forkFlags = zookeeperFlags.without(zookeeperFlag, zookeeperOnlyFlag).withVariants(
	contextFlag.withUsage("start from a copy of this context's cluster, as with --fork"),
	forkReadRateFlag)

// checkLabSourceFlags rejects flags that conflict with --zookeeper or --fork, or that need one of them.
func checkLabSourceFlags(inv *invocation) error {
	if inv.has(zookeeperFlag) {
		return checkHostedLabFlags(inv)
	}
	if inv.has(yesFlag) {
		return inv.usageErrorf("--yes needs --zookeeper")
	}

	if inv.has(forkFlag) {
		if inv.has(treeFlag) {
			return inv.usageErrorf("pass --fork or --tree, not both")
		}
		if inv.has(brokersFlag) {
			return inv.usageErrorf("--brokers: with --fork, the lab has the brokers of the copied cluster")
		}
		return nil
	}

	for _, f := range forkFlags {
		if inv.has(f) {
			return inv.usageErrorf("--%s needs --fork", f.Name())
		}
	}
	return nil
}

// copyCluster reads the cluster in --fork or --tree into opt.
func copyCluster(inv *invocation, opt *app.LabOptions) error {
	// Reading can take long, so first check that the lab will be able to start. CheckForCopy comes
	// first because it creates the data directory, which may also hold the journal.
	if err := opt.Cluster.CheckForCopy(); err != nil {
		return err
	}
	if opt.Journal.Path != "" {
		if err := journal.Check(opt.Journal.Path); err != nil {
			return err
		}
	}

	// Once it has been read, the copy stays in memory for as long as the lab runs.
	defer setGCPercent(labCopyGCPercent)

	if inv.has(forkFlag) {
		var err error
		opt.Cluster.Znodes, opt.ForkOf, err = forkCluster(inv)
		return inv.interruptedOr(err)
	}

	snap, err := loadTree(inv)
	if err != nil {
		return err
	}
	reportUnreadable(inv.console.err, snap)
	opt.Cluster.Znodes = app.LabZnodes(completePaste(inv, snap))
	opt.Given = snap.With(opt.Given).Config.Settings
	opt.OfPaste = snap.Config.Pasted()
	return nil
}

// forkCluster copies Kafka's znodes from the live cluster in --fork, without secrets. It also returns
// which cluster that was, and when. The connection is read-only, and is closed before the lab starts.
func forkCluster(inv *invocation) ([]server.Znode, *frame.ForkOrigin, error) {
	opt, err := zookeeperOptionsFrom(inv, forkFlag)
	if err != nil {
		return nil, nil, err
	}
	opt.ReadRate = inv.get(forkReadRateFlag)

	doneConnecting := showConnecting(inv, &opt)
	conn, err := source.Connect(inv.ctx, opt)
	doneConnecting()
	if err != nil {
		return nil, nil, err
	}
	defer conn.Close()

	start := time.Now()
	snap, err := source.ReadSnapshot(inv.ctx, conn, source.KafkaZnodes)
	if err != nil {
		return nil, nil, err
	}
	snap, znodesWithSecrets := snap.WithoutSecrets()
	znodes := app.LabZnodes(snap)

	// The context's name is only displayed. As the lab's own context, it would aim the suggested
	// commands at the original cluster.
	origin := &frame.ForkOrigin{Source: conn.Address().String(), At: start.UnixMilli()}
	if name := inv.savedContext.name; name != "" {
		origin.Source = name + " (" + origin.Source + ")"
	}

	elapsed := time.Since(start).Round(time.Millisecond)
	fmt.Fprintf(inv.console.err, "kstate: %s: read %s in %s%s\n",
		origin, text.Plural(snap.Znodes.Len(), "znode"), elapsed, omittedSecretsNote(znodesWithSecrets))
	return znodes, origin, checkCopyUsable(inv.console.err, snap)
}

// checkCopyUsable prints the znodes that a copy lacks, and returns an error if a controller can't
// work without one of them. It needs the lists of brokers and topics, and the znodes above them.
func checkCopyUsable(w io.Writer, snap *state.Snapshot) error {
	unreadable := reportUnreadable(w, snap)
	for _, path := range unreadable {
		kind := znode.ParsePath(path).Kind
		if path == "/" || path == znode.BrokersPath || kind == znode.BrokerIDsKind || kind == znode.TopicsKind {
			err := fmt.Errorf("cannot copy the cluster without %s, which cannot be read",
				znode.JoinChroot(snap.Chroot, path))
			return &source.UnknownError{Err: err}
		}
	}
	return nil
}

// reportUnreadable returns the paths of the znodes that a copy lacks because they could not be
// read. It prints the first few, and counts the rest.
func reportUnreadable(w io.Writer, snap *state.Snapshot) []string {
	const maxPrinted = 10

	var paths []string
	for node := range snap.All {
		if node.Err == "" {
			continue
		}
		paths = append(paths, node.Path)
		if len(paths) <= maxPrinted {
			fullPath := znode.JoinChroot(snap.Chroot, node.Path)
			fmt.Fprintf(w, "kstate: %s is not in the copy: %s\n", text.Printable(fullPath), text.Printable(node.Err))
		}
	}

	if more := len(paths) - maxPrinted; more > 0 {
		fmt.Fprintf(w, "kstate: and %s more\n", text.Plural(more, "znode"))
	}
	return paths
}
