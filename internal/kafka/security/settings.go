package security

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"kstate/model"
)

// Settings holds a broker's or client's configuration properties, which may contain secrets.
type Settings struct {
	Values map[string]string
	// Unresolved says why a value still has a ${provider:...} in it. That is an error only where the
	// value is needed.
	Unresolved map[string]error
	Origin     string // the file; may be empty
	Java       Java

	prefix string // what the names in Values lack
}

// String returns only the name of the settings file, because the values may be secret.
func (s Settings) String() string { return s.Origin }

// GoString returns the same text as String, so that %#v doesn't print secrets.
func (s Settings) GoString() string { return s.Origin }

// get leaves out the spaces around a value, as Kafka does even for passwords. Kafka: ConfigDef.parseType.
func (s Settings) get(name string) string { return strings.TrimSpace(s.Values[name]) }

// checkResolved fails if a setting with this beginning is among the Unresolved.
func (s Settings) checkResolved(prefix string) error {
	for _, name := range slices.Sorted(maps.Keys(s.Unresolved)) {
		if err := s.Unresolved[name]; err != nil && strings.HasPrefix(name, prefix) {
			return s.settingError(name, "%v", err)
		}
	}
	return nil
}

// origin names a setting and its file.
func (s Settings) origin(name string) string {
	if s.Origin == "" {
		return s.prefix + name
	}
	return s.prefix + name + " in " + s.Origin
}

// errorAt says what is wrong with a setting, or with a section of a JAAS file. The text must have no secret.
func errorAt(where, format string, args ...any) error {
	return fmt.Errorf("%s: %s", where, fmt.Sprintf(format, args...))
}

func (s Settings) settingError(name, format string, args ...any) error {
	return fmt.Errorf("%w%s", errorAt(s.origin(name), format, args...), QuotesHint(name, s.Values[name]))
}

// listenerPrefix begins the settings of one listener.
func listenerPrefix(listener string) string {
	return "listener.name." + strings.ToLower(listener) + "."
}

// forListener are a broker's settings for one of its listeners: those with the listener's
// prefix override those without.
// Kafka: AbstractConfig.valuesWithPrefixOverride.
func (s Settings) forListener(listener string) Settings {
	prefix := listenerPrefix(listener)
	values, unresolved := map[string]string{}, map[string]error{}
	maps.Copy(values, s.Values)
	maps.Copy(unresolved, s.Unresolved)
	for name, value := range withPrefixRemoved(s.Values, prefix) {
		values[name], unresolved[name] = value, s.Unresolved[prefix+name]
	}
	s.Values, s.Unresolved = values, unresolved
	return s
}

// withPrefixRemoved has the entries whose names begin with a prefix, without that.
func withPrefixRemoved[V any](all map[string]V, prefix string) map[string]V {
	out := map[string]V{}
	for name, value := range all {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			out[rest] = value
		}
	}
	return out
}

// splitList are the words of a setting, separated by commas.
func splitList(text string) []string {
	var out []string
	for part := range strings.SplitSeq(text, ",") {
		if part = strings.TrimSpace(part); part != "" {
			out = append(out, part)
		}
	}
	return out
}

// Redacted returns a broker or client setting's value in a form that is safe to display. It returns
// "[hidden]" for a secret setting and Excerpt(value) otherwise.
func Redacted(name, value string) string {
	if model.IsSecretBrokerSetting(name) {
		return "[hidden]"
	}
	return Excerpt(value)
}

var inQuotes = regexp.MustCompile(`^(".*"|'.*')$`)

// QuotesHint returns advice to remove the quotes around a setting's value, for appending to an
// error message. It returns "" if the value isn't quoted. It also returns "" for a secret setting,
// because the hint would reveal part of the value.
func QuotesHint(name, value string) string {
	if model.IsSecret(name) || !inQuotes.MatchString(strings.TrimSpace(value)) {
		return ""
	}
	return ". Remove the quotes, which Kafka reads as part of the value"
}

// maxExcerpt is the most bytes of a value that an error repeats.
const maxExcerpt = 120

// firstWord matches what a name, a number or a path consists of.
var firstWord = regexp.MustCompile(`^[\pL\pN./_-]*`)

// Excerpt returns the part of a setting's value that is safe to quote in an error. A missing
// newline or a stray backslash can merge other settings, including passwords, into a value. Values
// that look merged or are very long are therefore truncated after the first word.
func Excerpt(value string) string {
	value = strings.TrimSpace(value)
	if len(value) <= maxExcerpt && !strings.ContainsFunc(value, mayEndKey) && !model.IsSecret(value) {
		return value
	}
	word := firstWord.FindString(value[:min(len(value), maxExcerpt)])
	if word == value {
		return value
	}
	return word + "..."
}

// mayEndKey finds the characters between a key and its value, except the colon of addresses.
func mayEndKey(r rune) bool { return r == '=' || unicode.IsSpace(r) || unicode.IsControl(r) }
