package admin

import (
	"fmt"
	"strings"

	"kstate/model"
)

// referToKafkasTool completes the refusal of an election under a KRaft controller with the command that holds it.
func (d *draft) referToKafkasTool(s model.Strategy, scope electionScope) {
	z := d.get(model.ControllerPath)
	reg, err := model.DecodeControllerRegistration(z.Path, z.Data)
	if err != nil || !reg.IsKRaft() || len(d.plan.Checks) == 0 || scope.broker != model.NoBroker {
		return
	}
	partitions := model.JoinIDs(scope.partitions)
	if scope.topic != "" && len(scope.partitions) == 0 {
		topic := d.get(model.TopicPath(scope.topic))
		assignment, _, err := model.DecodeTopic(topic.Path, topic.Data)
		if err != nil || len(assignment.Partitions) == 0 {
			return
		}
		partitions = fmt.Sprintf("$(seq 0 %d)", len(assignment.Partitions)-1)
	}
	command := fmt.Sprintf("kafka-leader-election.sh --bootstrap-server HOST:PORT --election-type %s", s)
	switch {
	case scope.listed != nil:
		command += " --path-to-json-file FILE"
	case scope.topic == "":
		command += " --all-topic-partitions"
	case len(scope.partitions) == 1:
		command += fmt.Sprintf(" --topic %s --partition %s", model.QuoteTopic(scope.topic), partitions)
	default:
		command = fmt.Sprintf("for p in %s; do %s --topic %s --partition $p; done", strings.ReplaceAll(partitions, ",", " "), command, model.QuoteTopic(scope.topic))
	}
	d.plan.Checks[0].Saw += ": " + command
}
