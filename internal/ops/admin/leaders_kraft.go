package admin

import (
	"fmt"
	"strings"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// referToKafkasTool helps an operator whose election was refused because a KRaft controller has taken over. If
// Kafka's own tool has an equivalent command, it appends that to the refusal:
//
//	... Use Kafka's own tools: kafka-leader-election.sh --bootstrap-server HOST:PORT ...
func (d *draft) referToKafkasTool(strategy model.Strategy, scope electionScope) {
	z := d.get(znode.ControllerPath)
	controller, err := znode.DecodeControllerRegistration(z.Path, z.Data)
	if err != nil || !controller.IsKRaft() || len(d.plan.Checks) == 0 {
		return
	}

	if command := d.kafkaElectionCommand(strategy, scope); command != "" {
		// The first check is the controller's, made by newDraft. Saw is its message.
		d.plan.Checks[0].Saw += ": " + command
	}
}

// kafkaElectionCommand returns a shell command that runs an election with kafka-leader-election.sh.
// It returns "" if the scope is a broker, or a topic whose partitions are unknown.
func (d *draft) kafkaElectionCommand(strategy model.Strategy, scope electionScope) string {
	tool := fmt.Sprintf("kafka-leader-election.sh --bootstrap-server HOST:PORT --election-type %s", strategy)
	topic := finding.QuoteTopic(scope.topic)
	switch {
	case scope.isByBroker():
		return ""
	case scope.isByList():
		return tool + " --path-to-json-file FILE"
	case scope.topic == "":
		return tool + " --all-topic-partitions"
	case len(scope.partitions) == 1:
		return fmt.Sprintf("%s --topic %s --partition %d", tool, topic, scope.partitions[0])
	}

	// With --topic, the tool takes exactly one partition.
	partitions := d.partitionsAsShellWords(scope)
	if partitions == "" {
		return ""
	}
	return fmt.Sprintf("for p in %s; do %s --topic %s --partition $p; done", partitions, tool, topic)
}

// partitionsAsShellWords lists the partitions in scope for a shell loop, as in "0 3 4", or "$(seq 0 11)" for a
// whole topic. It returns "" if the topic's partitions are unknown.
func (d *draft) partitionsAsShellWords(scope electionScope) string {
	if len(scope.partitions) > 0 {
		return strings.ReplaceAll(model.JoinIDs(scope.partitions), ",", " ")
	}

	z := d.get(znode.TopicPath(scope.topic))
	assignment, _, err := znode.DecodeTopic(z.Path, z.Data)
	if err != nil || len(assignment.Partitions) == 0 {
		return ""
	}
	return fmt.Sprintf("$(seq 0 %d)", len(assignment.Partitions)-1)
}
