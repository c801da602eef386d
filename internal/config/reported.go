package config

import "maps"

// These sources of settings take precedence over all others. They are listed from highest to lowest.
const (
	OverrideSource          = "--override"
	runningControllerSource = "kstate as the controller"
	BrokersSource           = "the brokers"
)

// Overrides reports whether the named setting comes from --override or from kstate's own running
// controller. Such settings take precedence over values reported by brokers.
func (b *Broker) Overrides(name string) bool {
	v, _ := b.Lookup(name)
	return v.Source == OverrideSource || v.Source == runningControllerSource
}

// WithReported returns b updated with the values that the running brokers reported. Reported values
// replace those from a properties file, because the file may be stale or belong to another broker.
// They don't replace settings for which Overrides returns true.
func (b *Broker) WithReported(values map[string]string) *Broker {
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

// WorthKeeping filters a broker's reported settings, keeping only the valid ones that kstate uses
// to analyze a cluster.
func WorthKeeping(values map[string]string) map[string]string {
	kept := maps.Clone(values)
	maps.DeleteFunc(kept, func(name, text string) bool { return !isWorthKeeping(name, text) })
	return kept
}

func isWorthKeeping(name, text string) bool {
	switch name {
	case SessionTimeout:
		// It doesn't affect the analysis, but previews quote it.
		return true
	case SetACL:
		// It controls how kstate itself writes, which is decided before the brokers are queried.
		return false
	}
	return affectsAnalysis(name) && new(Broker).With(BrokersSource, name, text).Check() == nil
}
