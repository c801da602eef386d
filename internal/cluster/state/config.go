package state

import (
	"cmp"
	"strconv"

	"kstate/internal/config"
	"kstate/model"
)

// Config is what is known of a cluster besides the content of its znodes. Its methods give the values
// to work with, also where nothing is known: ask Settings whether it is.
type Config struct {
	Settings *config.Broker // the brokers' settings that are known, each with its source
	Inferred Inferred

	ControllerID int32 // the broker that takes over on a copy; -1 if a tree file does not say so
	// DualWrite tells that a KRaft controller was seen at work: it keeps the znodes up to date.
	// One look at the tree does not show that.
	DualWrite bool

	Paste Paste
}

// Inferred is what the formats of the znodes suggest. Settings win over it.
type Inferred struct {
	Release  model.Release
	Protocol string // a guess, which is good enough for the controller on a copy
	Listener string // a guess at the one that brokers use among themselves
}

// DefaultConfig knows nothing.
func DefaultConfig() Config {
	return Config{ControllerID: -1, Inferred: Inferred{Protocol: "3.9", Listener: "PLAINTEXT"}}
}

// With returns the config with settings that win over those that it has. settings may be nil.
func (c Config) With(settings *config.Broker) Config {
	c.Settings = settings.Over(c.Settings)
	return c
}

// Equal compares the settings by their content.
func (c Config) Equal(other Config) bool {
	same := c.Settings.Equal(other.Settings)
	c.Settings, other.Settings = nil, nil
	return same && c == other
}

// Release is the range of releases that the brokers may run.
func (c Config) Release() model.Release { return c.Inferred.Release.Since(c.Settings.Protocol()) }

// DeleteTopicEnable is delete.topic.enable. If that is not known, it is true, as since Kafka 1.0.
func (c Config) DeleteTopicEnable() bool {
	on, known := c.Settings.Switch(config.DeleteTopicEnable)
	return on || !known
}

// UncleanElection is unclean.leader.election.enable. If that is not known, it is false, as in Kafka.
func (c Config) UncleanElection() bool {
	on, _ := c.Settings.Switch(model.UncleanSetting)
	return on
}

// Protocol is the inter-broker protocol of the controller on a copy. It may be a guess, so judge the
// cluster by Release. The error is that of a tree file which names no valid one.
func (c Config) Protocol() (model.InterBrokerProtocol, error) {
	if v := c.Settings.Protocol(); v != model.NoIBP {
		return v, nil
	}
	return model.ParseInterBrokerProtocol(c.Inferred.Protocol)
}

// Listener is the listener that brokers use among themselves. It may be a guess.
func (c Config) Listener() string { return cmp.Or(c.Settings.Listener(), c.Inferred.Listener) }

// BrokerConfig are the settings that a topic's config overrides.
func (c Config) BrokerConfig() map[string]string {
	return map[string]string{model.UncleanSetting: strconv.FormatBool(c.UncleanElection())}
}
