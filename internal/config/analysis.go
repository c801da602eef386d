package config

import (
	"slices"

	"kstate/engine"
	"kstate/model"
)

// This file lists the settings that kstate's analysis of a cluster depends on.

// analysisAndControllerSettings lists the main settings that the analysis uses and a Controller
// also parses.
var analysisAndControllerSettings = []string{DeleteTopicEnable, Protocol, SetACL, model.UncleanSetting, engine.TieredStorageSetting}

// otherAnalysisSettings lists the settings that the analysis uses, besides
// analysisAndControllerSettings and the defaults of topic configs.
var otherAnalysisSettings = []string{
	MinISR, CreateTopicPolicy, AutoCreateTopics,
	AutoRebalance, ImbalancePercentage, ImbalanceInterval,
	OffsetsFactor, TransactionsFactor,
}

// affectsAnalysis reports whether kstate's analysis of a cluster can depend on a setting.
func affectsAnalysis(name string) bool {
	return slices.Contains(otherAnalysisSettings, name) ||
		slices.Contains(analysisAndControllerSettings, name) ||
		engine.IsTopicDefault(name)
}

// HasAnalysisSettings reports whether b has any information that is useful for analyzing a cluster.
// That means either a complete server.properties or at least one of the main settings that the
// analysis depends on.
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
