package state

import (
	"cmp"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/znode"
)

// A Setting is the effective value of a config for a topic on a broker, together with its source.
// If both Path and Source are empty, the value is Kafka's default.
type Setting struct {
	Name, Value string
	Path        string // the config znode that sets the value, if any
	Source      string // who reported the value, if it doesn't come from a znode

	// Missing is nil if the value is certain. Otherwise Value is only the best guess.
	Missing *MissingFacts
}

// kafkaDefaults holds the values that kstate assumes for settings that no source provides.
var kafkaDefaults = map[string]string{config.MinISR: "1", model.UncleanSetting: "false"}

// Settings looks up the effective values of a cluster's configs.
type Settings struct {
	cluster *Cluster
	read    func(path string) []byte // returns the data of a config znode

	// readTopicConfig is like read for a topic's config znode. It can avoid building the path.
	readTopicConfig func(topic string) []byte
}

// Settings returns a Settings that reads the cluster's current znodes.
func (s *Cluster) Settings() Settings {
	return Settings{cluster: s, read: s.znodeData, readTopicConfig: s.SettingsData}
}

// ReadWith returns a copy of s that uses the given function to read config znodes. The function
// must return nil for a missing znode.
func (s Settings) ReadWith(read func(path string) []byte) Settings {
	return Settings{
		cluster:         s.cluster,
		read:            read,
		readTopicConfig: func(topic string) []byte { return read(znode.TopicConfigPath(topic)) },
	}
}

// Setting is shorthand for s.Settings().Find.
func (s *Cluster) Setting(name, topic string, broker int32) Setting {
	return s.Settings().Find(name, topic, broker)
}

// Find returns the effective value of the named setting. It checks the topic's config,
// /config/brokers, the value that the broker reported and server.properties, in that order. An
// --override flag takes precedence over the last two sources. The topic name may be empty.
// Kafka: LogConfig.fromProps, DynamicBrokerConfig.updateCurrentConfig.
func (s Settings) Find(name, topic string, broker int32) Setting {
	c := s.cluster
	setting := Setting{Name: name, Value: kafkaDefaults[name]}

	// An unreadable topic config could override every other source.
	setting.Missing = s.checkTopicConfig(topic)
	if setting.Missing != nil {
		return setting
	}

	// Look in the config znodes. The default for all brokers is certain only if this broker's own
	// config, which would override it, is readable.
	if value, path := znode.FindSetting(name, topic, broker, s.read); path != "" {
		setting.Value = value
		setting.Path = path
		if path == znode.BrokerDefaultConfigPath() {
			setting.Missing = c.CheckZnode(znode.BrokerConfigPath(broker))
		}
		return setting
	}
	return s.findOutsideZnodes(name, broker)
}

// findOutsideZnodes is like Find for a setting that no readable config znode sets.
func (s Settings) findOutsideZnodes(name string, broker int32) Setting {
	c := s.cluster
	setting := Setting{Name: name, Value: kafkaDefaults[name]}

	// Start from the known static configs, and then let the broker's own report replace them.
	if given, known := c.config.Settings.Lookup(name); known {
		setting.Value = given.Text
		setting.Source = given.Source
	}
	if c.config.Settings.Overrides(name) {
		return setting
	}
	if answer := c.answers.Brokers[broker]; answer != nil && answer.Settings[name] != "" {
		setting.Value = answer.Settings[name]
		setting.Source = config.BrokersSource
	}

	// A broker reports the value in force, wherever it is set. A value from any other source might
	// be overridden by a dynamic broker config that kstate could not read.
	if setting.Source != config.BrokersSource {
		setting.Missing = cmp.Or(
			c.CheckZnode(znode.BrokerConfigPath(broker)),
			c.CheckZnode(znode.BrokerDefaultConfigPath()),
		)
	}
	if setting.Source == "" && setting.Missing == nil {
		setting.Missing = &MissingFacts{Facts: ServerProperties, Reason: NotGiven}
	}
	return setting
}

// Own returns the raw content of a topic's config znode, or nil.
func (s Settings) Own(topic string) []byte { return s.readTopicConfig(topic) }

// checkTopicConfig returns the reason why a topic's config znode is unknown, or nil.
func (s Settings) checkTopicConfig(topic string) *MissingFacts {
	if topic == "" || s.cluster.unreadableCount == 0 {
		return nil
	}
	return s.cluster.CheckZnode(znode.TopicConfigPath(topic))
}

// AllowsUnclean reports whether the given controller would elect an out-of-sync replica of topic,
// using best guesses for unknown settings. It returns false if the topic's config is invalid,
// because the election would then fail.
func (s Settings) AllowsUnclean(topic string, controller int32) bool {
	if !model.IsOn(s.Find(model.UncleanSetting, topic, controller).Value) {
		return false
	}
	_, err := engine.UncleanAllowed(nil, model.Znode{Data: s.readTopicConfig(topic)})
	return err == nil
}
