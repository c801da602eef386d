package cli

import (
	"github.com/spf13/cobra"

	"kstate/internal/ops/admin"
	"kstate/internal/ops/toolfile"
	"kstate/internal/util/limit"
	"kstate/model"
	"kstate/model/znode"
)

// kstate reassign has several modes. This file starts and cancels reassignments that the operator
// specifies. reassign_repair.go has those for which kstate chooses the brokers, reassign_throttle.go has
// --throttle, and reassign_status.go has --list and --verify.

var (
	replicasFlag = stringFlag("replicas", "1,2,3", "new replica list, with the preferred leader first").
			withNormalizer(trimComma)

	reassignmentFileFlag = fileFlag("reassignment-json-file", "FILE",
		"reassign the partitions in this file, which can be a kafka-reassign-partitions plan or "+
			"that tool's --generate output (-: standard input)")
	executeFlag = boolFlag("execute", "start the reassignment (the default)")
	verifyFlag  = boolFlag("verify", "show reassignment progress for these partitions")
)

func reassignCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "reassign",
		Short: "Start, throttle, list, verify or cancel partition reassignments",
		Long: `kstate writes the reassignment to ZooKeeper. To replace, cancel or add to a running reassignment, or with --bootstrap-server, it sends a request to the controller instead. Changes that only reorder replicas run in batches.

With --replace-broker or --replication-factor, kstate chooses the new brokers. It spreads the replicas across racks first, then prefers the brokers with the fewest replicas. No other replicas are moved. If some partitions cannot be reassigned now, kstate lists them as skipped and exits with 2. If you repeat the command while the reassignments are running, kstate waits for them to finish.

--throttle is set before any data is copied. If kstate sees the reassignment end, or cancels it, it removes the throttle of its partitions. If it stops waiting first, it prints the command that does.

--list and --verify are read-only. If you also query the brokers, the output shows how much data has been copied and the estimated time remaining. --verify exits with 2 if some partitions do not match the target assignment.` + planAndConfirmHelp,
		Annotations: changeExits.annotations(),
		Example: `  kstate reassign --topic orders --partition 0 --replicas 4,5 --zookeeper zk1:2181/kafka
  kstate reassign --replace-broker 3 --throttle 50MB --timeout 2h --zookeeper zk1:2181/kafka
  kstate reassign --throttle 100MB --zookeeper zk1:2181/kafka
  kstate reassign --topic orders --replication-factor 3 --out plan.json --zookeeper zk1:2181/kafka
  kstate reassign --cancel --all --zookeeper zk1:2181/kafka
  kstate reassign --list --zookeeper zk1:2181/kafka`,
		RunE: handler(runReassign),
	},
		topicFlag.withUsage("topic name"),
		partitionFlag.withUsage("partition number"),
		replicasFlag, reassignmentFileFlag, executeFlag,
		cancelFlag.withUsage("cancel the running reassignments of these partitions, or of the whole --topic"),
		allFlag.withUsage("with --cancel or --throttle none, cover every topic"),
		listFlag.withUsage("list the running reassignments"),
		verifyFlag, throttleFlag, repairFlags, paceFlags, controllerRequestFlags, changeFlags)
}

func runReassign(inv *invocation) error {
	modes := 0
	for _, mode := range []anyFlag{executeFlag, cancelFlag, listFlag, verifyFlag} {
		if inv.has(mode) {
			modes++
		}
	}
	if modes > 1 {
		return inv.usageErrorf("pass only one of --execute, --cancel, --list and --verify")
	}
	if err := checkRepairFlags(inv); err != nil {
		return err
	}
	if err := checkThrottleFlags(inv); err != nil {
		return err
	}
	if inv.has(throttleFlag) && !startsMoves(inv) {
		return changeThrottle(inv)
	}

	if inv.has(allFlag) && !inv.has(cancelFlag) {
		return inv.usageErrorf("--all needs --cancel or --throttle none")
	}
	if inv.has(allFlag) && (namesPartitions(inv) || inv.has(topicFlag)) {
		return inv.usageErrorf("--all cancels every reassignment, so omit the topic and the partitions")
	}

	if isRepair(inv) {
		return repairReplicas(inv)
	}
	if inv.has(cancelFlag) && !namesPartitions(inv) {
		return cancelRunningReassignments(inv)
	}
	if inv.has(listFlag) {
		return doUntilInterrupted(inv, func() error { return showMoves(inv, nil) })
	}

	list, err := reassignmentList(inv)
	if err != nil {
		return err
	}
	if inv.has(verifyFlag) {
		return doUntilInterrupted(inv, func() error { return showMoves(inv, list) })
	}

	return runReassignment(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		if inv.has(cancelFlag) {
			return a.Cancel(list)
		}
		return a.Reassign(list)
	})
}

func namesPartitions(inv *invocation) bool {
	return inv.hasAny(partitionFlag, replicasFlag, reassignmentFileFlag)
}

// startsMoves reports whether the flags describe a reassignment, as opposed to only a throttle.
func startsMoves(inv *invocation) bool { return namesPartitions(inv) || isRepair(inv) }

// cancelRunningReassignments cancels the reassignments of the topic in --topic, or all of them.
func cancelRunningReassignments(inv *invocation) error {
	topic := inv.get(topicFlag)
	if topic == "" && !inv.has(allFlag) {
		return inv.usageErrorf("cancel which reassignments? Pass --all, --topic or --reassignment-json-file")
	}
	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		return a.CancelReassignments(topic)
	})
}

// reassignmentList returns the partitions and their new replicas, from a file or from the flags.
func reassignmentList(inv *invocation) ([]znode.PartitionReassignment, error) {
	inFlags := inv.hasAny(topicFlag, partitionFlag, replicasFlag)
	inFile := inv.has(reassignmentFileFlag)
	if inFlags == inFile { // both or neither
		return nil, inv.usageErrorf("which partitions? Pass --topic, --partition and --replicas, or --reassignment-json-file")
	}

	if inFile {
		return reassignmentsInFile(inv)
	}
	return reassignmentInFlags(inv)
}

func reassignmentsInFile(inv *invocation) ([]znode.PartitionReassignment, error) {
	needsConfirmation := !inv.hasAny(yesFlag, dryRunFlag, verifyFlag)
	if inv.get(reassignmentFileFlag) == "-" && needsConfirmation {
		return nil, inv.usageErrorf("--reassignment-json-file -: you cannot confirm while the file comes from standard input; pass --yes or --dry-run")
	}

	plan, err := parseFileInFlag(inv, reassignmentFileFlag, toolfile.ReadReassignments)
	if err != nil {
		return nil, err
	}
	if plan.Proposed {
		inv.notify("the file is --generate output; using its proposed plan")
	}
	return plan.List, nil
}

// reassignmentInFlags returns the one reassignment in --topic, --partition and --replicas.
func reassignmentInFlags(inv *invocation) ([]znode.PartitionReassignment, error) {
	if !inv.has(topicFlag) || !inv.has(partitionFlag) {
		return nil, inv.usageErrorf("which partition? Pass --topic and --partition")
	}
	tp := model.TP(inv.get(topicFlag), int32(inv.get(partitionFlag)))
	if inv.has(cancelFlag) {
		return []znode.PartitionReassignment{{TopicPartition: tp}}, nil
	}

	if !inv.has(replicasFlag) {
		return nil, inv.usageErrorf("to which brokers? Pass --replicas")
	}
	replicas, err := model.ParseIDs(inv.get(replicasFlag), ",")
	if err != nil {
		return nil, inv.usageErrorf("--replicas %s: %v; for example, 1,2,3", inv.get(replicasFlag), err)
	}
	if err := limit.Replicas.Check(int64(len(replicas))); err != nil {
		return nil, inv.usageErrorf("--replicas: %v", err)
	}
	return []znode.PartitionReassignment{{TopicPartition: tp, Replicas: replicas}}, nil
}
