package triage

import (
	"slices"
	"strings"
)

// This file finds the entry for a log message in the table of known problems.

// problemKinds is the table of known messages. The first match wins, so an exception that names a
// cause comes before the more general messages that it may be attached to.
var problemKinds = slices.Concat(
	resourceProblems,
	[]*problemKind{interruptedWork},
	startProblems,
	zooKeeperProblems,
	listenerProblems,
	securityProblems,
	electionProblems,
	controllerProblems,
	[]*problemKind{leaderlessClient},
	replicaProblems,
	connectionProblems,
	diskProblems,
	exitProblems,
	harmlessWarnings,
)

// kindOf returns the table's entry for a message, or nil if kstate doesn't recognize it.
func kindOf(logged string) *problemKind {
	for _, kind := range problemKinds {
		if !kind.matches(logged) {
			continue
		}
		if isFromClient(logged) && !kind.appliesToClients() {
			return nil
		}
		return kind
	}
	return nil
}

func (kind *problemKind) matches(logged string) bool {
	if !slices.ContainsFunc(kind.phrases, func(phrase string) bool { return hasPhrase(logged, phrase) }) {
		return false
	}
	return !kind.needsDetails || kind.details.MatchString(logged)
}

// hasPhrase reports whether text contains phrase, in which * stands for any text.
func hasPhrase(text, phrase string) bool {
	for {
		literal, rest, hasWildcard := strings.Cut(phrase, "*")
		i := strings.Index(text, literal)
		if i < 0 {
			return false
		}
		if !hasWildcard {
			return true
		}
		text = text[i+len(literal):]
		phrase = rest
	}
}

// isFromClient reports whether a Kafka client logged text. Clients that run inside a broker, such as
// a metrics reporter, log the same messages as the broker's own connections do.
func isFromClient(text string) bool {
	return strings.HasPrefix(text, "[Producer ") ||
		strings.HasPrefix(text, "[Consumer ") ||
		strings.HasPrefix(text, "[AdminClient ")
}

func (kind *problemKind) appliesToClients() bool {
	return kind.course == harmless || kind == leaderlessClient || slices.Contains(resourceProblems, kind)
}
