package config

// Saved is the form in which broker settings are stored in tree files and bundles. It includes only
// the settings that kstate's analysis depends on, so it contains no secrets.
type Saved struct {
	Values map[string]string `json:"values"`
	// Complete is true if the values come from a whole server.properties, so that missing settings
	// have Kafka's defaults.
	Complete bool `json:"complete,omitempty"`
}

// Saved returns the settings to store in a tree file or bundle, or nil if there are none. It
// includes only settings that kstate's analysis uses, and omits those added by WithRecorded.
func (b *Broker) Saved() *Saved {
	if b == nil {
		return nil
	}

	s := &Saved{Values: map[string]string{}, Complete: b.Complete()}
	for name, v := range b.values {
		if !v.recorded && affectsAnalysis(name) {
			s.Values[name] = v.Text
		}
	}
	if len(s.Values) == 0 && !s.Complete {
		return nil
	}
	return s
}

// Broker converts s to a Broker whose settings are attributed to source, and validates it with
// Broker.Check. It returns nil if s is nil.
func (s *Saved) Broker(source string) (*Broker, error) {
	if s == nil {
		return nil, nil
	}

	b := &Broker{values: map[string]Value{}}
	if s.Complete {
		b.wholeFileSource = source
	}
	for name, text := range s.Values {
		b.values[name] = Value{Text: text, Source: source}
	}
	return b, b.Check()
}
