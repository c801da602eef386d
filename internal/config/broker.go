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

// The names of the settings by which kstate judges a cluster, besides model.UncleanSetting and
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

// Broker has what is known of the brokers' server.properties, which ZooKeeper does not show.
// Each setting knows its source. A nil *Broker knows nothing. It never changes.
type Broker struct {
	values map[string]Value
	file   string // the source that was a whole server.properties; empty if there was none
}

// Value is the value of a setting, and where it comes from, as in --properties FILE.
type Value struct {
	Text, Source string
	recorded     bool  // see WithRecorded
	unresolved   error // why Text still has a ${provider:...} in it
}

// signsOfABroker are settings of which every broker's file has one, and no file of a client or of ZooKeeper.
var signsOfABroker = []string{ZooKeeperConnect, "broker.id", "node.id", "log.dirs", "log.dir"}

// OfFile returns the settings of a file. If that is a broker's server.properties, what it lacks has
// Kafka's default. Any other file says nothing about what it lacks. References to the file's
// config.providers are resolved.
func OfFile(source string, values map[string]string) *Broker {
	b := &Broker{values: map[string]Value{}}
	for name, text := range values {
		v := Value{Source: source}
		v.Text, v.unresolved = resolve(text, values)
		b.values[name] = v
		if slices.Contains(signsOfABroker, name) {
			b.file = source
		}
	}
	return b
}

// With returns the same settings with one added or replaced.
func (b *Broker) With(source, name, text string) *Broker {
	out := b.clone()
	out.values[name] = Value{Text: text, Source: source}
	return out
}

func (b *Broker) clone() *Broker {
	out := &Broker{values: map[string]Value{}}
	if b != nil {
		out.file = b.file
		maps.Copy(out.values, b.values)
	}
	return out
}

// Over returns these settings, and those of base about which they say nothing. A whole
// server.properties replaces all that was given before.
func (b *Broker) Over(base *Broker) *Broker {
	if b == nil || base == nil {
		return cmp.Or(b, base)
	}
	if b.Complete() {
		base = base.Recorded()
	}
	out := b.clone()
	out.file = cmp.Or(b.file, base.file)
	for name, v := range base.values {
		if _, known := b.Lookup(name); !known {
			out.values[name] = v
		}
	}
	return out
}

// Equal tells whether both have the same values from the same sources.
func (b *Broker) Equal(other *Broker) bool {
	if b == nil || other == nil {
		return b == other
	}
	return b.file == other.file && maps.Equal(b.values, other.values)
}

// fileDefaults are the defaults that all releases from 0.11 to 3.9 have in common.
var fileDefaults = map[string]string{MinISR: "1", AutoCreateTopics: "true", model.UncleanSetting: "false", SetACL: "false", engine.TieredStorageSetting: "false"}

// Lookup finds a setting. known is false if nobody has given it, and its default can't be assumed.
func (b *Broker) Lookup(name string) (v Value, known bool) {
	if b == nil {
		return Value{}, false
	}
	if v, known = b.values[name]; known || b.file == "" {
		return v, known
	}
	text, known := fileDefaults[name]
	return Value{Text: text, Source: b.file}, known
}

// Switch is Lookup for a setting that is true or false.
func (b *Broker) Switch(name string) (on, known bool) {
	v, known := b.Lookup(name)
	return model.IsOn(v.Text), known
}

// Says tells whether anything is known by which kstate judges a cluster.
func (b *Broker) Says() bool {
	return b.Complete() || slices.ContainsFunc(append([]string{MinISR, CreateTopicPolicy}, judged...), func(name string) bool { _, known := b.Lookup(name); return known })
}

// Complete tells whether a whole server.properties was given.
func (b *Broker) Complete() bool { return b != nil && b.file != "" }

// IsKRaft reports whether the settings are those of a KRaft broker or controller.
func (b *Broker) IsKRaft() bool {
	roles, _ := b.Lookup(processRoles)
	return strings.TrimSpace(roles.Text) != ""
}

// MinISR is min.insync.replicas.
func (b *Broker) MinISR() (n int, known bool) {
	v, _ := b.Lookup(MinISR)
	n, err := strconv.Atoi(strings.TrimSpace(v.Text))
	return n, err == nil && n >= 1
}

// Protocol is inter.broker.protocol.version, or NoIBP if that is not known.
func (b *Broker) Protocol() model.InterBrokerProtocol {
	v, _ := b.Lookup(Protocol)
	protocol, _ := model.ParseInterBrokerProtocol(strings.TrimSpace(v.Text))
	return protocol
}

// Listener is the listener that brokers use among themselves, or "" if that is not known.
func (b *Broker) Listener() string {
	v, named := b.Lookup(ListenerName)
	if !named {
		v, _ = b.Lookup(ListenerProtocol)
	}
	if v.recorded {
		return v.Text
	}
	return strings.ToUpper(strings.TrimSpace(v.Text))
}

// Traits are what the validity of a topic's settings depends on.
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

// Texts are the values that were given, by name.
func (b *Broker) Texts() map[string]string {
	out := map[string]string{}
	if b != nil {
		for name, v := range b.values {
			out[name] = v.Text
		}
	}
	return out
}

// Resolved is a value without the spaces around it, or "". It fails if a provider has not given a part of it.
func (b *Broker) Resolved(name string) (string, error) {
	v, _ := b.Lookup(name)
	if v.unresolved != nil {
		return "", fmt.Errorf("%s: %s: %w", v.Source, name, v.unresolved)
	}
	return strings.TrimSpace(v.Text), nil
}

// Security returns the settings from which TLS and SASL are set up.
func (b *Broker) Security() security.Settings {
	s := security.Settings{Values: b.Texts(), Unresolved: map[string]error{}}
	for name := range s.Values {
		s.Unresolved[name] = b.values[name].unresolved
	}
	return s
}

// judged are the settings that a controller has, too, and by which kstate judges a cluster.
var judged = []string{DeleteTopicEnable, Protocol, SetACL, model.UncleanSetting, engine.TieredStorageSetting}

// Check checks the settings by which kstate judges a cluster. All others may have any value, also
// those with which kstate could not be the controller.
func (b *Broker) Check() error {
	for _, name := range append([]string{MinISR}, judged...) {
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
	values := b.Texts()
	maps.DeleteFunc(values, func(name, _ string) bool { return !slices.Contains(judged, name) })
	_, err := b.read(values)
	return err
}

// Controller returns the settings for a controller of kstate's. It fails on those that kstate
// can't honour.
func (b *Broker) Controller() (*Controller, error) {
	for _, name := range Names() {
		if _, err := b.Resolved(name); err != nil {
			return nil, err
		}
	}
	c, err := b.read(b.Texts())
	if err == nil {
		c.Given = b
	}
	return c, err
}

// read is Read with an error that names the source.
func (b *Broker) read(values map[string]string) (*Controller, error) {
	c, err := Read(values)
	if e, ok := errors.AsType[*Error](err); ok {
		return nil, fmt.Errorf("%s: %w", b.values[e.Name].Source, e)
	}
	return c, err
}
