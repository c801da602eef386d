package debugger_test

import (
	"maps"
	"slices"
	"time"

	"kstate/internal/debug/hold"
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

// erasure is what the brokers have been told to erase.
type erasure struct{ offsets, logs bool }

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

// checkLogErasure looks at a request that any controller sends.
func (c *twinCluster) checkLogErasure(r *model.StopReplicaRequest) {
	for _, e := range r.Entries {
		if !e.Delete || e.LeaderEpoch != model.EpochDuringDelete {
			continue
		}
		marker, isStepped := c.awaitingConsent[e.Topic]
		if isStepped && marker == c.czxid(model.DeleteTopicPath(e.Topic)) && !c.steppingErasure {
			c.mistakef("the logs of %s are deleted without a key", e.Topic)
		}
		delete(c.awaitingConsent, e.Topic)
		c.erasures[e.Topic] = erasure{offsets: true, logs: true}
		c.erasedTopicCzxids[e.Topic] = c.czxid(model.TopicPath(e.Topic))
	}
}

func (c *twinCluster) trackOffsetErasure(r *model.UpdateMetadataRequest) {
	for _, e := range r.Entries {
		if e.Leadership.Leader == model.LeaderDuringDelete {
			c.erasures[e.Topic] = erasure{offsets: true, logs: c.erasures[e.Topic].logs}
		}
	}
}

// forgetCancelledDeletions ends the deletions whose markers a new controller does not find.
func (c *twinCluster) forgetCancelledDeletions() {
	if term := c.znode(model.ControllerEpochPath).Stat.Version; term != c.markersListedIn {
		c.markersListedIn = term
		maps.DeleteFunc(c.erasures, func(topic string, _ erasure) bool { return !c.isMarkedForDeletion(topic) })
	}
}

// checkDescription checks what kstate promises for abandoning a request, which may be nil.
func (w *twin) checkDescription(described *model.HeldRequest) {
	if described == nil {
		return
	}
	r := *described
	if w.falsifyDescription != nil {
		w.falsifyDescription(&r)
	}
	for _, topic := range r.Withdrawal.Deletions {
		switch gone := w.erasures[topic]; {
		case gone.logs:
			w.mistakef("kstate promises the logs of %s, which are gone: %s", topic, r.Returns)
		case gone.offsets && r.Lost == "":
			w.mistakef("kstate promises the offsets of %s, which are gone: %s", topic, r.Done)
		}
	}
}

// checkDrop looks for a request that is withdrawn although the operator has neither made nor abandoned it, or too late.
func (c *twinCluster) checkDrop(d *hold.Drop) {
	w := d.Input.Withdraw
	isOthers := func(topic string) bool {
		return c.isMarkedForDeletion(topic) && !slices.Contains(c.operatorDeletions, topic)
	}
	withdrawsOthers := slices.ContainsFunc(w.Deletions, isOthers) || w.Reassignments != nil || w.PreferredElection
	if withdrawsOthers && !c.operatorAbandoned {
		c.mistakef("the request of a client is withdrawn: %+v", w)
	}
	for _, topic := range w.Deletions {
		if c.erasures[topic].logs {
			c.mistakef("the deletion of %s is withdrawn after its logs have gone", topic)
		}
	}
}

// checkRefusal looks at a request that has got POLICY_VIOLATION. The timer may refuse what could lose records.
func (c *twinCluster) checkRefusal(request model.Request) {
	isHarmless := false
	switch r := request.(type) {
	case *model.DeleteTopics:
		isHarmless = c.isMarkedForDeletion(r.Topics[0].Topic) && !slices.Contains(c.operatorDeletions, r.Topics[0].Topic) && !c.operatorAbandoned
	case *model.AlterPartitionReassignments:
		to := r.Partitions[0]
		isHarmless = to.Cancel || (!c.allowsUnclean(to.Topic) && !c.operatorAbandoned && !c.uncleanRequested)
	}
	if isHarmless {
		c.mistakef("a client is refused: %+v", request)
	}
}

func (c *twinCluster) checkDropOutcome(o *hold.Outcome) {
	for _, topic := range o.Drop.Input.Withdraw.Deletions {
		if o.Abandoned && (c.isMarkedForDeletion(topic) || c.erasures[topic].logs) {
			c.mistakef("%s is still being deleted, but kstate says: %s", topic, o.Text)
		}
	}
}
