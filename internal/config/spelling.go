package config

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"kstate/internal/util/spell"
	"kstate/model/znode"
)

// otherSettings lists the settings that kstate reads but znode.PlainBrokerSettings lacks. These are
// secrets and settings of clients.
var otherSettings = []string{
	"config.providers", "security.protocol", "sasl.mechanism", "sasl.jaas.config",
	"ssl.key.password", "ssl.keystore.password", "ssl.keystore.key", "ssl.keystore.certificate.chain",
	"ssl.truststore.password", "ssl.truststore.certificates",
	"zookeeper.ssl.keystore.password", "zookeeper.ssl.truststore.password",
}

// knownSettings returns the sorted names of all settings that kstate recognizes.
var knownSettings = sync.OnceValue(func() []string {
	names := slices.Concat(znode.PlainBrokerSettings(), otherSettings, Names())
	slices.Sort(names)
	return slices.Compact(names)
})

// usedSettings returns the known settings that can affect kstate's analysis, its controller or its
// connections.
var usedSettings = sync.OnceValue(func() []string {
	connectionSetting := regexp.MustCompile(`^(ssl|sasl|security|zookeeper|inter\.broker)\.`)
	var used []string
	for _, name := range knownSettings() {
		_, affectsController := parsers[name]
		if affectsAnalysis(name) || affectsController || connectionSetting.MatchString(name) {
			used = append(used, name)
		}
	}
	return used
})

// Knows reports whether name is a known broker or client setting. Any name that starts with
// "listener.name." or "config.providers." counts as known.
func Knows(name string) bool {
	_, listed := slices.BinarySearch(knownSettings(), name)
	return listed || strings.HasPrefix(name, "listener.name.") || strings.HasPrefix(name, "config.providers.")
}

// SuggestName suggests a correction for a misspelled setting name, choosing among the settings that
// kstate uses. It returns "" if name is valid or there is no close match.
func SuggestName(name string) string {
	if Knows(name) {
		return ""
	}

	// The name may be that of a container's environment variable, such as KAFKA_BROKER_ID.
	name = strings.TrimPrefix(name, bitnamiPrefix)
	name = strings.TrimPrefix(name, variablePrefix)
	return spell.Meant(name, usedSettings())
}
