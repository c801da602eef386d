package security

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"kstate/internal/util/userfile"
	"kstate/model/znode"
)

// Settings holds a broker's or client's configuration properties, which may contain secrets.
type Settings struct {
	Values map[string]string

	// Unresolved holds, by setting name, the reason why a value can't be used, such as a
	// ${provider:...} reference that it still contains. That is an error only if the value is needed.
	Unresolved map[string]error

	Origin string // the name of the file; may be empty
	Java   Java

	removedPrefix string // what forZooKeeper has removed from the names, and errors must add again
}

// String returns only the name of the settings file, because the values may be secret.
func (s Settings) String() string { return s.Origin }

// GoString returns the same text as String, so that %#v doesn't print secrets.
func (s Settings) GoString() string { return s.Origin }

// get returns a setting's value without the surrounding spaces. Kafka removes them even from
// passwords. Kafka: ConfigDef.parseType.
func (s Settings) get(name string) string { return userfile.TrimValue(s.Values[name]) }

// checkResolved returns an error if a setting whose name starts with prefix is unresolved.
func (s Settings) checkResolved(prefix string) error {
	for _, name := range slices.Sorted(maps.Keys(s.Unresolved)) {
		if err := s.Unresolved[name]; err != nil && strings.HasPrefix(name, prefix) {
			return s.settingError(name, "%v", err)
		}
	}
	return nil
}

// describeSetting returns a setting's full name and its file, for use in messages.
func (s Settings) describeSetting(name string) string {
	if s.Origin == "" {
		return s.removedPrefix + name
	}
	return s.removedPrefix + name + " in " + s.Origin
}

// errorAt returns an error about a setting or a section of a JAAS file. The caller must keep
// secrets out of the text.
func errorAt(where, format string, args ...any) error {
	return fmt.Errorf("%s: %s", where, fmt.Sprintf(format, args...))
}

// settingError is like errorAt, but names the setting's file, and adds a hint if the value is quoted.
func (s Settings) settingError(name, format string, args ...any) error {
	hint := cmp.Or(QuotesHint(name, s.Values[name]), encodingHint(s.Values[name]))
	return fmt.Errorf("%w%s", errorAt(s.describeSetting(name), format, args...), hint)
}

// listenerPrefix returns the prefix of the settings that apply to only one listener.
func listenerPrefix(listener string) string {
	return "listener.name." + strings.ToLower(listener) + "."
}

// forListener returns a broker's settings as they apply to one of its listeners. Settings with the
// listener's prefix override those without it. Kafka: AbstractConfig.valuesWithPrefixOverride.
func (s Settings) forListener(listener string) Settings {
	values := map[string]string{}
	unresolved := map[string]error{}
	maps.Copy(values, s.Values)
	maps.Copy(unresolved, s.Unresolved)

	prefix := listenerPrefix(listener)
	for name, value := range withPrefixRemoved(s.Values, prefix) {
		values[name] = value
		unresolved[name] = s.Unresolved[prefix+name] // nil if the override is resolved
	}

	s.Values = values
	s.Unresolved = unresolved
	return s
}

// withPrefixRemoved returns the entries whose names start with prefix, under their names without it.
func withPrefixRemoved[V any](all map[string]V, prefix string) map[string]V {
	out := map[string]V{}
	for name, value := range all {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			out[rest] = value
		}
	}
	return out
}

// splitList returns the non-empty items of a comma-separated list, without surrounding spaces.
func splitList(text string) []string {
	var items []string
	for part := range strings.SplitSeq(text, ",") {
		if item := strings.TrimSpace(part); item != "" {
			items = append(items, item)
		}
	}
	return items
}

// Redacted returns a broker or client setting's value in a form that is safe to display. It returns
// "[hidden]" for a secret setting and Excerpt(value) otherwise.
func Redacted(name, value string) string {
	if znode.IsSecretBrokerSetting(name) {
		return "[hidden]"
	}
	return Excerpt(value)
}

var inQuotes = regexp.MustCompile(`^(".*"|'.*')$`)

// QuotesHint returns advice to remove the quotes around a setting's value, for appending to an
// error message. It returns "" if the value isn't quoted. It also returns "" for a secret setting,
// because the hint would reveal part of the value.
func QuotesHint(name, value string) string {
	if znode.IsSecret(name) || !inQuotes.MatchString(strings.TrimSpace(value)) {
		return ""
	}
	return ". Remove the quotes, which Kafka reads as part of the value"
}

// encodingHint returns advice for a value that was saved as UTF-8 and read as ISO 8859-1, or "" for
// any other. It quotes no part of the value, which may be a password.
func encodingHint(value string) string {
	saved, isLatin1 := userfile.Latin1(value)
	if !isLatin1 || string(saved) == value || !utf8.Valid(saved) {
		return ""
	}
	return `. Kafka reads this file as ISO 8859-1, not UTF-8: write each accented letter as an escape, such as \u00e4`
}

// maxExcerpt is the largest number of a value's bytes that an error quotes.
const maxExcerpt = 120

// firstWord matches a name, number or path at the start of a value, such as /etc/kafka/a-1.jks.
var firstWord = regexp.MustCompile(`^[\pL\pN./_-]*`)

// Excerpt returns the part of a setting's value that is safe to quote in an error. A missing
// newline or a stray backslash can merge other settings, including passwords, into a value. Values
// that look merged or are very long are therefore truncated after the first word.
func Excerpt(value string) string {
	value = strings.TrimSpace(value)
	if len(value) <= maxExcerpt && !strings.ContainsFunc(value, mayEndKey) && !znode.IsSecret(value) {
		return value
	}

	word := firstWord.FindString(value[:min(len(value), maxExcerpt)])
	if word == value {
		return value
	}
	return word + "..."
}

// mayEndKey reports whether r could separate a merged setting's key from its value. A colon could
// too, but it doesn't count, because addresses contain one.
func mayEndKey(r rune) bool { return r == '=' || unicode.IsSpace(r) || unicode.IsControl(r) }
