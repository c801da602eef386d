package replay

import (
	"regexp"
	"strings"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// An author identifies who wrote a log line, as parsed from a prefix such as "[Controller id=1 epoch=3] ".
type author struct {
	prefixLength int    // in bytes, including any spaces that follow
	who          string // the name to display: "controller 1" or "seen by broker 2"
	isBroker     bool   // the line is from a broker, not from a controller

	controller model.ControllerStatus // zero unless the prefix names a controller and its epoch
}

// hasControllerEpoch reports whether a.controller is set.
func (a *author) hasControllerEpoch() bool { return a.controller.Status == model.ControllerActive }

// authorPrefix captures the author's role, its broker ID and, if present, its controller epoch. The
// form of the prefix depends on the logger and on the release of Kafka:
//
//	[Controller id=1 epoch=3]
//	Controller 1 epoch 3
//	[Broker id=2]
//	[Topic Deletion Manager 1],
//	[Replica state machine on controller 1]:
var authorPrefix = regexp.MustCompile(
	`^\[?(Controller|Broker|Topic Deletion Manager|\w+ state machine on [Cc]ontroller) ` +
		`(?:id=)?(\d+)(?:,? epoch[ =](\d+))?\]?[:,]? *`)

// parseAuthor returns the author named in text's prefix, or nil if there is none.
func parseAuthor(text string) *author {
	if !mayHaveAuthor(text) {
		return nil
	}
	m := authorPrefix.FindStringSubmatch(text)
	if m == nil {
		return nil
	}

	prefix := m[0]
	role := m[1]
	id := m[2]
	epoch := m[3]
	if role == "Broker" {
		return &author{prefixLength: len(prefix), who: "seen by broker " + id, isBroker: true}
	}

	a := &author{prefixLength: len(prefix), who: "controller " + id}
	if epoch != "" {
		a.controller = activeController(id, epoch)
	}
	return a
}

// activeController returns the status of the controller with the given logged ID and epoch.
func activeController(id, epoch string) model.ControllerStatus {
	return model.ControllerStatus{Status: model.ControllerActive, ID: logtext.Number(id), Epoch: logtext.Number(epoch)}
}

// mayHaveAuthor reports whether text could match authorPrefix. This cheap check avoids running the
// regexp on most lines of a server.log.
func mayHaveAuthor(text string) bool {
	first, rest, _ := strings.Cut(strings.TrimPrefix(text, "["), " ")
	return first == "Controller" || first == "Broker" || first == "Topic" || strings.HasPrefix(rest, "state machine ")
}

// maxAuthors bounds the maps that have an entry for each author. Real logs have far fewer brokers
// and controller epochs.
const maxAuthors = 1000

// An authorCache holds parsed authors by their prefix. It pays off because a log has few distinct prefixes.
type authorCache map[string]*author

// parse is like parseAuthor, but caches the result for prefixes that end with "] ".
func (cache authorCache) parse(text string) *author {
	bracket := strings.Index(text, "] ")
	if bracket < 0 {
		return parseAuthor(text)
	}

	// The key includes the byte after the prefix. If that is another space, the prefix is longer.
	prefixLength := bracket + len("] ")
	key := text[:min(len(text), prefixLength+1)]
	if a := cache[key]; a != nil {
		return a
	}

	a := parseAuthor(text)
	if a != nil && a.prefixLength == prefixLength && len(cache) < maxAuthors {
		cache[strings.Clone(key)] = a // Clone, so as not to keep the whole line in memory.
	}
	return a
}

// readAuthor records who wrote the current line, if text has an author's prefix. It returns the
// message after the prefix.
func (c *logCluster) readAuthor(text string) (message string) {
	a := c.authors.parse(text)
	if a == nil {
		return text
	}

	message = text[a.prefixLength:]
	c.entry.Who = a.who
	c.recordKindOfLog(a, message)
	c.updateController(a)
	return message
}

// recordKindOfLog records which of Kafka's logs a line is from, judging by its prefix. The prefixes
// in state-change.log name a broker, or a controller and its epoch. Those in controller.log have no epoch.
func (c *logCluster) recordKindOfLog(a *author, message string) {
	if a.isBroker || a.hasControllerEpoch() {
		c.hasStateChangeLog = true
		return
	}

	// The controller's network client uses a controller's prefix too, but writes to server.log.
	isFromServerLog := strings.HasPrefix(message, "targetBrokerId=")
	if !isFromServerLog && len(c.controllersWithLog) < maxAuthors {
		c.controllersWithLog[a.who] = true
	}
}

// updateController makes a line's author the current controller, if the line gives its controller
// epoch and no later epoch is known.
func (c *logCluster) updateController(a *author) {
	if a.hasControllerEpoch() && a.controller.Epoch >= c.controller.Epoch {
		c.controller = a.controller
		c.triage.NoteEpoch(c.line, a.controller.Epoch)
	}
}

// authorIsController reports whether the current line is attributed to a controller.
func (c *logCluster) authorIsController() bool { return strings.HasPrefix(c.entry.Who, "controller") }

// authorHasControllerLog reports whether the current line's author has been seen in a controller.log.
func (c *logCluster) authorHasControllerLog() bool {
	return c.controllersWithLog[strings.TrimPrefix(c.entry.Who, observerPrefix)]
}

const observerPrefix = "seen by "

// showAuthorAsObserver changes the current line's author from "controller 1" to "seen by controller 1".
func (c *logCluster) showAuthorAsObserver() { c.entry.Who = observerPrefix + c.entry.Who }
