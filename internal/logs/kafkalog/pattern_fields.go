package kafkalog

import "strings"

// A log4j layout may put further fields around the message. This file strips them one word at a time,
// recognizing each by its shape. The head lies between the level and the message, and the tail
// follows the message:
//
//	INFO [main] Starting up (kafka.server.KafkaServer)
//	     head   message     tail

const separators = " \t-:|,;>"

// consumeHead strips the fields between the level and the message: a time, a thread, a logger or a
// source location. It stores the time and the logger in e.
func (e *entry) consumeHead(s string) string {
	s = strings.TrimLeft(s, " ])")
	for {
		s = strings.TrimLeft(s, separators)
		if startsWithControllerPrefix(s) {
			return s
		}

		unbracketed := strings.TrimPrefix(s, "[")
		if t, n := stampAt(unbracketed); n > 0 {
			e.setTime(t)
			s = strings.TrimPrefix(unbracketed[n:], "]")
			continue
		}

		word, rest := firstWord(s)
		// These two prefixes of a message would be mistaken for fields of the layout.
		isKnownPrefix := strings.HasPrefix(word, "[ZooKeeperClient") || strings.HasPrefix(word, "[KafkaApi-")
		if word == "" || isKnownPrefix {
			break
		}
		name := strings.Trim(word, "[]()<>:,")
		if isLogger(name) && !e.hasLogger {
			e.hasLogger = true
			e.logger = name
		} else if !isHeadField(word, name, rest) {
			break
		}
		s = rest
	}

	// Fields of an unknown shape may remain before a controller's message.
	if i := indexControllerPrefix(truncate(s, maxHeadBytes)); i > 0 {
		return s[i:]
	}
	return s
}

// isHeadField reports whether word belongs to the layout rather than to the message. The name is the
// word without its punctuation, and rest is the text after it.
func isHeadField(word, name, rest string) bool {
	// Some of Kafka's threads start their messages with their own name, as in "[SomeThread]: ".
	if name != "main" && (strings.HasSuffix(word, "]:") || strings.HasSuffix(word, "],")) {
		return false
	}

	isPunctuation := name == ""
	isBracketedWord := word[0] == '[' && word[len(word)-1] == ']' && !strings.ContainsAny(name, " =")
	isSourceLocation := strings.Contains(name, ".scala:")
	precedesDash := strings.HasPrefix(rest, " - ") && !isMessagePrefix(name) // as in "%c - %m"
	return isPunctuation || isBracketedWord || isSourceLocation || precedesDash || isThread(name)
}

// firstWord splits s after its first word. Text in brackets counts as one word. If s has only one
// word, it must be the message, so word is "".
func firstWord(s string) (word, rest string) {
	afterBracket := 0
	if strings.HasPrefix(s, "[") {
		afterBracket = strings.IndexByte(s, ']') + 1
		if strings.HasPrefix(s[afterBracket:], "[") {
			return s[:afterBracket], s[afterBracket:]
		}
	}

	n := strings.IndexAny(s[afterBracket:], " \t|")
	if n < 0 {
		return "", s
	}
	end := afterBracket + n
	return s[:end], s[end:]
}

// consumeTail strips the fields that follow the message: a logger, a thread, a level or a time. It
// stores the logger, level and time in e.
func (e *entry) consumeTail(s string) string {
	for {
		s = strings.TrimRight(s, " \t")
		if !e.time.isSet() {
			s = e.consumeTrailingTime(s)
		}

		rest, found := e.consumeLastField(s)
		if !found {
			return s
		}
		s = strings.TrimSuffix(rest, " -")
		s = strings.TrimSuffix(s, " |")
	}
}

// consumeLastField strips a level, a logger or a thread from the end of s, and stores the first two
// in e. It reports whether s ends with such a field.
func (e *entry) consumeLastField(s string) (rest string, found bool) {
	space := strings.LastIndexAny(s, " \t")
	if space < 0 {
		return s, false
	}
	rest = s[:space]
	word := s[space+1:]
	name := strings.Trim(word, "[]()")
	enclosed := word[0] == '(' || word[0] == '['

	if level, isLevel := levels[name]; isLevel && !e.hasLevel {
		e.level = level
		e.hasLevel = true
		return rest, true
	}

	mayBeLogger := enclosed || strings.HasPrefix(name, "kafka.") || strings.HasPrefix(name, "state.")
	if !e.hasLogger && mayBeLogger && isLogger(name) {
		e.hasLogger = true
		e.loggerLast = true
		e.logger = name
		return rest, true
	}

	// A logging context is in brackets, and is either empty or follows the logger.
	isContext := word == "[]" || (word[0] == '[' && endsWithLogger(rest))
	if isContext || (enclosed && isThread(name)) {
		return rest, true
	}

	// The logger's name may be truncated, or more columns may follow it.
	if !e.hasLogger {
		if i := indexKafkaLogger(s); i >= 0 {
			e.hasLogger = true
			e.loggerLast = true
			return s[:i], true
		}
	}
	return s, false
}

const maxStampBytes = len("[2026-12-17T14:24:16.440412907+01:00]")

// consumeTrailingTime strips the timestamp at the end of s, if there is one, and stores it in e.
func (e *entry) consumeTrailingTime(s string) string {
	for i := max(0, len(s)-maxStampBytes); i < len(s); i++ {
		if t, n := stampAt(s[i:]); n > 0 && strings.Trim(s[i+n:], "])") == "" {
			e.time = t
			return strings.TrimRight(s[:i], " \t[(|")
		}
	}
	return s
}
