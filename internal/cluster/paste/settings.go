package paste

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"kstate/engine"
	"kstate/model"
)

var (
	settingStart   = regexp.MustCompile(`^[a-z][\w.-]*=`)
	restOfSettings = regexp.MustCompile(`^[\w.,=:*"{}\[\]-]+$`)
	topicSettings  = sync.OnceValue(engine.TopicSettingNames)
)

// parseSettings parses a config list such as "a=1,b=2,3". Values may contain commas, which Kafka
// doesn't escape. It also returns the name of the last config in the list.
func parseSettings(text string) (settings map[string]string, last string) {
	parts := map[string][]string{}
	for part := range strings.SplitSeq(text, ",") {
		if next := strings.TrimSpace(part); settingStart.MatchString(next) {
			last, part, _ = strings.Cut(next, "=")
			parts[last] = nil
		}
		parts[last] = append(parts[last], part)
	}
	delete(parts, "")
	settings = map[string]string{}
	for name, list := range parts {
		settings[name] = strings.Join(list, ",")
	}
	if bare := firstWord(settings[last]); !valid(last, settings[last]) && valid(last, bare) {
		settings[last] = bare
	}
	return settings, last
}

// valid reports whether value is valid for the named topic config. It accepts any value for a
// config that Kafka doesn't define, because it may be a vendor extension.
func valid(name, value string) bool {
	_, known := slices.BinarySearch(topicSettings(), name)
	return !known || engine.CheckTopicConfig(name, value) == nil
}

// lookBack is how much of a list of settings is searched for the last of them, so that a long one costs no more.
const lookBack = 200

// continuesSettings reports whether text ends in a config list that wraps onto the next line
// (rest). It returns false if joining the lines would make a valid value invalid.
func continuesSettings(text, rest string) bool {
	word, after, _ := strings.Cut(strings.ReplaceAll(rest, "\t", " "), " ")
	if after = strings.TrimSpace(after); !startsWithField.MatchString(after) && !strings.HasPrefix("MarkedForDeletion", after) { // that field, wrapped again, or nothing
		return false
	}
	if word = cmp.Or(firstWord(word), word); !restOfSettings.MatchString(word) {
		return false
	}
	text = text[max(0, len(text)-lookBack):]
	if _, list, found := strings.Cut(text, "Configs:"); found {
		text = list
	}
	settings, last := parseSettings(text)
	more, _, _ := strings.Cut(word, ",")
	return strings.HasSuffix(text, ",") || !valid(last, settings[last]) || valid(last, settings[last]+more)
}

// putSettings sets t's configs, dropping any values that a broker would reject. The last argument
// describes the location in the pasted text, for use in messages.
func (c *cluster) putSettings(t *topic, settings map[string]string, where string) {
	t.settings, t.lacksSetting = settings, false
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if !valid(name, settings[name]) {
			c.skip("%s has %s=%.40s, which is not valid", where, name, model.Printable(settings[name]))
			delete(settings, name)
			t.lacksSetting = true
		}
	}
}
