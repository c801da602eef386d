package state

import (
	"strconv"

	"kstate/internal/config"
	"kstate/model"
)

// treeFileSource is the source of the settings in a tree file.
const treeFileSource = "the tree file"

// configJSON is the JSON form of a tree file's config object. All fields are optional. Settings
// supplied by the operator are stored in broker_settings instead.
type configJSON struct {
	ControllerID                *int32  `json:"controller_id,omitempty"`
	DeleteTopicEnable           *bool   `json:"delete_topic_enable,omitempty"`
	UncleanLeaderElectionEnable *bool   `json:"unclean_leader_election_enable,omitempty"`
	InterBrokerProtocol         *string `json:"ibp,omitempty"`
	InterBrokerListener         *string `json:"inter_broker_listener,omitempty"`
	DualWrite                   *bool   `json:"dual_write,omitempty"`
}

// config converts j to a Config, using defaults for the fields that j omits.
func (j configJSON) config() Config {
	c := DefaultConfig()
	setIfPresent(&c.ControllerID, j.ControllerID)
	setIfPresent(&c.Inferred.Protocol, j.InterBrokerProtocol)
	setIfPresent(&c.Inferred.Listener, j.InterBrokerListener)
	setIfPresent(&c.DualWrite, j.DualWrite)

	// The values below count as known settings, not as guesses.
	if on := j.DeleteTopicEnable; on != nil {
		c.Settings = c.Settings.WithRecorded(treeFileSource, config.DeleteTopicEnable, strconv.FormatBool(*on))
	}
	if on := j.UncleanLeaderElectionEnable; on != nil {
		c.Settings = c.Settings.WithRecorded(treeFileSource, model.UncleanSetting, strconv.FormatBool(*on))
	}
	if name := j.InterBrokerProtocol; name != nil && !isGuessedProtocol(*name) {
		if _, err := model.ParseInterBrokerProtocol(*name); err == nil {
			c.Settings = c.Settings.WithRecorded(treeFileSource, config.Protocol, *name)
		}
	}
	return c
}

func setIfPresent[T any](field *T, value *T) {
	if value != nil {
		*field = *value
	}
}

// json converts c to its tree file form, omitting default values.
func (c Config) json() configJSON {
	defaults := DefaultConfig()

	// The listener may come from any source. For the other fields, leave out the operator's
	// settings, which are stored in broker_settings.
	listener := c.Listener()
	c.Settings = c.Settings.Recorded()

	j := configJSON{
		ControllerID:                unlessDefault(c.ControllerID, defaults.ControllerID),
		DeleteTopicEnable:           unlessDefault(c.DeleteTopicEnable(), defaults.DeleteTopicEnable()),
		UncleanLeaderElectionEnable: unlessDefault(c.UncleanElection(), defaults.UncleanElection()),
		InterBrokerProtocol:         unlessDefault(c.ProtocolName(), defaults.ProtocolName()),
		InterBrokerListener:         unlessDefault(listener, defaults.Listener()),
		DualWrite:                   unlessDefault(c.DualWrite, defaults.DualWrite),
	}

	// Write a known protocol even if it equals the default, or a reader would take it for a guess.
	if c.Settings.Protocol() != model.NoIBP {
		j.InterBrokerProtocol = new(c.ProtocolName())
	}
	return j
}

// ProtocolName returns the inter-broker protocol as it is written in tree files, where the spelling
// distinguishes a guess from a known value. See isGuessedProtocol.
func (c Config) ProtocolName() string {
	setting, known := c.Settings.Lookup(config.Protocol)
	switch {
	case !known && c.Inferred.Protocol == model.IBP_3_2_IV0.String():
		// Readers would take this name for a known value. They can infer it again from /feature.
		return model.LatestIBP.String()
	case !known:
		return c.Inferred.Protocol
	case isGuessedProtocol(setting.Text):
		// The value is known but is spelled like a guess, so use its short name.
		return c.Settings.Protocol().Release()
	}
	return setting.Text
}

// isGuessedProtocol reports whether the given protocol name is one that Infer uses for a guess, such
// as 2.7-IV2. In a tree file, such a name says nothing about the Kafka release. To avoid confusion,
// a known protocol is stored under its short name, such as 2.7.
func isGuessedProtocol(name string) bool {
	return name == model.LatestIBP.String() ||
		name == model.IBP_2_7_IV2.String() ||
		name == model.IBP_2_6_IV0.String()
}

// unlessDefault returns a pointer to v, or nil if v is the default value.
func unlessDefault[T comparable](v, byDefault T) *T {
	if v == byDefault {
		return nil
	}
	return &v
}
