package config

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"kstate/internal/util/spell"
	"kstate/model"
)

// otherSettings are those that kstate reads and model.PlainBrokerSettings lacks: secrets, and settings of clients.
var otherSettings = []string{"config.providers", "security.protocol", "sasl.mechanism", "sasl.jaas.config",
	"ssl.key.password", "ssl.keystore.password", "ssl.keystore.key", "ssl.keystore.certificate.chain", "ssl.truststore.password", "ssl.truststore.certificates",
	"zookeeper.ssl.keystore.password", "zookeeper.ssl.truststore.password"}

// knownSettings are sorted.
var knownSettings = sync.OnceValue(func() []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(model.PlainBrokerSettings(), otherSettings, Names()))))
})

// usedSettings are those on which an answer or a connection of kstate's can depend.
var usedSettings = sync.OnceValue(func() []string {
	connects := regexp.MustCompile(`^(ssl|sasl|security|zookeeper|inter\.broker)\.`)
	return slices.DeleteFunc(slices.Clone(knownSettings()), func(name string) bool {
		_, ofController := parsers[name]
		return !affectsAnalysis(name) && !ofController && !connects.MatchString(name)
	})
})

// Knows reports whether name is a known broker or client setting. Any name that starts with
// "listener.name." or "config.providers." counts as known.
func Knows(name string) bool {
	_, listed := slices.BinarySearch(knownSettings(), name)
	return listed || strings.HasPrefix(name, "listener.name.") || strings.HasPrefix(name, "config.providers.")
}

// Meant suggests a correction for a misspelled setting name, choosing among the settings that
// kstate uses. It returns "" if name is valid or there is no close match.
func Meant(name string) string {
	if Knows(name) {
		return ""
	}
	for _, prefix := range []string{bitnamiPrefix, variablePrefix} { // the variables from which images of Kafka write the file
		name = strings.TrimPrefix(name, prefix)
	}
	return spell.Meant(name, usedSettings())
}
