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
		_, ofController := known[name]
		return !judgesBy(name) && !ofController && !connects.MatchString(name)
	})
})

// Knows tells whether a name is that of a setting of brokers or clients. What a listener or a provider has
// of its own may have any name.
func Knows(name string) bool {
	_, listed := slices.BinarySearch(knownSettings(), name)
	return listed || strings.HasPrefix(name, "listener.name.") || strings.HasPrefix(name, "config.providers.")
}

// Meant is the setting that kstate uses, and of which an unknown name seems to be a misspelling; or "".
func Meant(name string) string {
	if Knows(name) {
		return ""
	}
	for _, prefix := range []string{bitnamiPrefix, variablePrefix} { // the variables from which images of Kafka write the file
		name = strings.TrimPrefix(name, prefix)
	}
	return spell.Meant(name, usedSettings())
}
