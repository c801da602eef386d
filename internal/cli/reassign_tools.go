package cli

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"

	"kstate/internal/diagnose/rules"
	"kstate/internal/ops/admin"
	"kstate/internal/util/shell"
	"kstate/internal/util/term"
	"kstate/model"
	"kstate/model/finding"
)

// With --out, kstate reassign saves a repair plan instead of running it. This file writes the
// instructions for running that plan with Kafka's own tools, which can throttle the replication.

const (
	reassignTool   = "kafka-reassign-partitions.sh"
	configsTool    = "kafka-configs.sh"
	sampleThrottle = "50000000" // bytes per second
)

// The sentences that introduce the commands.
const (
	stepStartThrottled     = "the plan is saved in %s. Start it with a limit, in bytes per second:"
	stepStartUnthrottled   = "the plan is saved in %s. It copies no data. Start it:"
	stepSetThrottle        = "the plan is saved in %s. Kafka's tool cannot set a throttle while a broker involved in the move is down, so set it yourself, in bytes per second:"
	stepStartAfterThrottle = "after all %d commands above, start the plan:"
	stepVerify             = "repeat this until no reassignment is running; it will then remove the throttle:"
)

const oldToolsNote = "before Kafka 2.6, pass these tools --zookeeper instead of --bootstrap-server"

// passwordNote explains an error of kafka-configs that doesn't say what to do.
// Kafka: ConfigCommand.alterConfig.
const passwordNote = "if the tool asks for \"sensitive broker config entries\", repeat that broker's dynamic passwords in its --add-config"

// repairInstructions returns the sentences and commands that say how to run the plan in a file with
// Kafka's tools. connection is the result of toolConnection.
func repairInstructions(repair *admin.Repair, file, connection string) []string {
	tool := reassignTool + connection + " --reassignment-json-file " + quoteArgument(file).String()
	execute := tool + " --execute"
	if repair.ToolAsksBrokers() && repair.Cluster.View().ReassigningCount() > 0 {
		execute += " --additional"
	}

	var lines []string
	if repair.ToolCanThrottle() {
		lines = []string{fmt.Sprintf(stepStartThrottled, file), execute + " --throttle " + sampleThrottle}
	} else if throttle := throttleCommands(repair.Throttle(), connection); len(throttle) > 0 {
		lines = []string{fmt.Sprintf(stepSetThrottle, file)}
		lines = append(lines, throttle...)
		lines = append(lines, passwordNote, fmt.Sprintf(stepStartAfterThrottle, len(throttle)), execute)
	} else {
		lines = []string{fmt.Sprintf(stepStartUnthrottled, file), execute}
	}

	lines = append(lines, stepVerify, tool+" --verify")
	if repair.ToolAsksBrokers() && !repair.Cluster.Releases().Has(model.IBP_2_6_IV0) {
		lines = append(lines, oldToolsNote)
	}
	return lines
}

// throttleCommands returns the kafka-configs commands that set a throttle. The tool changes one
// broker or topic at a time.
func throttleCommands(throttle admin.Throttle, connection string) []string {
	alter := configsTool + connection + " --alter --entity-type "

	var commands []string
	for _, id := range throttle.Brokers {
		commands = append(commands, fmt.Sprintf(
			"%sbrokers --entity-name %d --add-config leader.replication.throttled.rate=%s,follower.replication.throttled.rate=%[3]s",
			alter, id, sampleThrottle))
	}
	for _, t := range throttle.Topics {
		replicas := fmt.Sprintf("leader.replication.throttled.replicas=[%s],follower.replication.throttled.replicas=[%s]",
			strings.Join(t.Leaders, ","), strings.Join(t.Followers, ","))
		commands = append(commands, fmt.Sprintf(
			"%stopics --entity-name %s --add-config %s", alter, finding.QuoteTopic(t.Topic), shell.Quote(replicas)))
	}
	return commands
}

// toolConnection returns the flags with which Kafka's tools reach the cluster. "..." stands for a
// value that the operator has to fill in.
func toolConnection(inv *invocation, repair *admin.Repair, zookeeper string) string {
	if !repair.ToolAsksBrokers() {
		if !inv.has("zookeeper") { // the cluster was read from a file
			zookeeper = "..."
		}
		return " --zookeeper " + quoteArgument(zookeeper).String()
	}

	servers := cmp.Or(inv.text("bootstrap-server"), rules.OfCluster(repair.Cluster).Bootstrap())
	arguments := " --bootstrap-server " + quoteArgument(servers).String()
	switch {
	case inv.has("command-config"):
		arguments += " --command-config " + quoteArgument(inv.text("command-config")).String()
	case isSecured(repair.Cluster.View(), strings.Split(servers, ",")):
		// kstate may have logged in with the settings in --properties, but the tools can't.
		arguments += " --command-config ..."
	}
	return arguments
}

// isSecured reports whether one of the addresses belongs to a listener with TLS or SASL.
func isSecured(view *model.View, addresses []string) bool {
	for _, broker := range view.Brokers() {
		for _, endpoint := range broker.Endpoints {
			address := net.JoinHostPort(endpoint.Host, fmt.Sprint(endpoint.Port))
			if endpoint.Protocol != "PLAINTEXT" && slices.Contains(addresses, address) {
				return true
			}
		}
	}
	return false
}

func printInstructions(w io.Writer, lines []string) error {
	p := term.NewPrinter(w)
	p.Line(term.Strong.Of("--out: the cluster was not changed"))
	for _, line := range lines {
		if isCommand := strings.HasPrefix(line, reassignTool) || strings.HasPrefix(line, configsTool); isCommand {
			p.Item(term.Plain.Of("  "), term.Command.Of(line))
		} else {
			p.Line(term.Plain.Of(line))
		}
	}
	return p.Flush()
}
