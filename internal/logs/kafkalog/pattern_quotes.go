package kafkalog

import "strings"

// A line of Kafka's may be embedded in a quoted field of CSV, JSON or logfmt that couldn't be parsed
// as such, for example because the CSV header is missing. This file recovers the message from it.

// unquotedAfterLevel returns the part of line that follows the level. If that part is in a quoted
// field of CSV, JSON or logfmt, it returns only the rest of that field, unquoted.
func unquotedAfterLevel(line, origin string, levelStart, levelLen int) string {
	before := line[:levelStart]
	after := line[levelStart+levelLen:]
	backslashEscapes := strings.Contains(before, `":`) || strings.Contains(before, `="`)

	// The message may have a column of its own, as in INFO,"Starting up".
	message := strings.TrimLeft(after, "\",; \t")
	if strings.HasSuffix(line[:len(line)-len(message)], `"`) {
		return unquoteRest(message, backslashEscapes)
	}

	// Or Kafka's whole line may be one field.
	if endsWithOpenQuote(origin) {
		return unquoteRest(after, backslashEscapes)
	}
	return after
}

// endsWithOpenQuote reports whether a quote is opened just before Kafka's own line.
func endsWithOpenQuote(prefix string) bool {
	return strings.HasSuffix(strings.TrimSuffix(prefix, "["), `"`)
}

// unquoteRest unescapes the rest of a quoted field, up to the closing quote or the first escaped
// line break. Without backslashEscapes, a quote is escaped by doubling it, as in CSV.
func unquoteRest(s string, backslashEscapes bool) string {
	const escapedEquals = `\u003d` // as Gson and Docker write it
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		rest := s[i:]
		switch {
		case backslashEscapes && matchesShape(rest, `\n`):
			return b.String()
		case backslashEscapes && matchesShape(rest, escapedEquals):
			b.WriteByte('=')
			i += len(escapedEquals) - 1
		case backslashEscapes && matchesShape(rest, `\?`), !backslashEscapes && matchesShape(rest, `""`):
			// The first of the two bytes escapes the second.
			i++
			b.WriteByte(s[i])
		case s[i] == '"':
			return b.String()
		default:
			b.WriteByte(s[i])
		}
	}
	return b.String()
}
