package config

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/util/userfile"
)

// decodeVariables replaces the values of a container's variables with those that its broker reads.
// The images of Apache, Confluent and Bitnami write each as NAME=VALUE into server.properties, in UTF-8
// and without escaping anything. So `\\.` reaches the broker as `\.`.
//
// Bitnami's passes a value through sed if its stock file mentions the setting. That is not mirrored,
// because it matters only for a backslash or an ampersand in such settings as listeners and log.dirs.
//
// Kafka: KafkaDockerWrapper.prepareServerConfigs.
func (p *Process) decodeVariables() error {
	variables := maps.Clone(p.Values)
	p.brokenPaths = map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		// Variables such as KAFKA_OPTS are for the JVM. An undecoded value must stay recognizable.
		isForJVM := name == "opts" || strings.HasSuffix(name, ".opts")
		if isForJVM || userfile.CheckValue(variables[name]) != nil {
			continue
		}

		written, err := parseSavedProperties([]byte(name + "=" + variables[name]))
		if err == nil {
			err = written.escapeErr(Knows)
		}
		if err != nil {
			return fmt.Errorf("the variable for %s, %w", name, err)
		}

		// The further lines of a value are settings of their own, unless a backslash joins them.
		for key, value := range written.Values {
			if key == name || Knows(key) {
				p.Values[key] = value
				p.brokenPaths[key] = written.brokenPaths[key]
			}
		}
	}
	return nil
}
