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
)

// Whether a controller has reached a broker after it has warned of it. Kafka: RequestSendThread.

type link struct{ controller, broker int32 }

var linkLine = regexp.MustCompile(`Controller (\d+)(?:'s connection to broker| connected to| epoch \d+ fails to send .* to broker) \S+ \(id: (\d+) `)

func linkIn(text string) (l link, ok bool) {
	if !strings.Contains(text, "(id: ") {
		return l, false
	}
	m := linkLine.FindStringSubmatch(text)
	if m == nil {
		return l, false
	}
	return link{logtext.Number(m[1]), logtext.Number(m[2])}, true
}

// noteUnreached records when a controller first warned that it couldn't reach a broker. It ignores
// any other warning.
func (k *logCluster) noteUnreached(text string) {
	if l, ok := linkIn(text); ok && k.unreachedSince[l] == 0 {
		k.unreachedSince[l] = k.entry.At
	}
}

func (k *logCluster) brokerReached(text string, _ []string) {
	if l, ok := linkIn(text); ok && k.unreachedSince[l] != 0 {
		took := time.Duration(k.entry.At-k.unreachedSince[l]) * time.Millisecond
		delete(k.unreachedSince, l)
		k.triage.NoteReached(k.line, l.broker)
		k.remark(fmt.Sprintf("controller %d reached broker %d after %v, so that warning is over", l.controller, l.broker, took), nil)
	}
}

// forgetUnreached stops tracking the failed controller-to-broker connections that satisfy the given predicate.
func (k *logCluster) forgetUnreached(gone func(link) bool) {
	maps.DeleteFunc(k.unreachedSince, func(l link, _ int64) bool { return gone(l) })
}

// reportUnreached emits a remark for each broker that a controller still hadn't reached when the logs end.
func (k *logCluster) reportUnreached() {
	k.entry = Entry{}
	k.entry.At = k.player.now
	byIDs := func(a, b link) int {
		return cmp.Or(cmp.Compare(a.controller, b.controller), cmp.Compare(a.broker, b.broker))
	}
	for _, l := range slices.SortedFunc(maps.Keys(k.unreachedSince), byIDs) {
		k.remark(fmt.Sprintf("the logs end, and do not show that controller %d reached broker %d after its warning", l.controller, l.broker), nil)
	}
}
