package cli

import (
	"strings"
	"time"

	"kstate/internal/cluster/source"
	"kstate/model"
)

// This file declares the flags that say where a cluster is read from, and checks that they name
// exactly one source. source.go opens that source.

// sourceFlags returns the flags that say which cluster to read, and that supply what its znodes
// don't show.
func sourceFlags() flags { return joinFlags(znodeFlags(), brokerQueryFlags(), settingsFlags()) }

// znodeFlags returns the flags that say where the znodes come from.
func znodeFlags() flags {
	return joinFlags(
		zookeeperFlags(),
		fileFlag("tree", "FILE", "read a tree file written by kstate export, or the output of kafka-topics --describe or kcat -L (-: standard input)"),
		dataDirFlags())
}

// zookeeperFlags returns the flags that say how to reach a live cluster.
func zookeeperFlags() flags {
	return joinFlags(
		serversFlag("zookeeper", "HOST:PORT[,...]/CHROOT",
			"ZooKeeper connection string (short: -z); the port defaults to 2181, and the chroot goes at the very end (default: zookeeper.connect in --properties)"),
		contextFlag("saved context to connect with, or none to disable (default: $KSTATE_CONTEXT); see kstate context"),
		zookeeperOnlyFlag(),
		durationFlag("zookeeper-timeout", inMilliseconds, 100*time.Millisecond, time.Hour, "session and connection timeout (default 18s)"),
		loginFlags(),
		zookeeperTLSFlags(),
		intFlag("read-rate", "N", 0, unbounded, "read at most N znodes per second, on average (default 0: no limit)"))
}

// serversFlag returns a flag for the address of a ZooKeeper ensemble.
func serversFlag(name, placeholder, usage string) anyFlag {
	return stringFlag(name, placeholder, usage).withNormalizer(trimServerComma)
}

// dataDirFlags returns the flags that select a cluster and a moment in ZooKeeper's data directory.
func dataDirFlags() flags {
	return joinFlags(
		zookeeperDataFlag("read ZooKeeper's snapshots and transaction logs, without a server"),
		stringFlag("chroot", "/PATH", "with --zookeeper-data, the cluster's chroot (default: auto-detect if there is only one)"),
		momentFlag("at", "with --zookeeper-data, show the cluster as of this time: "+source.MomentHelp+" (default: the end of the data)"))
}

// zookeeperDataFlag returns --zookeeper-data. purpose is the beginning of its description.
func zookeeperDataFlag(purpose string) anyFlag {
	return repeated(fileFlag("zookeeper-data", "DIR", purpose+"; pass the data directory, a parent directory or an archive (include both "+
		"dataDir and dataLogDir if they differ)"))
}

// momentFlag returns a flag for a moment in a recording, in a format that source.MomentHelp lists.
func momentFlag(name, usage string) anyFlag {
	return stringFlag(name, "TIME", usage).withCheck(source.CheckMoment)
}

// whichCluster returns the message for a command line that names no cluster.
func (inv *invocation) whichCluster() string {
	sources := "--zookeeper"
	if inv.accepts("tree") {
		sources = "--zookeeper, --tree or --zookeeper-data"
	}
	message := "which cluster? Pass " + sources + ", or a broker's server.properties with --properties"

	// A fault in the contexts file is reported by the commands that use it.
	_, saved, _ := readContexts()
	if names := saved.Names(); len(names) > 0 && inv.accepts("context") {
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
	case count == 0 && inv.has("bootstrap-server"):
		return inv.usageErrorf(msgBootstrapNotEnough)
	case count == 0:
		return inv.usageErrorf("%s", inv.whichCluster())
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
