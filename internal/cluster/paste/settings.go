package paste

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"kstate/engine"
	"kstate/internal/util/text"
)

// This file parses a topic's configs, which kafka-topics --describe prints after "Configs:".

var (
	// settingStart matches the beginning of one config, such as "retention.ms=".
	settingStart = regexp.MustCompile(`^[a-z][\w.-]*=`)

	// settingsFragment matches a word that could be a piece of a config list, such as "000,segment.ms=1".
	settingsFragment = regexp.MustCompile(`^[\w.,=:*"{}\[\]-]+$`)
)

// knownSettings returns the sorted names of the topic configs that Kafka defines.
var knownSettings = sync.OnceValue(engine.TopicSettingNames)

// parseSettings parses a config list such as "a=1,b=2,3". Values may contain commas, which Kafka
// doesn't escape. It also returns the name of the last config in the list.
func parseSettings(list string) (settings map[string]string, lastName string) {
	// Split at every comma. A piece that doesn't begin with "name=" continues the previous value.
	pieces := map[string][]string{}
	for piece := range strings.SplitSeq(list, ",") {
		if trimmed := strings.TrimSpace(piece); settingStart.MatchString(trimmed) {
			name, value, _ := strings.Cut(trimmed, "=")
			pieces[name] = []string{value}
			lastName = name
		} else if lastName != "" {
			pieces[lastName] = append(pieces[lastName], piece)
		}
	}

	settings = map[string]string{}
	for name, list := range pieces {
		settings[name] = strings.Join(list, ",")
	}

	// A remark or a closing quote may follow the last value. Remove it if that makes the value valid.
	lastValue := settings[lastName]
	bareValue := firstWord(lastValue)
	if !isValidSetting(lastName, lastValue) && isValidSetting(lastName, bareValue) {
		settings[lastName] = bareValue
	}
	return settings, lastName
}

// isValidSetting reports whether value is valid for the named topic config. It accepts any value
// for a config that Kafka doesn't define, because it may be a vendor extension.
func isValidSetting(name, value string) bool {
	_, known := slices.BinarySearch(knownSettings(), name)
	return !known || engine.CheckTopicConfig(name, value) == nil
}

// continuesSettings reports whether entry ends in a config list that wraps onto the next line. It
// returns false if joining the lines would make a valid value invalid.
func continuesSettings(entry, next string) bool {
	fragment, ok := leadingSettingsFragment(next)
	if !ok {
		return false
	}
	if strings.HasSuffix(entry, ",") {
		return true
	}

	name, value := lastSetting(entry)
	restOfValue, _, _ := strings.Cut(fragment, ",")
	return !isValidSetting(name, value) || isValidSetting(name, value+restOfValue)
}

// leadingSettingsFragment returns the first word of line if it could be a piece of a config list,
// and if nothing but more fields of the entry follows it.
func leadingSettingsFragment(line string) (fragment string, ok bool) {
	word, after, _ := strings.Cut(strings.ReplaceAll(line, "\t", " "), " ")
	after = strings.TrimSpace(after)

	// The field after the configs is MarkedForDeletion, and the next line break may have split it.
	isEmptyOrSplitField := strings.HasPrefix("MarkedForDeletion", after)
	if !isEmptyOrSplitField && !startsWithField.MatchString(after) {
		return "", false
	}

	fragment = cmp.Or(firstWord(word), word)
	return fragment, settingsFragment.MatchString(fragment)
}

// lastSetting returns the config at the end of an entry's text. It examines only the tail of the
// text, so that a long list costs no more than a short one.
func lastSetting(entry string) (name, value string) {
	const tailBytes = 200
	tail := entry[max(0, len(entry)-tailBytes):]
	if _, list, found := strings.Cut(tail, "Configs:"); found {
		tail = list
	}

	settings, name := parseSettings(tail)
	return name, settings[name]
}

// putSettings sets t's configs, dropping any values that a broker would reject. where describes the
// location in the pasted text, for use in messages.
func (c *cluster) putSettings(t *topic, settings map[string]string, where string) {
	t.settings = settings
	t.lacksSetting = false
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if !isValidSetting(name, settings[name]) {
			c.skip("%s has %s=%.40s, which is not valid", where, name, text.Printable(settings[name]))
			delete(settings, name)
			t.lacksSetting = true
		}
	}
}
