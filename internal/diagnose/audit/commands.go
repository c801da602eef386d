package audit

import (
	"encoding/json"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// commandsOf are the commands that do to a cluster what these steps have done to its copy. It is nil
// if one of the steps has no command.
func commandsOf(f *state.Snapshot, steps []model.Change) []model.Command {
	var out []model.Command
	for i := range steps {
		more := commandsOfStep(f, &steps[i])
		if more == nil {
			return nil
		}
		out = append(out, more...)
	}
	return out
}

func commandsOfStep(f *state.Snapshot, s *model.Change) (out []model.Command) {
	switch s.Do {
	case "broker_up":
		return []model.Command{model.StartBroker{Broker: s.Broker}}
	case "broker_down":
		return []model.Command{model.ShutDownBroker{Broker: s.Broker}}
	case "create", "set":
		return []model.Command{model.WriteZnode{Path: s.Path, Data: s.Content()}}
	case "delete":
		if s.Path == model.ControllerPath {
			return []model.Command{model.MoveController{}}
		}
		for _, z := range slices.Backward(slices.Collect(f.Below(s.Path))) { // children first
			out = append(out, model.WriteZnode{Path: z.Path, Delete: true})
		}
	case "elect": // the copy has taken the step, so it can be read
		strategy, _ := model.ParseStrategy(s.Strategy)
		subject, err := model.ParseSubject(model.PartitionSubject, s.Partition)
		if err != nil {
			return nil // several partitions
		}
		return []model.Command{model.RunElection{Strategy: strategy, Scope: model.Scope{Subject: subject}}}
	case "reassign":
		var targets map[string][]int32
		_ = json.Unmarshal(s.Partitions, &targets)
		for _, name := range slices.Sorted(maps.Keys(targets)) {
			tp, _ := model.ParseTopicPartition(name)
			out = append(out, model.Reassign{TopicPartition: tp, Target: targets[name], Cancel: targets[name] == nil})
		}
	}
	return out
}
