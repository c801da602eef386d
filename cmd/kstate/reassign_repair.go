package main

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"kstate/internal/diagnose/placement"
	"kstate/internal/diagnose/rules"
	"kstate/internal/limit"
	"kstate/internal/ops/admin"
	"kstate/internal/term"
	"kstate/internal/userfile"
	"kstate/model"
)

const (
	reassignTool   = "kafka-reassign-partitions.sh"
	sampleThrottle = "50000000" // bytes per second
)

func repairFlags() flags {
	return slices.Concat(
		brokerList("replace-broker", "move all replicas of these brokers, or those of --topic, to other brokers; this copies data"),
		toggle("allow-fewer-replicas", "with --replace-broker: drop a replica if no broker is left to take it"),
		number("replication-factor", "N", 1, unbounded, "add replicas until each partition of --topic has N; this copies data"),
		file("out", "FILE", "change nothing, but save that plan for kafka-reassign-partitions, which can throttle it; if a broker is down, also FILE.first"))
}

func isRepair(inv *invocation) bool {
	return inv.has("replace-broker") || inv.has("replication-factor")
}

func checkRepairFlags(inv *invocation) error {
	for _, name := range []string{"partition", "replicas", "reassignment-json-file", "cancel", "list", "verify"} {
		if inv.has(name) && isRepair(inv) {
			return inv.misuse("--%s does not go with --replace-broker or --replication-factor", name)
		}
	}
	if err := limit.Replicas.Check(int64(inv.number("replication-factor", 0))); err != nil {
		return inv.misuse("--replication-factor: %v", err)
	}
	switch {
	case inv.has("replace-broker") && inv.has("replication-factor"):
		return inv.misuse("give only one of --replace-broker and --replication-factor")
	case inv.has("replication-factor") && inv.text("topic") == "":
		return inv.misuse("the replication factor of which topic? Give --topic")
	case inv.has("allow-fewer-replicas") && !inv.has("replace-broker"):
		return inv.misuse("--allow-fewer-replicas needs --replace-broker")
	case !inv.has("out"):
		return nil
	case !isRepair(inv):
		return inv.misuse("--out needs --replace-broker or --replication-factor")
	case inv.has("execute"):
		return inv.misuse("--out only saves the plan: leave out --execute")
	case inv.text("out") == "-" || userfile.IsSpecial(inv.text("out")):
		return inv.misuse("--out needs the name of a regular file")
	}
	return checkOut(inv.text("out"))
}

// repairReplicas replaces brokers, or adds replicas.
func repairReplicas(inv *invocation) error {
	goal := placement.Goal{Topic: inv.text("topic"), Replace: inv.brokers("replace-broker"),
		Factor: inv.number("replication-factor", 0), AllowFewer: inv.has("allow-fewer-replicas")}
	if inv.has("out") {
		inv.given["dry-run"] = []string{"true"}
	}
	var howToRun []string
	err := changing(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		op, err := a.Repair(goal)
		if err != nil || op.Repair() == nil || op.Plan().Refused() != "" {
			return op, err
		}
		plan := op.Plan()
		if !inv.has("out") {
			plan.Notes = append(plan.Notes, "--out FILE saves this plan instead, and prints the commands for "+reassignTool+" --throttle and --verify")
			return op, nil
		}
		lines, err := saveRepair(inv, op.Repair(), a.Planner.Name)
		if inv.has("json") {
			plan.Notes = append(plan.Notes, lines...)
		} else if err == nil {
			howToRun = lines
		}
		return op, err
	})
	if inv.ctx.Err() != nil || howToRun == nil { // after Ctrl-C, the planning may still run
		return err
	}
	return cmp.Or(printHowToRun(inv.console.out, howToRun), err)
}

// printHowToRun follows the plan, which may be long.
func printHowToRun(w io.Writer, lines []string) error {
	p := term.NewPrinter(w)
	p.Line(term.Strong.Of("--out: the cluster was not changed"))
	for _, line := range lines {
		if strings.HasPrefix(line, reassignTool) {
			p.Item(term.Plain.Of("  "), term.Command.Of(line))
		} else {
			p.Line(term.Plain.Of(line))
		}
	}
	return p.Flush()
}

// saveRepair writes the files for Kafka's tool, and returns the lines that say how to run it.
func saveRepair(inv *invocation, repair *admin.Repair, zookeeper string) (lines []string, err error) {
	tool, viaBrokers := reassignToolFor(inv, repair, zookeeper)
	execute := " --execute"
	if viaBrokers && repair.Cluster.View().ReassigningCount() > 0 {
		execute += " --additional"
	}
	name := inv.text("out")
	// The tool sets the throttle on the broker of each old replica, and times out at one that is down.
	// Kafka: ReassignPartitionsCommand.modifyInterBrokerThrottle.
	if first := repair.WithoutDeadBrokers(); first != nil && viaBrokers {
		if err := saveMoves(name+".first", first); err != nil {
			return nil, err
		}
		lines = []string{
			"Kafka's tool cannot throttle a partition with a replica on a dead broker, so drop those replicas first:",
			tool + model.QuoteTopic(name+".first") + execute,
		}
	}
	lines = append(lines,
		"the plan is saved in "+name+". Start it with a limit, in bytes per second:",
		tool+model.QuoteTopic(name)+execute+" --throttle "+sampleThrottle,
		"repeat this until all partitions are complete, which also removes the throttle:",
		tool+model.QuoteTopic(name)+" --verify")
	if viaBrokers && !repair.Cluster.Release().Has(model.IBP_2_6_IV0) {
		lines = append(lines, "before Kafka 2.6, give that tool --zookeeper instead of --bootstrap-server")
	}
	return lines, saveMoves(name, repair.Moves)
}

// reassignToolFor is the command line up to the name of the file. The tool works without ZooKeeper from Kafka 2.6
// on, and only so from 3.0 on.
func reassignToolFor(inv *invocation, repair *admin.Repair, zookeeper string) (line string, viaBrokers bool) {
	const fileFlag = " --reassignment-json-file "
	if release := repair.Cluster.Release(); release.Lacks(model.IBP_3_0_IV0) && !release.Has(model.IBP_2_6_IV0) {
		if !inv.has("zookeeper") {
			zookeeper = "..."
		}
		return reassignTool + " --zookeeper " + model.QuoteTopic(zookeeper) + fileFlag, false
	}
	bootstrap := cmp.Or(inv.text("bootstrap-server"), rules.OfCluster(repair.Cluster).Bootstrap())
	line = reassignTool + " --bootstrap-server " + model.QuoteTopic(bootstrap)
	if inv.has("command-config") {
		line += " --command-config " + model.QuoteTopic(inv.text("command-config"))
	}
	return line + fileFlag, true
}

func saveMoves(name string, moves []model.PartitionReassignment) error {
	return writeFile(name, func(w io.Writer) error {
		_, err := w.Write(append(model.EncodeReassignPartitions(moves), '\n'))
		return err
	})
}
