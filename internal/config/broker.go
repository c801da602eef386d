package config

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/engine"
	"kstate/internal/util/userfile"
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
//
// Most values are supplied by the operator. The others are called recorded: they come from kstate's
// own controller, a saved tree file or a bundle (see WithRecorded).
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
	unresolved   error // why Text can't be used, such as a ${provider:...} that is still in it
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
		v.unresolved = cmp.Or(v.unresolved, userfile.CheckValue(v.Text))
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

// Over layers b over base: it returns the settings in b, with any unknown ones filled in from base.
// If b is a whole server.properties, Over takes only the recorded settings from base.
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

// Complete reports whether the settings include a broker's entire server.properties.
func (b *Broker) Complete() bool { return b != nil && b.wholeFileSource != "" }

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

// Resolved returns the named setting's value with surrounding spaces trimmed, or "" if it is
// unknown. It returns an error if the value couldn't be decoded, or contains a config provider
// reference that couldn't be resolved.
func (b *Broker) Resolved(name string) (string, error) {
	v, _ := b.Lookup(name)
	if v.unresolved != nil {
		return "", &SourceError{Source: v.Source, Err: fmt.Errorf("%s: %w", name, v.unresolved)}
	}
	return userfile.TrimValue(v.Text), nil
}
