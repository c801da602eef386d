package audit

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file collects all of kstate's advice for a cluster, in a form that whole_cluster_test.go can apply
// to a simulation. Advice that kstate has simulated itself (Advice.Tried) comes with the changes to apply.
// For the rest, they are derived from the steps that it prints.

// collectAdvice returns the advice of kstate audit, kstate why and the dashboard, and the advice for a
// paste of the cluster. It limits kstate's own simulations to one partition.
func collectAdvice(t *testing.T, snap *state.Snapshot, random *rand.Rand) []model.Advice {
	a := mustAudit(t, snap)
	a.maxPartitions = 1
	result := checkAndAddRemedies(a)

	unsimulated := unsimulatedAdvice(result)
	if pasted := pasteOf(snap); pasted != nil {
		unsimulated = append(unsimulated, unsimulatedAdvice(runAudit(t, pasted))...)
	}
	for i := range unsimulated {
		unsimulated[i].Steps = changesFromSteps(&unsimulated[i].Remedy, a.Cluster)
	}

	// Simulations are expensive, so ask kstate why about only one finding.
	finding := randomElement(random, result.Findings)
	whyFindings := findingsOfWhy(a, finding.About())
	simulated := simulatedAdvice(slices.Concat(result.Findings, whyFindings, findingsOfDashboard(snap)))

	return distinctWithSteps(slices.Concat(unsimulated, simulated))
}

func findingsOfWhy(a *Audit, subject model.Subject) []model.Finding {
	explanation, err := a.Explain(subject)
	if err != nil {
		return nil
	}
	return explanation.Problems
}

func findingsOfDashboard(snap *state.Snapshot) []model.Finding {
	var monitor Monitor
	monitor.Check(snap, &model.Frame{})
	monitor.audit.maxPartitions = 1

	findings := monitor.znodeFindings
	monitor.Try() // adds the advice to findings in place
	return findings
}

func simulatedAdvice(findings []model.Finding) []model.Advice {
	var all []model.Advice
	for _, finding := range findings {
		all = append(all, finding.Advice...)
	}
	return filter(all, func(advice model.Advice) bool { return advice.Tried })
}

// unsimulatedAdvice returns the advice without a simulation, for all findings and all subjects.
func unsimulatedAdvice(result *Result) []model.Advice {
	var all []model.Advice
	for _, finding := range result.Findings {
		all = append(all, finding.Advice...)
	}
	for _, subject := range allSubjects(result.Cluster) {
		explanation, err := result.checker.ExplainWith(subject, result.checker, nil, result.Target)
		if err != nil {
			continue // some snapshots name replicas that don't exist
		}
		for _, cause := range explanation.Causes {
			all = append(all, cause.Resumes...)
		}
	}
	return filter(all, func(advice model.Advice) bool { return !advice.Tried })
}

// distinctWithSteps drops the advice that has nothing to apply, or that reads like an earlier one.
func distinctWithSteps(all []model.Advice) []model.Advice {
	var kept []model.Advice
	seen := map[string]bool{}
	for _, advice := range all {
		text := advice.Do + advice.Price
		if advice.Steps != nil && !seen[text] {
			seen[text] = true
			kept = append(kept, advice)
		}
	}
	return kept
}

// changesFromSteps translates the steps of a remedy that affect elections into changes: disabling
// unclean elections, moving the controller, and stopping or starting brokers.
func changesFromSteps(remedy *model.Remedy, decoded *state.Cluster) []model.Change {
	var steps []model.Action
	for _, action := range remedy.Order {
		steps = append(steps, action.Steps()...)
	}

	var changes []model.Change
	isUp := setOf(decoded.View().Live())
	for _, step := range steps {
		if topic, ok := topicWithUncleanDisabledBy(step.Command); ok {
			changes = append(changes, disableUncleanChange(decoded, topic))
		}
		if movesController(step.Command) {
			changes = append(changes, model.Change{Do: "delete", Path: model.ControllerPath})
		}
		if step.Operands != nil {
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
