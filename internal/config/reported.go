package config

import (
	"maps"

	"kstate/engine"
	"kstate/model"
)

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
	case model.DecompressionLimitSetting:
		// Its presence shows that topics may have this config; see AllKnow.
		return true
	case SetACL:
		// It controls how kstate itself writes, which is decided before the brokers are queried.
		return false
	}
	return affectsAnalysis(name) && new(Broker).With(BrokersSource, name, text).Check() == nil
}

// AllKnow returns how certain it is that every broker knows the named config, given the settings that each
// has reported. A report is empty if the broker made none. A broker reports a value for each config that it
// knows, but hides that of any other, even if its server.properties has one. Kafka: KafkaConfig.maybeSensitive.
func AllKnow(name string, reports []map[string]string) engine.Certainty {
	if len(reports) == 0 {
		return engine.Perhaps
	}

	certainty := engine.Certainly
	for _, report := range reports {
		if len(report) == 0 {
			certainty = engine.Perhaps
		} else if _, knows := report[name]; !knows {
			return engine.CertainlyNot
		}
	}
	return certainty
}
