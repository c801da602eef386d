package ui

import (
	"maps"
	"slices"
	"time"

	"kstate/internal/statetree"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// These oracles of TestAllViewsAgreeOnDeletion check that the views of one dashboard agree with each other
// about a topic that is being deleted. There are two dashboards: c.lab belongs to the controller, and
// c.observer sees only ZooKeeper. deletion_observer_test.go compares one with the other.

// checkAllViews runs the oracles on a cluster that has settled.
func (c *deletionChecker) checkAllViews() {
	// An observer can't see that a broker has not responded. Note any such broker, so as to allow for that.
	c.unseen.noteMissingResponses(c.lab.frame.View)

	for _, topic := range slices.Sorted(maps.Keys(rigTopics)) {
		c.askWhy(words.TopicSubject(topic))
		inLab := readDeletionViews(c.lab, topic)
		observed := readDeletionViews(c.observer, topic)

		c.checkViewsAgree(inLab)
		c.checkViewsAgree(observed)
		c.compareDashboards(inLab, observed)

		// The cluster has settled, so a deletion that is still queued is stuck.
		if c.lab.frame.View.IsQueued(topic) && inLab.queue.BlockedBy == nil {
			c.violationf("the deletion of %s is stuck, but the lab names no blocker", topic)
		}
	}

	noSubject := model.Subject{}
	c.askWhy(noSubject)
}

// askWhy makes the Why view of both dashboards explain subject.
func (c *deletionChecker) askWhy(subject model.Subject) {
	c.lab.submitCommand(command.Explain{Subject: subject})
	c.observer.submitCommand(command.Explain{Subject: subject})
	c.advance(100 * time.Millisecond)
}

// deletionViews has what each view of one dashboard shows about a topic.
type deletionViews struct {
	mode        frame.Mode // identifies the dashboard in messages
	topic       string
	topicExists bool
	home        *finding.Attention   // the findings and their fixes
	why         *finding.Explanation // the explanation of the topic
	inspect     topicDetails

	isQueued bool           // the topic is in the deletion queue; if not, the fields below are zero
	queue    story.Deletion // its row in that queue
	graphs   story.Census   // the state graphs, which count its partitions and replicas in each state
}

// readDeletionViews reads the views of s. The caller must have asked Why about the topic.
func readDeletionViews(s *manualScreen, topic string) deletionViews {
	f := s.frame
	v := deletionViews{
		mode:        f.Mode,
		topic:       topic,
		topicExists: f.View.KnowsTopic(topic),
		home:        f.Attention,
		why:         f.Explanation,
		inspect:     inspectTopic(f, topic),
	}

	deletion, found := s.index.Deletion(f, topic)
	if v.topicExists && found && deletion.Stage != story.Deleted {
		v.isQueued = true
		v.queue = deletion
		v.graphs = s.index.Census(f, topic)
	}
	return v
}

// isStarted reports whether the queue shows the topic as being in topicsWithDeletionStarted.
func (v deletionViews) isStarted() bool { return slices.Contains(v.queue.Sets, model.DeletionStarted) }

// isIneligible reports whether the queue shows the topic as being in topicsIneligibleForDeletion.
func (v deletionViews) isIneligible() bool {
	return slices.Contains(v.queue.Sets, model.IneligibleForDeletion)
}

// countOnGraph returns how many partitions or replicas the graphs show in a state, or 0 if that is unknown.
func (v deletionViews) countOnGraph(state graph.State) int {
	if !v.graphs.Knows(state) {
		return 0
	}
	n, _ := v.graphs.Count(state)
	return n
}

// checkViewsAgree checks that Why, Inspect, the graphs and Home agree with the deletion queue.
func (c *deletionChecker) checkViewsAgree(v deletionViews) {
	if !v.topicExists {
		return
	}
	const whyStateOfUnqueuedTopic = "not-deleting"
	isQueuedInWhy := v.why.State != whyStateOfUnqueuedTopic
	if isQueuedInWhy != v.isQueued {
		c.violationf("%s: %s is in the queue: %t, but Why says %s", v.mode, v.topic, v.isQueued, v.why.Answer)
	}
	if !v.isQueued {
		return
	}

	if v.inspect.showsDeletionStarted() != v.isStarted() {
		c.violationf("%s: the queue has %s in %v, but Inspect has %v", v.mode, v.topic, v.queue.Sets, v.inspect)
	}
	for state, onGraphs := range v.graphCountsByShortState() {
		if got, want := v.inspect.countsIn(state), nonZeroCountTexts(onGraphs); !slices.Equal(got, want) {
			c.violationf("%s: for %s in %q, the graphs show %q, but Inspect %q", v.mode, v.topic, state, want, got)
		}
	}
	c.checkBlockers(v)
}

// topicDetails has the values that Inspect shows for a topic, by label. Inspect indents the count of each
// state, and omits zeros. A state's label has two values if both partitions and replicas are in it:
//
//	partitions        1
//	  Offline         1
//	replicas          3
//	  Offline         3
//	deletion started  no
type topicDetails map[string][]string

func (d topicDetails) showsDeletionStarted() bool {
	return slices.Equal(d["deletion started"], []string{"yes"})
}

// countsIn returns the counts for a state such as "Offline": that of partitions, and then that of replicas.
func (d topicDetails) countsIn(state string) []string {
	const indent = "  "
	return d[indent+state]
}

func inspectTopic(f *frame.Frame, topic string) topicDetails {
	values := topicDetails{}
	id := statetree.IDOf(words.TopicSubject(topic))
	for _, v := range statetree.New(f, nil).Details(id).Values {
		values[v.Label()] = append(values[v.Label()], v.Now.String())
	}
	return values
}

// countsInState has the numbers of a topic's partitions and replicas in the states that share a short name.
// For example, "Offline" stands for both OfflinePartition and OfflineReplica.
type countsInState struct{ partitions, replicas int }

// graphCountsByShortState returns the counts on the state graphs.
func (v deletionViews) graphCountsByShortState() map[string]countsInState {
	counts := map[string]countsInState{}
	for _, state := range model.PartitionStates {
		name := statetree.ShortState(state.String())
		counts[name] = countsInState{partitions: v.countOnGraph(graph.OfPartitions(state))}
	}
	for _, state := range model.ReplicaStates {
		if state == model.NonExistentReplica {
			continue // only the graph counts replicas that the controller has forgotten
		}
		name := statetree.ShortState(state.String())
		both := counts[name]
		both.replicas = v.countOnGraph(graph.OfReplicas(state))
		counts[name] = both
	}
	return counts
}

// nonZeroCountTexts returns counts as Inspect must list them.
func nonZeroCountTexts(counts countsInState) []string {
	var texts []string
	for _, n := range []int{counts.partitions, counts.replicas} {
		if n > 0 {
			texts = append(texts, text.Itoa(n))
		}
	}
	return texts
}
