package cli

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/internal/diagnose/rules"
	"kstate/internal/ops/admin"
	"kstate/internal/util/shell"
	"kstate/internal/util/term"
	"kstate/model"
	"kstate/model/finding"
)

// Where kstate may not write a throttle to ZooKeeper, Kafka's own tools can set it through the brokers. This file
// writes their commands.

const (
	reassignTool = "kafka-reassign-partitions.sh"
	configsTool  = "kafka-configs.sh"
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

// toolInstructions returns the sentences and commands that say how to run the plan in a file with
// Kafka's tools. connection is the result of toolConnection.
func toolInstructions(op *admin.Operation, file, connection string, rate throttle.Rate) []string {
	repair := op.Repair()
	tool := reassignTool + connection + " --reassignment-json-file " + quoteArgument(file).String()
	execute := tool + " --execute"
	if repair.ToolUsesBootstrapServer() && repair.Cluster.View().ReassigningCount() > 0 {
		execute += " --additional"
	}

	var lines []string
	if repair.ToolCanThrottle() {
		lines = []string{fmt.Sprintf(stepStartThrottled, file), execute + " --throttle " + rate.Value()}
	} else if commands := throttleCommands(op.ThrottleEdits(), connection); len(commands) > 0 {
		lines = []string{fmt.Sprintf(stepSetThrottle, file)}
		lines = append(lines, commands...)
		lines = append(lines, passwordNote, fmt.Sprintf(stepStartAfterThrottle, len(commands)), execute)
	} else {
		lines = []string{fmt.Sprintf(stepStartUnthrottled, file), execute}
	}

	lines = append(lines, stepVerify, tool+" --verify")
	if repair.ToolUsesBootstrapServer() && !repair.Cluster.Releases().Has(model.IBP_2_6_IV0) {
		lines = append(lines, oldToolsNote)
	}
	return lines
}

// throttleCommands returns the kafka-configs commands that make the edits. The tool changes one broker or topic
// at a time.
func throttleCommands(edits []throttle.Edit, connection string) (commands []string) {
	for _, edit := range edits {
		var settings []string
		for _, key := range slices.Sorted(maps.Keys(edit.Set)) {
			if value := edit.Set[key]; !edit.IsForTopic() {
				settings = append(settings, key+"="+value)
			} else if value != "" {
				settings = append(settings, key+"=["+value+"]")
			}
		}

		command := fmt.Sprintf("%s%s --alter --entity-type %s --entity-name %s",
			configsTool, connection, edit.EntityType, finding.QuoteTopic(edit.Name))
		if len(settings) > 0 {
			command += " --add-config " + shell.Quote(strings.Join(settings, ","))
		}
		if len(edit.Unset) > 0 {
			command += " --delete-config " + strings.Join(edit.Unset, ",")
		}
		commands = append(commands, command)
	}
	return commands
}

// toolConnection returns the flags with which Kafka's tools reach the cluster. "..." stands for a
// value that the operator has to fill in.
func toolConnection(inv *invocation, repair *admin.Repair, zookeeper string) string {
	if !repair.ToolUsesBootstrapServer() {
		if !inv.has(zookeeperFlag) { // the cluster was read from a file
			zookeeper = "..."
		}
		return " --zookeeper " + quoteArgument(zookeeper).String()
	}
	return brokerToolConnection(inv, repair.Cluster)
}

// brokerToolConnection is toolConnection for a tool that connects to the brokers.
func brokerToolConnection(inv *invocation, cluster *state.Cluster) string {
	servers := cmp.Or(inv.get(bootstrapServerFlag), rules.OfCluster(cluster).Bootstrap())
	arguments := " --bootstrap-server " + quoteArgument(servers).String()
	switch {
	case inv.has(commandConfigFlag):
		arguments += " --command-config " + quoteArgument(inv.get(commandConfigFlag)).String()
	case isSecured(cluster.View(), strings.Split(servers, ",")):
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
		program, _, _ := strings.Cut(line, " ")
		if slices.Contains([]string{"kstate", reassignTool, configsTool}, program) {
			p.Item(term.Plain.Of("  "), term.Command.Of(line))
		} else {
			p.Line(term.Plain.Of(line))
		}
	}
	return p.Flush()
}
