package state

import (
	"cmp"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
)

// A Setting is the effective value of a config for a topic on a broker, together with its source.
type Setting struct {
	Name, Value string
	Path        string // of the znode that has the value; empty if none has
	Source      string // otherwise, who has given it; empty for Kafka's default
	// Missing is nil if the value is certain. Otherwise it is only the best guess.
	Missing *MissingFacts
}

// kafkaDefaults are the guesses for settings that nobody has given.
var kafkaDefaults = map[string]string{config.MinISR: "1", model.UncleanSetting: "false"}

// Settings looks up the effective values of a cluster's configs.
type Settings struct {
	cluster *Cluster
	read    func(path string) []byte
	readOwn func(topic string) []byte // spares the path
}

// Settings returns a Settings that reads the cluster's current znodes.
func (s *Cluster) Settings() Settings { return Settings{s, s.data, s.SettingsData} }

// ReadWith returns a copy of s that uses the given function to read config znodes. The function
// must return nil for a missing znode.
func (s Settings) ReadWith(read func(path string) []byte) Settings {
	return Settings{s.cluster, read, func(topic string) []byte { return read(model.TopicConfigPath(topic)) }}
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
	out := Setting{Name: name, Value: kafkaDefaults[name], Missing: s.checkOwn(topic)}
	if out.Missing != nil {
		return out
	}
	c := s.cluster
	if value, path := model.FindSetting(name, topic, broker, s.read); path != "" {
		out.Value, out.Path = value, path
		if path == model.BrokerDefaultConfigPath() {
			out.Missing = c.CheckZnode(model.BrokerConfigPath(broker))
		}
		return out
	}
	given, known := c.config.Settings.Lookup(name)
	if known {
		out.Value, out.Source = given.Text, given.Source
	}
	if c.config.Settings.Overrides(name) {
		return out
	}
	if b := c.answers.Brokers[broker]; b != nil && b.Settings[name] != "" {
		out.Value, out.Source = b.Settings[name], config.BrokersSource
	}
	if out.Source != config.BrokersSource { // they tell the value in force, wherever it is set
		out.Missing = cmp.Or(c.CheckZnode(model.BrokerConfigPath(broker)), c.CheckZnode(model.BrokerDefaultConfigPath()))
	}
	if out.Source == "" && out.Missing == nil {
		out.Missing = &MissingFacts{Facts: ServerProperties, Reason: NotGiven}
	}
	return out
}

// Own returns the raw content of a topic's config znode, or nil.
func (s Settings) Own(topic string) []byte { return s.readOwn(topic) }

func (s Settings) checkOwn(topic string) *MissingFacts {
	if topic == "" || s.cluster.refused == 0 {
		return nil
	}
	return s.cluster.CheckZnode(model.TopicConfigPath(topic))
}

// AllowsUnclean reports whether the given controller would elect an out-of-sync replica of topic,
// using best guesses for unknown settings. It returns false if the topic's config is invalid,
// because the election would then fail.
func (s Settings) AllowsUnclean(topic string, controller int32) bool {
	if !model.IsOn(s.Find(model.UncleanSetting, topic, controller).Value) {
		return false
	}
	_, err := engine.UncleanAllowed(nil, model.Znode{Data: s.readOwn(topic)})
	return err == nil
}
