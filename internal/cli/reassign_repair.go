package cli

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"

	"kstate/internal/diagnose/placement"
	"kstate/internal/diagnose/rules"
	"kstate/internal/ops/admin"
	"kstate/internal/util/limit"
	"kstate/internal/util/shell"
	"kstate/internal/util/term"
	"kstate/internal/util/userfile"
	"kstate/model"
)

const (
	reassignTool   = "kafka-reassign-partitions.sh"
	configsTool    = "kafka-configs.sh"
	sampleThrottle = "50000000" // bytes per second
)

func repairFlags() flags {
	return slices.Concat(
		brokerListFlag("replace-broker", "move replicas off these brokers (use --topic to select one topic); this copies data"),
		boolFlag("allow-fewer-replicas", "with --replace-broker, drop a replica if no broker is left to take it"),
		intFlag("replication-factor", "N", 1, unbounded, "increase the topic's replication factor to N; this copies data"),
		fileFlag("out", "FILE", "save the plan for kafka-reassign-partitions and print the commands to run it with a "+
			"throttle, without changing the cluster; if a broker is down, also write the deprecated FILE.first (do not "+
			"run it: it lowers the replication factor)"))
}

func isRepair(inv *invocation) bool {
	return inv.has("replace-broker") || inv.has("replication-factor")
}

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
	case !inv.has("out"):
		return nil
	case !isRepair(inv):
		return inv.usageErrorf("--out needs --replace-broker or --replication-factor")
	case inv.has("execute"):
		return inv.usageErrorf("--out only saves the plan; omit --execute")
	case inv.text("out") == "-" || userfile.IsSpecial(inv.text("out")):
		return inv.usageErrorf("--out needs the name of a regular file")
	}
	return checkOut(inv.text("out"))
}

// repairReplicas replaces brokers, or adds replicas.
func repairReplicas(inv *invocation) error {
	goal := placement.Goal{Topic: inv.text("topic"), Replace: inv.brokers("replace-broker"),
		Factor: inv.number("replication-factor", 0), AllowFewer: inv.has("allow-fewer-replicas")}
	repair := (*admin.Administrator).Repair
	if inv.has("out") {
		repair = (*admin.Administrator).RepairByTool
		inv.briefPlan = !inv.has("dry-run")
		inv.flagValues["dry-run"] = []string{"true"}
	}
	var howToRun []string
	err := runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		op, err := repair(a, goal)
		if err != nil || op.Repair() == nil || op.Plan().Refused() != "" {
			return op, err
		}
		plan := op.Plan()
		if !inv.has("out") {
			plan.Notes = append(plan.Notes, "pass --out FILE to save this plan instead and print the commands to run it with a throttle")
			return op, nil
		}
		lines, err := saveRepair(inv, op.Repair(), a.Planner.Name)
		if inv.has("json") {
			plan.Notes = append(plan.Notes, lines...)
		} else if err == nil {
			howToRun, plan.Follow = lines, "" // Kafka's tool follows it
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
		if strings.HasPrefix(line, reassignTool) || strings.HasPrefix(line, configsTool) {
			p.Item(term.Plain.Of("  "), term.Command.Of(line))
		} else {
			p.Line(term.Plain.Of(line))
		}
	}
	return p.Flush()
}

// saveRepair writes the file for Kafka's tool, and returns the lines that say how to run it.
func saveRepair(inv *invocation, repair *admin.Repair, zookeeper string) (lines []string, err error) {
	name, connection := inv.text("out"), toolConnection(inv, repair, zookeeper)
	if first := repair.WithoutDeadBrokers(); first != nil && repair.ToolAsksBrokers() { // deprecated, but scripts may expect it
		if err := saveMoves(name+".first", first); err != nil {
			return nil, err
		}
	}
	tool := reassignTool + connection + " --reassignment-json-file " + model.QuoteTopic(name)
	execute := tool + " --execute"
	if repair.ToolAsksBrokers() && repair.Cluster.View().ReassigningCount() > 0 {
		execute += " --additional"
	}
	saved := "the plan is saved in " + name + ". "
	if repair.ToolCanThrottle() {
		lines = []string{saved + "Start it with a limit, in bytes per second:", execute + " --throttle " + sampleThrottle}
	} else if throttle := throttleCommands(repair.Throttle(), connection); throttle != nil {
		lines = slices.Concat([]string{saved + "Kafka's tool cannot set a throttle while a broker involved in the move is down, so set " +
			"it yourself, in bytes per second:"},
			throttle, []string{passwordNote, fmt.Sprintf("after all %d commands above, start the plan:", len(throttle)), execute})
	} else {
		lines = []string{saved + "It copies no data. Start it:", execute}
	}
	lines = append(lines, "repeat this until no reassignment is running; it will then remove the throttle:", tool+" --verify")
	if repair.ToolAsksBrokers() && !repair.Cluster.Release().Has(model.IBP_2_6_IV0) {
		lines = append(lines, "before Kafka 2.6, pass these tools --zookeeper instead of --bootstrap-server")
	}
	return lines, saveMoves(name, repair.Moves)
}

// throttleCommands have one command for each broker and each topic, because kafka-configs takes no more.
func throttleCommands(throttle admin.Throttle, connection string) (commands []string) {
	alter := configsTool + connection + " --alter --entity-type "
	for _, id := range throttle.Brokers {
		commands = append(commands, fmt.Sprintf("%sbrokers --entity-name %d --add-config leader.replication.throttled.rate=%s,follower.replication.throttled.rate=%[3]s",
			alter, id, sampleThrottle))
	}
	for _, t := range throttle.Topics {
		replicas := fmt.Sprintf("leader.replication.throttled.replicas=[%s],follower.replication.throttled.replicas=[%s]",
			strings.Join(t.Leaders, ","), strings.Join(t.Followers, ","))
		commands = append(commands, fmt.Sprintf("%stopics --entity-name %s --add-config %s", alter, model.QuoteTopic(t.Topic), shell.Quote(replicas)))
	}
	return commands
}

// passwordNote is for an error whose words do not say what to do. Kafka: ConfigCommand.alterConfig.
const passwordNote = "if the tool asks for \"sensitive broker config entries\", repeat that broker's dynamic passwords in its --add-config"

// toolConnection are the flags with which Kafka's tools reach the cluster.
func toolConnection(inv *invocation, repair *admin.Repair, zookeeper string) string {
	if !repair.ToolAsksBrokers() {
		if !inv.has("zookeeper") {
			zookeeper = "..."
		}
		return " --zookeeper " + model.QuoteTopic(zookeeper)
	}
	servers := cmp.Or(inv.text("bootstrap-server"), rules.OfCluster(repair.Cluster).Bootstrap())
	flags := " --bootstrap-server " + model.QuoteTopic(servers)
	switch {
	case inv.has("command-config"):
		flags += " --command-config " + model.QuoteTopic(inv.text("command-config"))
	case isSecured(repair.Cluster.View(), strings.Split(servers, ",")): // kstate may have logged in with --properties; the tools can't
		flags += " --command-config ..."
	}
	return flags
}

// isSecured tells that one of these addresses is that of a listener with TLS or a login.
func isSecured(view *model.View, addresses []string) bool {
	for _, b := range view.Brokers() {
		for _, e := range b.Endpoints {
			if e.Protocol != "PLAINTEXT" && slices.Contains(addresses, net.JoinHostPort(e.Host, fmt.Sprint(e.Port))) {
				return true
			}
		}
	}
	return false
}

func saveMoves(name string, moves []model.PartitionReassignment) error {
	return writeFile(name, func(w io.Writer) error {
		_, err := w.Write(append(model.EncodeReassignPartitions(moves), '\n'))
		return err
	})
}
