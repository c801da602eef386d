package observe

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A DeletionState is the stage of a topic deletion, as seen from outside the controller. "The
// request" is the topic's znode under /admin/delete_topics.
type DeletionState string

const (
	DeletionQueued          DeletionState = "queued"    // requested, but the controller hasn't started
	DeletionRunning         DeletionState = "running"   // the controller is working on it
	DeletionWaiting         DeletionState = "waiting"   // blocked (see BlockedBy), or a broker isn't responding
	DeletionRetrying        DeletionState = "retrying"  // no longer blocked, but not finished yet
	DeletionDone            DeletionState = "done"      // the topic and the request are gone
	DeletionRefused         DeletionState = "refused"   // the controller removed the request
	DeletionWithdrawn       DeletionState = "withdrawn" // somebody else removed the request
	DeletionRequestVanished DeletionState = "dropped"   // either refused or withdrawn; see WhyRequestVanished
)

// Over reports whether the deletion has ended, successfully or not.
func (s DeletionState) Over() bool {
	return s == DeletionDone || s == DeletionRefused || s == DeletionWithdrawn || s == DeletionRequestVanished
}

// needsAttention reports whether the deletion has been delayed or has failed.
func (s DeletionState) needsAttention() bool {
	failed := s.Over() && s != DeletionDone
	return failed || s == DeletionWaiting || s == DeletionRetrying
}

// A DeletionStatus describes a topic deletion at one point in time.
type DeletionStatus struct {
	Topic string
	State DeletionState

	// Reasons and BlockedBy are set only while the deletion is waiting. BlockedBy has entries such
	// as "broker:2" and "reassignment:t-0". It is empty if ZooKeeper doesn't show the cause.
	Reasons   []model.IneligibleReason
	BlockedBy []string

	Why      string // one sentence that explains State
	Inferred bool   // State was deduced from earlier changes or elapsed time, not read from ZooKeeper
}

// Text returns the state and its reason as one sentence.
func (s DeletionStatus) Text() string {
	text := fmt.Sprintf("deletion of %s is %s", s.Topic, s.State)
	if s.Why != "" {
		text += ": " + s.Why
	}
	return text
}

// isBlocked reports whether the deletion is waiting for a known reason.
func (s DeletionStatus) isBlocked() bool { return s.Reasons != nil }

func (s DeletionStatus) equal(other DeletionStatus) bool {
	return s.State == other.State &&
		s.Why == other.Why &&
		slices.Equal(s.BlockedBy, other.BlockedBy) &&
		slices.Equal(s.Reasons, other.Reasons)
}

// WhyRequestVanished explains a request that disappeared early, with no sign of who removed it.
const WhyRequestVanished = "the request was removed and the topic is still there; " +
	"either the controller's delete.topic.enable is false, or somebody removed the request: " +
	"ZooKeeper does not show which"

// WhyDone returns the message for a completed deletion. If a client has already recreated the
// topic, the message says so.
func WhyDone(cluster *state.Cluster, topic string) string {
	if recreated, found := cluster.RecreatedTopic(topic); found {
		return recreated.String()
	}
	if cluster.View().KnowsTopic(topic) {
		return topic + " was deleted and recreated"
	}
	return "the topic is gone"
}

// describeBlockers describes blockers for the operator, as in "broker 2 is down".
func describeBlockers(v *model.View, blockers []state.Blocker) string {
	var clauses []string
	switch down := downBrokersOf(blockers); {
	case len(down) == 1:
		clauses = append(clauses, model.NameBrokers(down)+" is "+v.Absence(down...))
	case len(down) > 1:
		clauses = append(clauses, model.NameBrokers(down)+" are "+v.Absence(down...))
	}

	for _, b := range blockers {
		switch b.Kind {
		case state.MovingPartition:
			clauses = append(clauses, b.Partition.String()+" is being reassigned")
		case state.DisabledDeletion:
			clauses = append(clauses, b.String()+" is false")
		}
	}
	return strings.Join(clauses, ", ")
}

func downBrokersOf(blockers []state.Blocker) []int32 {
	var ids []int32
	for _, b := range blockers {
		if b.Kind == state.DownBroker {
			ids = append(ids, b.Broker)
		}
	}
	return ids
}
