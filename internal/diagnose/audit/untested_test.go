package audit

import (
	"regexp"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// untestedAdvice is that of all findings, and of the causes of all subjects.
func untestedAdvice(a *Audit, list []model.Finding) (all []model.Advice) {
	for _, f := range list {
		all = append(all, f.Advice...)
	}
	for _, subject := range everySubject(a.Cluster) {
		e, err := a.checker.ExplainWith(subject, a.checker, nil, a.Target)
		for i := 0; err == nil && i < len(e.Causes); i++ {
			all = append(all, e.Causes[i].Resumes...)
		}
	}
	return filter(all, func(a model.Advice) bool { return !a.Tried })
}

var disablesUnclean = regexp.MustCompile(`(?:--entity-name |/config/topics/)(\S+) .*unclean.leader.election.enable(?:=|":")false`)

// printedChanges are the starts, restarts and changes of the controller in a remedy, with what it does against
// unclean elections.
func printedChanges(r *model.Remedy, s *state.Cluster) (list []model.Change) {
	newController := model.Change{Do: "delete", Path: model.ControllerPath}
	up := setOf(s.View().Live())
	var steps []model.Action
	for _, a := range r.Order {
		steps = append(steps, a.Steps()...)
	}
	for _, a := range steps {
		if topic := disablesUnclean.FindStringSubmatch(a.Command); topic != nil {
			off := model.Change{Do: "create", Path: model.TopicConfigPath(topic[1]),
				Data: new(string(model.EncodeConfig(map[string]string{model.UncleanSetting: "false"})))}
			if s.SettingsData(topic[1]) != nil {
				off.Do = "set"
			}
			list = append(list, off)
		}
		if a.Command == "kstate controller move" || strings.HasPrefix(a.Command, "kstate topics delete --cancel") {
			list = append(list, newController)
		}
		if a.Operands == nil {
			continue
		}
		restarts := a.Kind == model.ActionRestart || a.Kind == model.ActionOther
		for _, id := range a.Brokers {
			if up[id] && (restarts || a.Kind == model.ActionStop) {
				up[id] = false
				list = append(list, model.Change{Do: "broker_down", Broker: id})
			}
			if !up[id] && (restarts || a.Kind == model.ActionStart) {
				up[id] = true
				list = append(list, model.Change{Do: "broker_up", Broker: id})
			}
		}
	}
	return list
}
