package state

import (
	"strconv"

	"kstate/internal/config"
	"kstate/model"
)

// Config has settings of the brokers that can't be seen in ZooKeeper.
type Config struct {
	ControllerID                int32 // the broker that becomes controller; -1 if not given
	DeleteTopicEnable           bool
	UncleanLeaderElectionEnable bool
	InterBrokerProtocol         string // of the controller on a copy; may be a guess, so judge the cluster by Release
	InterBrokerListener         string
	Given                       *config.Broker // what the operator has said; the fields above follow it
	Release                     model.Release

	// DualWrite tells that a KRaft controller was seen at work: it keeps the znodes up to date.
	// One look at the tree does not show that.
	DualWrite bool
}

// DefaultConfig applies if a file gives no config, and to a live cluster unless the
// operator says otherwise.
func DefaultConfig() Config {
	return Config{ControllerID: -1, DeleteTopicEnable: true, InterBrokerProtocol: "3.9", InterBrokerListener: "PLAINTEXT"}
}

// Apply lets the settings that the operator has given replace defaults and guesses.
func (c *Config) Apply(given *config.Broker) {
	c.Given = given
	if on, known := given.Switch(model.UncleanSetting); known {
		c.UncleanLeaderElectionEnable = on
	}
	if on, known := given.Switch(config.DeleteTopicEnable); known {
		c.DeleteTopicEnable = on
	}
	if v := given.Protocol(); v != model.NoIBP {
		c.SetProtocol(v)
	}
}

// SetProtocol notes the brokers' inter.broker.protocol.version. They may run any release that has it.
func (c *Config) SetProtocol(v model.InterBrokerProtocol) {
	c.InterBrokerProtocol, c.Release = v.String(), c.Release.Since(v)
	if isGuess(c.InterBrokerProtocol) {
		c.InterBrokerProtocol = v.Release()
	}
}

// BrokerConfig are the settings that a topic's config overrides.
func (c Config) BrokerConfig() map[string]string {
	return map[string]string{model.UncleanSetting: strconv.FormatBool(c.UncleanLeaderElectionEnable)}
}

// configJSON is the config object in a file. All fields are optional.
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
	orDefault(&c.DeleteTopicEnable, j.DeleteTopicEnable)
	orDefault(&c.UncleanLeaderElectionEnable, j.UncleanLeaderElectionEnable)
	orDefault(&c.InterBrokerProtocol, j.InterBrokerProtocol)
	orDefault(&c.InterBrokerListener, j.InterBrokerListener)
	orDefault(&c.DualWrite, j.DualWrite)
	if v, err := model.ParseInterBrokerProtocol(c.InterBrokerProtocol); err == nil && j.InterBrokerProtocol != nil && !isGuess(c.InterBrokerProtocol) {
		c.Release = c.Release.Since(v)
	}
	return c
}

// isGuess recognises the names that Infer gives to a protocol. In a file they say nothing about the
// release. A protocol that is known has its short name there, such as 3.9.
func isGuess(protocol string) bool {
	return protocol == model.LatestIBP.String() || protocol == model.IBP_2_7_IV2.String() || protocol == model.IBP_2_6_IV0.String()
}

func orDefault[T any](field *T, given *T) {
	if given != nil {
		*field = *given
	}
}

// json leaves out the settings that have their default.
func (c Config) json() configJSON {
	d := DefaultConfig()
	if c.Release.Has(model.LatestIBP) {
		d.InterBrokerProtocol = "" // or the reader would not know that
	}
	return configJSON{
		ControllerID:                unlessDefault(c.ControllerID, d.ControllerID),
		DeleteTopicEnable:           unlessDefault(c.DeleteTopicEnable, d.DeleteTopicEnable),
		UncleanLeaderElectionEnable: unlessDefault(c.UncleanLeaderElectionEnable, d.UncleanLeaderElectionEnable),
		InterBrokerProtocol:         unlessDefault(c.InterBrokerProtocol, d.InterBrokerProtocol),
		InterBrokerListener:         unlessDefault(c.InterBrokerListener, d.InterBrokerListener),
		DualWrite:                   unlessDefault(c.DualWrite, d.DualWrite),
	}
}

func unlessDefault[T comparable](v, byDefault T) *T {
	if v == byDefault {
		return nil
	}
	return &v
}
