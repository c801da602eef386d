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

func repairFlags() flags {
	return joinFlags(
		brokerListFlag("replace-broker", "move replicas off these brokers (use --topic to select one topic); this copies data"),
		boolFlag("allow-fewer-replicas", "with --replace-broker, drop a replica if no broker is left to take it"),
		intFlag("replication-factor", "N", 1, unbounded, "increase the topic's replication factor to N; this copies data"),
		fileFlag("out", "FILE", "save the plan in the format of kafka-reassign-partitions and print how to run it, "+
			"without changing the cluster"))
}

func isRepair(inv *invocation) bool { return inv.hasAny("replace-broker", "replication-factor") }

// checkRepairFlags rejects flags that conflict with a repair, or that need one.
func checkRepairFlags(inv *invocation) error {
	for _, name := range []string{"partition", "replicas", "reassignment-json-file", "cancel", "list", "verify"} {
		if inv.has(name) && isRepair(inv) {
			return inv.usageErrorf("--%s cannot be combined with --replace-broker or --replication-factor", name)
		}
	}
	if err := limit.Replicas.Check(int64(inv.number("replication-factor", 0))); err != nil {
		return inv.usageErrorf("--replication-factor: %v", err)
	}

	switch {
	case inv.has("replace-broker") && inv.has("replication-factor"):
		return inv.usageErrorf("pass only one of --replace-broker and --replication-factor")
	case inv.has("replication-factor") && inv.text("topic") == "":
		return inv.usageErrorf("the replication factor of which topic? Pass --topic")
	case inv.has("allow-fewer-replicas") && !inv.has("replace-broker"):
		return inv.usageErrorf("--allow-fewer-replicas needs --replace-broker")
	case inv.has("out"):
		return checkRepairOut(inv)
	}
	return nil
}

func checkRepairOut(inv *invocation) error {
	name := inv.text("out")
	switch {
	case !isRepair(inv):
		return inv.usageErrorf("--out needs --replace-broker or --replication-factor")
	case inv.has("execute"):
		return inv.usageErrorf("--out only saves the plan; omit --execute")
	case name == "-" || userfile.IsSpecial(name):
		return inv.usageErrorf("--out needs the name of a regular file")
	}
	return checkOut(name)
}

// repairReplicas replaces brokers or adds replicas.
func repairReplicas(inv *invocation) error {
	goal := placement.Goal{
		Topic:      inv.text("topic"),
		Replace:    inv.brokers("replace-broker"),
		Factor:     inv.number("replication-factor", 0),
		AllowFewer: inv.has("allow-fewer-replicas"),
	}
	if inv.has("out") {
		return exportRepair(inv, goal)
	}

	return runReassignment(inv, func(a *admin.Administrator) (*admin.Operation, error) { return a.Repair(goal) })
}

// hasRepair reports whether an operation has found a repair that may be carried out.
func hasRepair(op *admin.Operation) bool { return op.Repair() != nil && op.Plan().Refused() == "" }

// exportRepair shows a repair as a dry run, saves it in the file in --out, and says how to run it.
func exportRepair(inv *invocation, goal placement.Goal) error {
	inv.briefPlan = !inv.has("dry-run")
	inv.enable("dry-run")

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
	name := inv.text("out")
	err := writeFile(name, func(w io.Writer) error {
		_, err := w.Write(append(znode.EncodeReassignPartitions(repair.Moves), '\n'))
		return err
	})
	if err != nil {
		return nil, err
	}

	if repair.NeedsTool || inv.readOnly() {
		connection := toolConnection(inv, repair, planner.Name)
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
