package audit

import (
	"regexp"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// kstate has not simulated some of its advice, and so it has no changes that whole_cluster_test.go could
// apply to a simulation. This file derives them from the steps that the advice prints.

// changesFromSteps translates the steps of a remedy that affect elections into changes: disabling
// unclean elections, moving the controller, and stopping or starting brokers.
func changesFromSteps(remedy *finding.Remedy, decoded *state.Cluster) []finding.Change {
	var steps []finding.Action
	for _, action := range remedy.Order {
		steps = append(steps, action.Steps()...) // one action may summarize a series of steps
	}

	var changes []finding.Change
	isUp := setOf(decoded.View().Live())
	for _, step := range steps {
		if topic, ok := topicWithUncleanDisabledBy(step.Command.String()); ok {
			changes = append(changes, disableUncleanChange(decoded, topic))
		}
		if movesController(step.Command.String()) {
			changes = append(changes, finding.Change{Do: "delete", Path: znode.ControllerPath})
		}
		if hasBrokerList(step) {
			changes = append(changes, stopsAndStarts(step, isUp)...)
		}
	}
	return changes
}

// A topic's config is set either with kafka-configs.sh or with zookeeper-shell.sh.
const (
	topicInCommand  = `(?:--entity-name |/config/topics/)(\S+)`
	uncleanDisabled = `unclean.leader.election.enable(?:=|":")false`
)

var disablesUnclean = regexp.MustCompile(topicInCommand + " .*" + uncleanDisabled)

func topicWithUncleanDisabledBy(command string) (topic string, ok bool) {
	match := disablesUnclean.FindStringSubmatch(command)
	if match == nil {
		return "", false
	}
	return match[1], true
}

func disableUncleanChange(decoded *state.Cluster, topic string) finding.Change {
	data := string(znode.EncodeConfig(map[string]string{model.UncleanSetting: "false"}))
	change := finding.Change{Do: "create", Path: znode.TopicConfigPath(topic), Data: &data}
	if decoded.SettingsData(topic) != nil {
		change.Do = "set"
	}
	return change
}

func movesController(command string) bool {
	cancelsDeletion := strings.HasPrefix(command, "kstate topics delete --cancel") // includes a move
	return command == "kstate controller move" || cancelsDeletion
}

// stopsAndStarts returns the changes for the brokers of a step, and keeps isUp current.
func stopsAndStarts(step finding.Action, isUp map[int32]bool) []finding.Change {
	// Assume that manual work on a broker restarts it.
	restarts := step.Kind == finding.ActionRestart || step.Kind == finding.ActionOther
	stops := restarts || step.Kind == finding.ActionStop
	starts := restarts || step.Kind == finding.ActionStart

	var changes []finding.Change
	for _, id := range step.Brokers {
		if stops && isUp[id] {
			isUp[id] = false
			changes = append(changes, finding.Change{Do: "broker_down", Broker: id})
		}
		if starts && !isUp[id] {
			isUp[id] = true
			changes = append(changes, finding.Change{Do: "broker_up", Broker: id})
		}
	}
	return changes
}
