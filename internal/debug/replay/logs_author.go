package replay

import (
	"regexp"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// An author identifies who wrote a log line, as parsed from a prefix such as "[Controller id=1 epoch=3] ".
type author struct {
	length     int // of the head
	who        string
	controller model.ControllerStatus // zero unless it names one with its epoch
}

var authorHead = regexp.MustCompile(`^\[?(Controller|Broker|Topic Deletion Manager|\w+ state machine on [Cc]ontroller) (?:id=)?(\d+)(?:,? epoch[ =](\d+))?\]?[:,]? *`)

const seenByBroker = "seen by broker "

// mayHaveAuthor reports whether text could match authorHead. This cheap check avoids running the
// regexp on most lines of a server.log.
func mayHaveAuthor(text string) bool {
	first, rest, _ := strings.Cut(strings.TrimPrefix(text, "["), " ")
	return first == "Controller" || first == "Broker" || first == "Topic" || strings.HasPrefix(rest, "state machine ")
}

// maxAuthors is more than the brokers and epochs of a real log.
const maxAuthors = 1000

// authorOf returns the author named in text's prefix, or nil if there is none. It caches the
// results because a log has few distinct prefixes.
func (k *logCluster) authorOf(text string) *author {
	end := strings.Index(text, "] ") + len("] ")
	head := text[:min(len(text), end+1)] // what follows shows whether it ends there
	if a := k.authors[head]; a != nil {
		return a
	}
	if !mayHaveAuthor(text) {
		return nil
	}
	m := authorHead.FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	a := &author{length: len(m[0]), who: "controller " + m[2]}
	if m[1] == "Broker" {
		a.who = seenByBroker + m[2]
	} else if m[3] != "" {
		a.controller = model.ControllerStatus{Status: model.ControllerActive, ID: logtext.Number(m[2]), Epoch: logtext.Number(m[3])}
	}
	if a.length == end && len(k.authors) < maxAuthors {
		k.authors[strings.Clone(head)] = a
	}
	return a
}
