package source

import (
	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// ControllerConfig are the settings of kstate's own controller, for a copy of its cluster.
func ControllerConfig(cfg *engine.Config, t *znodes.Tree) state.Config {
	c := state.InferTree(t)
	c.DeleteTopicEnable, c.InterBrokerListener = cfg.DeleteTopicEnable, cfg.InterBrokerListener
	c.UncleanLeaderElectionEnable = model.IsOn(cfg.BrokerConfig[model.UncleanSetting])
	if cfg.IBP != model.NoIBP {
		c.SetProtocol(cfg.IBP)
	}
	return c
}

// RecordedConfig has the settings of a recorded controller, as far as they are known.
func RecordedConfig(f *model.Frame, t *znodes.Tree) state.Config {
	cfg := engine.DefaultConfig(0)
	cfg.IBP, cfg.InterBrokerListener = model.NoIBP, state.InferTree(t).InterBrokerListener
	config.Restore(&cfg, f.Settings)
	return ControllerConfig(&cfg, t)
}
