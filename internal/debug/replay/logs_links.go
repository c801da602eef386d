package replay

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"kstate/internal/logs/logtext"
	"kstate/model/history"
)

// A controller that can't connect to a broker logs a warning and keeps retrying. This file tracks
// those warnings, to tell the operator whether the controller got through in the end.
// Kafka: RequestSendThread.

// A link is a controller's connection to a broker.
type link struct{ controller, broker int32 }

// linkLine captures the IDs of the controller and the broker in these three lines:
//
//	Controller 1's connection to broker k2:9092 (id: 2 rack: null) was unsuccessful
//	Controller 1 connected to k2:9092 (id: 2 rack: null) for sending state change requests
//	Controller 1 epoch 6 fails to send request ... to broker k2:9092 (id: 2 rack: null)
var linkLine = regexp.MustCompile(
	`Controller (\d+)(?:'s connection to broker| connected to| epoch \d+ fails to send .* to broker) \S+ \(id: (\d+) `)

// parseLink returns the connection that a log line is about, if any.
func parseLink(text string) (link, bool) {
	// Avoid running the regexp on most lines.
	if !strings.Contains(text, "(id: ") {
		return link{}, false
	}

	m := linkLine.FindStringSubmatch(text)
	if m == nil {
		return link{}, false
	}
	return link{controller: logtext.Number(m[1]), broker: logtext.Number(m[2])}, true
}

// trackFailingLink records when a controller first warned that it couldn't reach a broker. It
// ignores any other warning.
func (c *logCluster) trackFailingLink(warning string) {
	if l, ok := parseLink(warning); ok && c.failingSince[l] == 0 {
		c.failingSince[l] = c.entry.At
	}
}

var brokerConnectedRule = literalRule(" for sending state change requests",
	(*logCluster).handleBrokerConnected)

// handleBrokerConnected handles the line about a successful connection. It emits a remark if that ends an
// earlier warning.
func (c *logCluster) handleBrokerConnected(text string, _ []string) {
	l, ok := parseLink(text)
	if !ok || c.failingSince[l] == 0 {
		return
	}

	failedFor := time.Duration(c.entry.At-c.failingSince[l]) * time.Millisecond
	delete(c.failingSince, l)
	c.triage.NoteReached(c.line, l.broker)
	c.emitRemark(fmt.Sprintf("controller %d reached broker %d after %v, so that warning is over",
		l.controller, l.broker, failedFor))
}

// forgetFailingLinks stops tracking the failed connections that their controller no longer retries.
func (c *logCluster) forgetFailingLinks(isAbandoned func(link) bool) {
	maps.DeleteFunc(c.failingSince, func(l link, _ int64) bool { return isAbandoned(l) })
}

// reportFailingLinks emits a remark for each connection that is still failing when the logs end.
func (c *logCluster) reportFailingLinks() {
	c.entry = Entry{Record: history.Record{At: c.player.now}}
	for _, l := range slices.SortedFunc(maps.Keys(c.failingSince), compareLinks) {
		c.emitRemark(fmt.Sprintf("the logs end, and do not show that controller %d reached broker %d after its warning",
			l.controller, l.broker))
	}
}

func compareLinks(a, b link) int {
	return cmp.Or(cmp.Compare(a.controller, b.controller), cmp.Compare(a.broker, b.broker))
}
