package debugger_test

import "kstate/model"

// The twin test (see twin_test.go) checks that kstate erases logs and cancels requests only as far as the
// operator has allowed. This file records what was allowed. twin_operator_test.go simulates that operator.

// An operatorHistory records what the operator has requested and allowed. A deletion that the operator requests
// during a pause may erase logs only with the operator's consent, given by a keypress.
type operatorHistory struct {
	deletedTopics      []string
	gaveAbandonCommand bool // at least once, whether or not kstate obeyed

	awaitingConsent   map[string]int64 // by topic, the czxid of the znode that requests its deletion
	isSteppingToErase bool             // the command being executed is a step that may erase logs
}

func newOperatorHistory() operatorHistory {
	return operatorHistory{awaitingConsent: map[string]int64{}}
}

// grantConsent lets the operator's pending deletions erase logs without a further keypress.
func (h *operatorHistory) grantConsent() { clear(h.awaitingConsent) }

// recordOperatorDeletion records that the operator has just created the znode that requests topic's deletion.
func (c *twinCluster) recordOperatorDeletion(topic string) {
	c.operator.deletedTopics = append(c.operator.deletedTopics, topic)
	if !c.erased.hasLostLogs(topic) { // otherwise there is nothing left to consent to
		c.operator.awaitingConsent[topic] = c.czxid(model.DeleteTopicPath(topic))
	}
}

// awaitsConsent reports whether topic's pending deletion is the operator's, and may not erase logs yet.
func (c *twinCluster) awaitsConsent(topic string) bool {
	operatorsCzxid, ok := c.operator.awaitingConsent[topic]
	return ok && operatorsCzxid == c.czxid(model.DeleteTopicPath(topic))
}
