package admin

import (
	"fmt"
	"strings"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// referToKafkasTool helps an operator whose election was refused because a KRaft controller has
// taken over. It appends the equivalent command of Kafka's own tool to the refusal, if there is one.
func (d *draft) referToKafkasTool(strategy model.Strategy, scope electionScope) {
	z := d.get(znode.ControllerPath)
	controller, err := znode.DecodeControllerRegistration(z.Path, z.Data)
	if err != nil || !controller.IsKRaft() || len(d.plan.Checks) == 0 {
		return
	}

	if command := d.kafkaElectionCommand(strategy, scope); command != "" {
		refusal := &d.plan.Checks[0] // from checkController
		refusal.Saw += ": " + command
	}
}

// kafkaElectionCommand returns a shell command that runs an election with kafka-leader-election.sh.
// It returns "" if the scope is a broker, or a topic whose partitions are unknown.
func (d *draft) kafkaElectionCommand(strategy model.Strategy, scope electionScope) string {
	if scope.broker != model.NoBroker {
		return ""
	}

	partitions := strings.ReplaceAll(model.JoinIDs(scope.partitions), ",", " ")
	if isWholeTopic := scope.topic != "" && len(scope.partitions) == 0; isWholeTopic {
		z := d.get(znode.TopicPath(scope.topic))
		assignment, _, err := znode.DecodeTopic(z.Path, z.Data)
		if err != nil || len(assignment.Partitions) == 0 {
			return ""
		}
		partitions = fmt.Sprintf("$(seq 0 %d)", len(assignment.Partitions)-1)
	}

	tool := fmt.Sprintf("kafka-leader-election.sh --bootstrap-server HOST:PORT --election-type %s", strategy)
	switch {
	case scope.listed != nil:
		return tool + " --path-to-json-file FILE"
	case scope.topic == "":
		return tool + " --all-topic-partitions"
	case len(scope.partitions) == 1:
		return fmt.Sprintf("%s --topic %s --partition %s", tool, finding.QuoteTopic(scope.topic), partitions)
	}
	return fmt.Sprintf("for p in %s; do %s --topic %s --partition $p; done",
		partitions, tool, finding.QuoteTopic(scope.topic))
}
