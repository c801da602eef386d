package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kstate/engine"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// The names of the settings that kstate uses to analyze a cluster, besides model.UncleanSetting and
// engine.TieredStorageSetting.
const (
	MinISR              = "min.insync.replicas"
	DeleteTopicEnable   = "delete.topic.enable"
	Protocol            = "inter.broker.protocol.version"
	ZooKeeperConnect    = "zookeeper.connect"
	SetACL              = "zookeeper.set.acl"
	ListenerName        = "inter.broker.listener.name"
	ListenerProtocol    = "security.inter.broker.protocol"
	CreateTopicPolicy   = "create.topic.policy.class.name"
	AutoCreateTopics    = "auto.create.topics.enable"
	AutoRebalance       = "auto.leader.rebalance.enable"
	ImbalancePercentage = "leader.imbalance.per.broker.percentage"
	ImbalanceInterval   = "leader.imbalance.check.interval.seconds"
	OffsetsFactor       = "offsets.topic.replication.factor"
	SessionTimeout      = "zookeeper.session.timeout.ms"
	TransactionsFactor  = "transaction.state.log.replication.factor"
)

// A Broker holds the known server.properties settings of a cluster's brokers and records where each
// value came from. These settings aren't visible in ZooKeeper. A Broker is immutable. A nil *Broker
// is valid and has no settings.
type Broker struct {
	values map[string]Value

	// wholeFileSource names the source that was a broker's entire server.properties, if any. In that
	// case a missing setting has Kafka's default. Otherwise it is unknown. See Complete.
	wholeFileSource string
}

// A Value is a setting's value together with its source, such as "--properties FILE".
type Value struct {
	Text, Source string
	recorded     bool  // the operator didn't supply it; see WithRecorded
	unresolved   error // why Text still has a ${provider:...} in it
}

// brokerOnlySettings identify a broker's properties file. Every such file has at least one of them,
// and the files of clients and of ZooKeeper have none.
var brokerOnlySettings = []string{ZooKeeperConnect, "broker.id", "node.id", "log.dirs", "log.dir"}

// OfFile returns a Broker for the values read from a file, resolving any references to the file's
// config.providers. If the file looks like a broker's server.properties, missing settings take
// Kafka's defaults. Otherwise they remain unknown.
func OfFile(source string, values map[string]string) *Broker {
	b := &Broker{values: map[string]Value{}}
	for name, text := range values {
		v := Value{Source: source}
		v.Text, v.unresolved = resolve(text, values)
		b.values[name] = v
		if slices.Contains(brokerOnlySettings, name) {
			b.wholeFileSource = source
		}
	}
	return b
}

// With returns a copy of b in which the named setting has the value text, attributed to source.
func (b *Broker) With(source, name, text string) *Broker {
	out := b.clone()
	out.values[name] = Value{Text: text, Source: source}
	return out
}

// clone returns a copy that the caller may modify. The copy of nil is an empty Broker.
func (b *Broker) clone() *Broker {
	out := &Broker{values: map[string]Value{}}
	if b != nil {
		out.wholeFileSource = b.wholeFileSource
		maps.Copy(out.values, b.values)
	}
	return out
}

// Over returns the settings in b, with any unknown ones filled in from base. If b is a complete
// server.properties, Over takes from base only the settings that were added by WithRecorded.
func (b *Broker) Over(base *Broker) *Broker {
	if b == nil {
		return base
	}
	if base == nil {
		return b
	}
	if b.Complete() {
		base = base.Recorded()
	}

	out := b.clone()
	out.wholeFileSource = cmp.Or(b.wholeFileSource, base.wholeFileSource)
	for name, v := range base.values {
		if _, known := b.Lookup(name); !known {
			out.values[name] = v
		}
	}
	return out
}

// Equal reports whether b and other have the same values from the same sources.
func (b *Broker) Equal(other *Broker) bool {
	if b == nil || other == nil {
		return b == other
	}
	return b.wholeFileSource == other.wholeFileSource && maps.Equal(b.values, other.values)
}

// kafkaDefaults are the defaults that all releases from 0.11 to 3.9 have in common.
var kafkaDefaults = map[string]string{
	MinISR:                      "1",
	AutoCreateTopics:            "true",
	model.UncleanSetting:        "false",
	SetACL:                      "false",
	engine.TieredStorageSetting: "false",
}

// Lookup returns the value of the named setting. known is false if the setting wasn't provided and
// its default can't be assumed.
func (b *Broker) Lookup(name string) (v Value, known bool) {
	if b == nil {
		return Value{}, false
	}
	if given, ok := b.values[name]; ok {
		return given, true
	}
	if !b.Complete() {
		return Value{}, false
	}
	text, known := kafkaDefaults[name]
	return Value{Text: text, Source: b.wholeFileSource}, known
}

// Switch is like Lookup for a boolean setting.
func (b *Broker) Switch(name string) (on, known bool) {
	v, known := b.Lookup(name)
	return model.IsOn(v.Text), known
}

// HasAnalysisSettings reports whether b has any information that is useful for analyzing a cluster. That means either a
// complete server.properties or at least one of the main settings that the analysis depends on.
func (b *Broker) HasAnalysisSettings() bool {
	if b.Complete() {
		return true
	}
	for _, name := range append([]string{MinISR, CreateTopicPolicy}, analysisAndControllerSettings...) {
		if _, known := b.Lookup(name); known {
			return true
		}
	}
	return false
}

// Complete reports whether the settings include a broker's entire server.properties.
func (b *Broker) Complete() bool { return b != nil && b.wholeFileSource != "" }

// IsKRaft reports whether the settings are those of a KRaft broker or controller.
func (b *Broker) IsKRaft() bool {
	roles, _ := b.Lookup(processRoles)
	return strings.TrimSpace(roles.Text) != ""
}

// MinISR returns the value of min.insync.replicas. known is false if the value is unknown or invalid.
func (b *Broker) MinISR() (n int, known bool) {
	v, _ := b.Lookup(MinISR)
	n, err := strconv.Atoi(strings.TrimSpace(v.Text))
	return n, err == nil && n >= 1
}

// Protocol returns the value of inter.broker.protocol.version, or model.NoIBP if it is unknown.
func (b *Broker) Protocol() model.InterBrokerProtocol {
	v, _ := b.Lookup(Protocol)
	protocol, _ := model.ParseInterBrokerProtocol(strings.TrimSpace(v.Text))
	return protocol
}

// Listener returns the name of the inter-broker listener, or "" if it is unknown.
func (b *Broker) Listener() string {
	v, named := b.Lookup(ListenerName)
	if !named {
		v, _ = b.Lookup(ListenerProtocol)
	}

	// A recorded name is the one that the controller actually used, so it isn't normalized.
	if v.recorded {
		return v.Text
	}
	return strings.ToUpper(strings.TrimSpace(v.Text))
}

// Traits returns the broker properties needed to validate a topic config on the given Kafka release.
func (b *Broker) Traits(release model.Release) engine.BrokerTraits {
	t := engine.BrokerTraits{Release: release, Protocol: b.Protocol(), Settings: map[string]string{}}
	for name, text := range b.Texts() {
		if engine.IsTopicDefault(name) {
			t.Settings[name] = text
		}
	}
	if on, known := b.Switch(engine.TieredStorageSetting); known {
		t.Settings[engine.TieredStorageSetting] = strconv.FormatBool(on)
	}
	return t
}

// Texts returns the values in b, keyed by setting name. Defaults are not included.
func (b *Broker) Texts() map[string]string {
	out := map[string]string{}
	if b != nil {
		for name, v := range b.values {
			out[name] = v.Text
		}
	}
	return out
}

// Resolved returns the named setting's value with surrounding spaces trimmed, or "" if it is unknown. It
// returns an error if the value contains a config provider reference that couldn't be resolved.
func (b *Broker) Resolved(name string) (string, error) {
	v, _ := b.Lookup(name)
	if v.unresolved != nil {
		return "", fmt.Errorf("%s: %s: %w", v.Source, name, v.unresolved)
	}
	return strings.TrimSpace(v.Text), nil
}

// Security returns the settings in the form needed to configure TLS and SASL.
func (b *Broker) Security() security.Settings {
	s := security.Settings{Values: b.Texts(), Unresolved: map[string]error{}}
	for name := range s.Values {
		s.Unresolved[name] = b.values[name].unresolved
	}
	return s
}

// analysisAndControllerSettings lists the main settings that the analysis uses and a Controller also parses.
var analysisAndControllerSettings = []string{DeleteTopicEnable, Protocol, SetACL, model.UncleanSetting, engine.TieredStorageSetting}

// Check validates the main settings that kstate's analysis depends on. It ignores all others, so it
// doesn't guarantee that kstate can act as the controller with these settings.
func (b *Broker) Check() error {
	for _, name := range append([]string{MinISR}, analysisAndControllerSettings...) {
		if _, err := b.Resolved(name); err != nil {
			return err
		}
	}

	if v, given := b.Lookup(MinISR); given {
		if _, valid := b.MinISR(); !valid {
			return fmt.Errorf("%s: %s must be a number from 1 up, not %.40s%s",
				v.Source, MinISR, cmp.Or(model.Printable(v.Text), "empty"), security.QuotesHint(MinISR, v.Text))
		}
	}

	// Validate the other settings by parsing them as a controller would.
	values := b.Texts()
	maps.DeleteFunc(values, func(name, _ string) bool { return !slices.Contains(analysisAndControllerSettings, name) })
	_, err := b.parseNamingSource(values)
	return err
}

// Controller parses the settings for kstate's own controller. It returns an error if any of them is
// invalid or unsupported.
func (b *Broker) Controller() (*Controller, error) {
	for _, name := range Names() {
		if _, err := b.Resolved(name); err != nil {
			return nil, err
		}
	}

	c, err := b.parseNamingSource(b.Texts())
	if err != nil {
		return nil, err
	}
	c.Given = b
	return c, nil
}

// parseNamingSource is like Read, but its error also names the source of the invalid setting.
func (b *Broker) parseNamingSource(values map[string]string) (*Controller, error) {
	c, err := Read(values)
	if e, ok := errors.AsType[*Error](err); ok {
		return nil, fmt.Errorf("%s: %w", b.values[e.Name].Source, e)
	}
	return c, err
}
