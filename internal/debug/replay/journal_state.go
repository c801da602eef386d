package replay

import (
	"slices"
	"strconv"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/history"
)

// This file reports the state of a journal's controller to the player. The state comes from the
// engine while that reproduces the recorded steps, and from the reconstructed memory otherwise.

// leadership implements clusterState. It uses the state znode as the controller last saw it. A
// journal that no engine can rerun may lack the znodes, so for that it falls back on the memory.
func (c *journalController) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	if l := c.leadershipTree.leadership(tp); l != nil || c.rerun.isPossible() {
		return l
	}
	return c.memory.leadership(tp)
}

// annotate implements clusterState.
func (c *journalController) annotate(r *history.Record, needsMoment bool) {
	if c.rerun.inSync {
		c.annotateFromEngine(r, needsMoment)
	} else {
		c.annotateFromMemory(r, needsMoment)
	}

	if r.Before != nil && c.hasReadCluster {
		r.Before.Znodes = new(c.tree.Fork())
	}
}

func (c *journalController) annotateFromEngine(r *history.Record, needsMoment bool) {
	e := c.rerun.replay.Engine
	r.Digest = e.Digest()
	if !needsMoment {
		return
	}

	moment := debugger.MomentOf(e)
	moment.Brokers = history.BrokerStatuses(moment.View)
	moment.Channels = c.external.Channels()
	c.external.Checkpoint(moment, e)
	r.Before = moment
}

func (c *journalController) annotateFromMemory(r *history.Record, needsMoment bool) {
	c.memory.annotate(r, needsMoment)
	if r.Before == nil || !c.rerun.isPossible() {
		return
	}

	// Stand in for the engine by adding the details that it would have supplied.
	moment := r.Before
	moment.Event = c.memory.event
	moment.Open = &model.OpenRequests{Total: history.NotKept}
	moment.Channels = c.external.Channels()
	moment.Settings = c.settings
	moment.Queue, moment.QueueLen = c.queue.before(c.recordNumber, r.At)
	if c.rerun.failure != nil {
		moment.Checkpoint = c.rerun.failure
	}
}

// settingsAfter returns the controller's settings after it has received the given input. It doesn't
// modify the old settings, because earlier moments share them.
func settingsAfter(settings []model.SettingValue, in model.Input) []model.SettingValue {
	switch in := in.(type) {
	case *model.SettingsLearned:
		var cfg engine.Config
		config.Restore(&cfg, settings)
		return config.ChangeableSettings(cfg.WithSettings(in.Settings))
	case *model.UncleanEnabled:
		if in.Topic == "" { // for the whole cluster
			return withUncleanElection(settings, true)
		}
	case *model.UncleanDisabled:
		return withUncleanElection(settings, false)
	}
	return settings
}

// withUncleanElection returns settings with a new value for unclean leader election, if they list one.
func withUncleanElection(settings []model.SettingValue, enabled bool) []model.SettingValue {
	i := slices.IndexFunc(settings, func(s model.SettingValue) bool { return s.Name == model.UncleanSetting })
	if i < 0 {
		return settings
	}

	settings = slices.Clone(settings)
	settings[i].Value = strconv.FormatBool(enabled)
	return settings
}
