package ui

import (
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

// These oracles of TestAllViewsAgreeOnDeletion check that the views of one dashboard agree with each other
// about a topic that is being deleted. deletion_observer_test.go compares the observer's dashboard with
// the lab's, which belongs to the controller.

// checkAllViews runs the oracles on a cluster that has settled.
func (c *deletionChecker) checkAllViews() {
	c.unseen.noteMissingResponses(c.lab.frame.View)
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
	inspected := inspectTopic(f, topic) // this must work for any topic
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

	c.checkInspectCounts(f, topic, inspected, census)
	isStartedInInspect := slices.Equal(inspected["deletion started"], []string{"yes"})
	if isStartedInInspect != shown.isStarted {
		c.violationf("%s: the queue has %s in %v, but Inspect has %v", f.Mode, topic, deletion.Sets, inspected)
	}
	c.checkBlockers(f, &deletion)
	return shown
}

// checkInspectCounts compares Inspect's details of a topic with the state graphs.
func (c *deletionChecker) checkInspectCounts(f *model.Frame, topic string, inspected topicDetails, census story.Census) {
	for label, counts := range graphCountsByLabel(census) {
		if !slices.Equal(inspected[label], counts) {
			c.violationf("%s: for %s in %q, the graphs show %q, but Inspect %q",
				f.Mode, topic, label, counts, inspected[label])
		}
	}
}

// topicDetails has the values that Inspect shows for a topic, by label. A label such as "  Online" can
// have two values, for partitions and for replicas.
type topicDetails map[string][]string

func inspectTopic(f *model.Frame, topic string) topicDetails {
	values := topicDetails{}
	id := statetree.IDOf(words.TopicSubject(topic))
	for _, v := range statetree.New(f, nil).Details(id).Values {
		values[v.Label()] = append(values[v.Label()], v.Now.String())
	}
	return values
}

// graphCountsByLabel returns the counts on the state graphs, under the labels that Inspect uses.
func graphCountsByLabel(census story.Census) topicDetails {
	counts := topicDetails{}
	add := func(name string, state graph.State) {
		label := "  " + statetree.ShortState(name)
		values := counts[label]
		if n := drawnCount(census, state); n > 0 {
			values = append(values, itoa(n))
		}
		counts[label] = values // even if empty, because Inspect must then have none either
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
	isBlocked := deletion.BlockedBy != nil
	if onHome := isDeletionBlockedOnHome(f, deletion.Topic); onHome != isBlocked {
		c.violationf("%s: %s waits for %v, but is blocked on Home: %t", f.Mode, deletion.Topic, deletion.BlockedBy, onHome)
	}
	if inWhy := f.Explanation.State == "waiting"; inWhy != isBlocked {
		c.violationf("%s: %s waits for %v, but Why says %s", f.Mode, deletion.Topic, deletion.BlockedBy, f.Explanation.Answer)
	}
	if !isBlocked {
		return
	}

	if f.Attention.DeletionsWaiting == 0 {
		c.violationf("%s: %s waits for %v, but no deletion is counted as waiting", f.Mode, deletion.Topic, deletion.BlockedBy)
	}
	c.checkFixesWarnOfLoss(f, deletion)
	c.checkWhyNamesSameBlockers(f, deletion)
}

func isDeletionBlockedOnHome(f *model.Frame, topic string) bool {
	for concern := range f.Attention.All {
		if concern.Kind == "deletion-blocked" && slices.Contains(concern.Topics, topic) {
			return true
		}
	}
	return false
}

func (c *deletionChecker) checkWhyNamesSameBlockers(f *model.Frame, deletion *story.Deletion) {
	why := f.Explanation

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
	if c.isMarkedForDeletion(deletion.Topic) {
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
