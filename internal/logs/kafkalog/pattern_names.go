package kafkalog

import (
	"regexp"
	"strings"
)

// A log4j layout may put the names of a logger and a thread before or after the message. This file
// recognizes those names by their shape, so that parsePattern can strip them.

var (
	// loggerName matches names such as state.change.logger, k.c.KafkaController and
	// KafkaController:70. A method or a line number may follow the name.
	loggerName = regexp.MustCompile(`^(?:(?:[a-z]+\.)+(?:logger|[A-Z][\w$]*)|logger|KafkaController|TopicDeletionManager|RequestSendThread)(?:[.:#@(][\w$.:()]*)?$`)
	// threadName matches names such as main, data-plane-kafka-request-handler-0 and Thread-3.
	threadName = regexp.MustCompile(`^(?:main|[\w/][^\s=,]*-[^\s=,]*(?:[tT]hread|handler|scheduler|hook)[^\s=,]*|[tT]hread-\d+)$`)
)

// isLogger reports whether name is a logger's. It decides the common cases without loggerName, which
// would take a fifth of a replay's time.
func isLogger(name string) bool {
	if isMessagePrefix(name) || strings.HasSuffix(name, "Exception") {
		return false
	}
	return name == "state.change.logger" || isClassName(name) || loggerName.MatchString(name)
}

// isThread reports whether name is a thread's. It decides the common cases without threadName.
func isThread(name string) bool {
	if name == "controller-event-thread" {
		return true
	}
	mayMatch := name == "main" || (strings.Contains(name, "-") && !isMessagePrefix(name))
	return mayMatch && threadName.MatchString(name)
}

func endsWithLogger(s string) bool {
	name, closed := strings.CutSuffix(s[strings.LastIndexByte(s, '(')+1:], ")")
	return closed && isLogger(name)
}

// isMessagePrefix reports whether a word in brackets starts a message, as "Log partition=t-0" does.
func isMessagePrefix(name string) bool { return strings.IndexByte(name, ' ') >= 0 }

// isClassName reports whether name is a lowercase package followed by a capitalized class, using
// only letters and dots, as in kafka.log.LogManager.
func isClassName(name string) bool {
	partStart := 0 // where the current dot-separated part begins
	for i := range len(name) {
		inPackage := !isUpper(name[partStart])
		endsPackagePart := name[i] == '.' && i > partStart && inPackage
		if endsPackagePart {
			partStart = i + 1
		} else if !isLetter(name[i]) || (inPackage && isUpper(name[i])) {
			return false
		}
	}

	hasPackage := partStart > 0
	return hasPackage && partStart < len(name) && isUpper(name[partStart])
}

func isLetter(b byte) bool { return (b >= 'a' && b <= 'z') || isUpper(b) }
func isUpper(b byte) bool  { return b >= 'A' && b <= 'Z' }
