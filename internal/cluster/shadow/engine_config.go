package shadow

import (
	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// The real controller's server.properties is not in ZooKeeper. This file gives the engine (the
// tracker's copy of the controller) the closest config that the znodes support.

// engineConfig returns the config for an engine that runs as broker id.
func (tr *tracker) engineConfig(id int32, ibp model.InterBrokerProtocol) engine.Config {
	cfg := engine.DefaultConfig(id)
	cfg.AutoRebalance = false // the real timer cannot be seen, so its elections are inferred from their writes
	cfg.DeleteTopicEnable = !tr.assumptions.deletionDisabled
	cfg.IBP = ibp
	cfg.InterBrokerListener = tr.listener()
	cfg.BrokerConfig = engine.WithDynamicSettings(nil, id, tr.znodeData)
	return cfg
}

// listener returns the name of the listener that the most brokers have in common. The engine's
// config requires one, although the engine never connects to it.
func (tr *tracker) listener() string {
	var brokers []model.Broker
	if ids := tr.tree.Find(znode.BrokerIDsPath); ids != nil {
		for name, node := range ids.Children() {
			registration, err := znode.DecodeBroker(znode.BrokerIDsPath+"/"+name, node.Data)
			if err == nil {
				brokers = append(brokers, registration.Broker)
			}
		}
	}
	return model.CommonListener(brokers)
}

// forwardConfigChange notifies the engine if the config change p enables or disables unclean leader
// election. This is necessary because the real controller learns of the change from its broker, not
// through a watch.
func (tr *tracker) forwardConfigChange(p *pendingChange) {
	if p.ref.Kind != znode.ConfigEntityKind {
		return
	}

	// The broker's server.properties is unknown, so assume that the setting is disabled there.
	const onInServerProperties = false

	cfg := tr.run.engine.Config()
	wasOn := model.IsOn(cfg.BrokerConfig[model.UncleanSetting])
	if change := znode.UncleanChange(p.ref, cfg.ID, wasOn, onInServerProperties, tr.znodeData); change != nil {
		tr.sendInput(change)
	}
}
