package security

import (
	"maps"
	"regexp"
	"strings"
	"unicode"

	"kstate/model"
)

// listenerPrefix begins the settings of one listener.
func listenerPrefix(listener string) string {
	return "listener.name." + strings.ToLower(listener) + "."
}

// forListener are a broker's settings for one of its listeners: those with the listener's
// prefix override those without.
// Kafka: AbstractConfig.valuesWithPrefixOverride.
func forListener(settings map[string]string, listener string) map[string]string {
	out, prefix := map[string]string{}, listenerPrefix(listener)
	maps.Copy(out, settings)
	for name, value := range settings {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			out[rest] = value
		}
	}
	return out
}

// BrokerChannel reads how a broker with these settings connects to a listener of the other
// brokers. It uses the mechanism for inter-broker connections, or another one if only that
// has a username.
// Kafka: ChannelBuilders.clientChannelBuilder.
func BrokerChannel(settings map[string]string, listener string, p Protocol) (Channel, error) {
	out := forListener(settings, listener)
	out["security.protocol"] = string(p)
	delete(out, "sasl.mechanism")
	mechanisms := words(out["sasl.enabled.mechanisms"])
	if m := strings.TrimSpace(out["sasl.mechanism.inter.broker.protocol"]); m != "" {
		out["sasl.mechanism"] = m
		mechanisms = append([]string{m}, mechanisms...)
	}
	for _, m := range mechanisms {
		text, ok := out[strings.ToLower(m)+".sasl.jaas.config"]
		if !ok {
			continue
		}
		if j, err := parseJAAS(text); err == nil && j.Options["username"] != "" {
			out["sasl.mechanism"], out["sasl.jaas.config"] = m, text
			break
		}
	}
	return ClientChannel(out)
}

// words are the words of a setting, separated by commas.
func words(text string) []string {
	var out []string
	for part := range strings.SplitSeq(text, ",") {
		if part = strings.TrimSpace(part); part != "" {
			out = append(out, part)
		}
	}
	return out
}

// Redacted is the value of a broker's or client's setting without secrets.
func Redacted(name, value string) string {
	if model.IsSecretBrokerSetting(name) {
		return "[hidden]"
	}
	return Excerpt(value)
}

// maxExcerpt is the most bytes of a value that an error repeats.
const maxExcerpt = 120

// firstWord matches what a name, a number or a path consists of.
var firstWord = regexp.MustCompile(`^[\pL\pN./_-]*`)

// Excerpt is as much of a setting's value as an error may repeat. A value can hold other
// settings, and so passwords: after a lost line end, or a stray backslash. Such a value is cut
// after its first word.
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
