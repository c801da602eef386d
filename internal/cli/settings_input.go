package cli

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/config"
)

// This file parses the two inputs for broker settings: properties files and --override KEY=VALUE.
// It also warns about keys that have no effect. settings.go combines the results.

// The warnings about a properties file. Both begin with the flag and the name of the file.
const (
	msgSettingJoined     = "--%s %s: %s in line %d has no effect, in Kafka either: the line before it ends with a backslash, which joins the two"
	msgSettingMisspelled = "--%s %s: %s is not a known setting, so it has no effect; did you mean %s?"
)

// settingsInFile returns the settings in the file that flag names, with their config providers resolved.
// If the file describes several containers, config.OneBroker picks one, or fails if they disagree.
func settingsInFile(inv *invocation, flag anyFlag, name string) (*config.Broker, error) {
	processes, err := inv.readPropertiesFile(flag, name)
	if err != nil {
		return nil, err
	}

	origin := "--" + flag.Name() + " " + name
	broker, err := config.OneBroker(processes)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", origin, err)
	}
	return broker.Broker(origin), nil
}

// readPropertiesFile reads and caches a properties file that flag names. It returns the settings of at
// least one process. There can be several only for --properties, whose file may instead list the
// environment variables of containers.
func (inv *invocation) readPropertiesFile(flag anyFlag, name string) ([]config.Process, error) {
	if processes, ok := inv.fileCache.properties[name]; ok {
		return processes, nil
	}

	file, err := config.ParseProperties(inv.inputFile(name))
	var processes []config.Process
	if err == nil && sameFlag(flag, propertiesFlag) {
		processes, err = file.Processes()
	} else if err == nil {
		processes, err = file.AsOneProcess()
	}
	if err != nil {
		return nil, source.Tag(errBadFile, fmt.Errorf("--%s %s: %w", flag.Name(), name, err))
	}

	if inv.fileCache.properties == nil {
		inv.fileCache.properties = map[string][]config.Process{}
	}
	inv.fileCache.properties[name] = processes

	for _, setting := range file.ContinuedLines {
		inv.notify(fmt.Sprintf(msgSettingJoined, flag.Name(), name, setting.Name, setting.Line))
	}
	for _, process := range processes {
		inv.warnMisspelledSettings(flag, name, process)
	}
	return processes, nil
}

// warnMisspelledSettings warns about each key that resembles a setting that the process lacks.
func (inv *invocation) warnMisspelledSettings(flag anyFlag, name string, process config.Process) {
	for _, key := range slices.Sorted(maps.Keys(process.Values)) {
		corrected := config.SuggestName(key)
		if _, alsoSet := process.Values[corrected]; corrected != "" && !alsoSet {
			inv.notify(fmt.Sprintf(msgSettingMisspelled, flag.Name(), name, key, corrected))
		}
	}
}

// addOverridesAndValidate is like addOverrides, but also validates all the resulting settings.
func addOverridesAndValidate(inv *invocation, broker *config.Broker) (*config.Broker, error) {
	broker, err := addOverrides(inv, broker)
	if err != nil {
		return nil, err
	}
	if err := broker.Check(); err != nil {
		return nil, invalidSettingError(inv, err)
	}
	return broker, nil
}

// invalidSettingError blames an invalid setting on the file that it came from, or else on the command line.
func invalidSettingError(inv *invocation, err error) error {
	invalid, ok := errors.AsType[*config.SourceError](err)
	if ok && invalid.Source != config.OverrideSource {
		return source.Tag(errBadFile, err)
	}
	return inv.usageErrorf("%v", err)
}

// addOverrides returns the broker's settings with --override applied.
func addOverrides(inv *invocation, broker *config.Broker) (*config.Broker, error) {
	for _, override := range inv.get(overrideFlag) {
		key, value, isPair := strings.Cut(override, "=")
		key = strings.TrimSpace(key)
		if !isPair || key == "" {
			// A password may follow a colon or a space, so the error repeats only what precedes them.
			firstWord, _, _ := strings.Cut(strings.ReplaceAll(key, ":", " "), " ")
			return nil, inv.usageErrorf("--override %s...: must be KEY=VALUE", firstWord)
		}
		broker = broker.With(config.OverrideSource, key, value)
	}
	return broker, nil
}

// warnUnknownOverrides warns about keys in --override that Kafka doesn't know. They aren't errors,
// because they may belong to a plugin.
func (inv *invocation) warnUnknownOverrides() {
	for _, override := range inv.get(overrideFlag) {
		key, _, isPair := strings.Cut(override, "=")
		key = strings.TrimSpace(key)
		mayHoldPassword := strings.ContainsAny(key, ": ")
		if !isPair || key == "" || config.Knows(key) || mayHoldPassword {
			continue
		}

		text := "--override " + key + ": not a known broker setting, so it has no effect"
		if corrected := config.SuggestName(key); corrected != "" {
			text += "; did you mean " + corrected + "?"
		}
		inv.notify(text)
	}
}
