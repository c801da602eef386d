package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"kstate/internal/config/throttle"
	"kstate/internal/diagnose/placement"
	"kstate/internal/ops/admin"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/model/znode"
)

// A repair is a reassignment for which kstate chooses the brokers: --replace-broker or
// --replication-factor. With --out, kstate only saves the plan, and says how to run it.

var (
	replaceBrokerFlag = brokerListFlag("replace-broker",
		"move replicas off these brokers (use --topic to select one topic); this copies data")
	allowFewerReplicasFlag = boolFlag("allow-fewer-replicas",
		"with --replace-broker, drop a replica if no broker is left to take it")
)

var repairFlags = flags{
	replaceBrokerFlag, allowFewerReplicasFlag,
	replicationFactorFlag.withUsage("increase the topic's replication factor to N; this copies data"),
	outFlag.withUsage("save the plan in the format of kafka-reassign-partitions and print how to run it, " +
		"without changing the cluster"),
}

func isRepair(inv *invocation) bool { return inv.hasAny(replaceBrokerFlag, replicationFactorFlag) }

// checkRepairFlags rejects flags that conflict with a repair, or that need one.
func checkRepairFlags(inv *invocation) error {
	for _, f := range []anyFlag{partitionFlag, replicasFlag, reassignmentFileFlag, cancelFlag, listFlag, verifyFlag} {
		if inv.has(f) && isRepair(inv) {
			return inv.usageErrorf("--%s cannot be combined with --replace-broker or --replication-factor", f.Name())
		}
	}
	if err := limit.Replicas.Check(int64(inv.get(replicationFactorFlag))); err != nil {
		return inv.usageErrorf("--replication-factor: %v", err)
	}

	switch {
	case inv.has(replaceBrokerFlag) && inv.has(replicationFactorFlag):
		return inv.usageErrorf("pass only one of --replace-broker and --replication-factor")
	case inv.has(replicationFactorFlag) && inv.get(topicFlag) == "":
		return inv.usageErrorf("the replication factor of which topic? Pass --topic")
	case inv.has(allowFewerReplicasFlag) && !inv.has(replaceBrokerFlag):
		return inv.usageErrorf("--allow-fewer-replicas needs --replace-broker")
	case inv.has(outFlag):
		return checkRepairOut(inv)
	}
	return nil
}

func checkRepairOut(inv *invocation) error {
	name := inv.get(outFlag)
	switch {
	case !isRepair(inv):
		return inv.usageErrorf("--out needs --replace-broker or --replication-factor")
	case inv.has(executeFlag):
		return inv.usageErrorf("--out only saves the plan; omit --execute")
	case name == "-" || userfile.IsSpecial(name):
		return inv.usageErrorf("--out needs the name of a regular file")
	}
	return checkOut(name)
}

// repairReplicas replaces brokers or adds replicas.
func repairReplicas(inv *invocation) error {
	goal := placement.Goal{
		Topic:      inv.get(topicFlag),
		Replace:    inv.get(replaceBrokerFlag),
		Factor:     inv.get(replicationFactorFlag),
		AllowFewer: inv.has(allowFewerReplicasFlag),
	}
	if inv.has(outFlag) {
		return exportRepair(inv, goal)
	}

	return runReassignment(inv, func(a *admin.Administrator) (*admin.Operation, error) { return a.Repair(goal) })
}

// hasRepair reports whether an operation has found a repair that may be carried out.
func hasRepair(op *admin.Operation) bool { return op.Repair() != nil && op.Plan().Refused() == "" }

// exportRepair shows a repair as a dry run, saves it in the file in --out, and says how to run it.
func exportRepair(inv *invocation, goal placement.Goal) error {
	inv.briefPlan = !inv.has(dryRunFlag)
	inv.enable(dryRunFlag)

	// In JSON, the instructions are notes of the plan. In text, they follow the plan, which may be long.
	var instructionsToPrint []string
	err := runReassignment(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		a.Planner.Throttle = cmp.Or(a.Planner.Throttle, throttle.Suggested)
		op, err := a.RepairForLater(goal)
		if err != nil || !hasRepair(op) {
			return op, err
		}

		plan := op.Plan()
		instructions, err := saveRepair(inv, op, a.Planner)
		if err != nil {
			return op, err
		}
		if inv.has(jsonFlag) {
			plan.Notes = append(plan.Notes, instructions...)
		} else {
			instructionsToPrint = instructions
			plan.Follow = "" // the printed command will follow the progress instead
		}
		return op, nil
	})

	// After Ctrl-C, the planning may still be running, so its result must not be read.
	if inv.ctx.Err() != nil || instructionsToPrint == nil {
		return err
	}
	if printErr := printInstructions(inv.console.out, instructionsToPrint); printErr != nil {
		return printErr
	}
	return err
}

// saveRepair writes the file in --out, and returns the lines that say how to run it.
func saveRepair(inv *invocation, op *admin.Operation, planner *admin.Planner) ([]string, error) {
	repair := op.Repair()
	name := inv.get(outFlag)
	err := writeFile(name, func(w io.Writer) error {
		_, err := w.Write(append(znode.EncodeReassignPartitions(repair.Moves), '\n'))
		return err
	})
	if err != nil {
		return nil, err
	}

	if repair.NeedsTool || inv.readOnly() {
		connection := toolConnection(inv, repair, planner.ClusterName)
		return toolInstructions(op, name, connection, planner.Throttle), nil
	}

	start := "kstate reassign --reassignment-json-file " + quoteArgument(name).String()
	if len(op.ThrottleEdits()) > 0 {
		start += " --throttle " + planner.Throttle.Argument()
	}
	connection := slices.Concat(liveClusterArguments(inv), brokerConnectionArguments(inv))
	start += " " + connection.String()
	return []string{fmt.Sprintf("the plan is saved in %s. To start it:", name), start}, nil
}
