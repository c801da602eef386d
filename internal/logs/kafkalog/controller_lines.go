package kafkalog

import "strings"

// The controller's messages are what a replay is built from, so losing one silently would falsify it.
// This file recognizes them, both in parsed messages and in lines that couldn't be parsed.

// controllerPrefixes start the messages that describe a controller's work.
var controllerPrefixes = []string{"[Controller id=", "[Broker id=", "[Topic Deletion Manager ", "[Partition ", "[Controller "}

func startsWithControllerPrefix(s string) bool {
	for _, prefix := range controllerPrefixes {
		if strings.HasPrefix(s, prefix) {
			return true
		}
	}
	return false
}

func containsControllerPrefix(s string) bool { return indexControllerPrefix(s) >= 0 }

// indexControllerPrefix returns the index of the first of the controllerPrefixes in s, or -1.
func indexControllerPrefix(s string) int {
	for i := 0; ; i++ {
		n := strings.IndexByte(s[i:], '[')
		if n < 0 {
			return -1
		}
		i += n
		if startsWithControllerPrefix(s[i:]) {
			return i
		}
	}
}

// looksLikeController reports whether a line that couldn't be parsed seems to be about the
// controller, rather than part of a stack trace or another program's output.
func looksLikeController(text string) bool {
	return containsControllerPrefix(text) ||
		strings.Contains(text, "state.change.logger") ||
		strings.Contains(text, "(kafka.controller.") ||
		strings.Contains(text, "hanged partition ") || // "Changed" or "changed"
		strings.Contains(text, "hanged state of replica ")
}

// isRestOfMessage reports whether e may be the last line of a multi-line message. Only the logger
// name makes such a line look like the controller's.
func isRestOfMessage(e entry) bool {
	return !e.hasLevel &&
		!containsControllerPrefix(e.text) &&
		!strings.Contains(e.text, "hanged ") &&
		!strings.Contains(e.text, "Controller ")
}

// hasAnotherLine reports whether a message contains a second log line, as when a paste has lost its
// line breaks.
func hasAnotherLine(text string) bool {
	if text == "" {
		return false
	}
	// Skip the first byte, so as not to find the message's own prefix.
	i := indexControllerPrefix(text[1:])
	if i <= 0 {
		return false
	}
	layoutStart := max(1, i-maxLayoutBytes)
	return isTimedLine(text[layoutStart:])
}
