package cli

import (
	"strings"
	"time"

	"kstate/internal/cluster/source"
	"kstate/model"
	"kstate/zkwatch"
)

// This file declares the flags that say where a cluster is read from, and checks that they name
// exactly one source. source.go opens that source.

// The flags for a live cluster.
var (
	zookeeperFlag = serversFlag("zookeeper", "HOST:PORT[,...]/CHROOT",
		"ZooKeeper connection string (short: -z); the port defaults to 2181, and the chroot goes at the very end (default: zookeeper.connect in --properties)")
	zookeeperTimeoutFlag = durationFlag("zookeeper-timeout", inMilliseconds, 100*time.Millisecond, time.Hour,
		"session and connection timeout (default {default})").
		withDefault(zkwatch.DefaultSessionTimeout)
	readRateFlag = intFlag("read-rate", "N", 0, unbounded,
		"read at most N znodes per second, on average (default 0: no limit)")
)

// The flags for a cluster in files.
var (
	treeFlag = fileFlag("tree", "FILE",
		"read a tree file written by kstate export, or the output of kafka-topics --describe or kcat -L (-: standard input)")
	zookeeperDataFlag = repeated(fileFlag("zookeeper-data", "DIR",
		"read ZooKeeper's snapshots and transaction logs, without a server"+zookeeperDataHelp))
	chrootFlag = stringFlag("chroot", "/PATH",
		"with --zookeeper-data, the cluster's chroot (default: auto-detect if there is only one)")
	atFlag = momentFlag("at",
		"with --zookeeper-data, show the cluster as of this time: "+source.MomentHelp+" (default: the end of the data)")
)

// zookeeperDataHelp ends each description of --zookeeper-data.
const zookeeperDataHelp = "; pass the data directory, a parent directory or an archive " +
	"(include both dataDir and dataLogDir if they differ)"

// sourceFlags say which cluster to read, and supply what its znodes don't show.
var sourceFlags = joinFlags(znodeFlags, brokerQueryFlags, settingsFlags)

// znodeFlags say where the znodes come from.
var znodeFlags = joinFlags(zookeeperFlags, treeFlag, zookeeperDataFlag, chrootFlag, atFlag)

// zookeeperFlags say how to reach a live cluster.
var zookeeperFlags = joinFlags(
	zookeeperFlag, contextFlag, zookeeperOnlyFlag, zookeeperTimeoutFlag, loginFlags, zookeeperTLSFlags,
	readRateFlag)

// whichCluster returns the message for a command line that names no cluster.
func (inv *invocation) whichCluster() string {
	sources := "--zookeeper"
	if inv.accepts(treeFlag) {
		sources = "--zookeeper, --tree or --zookeeper-data"
	}
	message := "which cluster? Pass " + sources + ", or a broker's server.properties with --properties"

	// A fault in the contexts file is reported by the commands that use it.
	_, saved, _ := readContexts()
	if names := saved.Names(); len(names) > 0 && inv.accepts(contextFlag) {
		message += ", or --context with a saved name (" + strings.Join(names, ", ") + ")"
	}
	return message
}

const msgBootstrapNotEnough = "--bootstrap-server is not enough, because kstate reads the cluster from ZooKeeper; pass --zookeeper too, or a broker's server.properties with --properties"

// checkOneSource returns a usage error unless the flags name exactly one source.
func checkOneSource(inv *invocation) error {
	count := countSourceFlags(inv)
	switch {
	case count > 1:
		return inv.usageErrorf("pass only one of --zookeeper, --tree and --zookeeper-data")
	case count == 0 && inv.has(bootstrapServerFlag):
		return inv.usageErrorf(msgBootstrapNotEnough)
	case count == 0:
		return inv.usageErrorf("%s", inv.whichCluster())
	case !inv.has(zookeeperDataFlag) && inv.hasAny(atFlag, chrootFlag):
		return inv.usageErrorf("--at and --chroot need --zookeeper-data")
	}
	return nil
}

func countSourceFlags(inv *invocation) int {
	count := 0
	for _, flag := range []anyFlag{zookeeperFlag, treeFlag, zookeeperDataFlag} {
		if inv.has(flag) {
			count++
		}
	}
	return count
}

// checkChroot validates --chroot. It allows trailing slashes.
func checkChroot(inv *invocation) error {
	chroot := inv.get(chrootFlag)
	if chroot == "" || chroot == "/" {
		return nil
	}
	if model.CheckPath(strings.TrimRight(chroot, "/")) != nil {
		return inv.usageErrorf("--chroot %s: not a path; for example, /kafka", chroot)
	}
	return nil
}
