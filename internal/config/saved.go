package config

import (
	"slices"

	"kstate/engine"
)

// Saved are given settings as tree files and bundles hold them. They are only those by which kstate
// judges a cluster, so none is a secret.
type Saved struct {
	Values map[string]string `json:"values"`
	// Complete tells that they are from a whole server.properties: what they lack has Kafka's default.
	Complete bool `json:"complete,omitempty"`
}

// judgesBy tells whether an answer of kstate's can depend on a setting.
func judgesBy(name string) bool {
	return slices.Contains([]string{MinISR, CreateTopicPolicy, AutoCreateTopics, AutoRebalance, ImbalancePercentage, ImbalanceInterval, OffsetsFactor, TransactionsFactor}, name) ||
		slices.Contains(judged, name) || engine.IsTopicDefault(name)
}

// Saved returns what is worth saving of the given settings, or nil if there is nothing.
func (b *Broker) Saved() *Saved {
	if b == nil {
		return nil
	}
	s := &Saved{Values: map[string]string{}, Complete: b.Complete()}
	for name, v := range b.values {
		if !v.recorded && judgesBy(name) {
			s.Values[name] = v.Text
		}
	}
	if len(s.Values) == 0 && !s.Complete {
		return nil
	}
	return s
}

// Broker returns the settings as given by source. It is nil if s is. It fails as Broker.Check does.
func (s *Saved) Broker(source string) (*Broker, error) {
	if s == nil {
		return nil, nil
	}
	b := &Broker{values: map[string]Value{}}
	if s.Complete {
		b.file = source
	}
	for name, text := range s.Values {
		b.values[name] = Value{Text: text, Source: source}
	}
	return b, b.Check()
}
