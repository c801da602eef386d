package debugger_test

import (
	"maps"

	"kstate/model/znode"
)

// The twin test (see twin_test.go) checks that kstate erases logs and abandons requests only as far as the
// operator has allowed. This file records what was allowed. twin_operator_test.go simulates that operator.

// An operatorHistory records what the operator has requested and allowed. A deletion that the operator requests
// during a pause may erase logs only with the operator's consent, given by a keypress.
type operatorHistory struct {
	deletedTopics      []string
	confirmedTopics    []string // those of them whose logs the operator has agreed to lose
	gaveAbandonCommand bool     // at least once, whether or not kstate obeyed

	// awaitingConsent holds, by topic, the czxid of the znode under /admin/delete_topics just after the
	// request. That is 0 if there is none.
	awaitingConsent map[string]int64
}

func newOperatorHistory() operatorHistory {
	return operatorHistory{awaitingConsent: map[string]int64{}}
}

// grantConsent lets the operator's deletions of the given topics erase logs without a further keypress.
func (h *operatorHistory) grantConsent(topics []string) {
	for _, topic := range topics {
		if _, awaits := h.awaitingConsent[topic]; awaits {
			h.confirmedTopics = append(h.confirmedTopics, topic)
			delete(h.awaitingConsent, topic)
		}
	}
}

// forgetOvertakenDeletions stops expecting consent for the topics whose deletion a client has requested too.
func (c *twinCluster) forgetOvertakenDeletions() {
	maps.DeleteFunc(c.operator.awaitingConsent, func(topic string, _ int64) bool { return !c.awaitsConsent(topic) })
}

// recordOperatorDeletion records that the operator has just requested topic's deletion.
func (c *twinCluster) recordOperatorDeletion(topic string) {
	c.operator.deletedTopics = append(c.operator.deletedTopics, topic)
	if !c.erased.hasLostLogs(topic) { // otherwise there is nothing left to consent to
		c.operator.awaitingConsent[topic] = c.czxid(znode.DeleteTopicPath(topic))
	}
}

// awaitsConsent reports whether topic's pending deletion is the operator's, and may not erase logs yet.
func (c *twinCluster) awaitsConsent(topic string) bool {
	operatorsCzxid, ok := c.operator.awaitingConsent[topic]
	return ok && operatorsCzxid == c.czxid(znode.DeleteTopicPath(topic))
}
