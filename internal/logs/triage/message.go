package triage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/logs/logtext"
)

// This file derives what can be known from a single warning or error, without the lines around it.

// A message holds a log line's text and exception.
type message struct{ text, exception string }

// A parsedMessage holds what was derived from a message. It doesn't depend on other lines, so it
// can be cached.
type parsedMessage struct {
	failure   Failure // with Level and Meaning unset
	condensed string  // the text, without its middle if it is long, plus the exception
	exit      exitMode
	kind      *problemKind // nil if the message isn't recognized

	// These fields are set only if kind is.
	subjects    subjects
	explanation string // the result of problemKind.describeLine, if any
	example     quotation
	connection  connectionClues
}

// An exitMode says whether a message means that the broker is exiting because of an error, and how.
type exitMode uint8

const (
	noExit        exitMode = iota
	orderlyExit            // the broker shuts down first
	immediateExit          // the process halts
)

// Only this much of a message's start and end is searched for known phrases and names.
const (
	condensedHeadBytes = 700
	condensedTailBytes = 400
)

// An outage repeats a few messages many thousands of times, so Reader.parse caches its results.
const (
	maxCachedMessages = 4096
	maxCachedBytes    = 2048 // longer texts aren't cached
)

// parse returns the parsed message of the current line, given its text without the controller or
// broker prefix.
func (r *Reader) parse(text string) *parsedMessage {
	key := message{text: r.line.Text, exception: r.line.Exception}
	if m := r.messageCache[key]; m != nil {
		return m
	}

	m := parseMessage(key, text)
	if len(r.messageCache) == maxCachedMessages {
		clear(r.messageCache)
	}
	if len(key.text) <= maxCachedBytes {
		r.messageCache[key] = m
	}
	return m
}

func parseMessage(line message, unprefixed string) *parsedMessage {
	m := &parsedMessage{
		failure:   Failure{Logged: unprefixed, What: logtext.Shown(unprefixed)},
		condensed: logtext.ElideMiddle(line.text, condensedHeadBytes, condensedTailBytes),
	}
	hasException := line.exception != ""
	if hasException {
		m.failure.Logged += ": " + line.exception
		m.failure.What = strings.TrimRight(m.failure.What, ":") + ": " + logtext.Shown(line.exception)
		m.condensed += ": " + line.exception
	}
	m.failure.Partition, _ = partitionIn(m.condensed)

	m.exit = exitModeOf(m.condensed)
	m.kind = kindOf(m.condensed)
	if m.kind == nil && m.exit != noExit {
		m.kind = unknownExit
	}
	if m.kind == nil {
		return m
	}

	m.subjects = m.kind.subjectsIn(m.condensed)
	if m.kind.describeLine != nil && m.subjects.partitions != nil {
		m.explanation = m.kind.describeLine(m.failure.Partition, m.condensed)
	}
	quoted := logtext.Shown(cmp.Or(line.exception, line.text))
	m.example = quotation{text: strings.Clone(quoted), isException: hasException}
	if m.kind.links.followsFrom&failedConnection != 0 {
		m.connection = connectionCluesIn(m.condensed)
	}
	return m
}

func exitModeOf(logged string) exitMode {
	isLogged := func(phrase string) bool { return strings.Contains(logged, phrase) }
	switch {
	case !slices.ContainsFunc(exitPhrases, isLogged):
		return noExit
	case slices.ContainsFunc(haltPhrases, isLogged):
		return immediateExit
	}
	return orderlyExit
}

func connectionCluesIn(logged string) connectionClues {
	var c connectionClues
	if strings.Contains(logged, "disconnected before the response was read") {
		c.unanswered = 1
	}
	c.loopback = strings.Contains(logged, "127.0.0.1:") || strings.Contains(logged, " localhost:")
	return c
}

// Explain describes the most significant problem in messages, which are log lines that were pasted
// without timestamps. It returns "" if it has no explanation for them.
func Explain(messages []string) string {
	kind := mostSignificantProblem(messages)
	switch {
	case kind != nil:
		return describeProblem(kind, messages)
	case len(messages) > 1: // they may be the parts of one wrapped message
		return Explain([]string{strings.Join(messages, "")})
	case len(messages) == 1 && kindOf(messages[0]) != nil:
		return "Healthy brokers log this too"
	}
	return ""
}

// mostSignificantProblem returns the problem in messages that comes first in problemKinds, or nil.
func mostSignificantProblem(messages []string) *problemKind {
	var indexes []int
	for _, logged := range messages {
		if kind := kindOf(logged); kind.isProblem() {
			indexes = append(indexes, slices.Index(problemKinds, kind))
		}
	}
	if len(indexes) == 0 {
		return nil
	}
	return problemKinds[slices.Min(indexes)]
}

// describeProblem returns the title, cause and next step of kind, filled with the names in messages.
func describeProblem(kind *problemKind, messages []string) string {
	var s subjects
	for _, logged := range messages {
		if kindOf(logged) == kind {
			s.add(kind.subjectsIn(logged))
		}
	}
	s.sort()

	text := fmt.Sprintf("Its problem: %s. Cause: %s", s.fill(kind.title), s.fill(kind.cause))
	if kind.next != "" {
		text += ". Next: " + s.fill(kind.next)
	}
	return text
}
