package admin

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/progress"
	"kstate/model"
)

// survey reads what an election or a reorder depends on, in a few round trips: the brokers, these topics (nil: all),
// and the states of the partitions that are wanted (nil: all).
func (d *draft) survey(topics []string, wanted func(model.TopicPartition) bool) leaders.Cluster {
	if d.cachedRelease == nil {
		d.cachedRelease = new(d.release())
	}
	s := state.NewCluster(state.Config{Inferred: state.Inferred{Release: *d.cachedRelease}})
	if topics == nil {
		topics = d.children(model.TopicsPath)
	}
	paths := []string{model.ControllerPath, model.ControllerEpochPath, model.ReassignPartitionsPath}
	for _, id := range model.BrokerIDs(d.brokers()) {
		paths = append(paths, model.BrokerIDPath(id))
	}
	for _, name := range d.children(model.DeleteTopicsPath) {
		paths = append(paths, model.DeleteTopicPath(name))
	}
	for _, z := range d.getAll(paths...) {
		s.Apply(z)
	}
	paths, d.topicZnodes = nil, map[string]model.Znode{}
	for _, name := range topics {
		paths = append(paths, model.TopicPath(name))
	}
	d.startProgress(progress.Topics, len(paths))
	for i, z := range d.getAll(paths...) {
		d.topicZnodes[topics[i]] = z
		s.Apply(z)
	}
	d.reading.End()
	paths = nil
	for t := range s.View().Topics() {
		for n := range t.Partitions() {
			if tp := model.TP(t.Name, n); wanted == nil || wanted(tp) {
				paths = append(paths, model.TopicPartitionStatePath(tp))
			}
		}
	}
	const statesAtOnce = 20_000 // bounds the memory
	d.startProgress(progress.Partitions, len(paths))
	for some := range slices.Chunk(paths, statesAtOnce) {
		for _, z := range d.getAll(some...) {
			s.Apply(z)
		}
	}
	d.reading.End()
	s.SetBrokerAnswers(d.planner.brokerResponses())
	d.surveyed = s
	return leaders.Cluster{View: s.View(), Release: s.Release(), Asked: d.planner.queried, Confirmed: d.planner.confirmed}
}

// startProgress shows how many of the next gets are answered, until d.reading is ended.
func (d *draft) startProgress(unit progress.Unit, total int) {
	if d.planner.progressCtx != nil {
		d.reading = progress.Begin(d.planner.progressCtx, "reading the cluster", unit)
		d.reading.Set(0, total)
	}
}

// surveyOf is survey for these partitions.
func (d *draft) surveyOf(list []model.TopicPartition) leaders.Cluster {
	wanted := map[model.TopicPartition]bool{}
	for _, tp := range list {
		wanted[tp] = true
	}
	return d.survey(topicsOf(list), func(tp model.TopicPartition) bool { return wanted[tp] })
}
