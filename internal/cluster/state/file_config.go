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

func (j configJSON) config() Config {
	c := DefaultConfig()
	orDefault(&c.ControllerID, j.ControllerID)
	orDefault(&c.Inferred.Protocol, j.InterBrokerProtocol)
	orDefault(&c.Inferred.Listener, j.InterBrokerListener)
	orDefault(&c.DualWrite, j.DualWrite)
	if on := j.DeleteTopicEnable; on != nil {
		c.Settings = c.Settings.WithRecorded(treeFileSource, config.DeleteTopicEnable, strconv.FormatBool(*on))
	}
	if on := j.UncleanLeaderElectionEnable; on != nil {
		c.Settings = c.Settings.WithRecorded(treeFileSource, model.UncleanSetting, strconv.FormatBool(*on))
	}
	if name := j.InterBrokerProtocol; name != nil && !isGuess(*name) {
		if _, err := model.ParseInterBrokerProtocol(*name); err == nil {
			c.Settings = c.Settings.WithRecorded(treeFileSource, config.Protocol, *name)
		}
	}
	return c
}

// isGuess reports whether the given protocol name is one that Infer uses for a guess. In a tree
// file, such a name says nothing about the Kafka release. To avoid confusion, a known protocol is
// stored under its short name, such as 3.9.
func isGuess(protocol string) bool {
	return protocol == model.LatestIBP.String() || protocol == model.IBP_2_7_IV2.String() || protocol == model.IBP_2_6_IV0.String()
}

func orDefault[T any](field *T, given *T) {
	if given != nil {
		*field = *given
	}
}

// json converts c to its tree file form, omitting default values.
func (c Config) json() configJSON {
	d, listener := DefaultConfig(), c.Listener()
	c.Settings = c.Settings.Recorded()
	j := configJSON{
		ControllerID:                unlessDefault(c.ControllerID, d.ControllerID),
		DeleteTopicEnable:           unlessDefault(c.DeleteTopicEnable(), d.DeleteTopicEnable()),
		UncleanLeaderElectionEnable: unlessDefault(c.UncleanElection(), d.UncleanElection()),
		InterBrokerProtocol:         unlessDefault(c.ProtocolName(), d.ProtocolName()),
		InterBrokerListener:         unlessDefault(listener, d.Listener()),
		DualWrite:                   unlessDefault(c.DualWrite, d.DualWrite),
	}
	if c.Settings.Protocol() != model.NoIBP { // even if it is the default, or the reader would not know it
		j.InterBrokerProtocol = new(c.ProtocolName())
	}
	return j
}

// ProtocolName returns the inter-broker protocol as it is written in tree files, where the spelling
// distinguishes a guess from a known value.
func (c Config) ProtocolName() string {
	v, known := c.Settings.Lookup(config.Protocol)
	switch {
	case !known && c.Inferred.Protocol == model.IBP_3_2_IV0.String():
		return model.LatestIBP.String() // readers would take the other name for a fact, and can infer it from /feature
	case !known:
		return c.Inferred.Protocol
	case isGuess(v.Text):
		return c.Settings.Protocol().Release()
	}
	return v.Text
}

func unlessDefault[T comparable](v, byDefault T) *T {
	if v == byDefault {
		return nil
	}
	return &v
}
