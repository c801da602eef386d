package cli

import (
	"errors"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/ops/admin"
	"kstate/internal/ops/toolfile"
	"kstate/internal/util/limit"
	"kstate/internal/util/term"
	"kstate/model"
)

func reassignCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:   "reassign",
		Short: "Start, list, verify or cancel partition reassignments",
		Long: `kstate writes the reassignment to ZooKeeper. With --bootstrap-server, kstate sends the request to the controller instead, so you can also replace or cancel a running reassignment. Changes that only reorder replicas run in batches.

With --replace-broker or --replication-factor, kstate chooses the new brokers. It spreads the replicas across racks first, then prefers the brokers with the fewest replicas. No other replicas are moved. If some partitions cannot be reassigned now, kstate lists them as skipped and exits with 2. If you repeat the command while the reassignments are running, kstate waits for them to finish.

--list and --verify are read-only. If you also query the brokers, the output shows how much data has been copied and the estimated time remaining. --verify exits with 2 if some partitions do not match the target assignment.` + changeDetail,
		Annotations: changeExits.annotations(),
		Example: `  kstate reassign --topic orders --partition 0 --replicas 4,5 --zookeeper zk1:2181/kafka
  kstate reassign --replace-broker 3 --zookeeper zk1:2181/kafka
  kstate reassign --topic orders --replication-factor 3 --out plan.json --zookeeper zk1:2181/kafka
  kstate reassign --list --zookeeper zk1:2181/kafka`,
		RunE: handler(runReassign),
	},
		topicFlag("topic name"),
		intFlag("partition", "N", 0, unbounded, "partition number"),
		withNormalizer(stringFlag("replicas", "1,2,3", "new replica list, with the preferred leader first"), trimComma),
		fileFlag("reassignment-json-file", "FILE", "reassign the partitions in this file, which can be a kafka-reassign-partitions plan or "+
			"that tool's --generate output (-: standard input)"),
		boolFlag("execute", "start the reassignment (the default)"),
		boolFlag("cancel", "cancel the running reassignments of these partitions; needs --bootstrap-server"),
		boolFlag("list", "list the running reassignments"),
		boolFlag("verify", "show reassignment progress for these partitions"),
		repairFlags(), paceFlags(), requestFlags(), changeFlags())
}

func runReassign(inv *invocation) error {
	modes := 0
	for _, m := range []string{"execute", "cancel", "list", "verify"} {
		if inv.has(m) {
			modes++
		}
	}
	if modes > 1 {
		return inv.usageErrorf("pass only one of --execute, --cancel, --list and --verify")
	}
	if err := checkRepairFlags(inv); err != nil {
		return err
	}
	if isRepair(inv) {
		return repairReplicas(inv)
	}
	if inv.has("list") {
		return doUntilInterrupted(inv, func() error { return showMoves(inv, nil) })
	}
	list, err := reassignmentList(inv)
	if err != nil {
		return err
	}
	switch {
	case inv.has("verify"):
		return doUntilInterrupted(inv, func() error { return showMoves(inv, list) })
	case inv.has("cancel") && !inv.has("bootstrap-server"):
		return errors.New(admin.NoCancelFromOutside)
	case !inv.has("bootstrap-server"):
		return runZnodeChange(inv, func(p *admin.Planner) (*admin.Plan, error) { return p.Reassign(list) })
	}
	targets := admin.Targets(list, inv.has("cancel"))
	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) { return a.AskReassignment(targets) })
}

// reassignmentList reads the partitions and their new replicas from the flags.
func reassignmentList(inv *invocation) ([]model.PartitionReassignment, error) {
	one := inv.has("topic") || inv.has("partition") || inv.has("replicas")
	switch {
	case one == inv.has("reassignment-json-file"):
		return nil, inv.usageErrorf("which partitions? Pass --topic, --partition and --replicas, or --reassignment-json-file")
	case !one && inv.text("reassignment-json-file") == "-" && !inv.has("yes") && !inv.has("dry-run") && !inv.has("verify"):
		return nil, inv.usageErrorf("--reassignment-json-file -: you cannot confirm while the file comes from standard input; pass --yes or --dry-run")
	case !one:
		plan, err := readFile(inv, "reassignment-json-file", toolfile.ReadReassignments)
		if err == nil && plan.Proposed {
			inv.notify("the file is --generate output; using its proposed plan")
		}
		return plan.List, err
	case !inv.has("topic") || !inv.has("partition"):
		return nil, inv.usageErrorf("which partition? Pass --topic and --partition")
	}
	e := model.PartitionReassignment{TopicPartition: model.TP(inv.text("topic"), int32(inv.number("partition", 0)))}
	if inv.has("cancel") {
		return []model.PartitionReassignment{e}, nil
	}
	if !inv.has("replicas") {
		return nil, inv.usageErrorf("to which brokers? Pass --replicas")
	}
	var err error
	if e.Replicas, err = model.ParseIDs(inv.text("replicas"), ","); err != nil {
		return nil, inv.usageErrorf("--replicas %s: %v; for example, 1,2,3", inv.text("replicas"), err)
	}
	if err := limit.Replicas.Check(int64(len(e.Replicas))); err != nil {
		return nil, inv.usageErrorf("--replicas: %v", err)
	}
	return []model.PartitionReassignment{e}, nil
}

// movesReport is the --json output of kstate reassign with --list or --verify.
type movesReport struct {
	Moves          []admin.Move `json:"reassignments"`
	StillThrottled []string     `json:"still_throttled,omitempty"`
}

// showMoves prints the running moves, or with --verify how far those in the list are.
func showMoves(inv *invocation, list []model.PartitionReassignment) error {
	src, err := loadCluster(inv, source.ControllerZnodes)
	if err != nil {
		return err
	}
	moves, left := admin.Moves(src.cluster.View()), 0
	if inv.has("verify") {
		moves, left = admin.VerifyMoves(src.cluster.View(), list)
	}
	admin.AddProgress(moves, src.cluster)
	throttled := admin.StillThrottled(moves, src.cluster)
	if inv.has("json") {
		err = writeJSON(inv.console.out, movesReport{moves, throttled})
	} else {
		p := term.NewPrinter(inv.console.out)
		for i := range moves {
			p.Line(term.Plain.Of(moves[i].String()))
		}
		if len(moves) == 0 && inv.has("list") {
			p.Line(term.Plain.Of("no partitions are being reassigned"))
		} else if inv.has("list") && src.cluster.Predates24() {
			p.Line(term.Warn.Of("these brokers are older than Kafka 2.4 and cannot cancel a reassignment"))
		}
		for _, topic := range throttled {
			p.Line(term.Warn.Sprintf("WARNING: the throttle on %s is still set. kstate does not remove it; kafka-reassign-partitions --verify does", topic))
		}
		err = p.Flush()
	}
	if err = src.finish(err); err == nil && left > 0 {
		err = &exitCodeError{code: exitFound}
	}
	return err
}
