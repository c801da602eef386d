package migrate

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/config"
	"kstate/internal/util/text"
	"kstate/model/znode"
)

// This file turns the config files that the operator passes into Processes. Such a file may be a
// server.properties, a container's environment or a Kubernetes manifest, and may describe several nodes.

// ProcessesInFile returns a Process for each configuration that was parsed from the named file. It returns
// an error if a configuration can't be checked reliably, for example because it contains placeholders.
func ProcessesInFile(file string, parsed []config.Process) ([]Process, error) {
	var processes []Process
	for _, p := range parsed {
		name := file
		if len(parsed) > 1 {
			name = fmt.Sprintf("%s (%s)", file, p.Name)
		}
		if err := verifyCheckable(name, p); err != nil {
			return nil, err
		}

		processes = append(processes, Process{
			Name:            name,
			Settings:        p.Values,
			FromFile:        true,
			lines:           p.Lines,
			encodingFlaws:   p.EncodingProblems,
			mayBeIncomplete: p.Form != config.PropertiesFile || isTemplate(p.Values),
		})
	}
	return processes, nil
}

// verifyCheckable returns an error if the checks can't rely on p's settings. The error refers to p by
// name, and ends with advice on what to pass instead.
func verifyCheckable(name string, p config.Process) error {
	if p.Form == config.BrokersLog {
		return fmt.Errorf("%s is a broker's log with its KafkaConfig values, so there is no verdict. "+
			"Give a server.properties, or --bootstrap-server", name)
	}
	if !p.IsKafka() {
		return fmt.Errorf("%s is not understood, so there is no verdict: "+
			"it has none of zookeeper.connect, broker.id, node.id and process.roles. %s", name, config.GiveSettings)
	}

	essentialSettings := []string{rolesSetting, "node.id", migrationFlagSetting, votersSetting, config.Protocol}
	for _, setting := range essentialSettings {
		value := p.Values[setting]
		if placeholder.MatchString(value) || strings.ContainsAny(value, `"'`) {
			return fmt.Errorf("%s is not understood, so there is no verdict: %s=%.60s has a placeholder or quotes. %s",
				name, setting, text.Printable(value), config.GiveSettings)
		}
	}
	return nil
}

// placeholder matches the start of a value that a template, a shell or a container fills in later:
// ${name}, $(command), $NAME, {{ name }}, {% ... %} or <%= name %>.
var placeholder = regexp.MustCompile(`\$[{(A-Z]|\{[{%]|<%`)

// isTemplate reports whether a file has placeholders that must be filled in before Kafka reads it.
func isTemplate(settings map[string]string) bool {
	kafkaResolvesValues := settings["config.providers"] != ""
	for name, value := range settings {
		if placeholder.MatchString(name) {
			return true
		}
		if kafkaResolvesValues {
			continue
		}

		// A password or a regular expression may look like a placeholder without being one.
		isPlainValue := isNonSecret(name) && !holdsRegexps(name)
		if isPlainValue && placeholder.MatchString(value) {
			return true
		}
	}
	return false
}

// holdsRegexps reports whether a setting holds regular expressions, as ssl.principal.mapping.rules does.
func holdsRegexps(name string) bool { return strings.HasSuffix(name, ".rules") }

var nonSecretSettings = znode.PlainBrokerSettings()

// isNonSecret reports whether a setting is known not to be a secret.
func isNonSecret(name string) bool { return slices.Contains(nonSecretSettings, name) }
