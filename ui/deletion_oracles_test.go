package ui

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// These are the oracles of deletionChecker (see deletion_agreement_test.go). They check two things about
// each topic that is being deleted: that the views of one dashboard agree with each other, and that the
// observer's dashboard agrees with the lab's, as far as an observer can know.

// checkAllViews runs the oracles on a cluster that has settled.
func (c *deletionChecker) checkAllViews() {
	c.updateUnanswered()
	for _, topic := range slices.Sorted(maps.Keys(rigTopics)) {
		c.askWhy(words.TopicSubject(topic))
		inLab := c.readDeletion(c.lab, topic)
		observed := c.readDeletion(c.observer, topic)
		c.compareDashboards(topic, inLab, observed)

		if c.lab.frame.View.IsQueued(topic) && inLab.blockers == nil {
			c.violationf("the deletion of %s is stuck, but the lab names no blocker", topic)
		}
	}
	c.askWhy(model.Subject{})
}

// updateUnanswered records the replicas whose brokers owe a response to StopReplica, and forgets those
// of finished deletions.
func (c *deletionChecker) updateUnanswered() {
	view := c.lab.frame.View
	maps.DeleteFunc(c.unanswered, func(r model.Replica, _ bool) bool { return !view.IsQueued(r.Topic) })
	for topic := range rigTopics {
		for _, replica := range assignedReplicas(view, topic) {
			if view.ReplicaState(replica) == model.ReplicaDeletionStarted {
				c.unanswered[replica] = true
				c.missedResponse = true
			}
		}
	}
}

func assignedReplicas(view *model.View, topic string) []model.Replica {
	var replicas []model.Replica
	for n, p := range view.Topic(topic).Partitions() {
		for _, broker := range p.Assignment.Replicas {
			replicas = append(replicas, model.Replica{TopicPartition: model.TP(topic, n), Broker: broker})
		}
	}
	return replicas
}

// askWhy makes the frames of both dashboards carry the Why view's explanation of subject.
func (c *deletionChecker) askWhy(subject model.Subject) {
	c.lab.onCommand(model.Explain{Subject: subject})
	c.observer.onCommand(model.Explain{Subject: subject})
	c.advance(100 * time.Millisecond)
}

// A shownDeletion is what one dashboard shows about a topic. It is zero unless the topic is being deleted.
type shownDeletion struct {
	isQueued     bool
	isStarted    bool
	isIneligible bool
	isKnown      bool   // the states of the partitions and replicas are known
	isDoubted    bool   // they are known, except for how many replicas have been deleted
	partitions   string // how many are in each state
	blockers     *model.Blockers
}

// readDeletion returns what the deletion queue of s shows about topic, and checks that the state
// graphs, Inspect, Home and Why agree with it.
func (c *deletionChecker) readDeletion(s *manualScreen, topic string) shownDeletion {
	f := s.frame
	deletion, found := s.following.Deletion(f, topic)
	isQueued := found && deletion.Stage != story.Deleted
	inspected := inspectTopic(f, topic)
	if !f.View.KnowsTopic(topic) {
		return shownDeletion{}
	}

	isQueuedInWhy := f.Explanation.State != "not-deleting"
	if isQueuedInWhy != isQueued {
		c.violationf("%s: %s is in the queue: %t, but Why says %s", f.Mode, topic, isQueued, f.Explanation.Answer)
	}
	if !isQueued {
		return shownDeletion{}
	}

	census := s.following.Census(f, topic)
	shown := shownDeletion{
		isQueued:     true,
		isStarted:    slices.Contains(deletion.Sets, model.DeletionStarted),
		isIneligible: slices.Contains(deletion.Sets, model.IneligibleForDeletion),
		isKnown:      deletion.Census.Known,
		isDoubted:    census.Known && !census.Knows(graph.OfReplicas(model.ReplicaDeletionSuccessful)),
		blockers:     deletion.BlockedBy,
	}
	for _, state := range model.PartitionStates {
		if n := drawnCount(census, graph.OfPartitions(state)); n > 0 {
			shown.partitions += fmt.Sprintf("%d %s,", n, state)
		}
	}

	for label, counts := range graphCountsByLabel(census) {
		if inspected[label] != counts {
			c.violationf("%s: for %s in %q, the graphs show %q, but Inspect %q",
				f.Mode, topic, label, counts, inspected[label])
		}
	}
	isStartedInInspect := inspected["deletion started"] == "yes "
	if isStartedInInspect != shown.isStarted {
		c.violationf("%s: the queue has %s in %v, but Inspect has %v", f.Mode, topic, deletion.Sets, inspected)
	}
	c.checkBlockers(f, &deletion)
	return shown
}

// inspectTopic returns the details that Inspect shows for a topic, by label. A label such as "  Online"
// can occur twice, for partitions and for replicas, so each value is followed by a space.
func inspectTopic(f *model.Frame, topic string) map[string]string {
	values := map[string]string{}
	id := statetree.IDOf(words.TopicSubject(topic))
	for _, v := range statetree.New(f, nil).Details(id).Values {
		values[v.Label()] += v.Now.String() + " "
	}
	return values
}

// graphCountsByLabel returns the counts on the state graphs, in the format of inspectTopic. A state
// without a count has an empty value.
func graphCountsByLabel(census story.Census) map[string]string {
	counts := map[string]string{}
	add := func(name string, state graph.State) {
		text := ""
		if n := drawnCount(census, state); n > 0 {
			text = itoa(n) + " "
		}
		counts["  "+statetree.ShortState(name)] += text
	}

	for _, state := range model.PartitionStates {
		add(state.String(), graph.OfPartitions(state))
	}
	for _, state := range model.ReplicaStates {
		if state != model.NonExistentReplica { // only the graph counts replicas that the controller has forgotten
			add(state.String(), graph.OfReplicas(state))
		}
	}
	return counts
}

// drawnCount returns how many partitions or replicas the graphs show in a state, or 0 if that is unknown.
func drawnCount(census story.Census, state graph.State) int {
	n, _ := census.Count(state)
	if !census.Knows(state) {
		return 0
	}
	return n
}

// checkBlockers checks that the queue, Home and Why agree on whether a deletion is blocked, and by what.
func (c *deletionChecker) checkBlockers(f *model.Frame, deletion *story.Deletion) {
	why := f.Explanation
	isBlocked := deletion.BlockedBy != nil
	isBlockedInWhy := why.State == "waiting"
	isBlockedOnHome := false
	for concern := range f.Attention.All {
		if concern.Kind == "deletion-blocked" && slices.Contains(concern.Topics, deletion.Topic) {
			isBlockedOnHome = true
		}
	}
	isUncounted := isBlocked && f.Attention.DeletionsWaiting == 0
	if isBlockedOnHome != isBlocked || isBlockedInWhy != isBlocked || isUncounted {
		c.violationf("%s: the queue says that %s waits for %v; blocked on Home: %t; Why: %s, %s",
			f.Mode, deletion.Topic, deletion.BlockedBy, isBlockedOnHome, why.State, why.Answer)
		return
	}
	if !isBlocked {
		return
	}
	c.checkFixesWarnOfLoss(f, deletion)

	// Why lists its blockers as codes, such as "broker:3" and "reassignment:orders-0".
	var brokersInWhy []int32
	reassignmentInWhy := false
	for _, code := range why.BlockedBy {
		if strings.HasPrefix(code, "reassignment:") {
			reassignmentInWhy = true
		}
		if id, ok := model.ParseID(strings.TrimPrefix(code, "broker:")); ok {
			brokersInWhy = append(brokersInWhy, id)
		}
	}
	slices.Sort(brokersInWhy)
	reassignmentInQueue := strings.Contains(deletion.BlockedBy.Other, "reassignment")
	if !slices.Equal(brokersInWhy, deletion.BlockedBy.Brokers) || reassignmentInWhy != reassignmentInQueue {
		c.violationf("%s: the queue says that %s waits for %v, and Why for %v",
			f.Mode, deletion.Topic, deletion.BlockedBy, why.BlockedBy)
	}
}

// checkFixesWarnOfLoss checks the fixes for a blocked deletion whose request has been removed. Starting
// a broker that blocks it would still finish it, so that fix must not be offered as harmless.
func (c *deletionChecker) checkFixesWarnOfLoss(f *model.Frame, deletion *story.Deletion) {
	if c.exists(model.DeleteTopicPath(deletion.Topic)) {
		return
	}
	for concern := range f.Attention.All {
		for _, fix := range concern.Fix {
			for _, id := range deletion.BlockedBy.Brokers {
				startsBlocker := len(fix.Act) == 1 && fix.Act[0] == (model.StartBroker{Broker: id})
				if startsBlocker && fix.Harm < model.LosesRecords {
					c.violationf("%s: starting broker %d deletes %s without a warning", f.Mode, id, deletion.Topic)
				}
			}
		}
	}
}

// compareDashboards checks that the observer shows the same as the lab, except where it has missed something.
func (c *deletionChecker) compareDashboards(topic string, inLab, observed shownDeletion) {
	if inLab.isQueued && observed.isKnown { // otherwise the observer has only the znodes to go by
		c.compareBlockers(topic, inLab.blockers, observed.blockers)
	}
	inLab.blockers = nil
	observed.blockers = nil

	hasMissedSomething := c.missedWrite || c.missedResponse
	queuesMatch := observed.isQueued == inLab.isQueued || !c.exists(model.DeleteTopicPath(topic))
	hasUnanswered := slices.ContainsFunc(assignedReplicas(c.lab.frame.View, topic), func(r model.Replica) bool {
		return c.unanswered[r]
	})
	switch {
	case hasMissedSomething && !observed.isKnown && queuesMatch:
		return // the observer admits that it doesn't know
	case hasMissedSomething && observed.isDoubted:
		// To an observer, a last write that fails looks like a missing response.
		inLab.isDoubted = true
		inLab.isIneligible = false
	case inLab.isQueued && observed.isKnown:
		c.compareReplicas(topic, hasUnanswered)
	}
	if hasUnanswered {
		// An observer can't name the silent broker, and assumes a retry that waits for its response.
		inLab.isIneligible = observed.isIneligible
	}

	if inLab != observed {
		c.violationf("the lab and the observer differ on %s:\n  lab      %+v\n  observer %+v", topic, inLab, observed)
	}
}

// compareBlockers checks that the observer names the controller's blockers. If it has missed something,
// it may name fewer, or mark others as a guess.
func (c *deletionChecker) compareBlockers(topic string, inLab, observed *model.Blockers) {
	inLab = cmp.Or(inLab, &model.Blockers{})
	observed = cmp.Or(observed, &model.Blockers{})

	c.blockersCompared++
	if slices.Equal(observed.Brokers, inLab.Brokers) && observed.Other == inLab.Other {
		c.blockersEqual++
		return
	}

	wrongBrokers := model.Without(observed.Brokers, inLab.Brokers)
	isSubset := len(wrongBrokers) == 0 && (observed.Other == "" || observed.Other == inLab.Other)
	isGuess := observed.Doubted || strings.Contains(observed.Other, "probably")
	isExcused := (c.missedResponse || c.missedWrite) && (isSubset || isGuess)
	if !isExcused {
		c.violationf("%s is waiting for %+v, but the observer names %+v", topic, *inLab, *observed)
	}
}

// compareReplicas checks the state that the observer has inferred for each replica of topic.
func (c *deletionChecker) compareReplicas(topic string, hasUnanswered bool) {
	view := c.lab.frame.View
	awaitsRetry := func(s model.ReplicaState) bool {
		return s == model.OfflineReplica || s == model.ReplicaDeletionIneligible
	}

	for _, replica := range assignedReplicas(view, topic) {
		actual := view.ReplicaState(replica)
		observed := c.observer.frame.View.ReplicaState(replica)
		if observed == actual {
			continue
		}
		switch {
		case c.unanswered[replica] && observed == model.ReplicaDeletionSuccessful:
			// The observer assumes that the broker has responded.
		case c.missedResponse && awaitsRetry(actual) && awaitsRetry(observed):
			// It also assumes the retry that this response would cause.
		case hasUnanswered && actual == model.OnlineReplica && observed == model.ReplicaDeletionSuccessful:
			// That retry would have deleted the replica of a broker that has come back.
		case (actual == model.OnlineReplica || actual == model.NewReplica) && !view.IsLive(replica.Broker):
			// The replica was assigned to a broker that was already down.
		default:
			c.violationf("%v is %v, but the observer shows %v", replica, actual, observed)
		}
	}
}

// checkQueueDuringFailover checks, while a new controller is paused, that the lab's deletion queue
// claims no more progress than this controller has made.
func (c *deletionChecker) checkQueueDuringFailover(topic string, oldEpoch int32) {
	f := c.lab.frame
	deletion, found := c.lab.following.Deletion(f, topic)
	if !found || !f.View.IsQueued(topic) {
		return
	}
	actual := f.View.Topic(topic)

	partitionsShownDone := deletion.Stage == story.DeletesReplicas || deletion.Stage == story.RemovesZnodes
	if partitionsShownDone && actual.PartitionCounts[model.NonExistentPartition] != actual.PartitionCount() {
		c.violationf("before %v, the partitions of %s are shown as done, but some still exist", f.At, topic)
	}

	// The new controller can't know how many replicas the old one has deleted.
	deleted, _ := deletion.Progress()
	if deleted == 0 && !deletion.Uncounted && f.Controller.Epoch > oldEpoch {
		c.violationf("before %v, the queue claims that no replica of %s is deleted", f.At, topic)
	}

	remaining := actual.ReplicaCounts // an array, by state
	remaining[model.ReplicaDeletionSuccessful] = 0
	if deletion.Stage == story.RemovesZnodes && slices.Max(remaining[:]) > 0 {
		c.violationf("before %v, the replicas of %s are shown as done, but some remain", f.At, topic)
	}
}
