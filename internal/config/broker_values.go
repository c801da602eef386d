package config

import (
	"strconv"
	"strings"

	"kstate/engine"
	"kstate/internal/kafka/security"
	"kstate/model"
)

// This file interprets a Broker's settings, which are plain text, as typed values.

// Switch is like Lookup for a boolean setting.
func (b *Broker) Switch(name string) (on, known bool) {
	v, known := b.Lookup(name)
	return model.IsOn(v.Text), known
}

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

	// A name that kstate recorded itself (see WithRecorded) is the one that the controller actually
	// used, so it isn't normalized.
	if v.recorded {
		return v.Text
	}
	return strings.ToUpper(strings.TrimSpace(v.Text))
}

// Traits returns the broker properties needed to validate a topic config on the given Kafka release.
// reports holds the settings that each broker has reported, as for AllKnow.
func (b *Broker) Traits(releases model.ReleaseRange, reports []map[string]string) engine.BrokerTraits {
	t := engine.BrokerTraits{
		Releases:               releases,
		Protocol:               b.Protocol(),
		Settings:               map[string]string{},
		KnowDecompressionLimit: AllKnow(model.DecompressionLimitSetting, reports),
	}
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

// Security returns the settings in the form needed to configure TLS and SASL.
func (b *Broker) Security() security.Settings {
	s := security.Settings{Values: b.Texts(), Unresolved: map[string]error{}}
	for name := range s.Values {
		s.Unresolved[name] = b.values[name].unresolved
	}
	return s
}
