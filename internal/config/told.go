package config

import "maps"

// The sources of settings that rank above all others, the higher one first.
const (
	OverrideSource = "--override"
	inForceSource  = "kstate as the controller"
	BrokersSource  = "the brokers"
)

// Overrides tells whether the operator has given a setting with --override, or kstate has it as the
// controller of real brokers.
func (b *Broker) Overrides(name string) bool {
	v, _ := b.Lookup(name)
	return v.Source == OverrideSource || v.Source == inForceSource
}

// WithTold adds settings that the brokers have in force. They win over a file, which may be old or
// another broker's, but not over --override.
func (b *Broker) WithTold(values map[string]string) *Broker {
	if len(values) == 0 {
		return b
	}
	out := b.clone()
	for name, text := range values {
		if !b.Overrides(name) {
			out.values[name] = Value{Text: text, Source: BrokersSource}
		}
	}
	return out
}

// WorthKeeping returns those of a broker's settings by which kstate judges a cluster, and whose values
// it understands.
func WorthKeeping(values map[string]string) map[string]string {
	out := maps.Clone(values)
	maps.DeleteFunc(out, func(name, text string) bool {
		if name == SessionTimeout { // it decides nothing, but previews quote it
			return false
		}
		// SetACL says how kstate itself writes, which is settled before the brokers are asked.
		return !judgesBy(name) || name == SetACL || new(Broker).With(BrokersSource, name, text).Check() != nil
	})
	return out
}
