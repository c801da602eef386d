package debugger_test

import (
	"time"

	"kstate/model"
)

// This file has the operator of the twin test: the deletions that they step, the time that they take to read, and
// whether what they are told is true.

// consents is what the operator has asked for and allowed. It is a part of logCluster.
type consents struct {
	awaitingConsent   map[string]int64 // the czxid of each marker of a stepped deletion
	operatorDeletions []string         // all topics whose deletion the operator has asked for
	steppingErasure   bool             // a key under NO WAY BACK is being carried out
	operatorAbandoned bool             // the operator has abandoned a held request, whoever had made it
	erasedTopicCzxids map[string]int64 // the czxid of each topic of which a broker was told to delete a log

	erasures        map[string]erasure // of each topic's pending deletion, by any controller
	markersListedIn int32              // the version of /controller_epoch when a controller last listed the markers
}

// requestSteppedDeletion does what the dashboard does after s.
func (w *twin) requestSteppedDeletion(topic string) {
	var isPossible bool
	w.update(func() { isPossible = w.topicExists(topic) && !w.isMarkedForDeletion(topic) })
	if !isPossible || !paused(w.frame()) {
		return
	}
	marker := model.DeleteTopicPath(topic)
	if err := w.session.AnnounceWrite(w.t.Context(), []string{marker}, time.Now()); err != nil {
		w.t.Fatal(err)
	}
	w.apply(clusterChange{"the operator steps the deletion of " + topic, func(c *twinCluster) {
		c.createZnode(marker, nil)
		if !c.erasures[topic].logs {
			c.awaitingConsent[topic] = c.czxid(marker)
		}
		c.operatorDeletions = append(c.operatorDeletions, topic)
	}})
}

// read takes a person's time, with or without a key that only looks.
func (w *twin) read() {
	d := pick(w.random, 0, 0, 0, 10*time.Second, 30*time.Second, time.Minute)
	w.trace = append(w.trace, "the operator reads for "+d.String())
	w.wait(d)
	if w.random.IntN(2) == 0 {
		w.execute(model.KeepPaused{})
	}
}

// noteConsent looks at a command, and at the screen on which it is given.
func (w *twin) noteConsent(c model.Command, f *model.Frame) {
	move, moves := f.At.(*model.MoveReplica)
	isAtNoWayBack := (moves && move.To == model.ReplicaDeletionStarted) || f.View.ReplicaCounts[model.ReplicaDeletionStarted] > 0
	switch c := c.(type) {
	case model.Continue:
		if paused(f) && (f.Pace == 0 || isAtNoWayBack) {
			clear(w.awaitingConsent)
		}
	case model.StepBy:
		w.steppingErasure = isAtNoWayBack
	case model.DropStep:
		w.operatorAbandoned = w.operatorAbandoned || c.Abandon
	}
}
