package audit

import (
	"regexp"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// kstate has not simulated some of its advice, and so it has no changes that whole_cluster_test.go could
// apply to a simulation. This file derives them from the steps that the advice prints.

// changesFromSteps translates the steps of a remedy that affect elections into changes: disabling
// unclean elections, moving the controller, and stopping or starting brokers.
func changesFromSteps(remedy *model.Remedy, decoded *state.Cluster) []model.Change {
	var steps []model.Action
	for _, action := range remedy.Order {
		steps = append(steps, action.Steps()...) // one action may summarize a series of steps
	}

	var changes []model.Change
	isUp := setOf(decoded.View().Live())
	for _, step := range steps {
		if topic, ok := topicWithUncleanDisabledBy(step.Command.String()); ok {
			changes = append(changes, disableUncleanChange(decoded, topic))
		}
		if movesController(step.Command.String()) {
			changes = append(changes, model.Change{Do: "delete", Path: model.ControllerPath})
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

func disableUncleanChange(decoded *state.Cluster, topic string) model.Change {
	data := string(model.EncodeConfig(map[string]string{model.UncleanSetting: "false"}))
	change := model.Change{Do: "create", Path: model.TopicConfigPath(topic), Data: &data}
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
func stopsAndStarts(step model.Action, isUp map[int32]bool) []model.Change {
	// Assume that manual work on a broker restarts it.
	restarts := step.Kind == model.ActionRestart || step.Kind == model.ActionOther
	stops := restarts || step.Kind == model.ActionStop
	starts := restarts || step.Kind == model.ActionStart

	var changes []model.Change
	for _, id := range step.Brokers {
		if stops && isUp[id] {
			isUp[id] = false
			changes = append(changes, model.Change{Do: "broker_down", Broker: id})
		}
		if starts && !isUp[id] {
			isUp[id] = true
			changes = append(changes, model.Change{Do: "broker_up", Broker: id})
		}
	}
	return changes
}
