package rules

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
)

// A leadershipTally counts how many partitions each broker leads, and for how many it is the preferred
// leader, that is, first in the assignment. "kstate why" compares the two to explain leader imbalance.
type leadershipTally struct {
	leads  map[int32]int             // the number of partitions that each broker leads
	shares map[int32]*preferredShare // the partitions that each broker should lead

	// These are the sums over all shares.
	partitions   int
	ledElsewhere int

	// The shares leave these out.
	deletingTopics  int
	withoutReplicas []model.TopicPartition
	unreadable      unreadableCounts
}

// A preferredShare summarizes the partitions that have a particular broker as their preferred leader.
type preferredShare struct {
	total        int
	ledElsewhere []model.TopicPartition // those with another leader, or whose leader is -1
}

// tallyLeadership counts the leaders of all topics that aren't being deleted.
func (e *explanationBuilder) tallyLeadership() *leadershipTally {
	tally := &leadershipTally{leads: map[int32]int{}, shares: map[int32]*preferredShare{}}

	// Every registered broker has a share, even if no partition prefers it.
	for _, b := range e.view.Brokers() {
		tally.shares[b.ID] = &preferredShare{}
	}

	for t := range e.view.Topics() {
		if e.view.IsQueued(t.Name) && e.deleteEnabled() {
			tally.deletingTopics++
			continue
		}
		tally.unreadable.addTopic(e.knownCluster, t)
		for n, p := range t.Partitions() {
			tally.addPartition(model.TP(t.Name, n), p)
		}
	}
	return tally
}

// addPartition counts p for its leader, and adds it to the share of its preferred leader.
func (t *leadershipTally) addPartition(tp model.TopicPartition, p *model.Partition) {
	if leader := p.Leader(); leader >= 0 {
		t.leads[leader]++
	}

	if len(p.Assignment.Replicas) == 0 {
		t.withoutReplicas = append(t.withoutReplicas, tp)
		return
	}
	stateUnreadable := t.unreadable.addIfUnreadable(p)
	if stateUnreadable {
		return
	}

	preferredLeader := p.Assignment.Replicas[0]
	share := t.shares[preferredLeader]
	if share == nil { // the broker isn't registered
		share = &preferredShare{}
		t.shares[preferredLeader] = share
	}

	t.partitions++
	share.total++
	if p.Leadership != nil && p.Leadership.Leader != preferredLeader {
		t.ledElsewhere++
		share.ledElsewhere = append(share.ledElsewhere, tp)
	}
}

// exclusions returns the end of a sentence that says what t didn't count because it is being deleted or is
// unreadable. It returns "" if there is nothing of either kind.
//
//	, not counting 1 topic marked for deletion (excluding 2 topics that cannot be read)
func (t *leadershipTally) exclusions() string {
	unreadable := t.unreadable.exclusionNote()
	if t.deletingTopics == 0 {
		return unreadable
	}
	return fmt.Sprintf(", not counting %s marked for deletion%s", text.Plural(t.deletingTopics, "topic"), unreadable)
}
