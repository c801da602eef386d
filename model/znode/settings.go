package znode

import "kstate/model"

// FindSetting looks up the dynamic config value that applies to a topic on a broker. It returns the
// value and the path of the znode that sets it. An empty path means that no znode sets the key, so
// the broker's server.properties applies.
//
// FindSetting checks the topic's config, then the broker's, then the default for all brokers. It
// skips any config that can't be decoded. If the topic name is empty, it checks only the last two.
// The read function must return a znode's data, or nil if there is none.
// Kafka: LogConfig.fromProps, DynamicBrokerConfig.updateCurrentConfig.
func FindSetting(key, topic string, broker int32, read func(path string) []byte) (value, path string) {
	paths := []string{BrokerConfigPath(broker), BrokerDefaultConfigPath()}
	if topic != "" {
		paths = append([]string{TopicConfigPath(topic)}, paths...)
	}

	for _, path := range paths {
		config, err := DecodeConfig(path, read(path))
		if err != nil {
			continue
		}
		if value, ok := config[key]; ok {
			return value, path
		}
	}
	return "", ""
}

// UncleanChange returns the input that notifies a controller of a change to the unclean election
// config, or nil if no notification is needed. Call it after a config znode changes. The wasOn
// argument is the controller's previous default, and staticOn is the value in its server.properties.
//
// The result is UncleanEnabled if the znode is a topic config that enables unclean election. If the
// controller's default has changed, the result is UncleanEnabled or UncleanDisabled.
// Kafka: TopicConfigHandler.processConfigChanges, DynamicLogConfig.reconfigure.
func UncleanChange(changed Ref, controller int32, wasOn, staticOn bool, read func(path string) []byte) model.Input {
	switch changed.Entity {
	case ConfigTypeTopics:
		path := TopicConfigPath(changed.Topic)
		config, err := DecodeConfig(path, read(path))
		if err == nil && model.IsOn(config[model.UncleanSetting]) {
			return &model.UncleanEnabled{Topic: changed.Topic}
		}

	case ConfigTypeBrokers:
		// A dynamic broker config overrides server.properties.
		isOn := staticOn
		if value, path := FindSetting(model.UncleanSetting, "", controller, read); path != "" {
			isOn = model.IsOn(value)
		}

		if isOn && !wasOn {
			return &model.UncleanEnabled{}
		}
		if !isOn && wasOn {
			return &model.UncleanDisabled{}
		}
	}
	return nil
}
