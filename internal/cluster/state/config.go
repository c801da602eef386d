package state

import (
	"cmp"
	"strconv"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
)

// Config holds the information about a cluster that is not stored in its znodes. Its methods fall
// back on defaults for unknown values, so check Settings to find out whether a value is known.
type Config struct {
	Settings *config.Broker // the brokers' settings that are known, each with its source
	Inferred Inferred

	// ControllerID is the broker that becomes the controller when the cluster is simulated. It is -1
	// unless a tree file or the caller names one.
	ControllerID int32
	// Fix selects the bugs that this controller doesn't have. It is set only if that is kstate's own.
	Fix engine.Fixes

	// DualWrite reports whether a KRaft controller was seen keeping the znodes up to date. A single
	// read of the tree can't show this.
	DualWrite bool

	Paste Paste // set if the cluster was read from a tool's output instead of ZooKeeper
}

// Inferred holds estimates, most of which come from the znodes' formats. Known settings override
// Protocol and Listener. Settings and the brokers' responses can also narrow down Releases.
type Inferred struct {
	Releases model.ReleaseRange
	Protocol string // a guess at the inter-broker protocol, good enough for a simulated controller
	Listener string // a guess at the name of the inter-broker listener
}

// DefaultConfig returns the Config for a cluster about which nothing is known.
func DefaultConfig() Config {
	return Config{ControllerID: -1, Inferred: Inferred{Protocol: "3.9", Listener: "PLAINTEXT"}}
}

// With returns a copy of c in which the given settings override the existing ones. The argument may be nil.
func (c Config) With(settings *config.Broker) Config {
	c.Settings = settings.Over(c.Settings)
	return c
}

// Equal reports whether c and other are equal, comparing Settings by content.
func (c Config) Equal(other Config) bool {
	sameSettings := c.Settings.Equal(other.Settings)

	// Clear the pointers, so that == compares only the remaining fields.
	c.Settings = nil
	other.Settings = nil
	return sameSettings && c == other
}

// Releases returns the range of Kafka releases that the brokers may be running.
func (c Config) Releases() model.ReleaseRange {
	return c.Inferred.Releases.Since(c.Settings.Protocol())
}

// DeleteTopicEnable returns the value of delete.topic.enable. If it is unknown, the result is true,
// which has been the default since Kafka 1.0.
func (c Config) DeleteTopicEnable() bool {
	on, known := c.Settings.Switch(config.DeleteTopicEnable)
	return on || !known
}

// UncleanElection returns the value of unclean.leader.election.enable. If it is unknown, the result
// is false, which is Kafka's default.
func (c Config) UncleanElection() bool {
	on, _ := c.Settings.Switch(model.UncleanSetting)
	return on
}

// Protocol returns the inter-broker protocol for a simulated controller. It may be a guess, so use
// Releases to draw conclusions about the real cluster. It returns an error if a tree file names an
// invalid protocol.
func (c Config) Protocol() (model.InterBrokerProtocol, error) {
	if v := c.Settings.Protocol(); v != model.NoIBP {
		return v, nil
	}
	return model.ParseInterBrokerProtocol(c.Inferred.Protocol)
}

// Listener returns the name of the inter-broker listener, which may be a guess.
func (c Config) Listener() string { return cmp.Or(c.Settings.Listener(), c.Inferred.Listener) }

// BrokerConfig returns the broker-level defaults that a topic's config can override.
func (c Config) BrokerConfig() map[string]string {
	return map[string]string{model.UncleanSetting: strconv.FormatBool(c.UncleanElection())}
}
