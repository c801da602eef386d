package state

import (
	"cmp"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
)

// Setting is the value that counts for a topic at a broker.
type Setting struct {
	Name, Value string
	Path        string // of the znode that has the value; empty if none has
	Source      string // otherwise, who has given it; empty for Kafka's default
	// Missing is nil if the value is certain. Otherwise it is only the best guess.
	Missing *MissingFacts
}

// kafkaDefaults are the guesses for settings that nobody has given.
var kafkaDefaults = map[string]string{config.MinISR: "1", model.UncleanSetting: "false"}

// Settings finds the settings of a cluster.
type Settings struct {
	cluster *Cluster
	read    func(path string) []byte
	readOwn func(topic string) []byte // spares the path
}

// Settings are those of the cluster as it is now.
func (s *Cluster) Settings() Settings { return Settings{s, s.data, s.SettingsData} }

// ReadWith returns settings that take the content of znodes from elsewhere. read returns nil for one that is missing.
func (s Settings) ReadWith(read func(path string) []byte) Settings {
	return Settings{s.cluster, read, func(topic string) []byte { return read(model.TopicConfigPath(topic)) }}
}

// Setting is Settings().Find.
func (s *Cluster) Setting(name, topic string, broker int32) Setting {
	return s.Settings().Find(name, topic, broker)
}

// Find takes the topic's own value, or else the one in /config/brokers, or else what the broker has said, or else
// that of server.properties. --override wins over the last two. topic may be empty.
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

// Own is the content of a topic's own settings, or nil.
func (s Settings) Own(topic string) []byte { return s.readOwn(topic) }

func (s Settings) checkOwn(topic string) *MissingFacts {
	if topic == "" || s.cluster.refused == 0 {
		return nil
	}
	return s.cluster.CheckZnode(model.TopicConfigPath(topic))
}

// AllowsUnclean tells whether a controller elects a replica of the topic that is not in sync, by the best guess. It
// does not if any setting of the topic is invalid, because the election then fails.
func (s Settings) AllowsUnclean(topic string, controller int32) bool {
	if !model.IsOn(s.Find(model.UncleanSetting, topic, controller).Value) {
		return false
	}
	_, err := engine.UncleanAllowed(nil, model.Znode{Data: s.readOwn(topic)})
	return err == nil
}
