package rules

// A recordedReport is a saved cluster with a known problem (see report_files_test.go). It also records how a
// controller that has just taken over that cluster responds to preferred and unclean elections.
// The explanation of each partition, as "kstate why" gives it, must account for those responses.
//
// An explanation lists causes, and a verdict on each replica. In a verdict, Clean means that the replica
// can be elected without losing records, and Unclean that it can be elected if such a loss is allowed.

import (
	"maps"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

func TestPartitionExplanationsAccountForElectionResults(t *testing.T) {
	forEachReport(t, func(t *testing.T, r *recordedReport) {
		checker := OfCluster(r.cluster)
		reassigned := requestedReassignments(r.cluster)

		for _, name := range slices.Sorted(maps.Keys(r.Expect.Partitions)) {
			if reassigned[name] {
				continue // a new controller starts the reassignment first, which changes the elections
			}
			e := mustExplain(t, checker, model.PartitionSubject, name)

			for electionType, results := range r.Expect.Elections {
				if result, ok := results[name]; ok {
					checkAccountsForElection(t, e, electionType, result)
				}
			}
		}
	})
}

// requestedReassignments returns the names of the partitions in /admin/reassign_partitions.
func requestedReassignments(cluster *state.Cluster) map[string]bool {
	requested := map[string]bool{}
	if z, ok := cluster.Znode(znode.ReassignPartitionsPath); ok {
		entries, _ := znode.DecodeReassignPartitions(z.Path, z.Data)
		for _, entry := range entries {
			requested[entry.TopicPartition.String()] = true
		}
	}
	return requested
}

func checkAccountsForElection(t *testing.T, e *finding.Explanation, electionType string, result electionResult) {
	t.Helper()
	switch {
	case result.Leader != nil:
		if !explainsLeader(e, electionType, *result.Leader) {
			t.Errorf("%s: the %s election yields leader %d, but the explanation has the replicas %+v",
				e.Name, electionType, *result.Leader, e.Replicas)
		}
	case result.Error != nil:
		if !explainsElectionError(e, electionType, *result.Error) {
			t.Errorf("%s: the %s election yields %s, but the explanation has %s, %s, causes %v and replicas %+v",
				e.Name, electionType, *result.Error, e.Availability, e.Leadership, causeKinds(e), e.Replicas)
		}
	default:
		t.Errorf("%s: the report has neither a leader nor an error for the %s election", e.Name, electionType)
	}
}

// explainsLeader reports whether e predicts that the election chooses this leader.
func explainsLeader(e *finding.Explanation, electionType string, leader int32) bool {
	if electionType == "preferred" {
		replica := preferredReplica(e)
		return replica.Clean && replica.Broker == leader
	}

	// An unclean election is needed only if there is a problem, and chooses the first replica that it can.
	if !e.Found {
		return false
	}
	first := slices.IndexFunc(e.Replicas, func(r finding.ReplicaVerdict) bool { return r.Unclean })
	return first >= 0 && e.Replicas[first].Broker == leader
}

// explainsElectionError reports whether e gives a reason for the election to fail with this Kafka error.
func explainsElectionError(e *finding.Explanation, electionType, code string) bool {
	switch code {
	case "INVALID_TOPIC_EXCEPTION":
		return hasCause(e, state.TopicDeleting)
	case "PREFERRED_LEADER_NOT_AVAILABLE":
		return !preferredReplica(e).Clean || isFencedByNewerEpoch(e)
	case "ELIGIBLE_LEADERS_NOT_AVAILABLE":
		return hasNoCandidate(e) || isFencedByNewerEpoch(e)
	case "NO_ANSWER": // the controller fails at the request, and never responds
		return e.Availability == partitionUnavailable && hasUnusableZnodes(e)
	case "ELECTION_NOT_NEEDED":
		if electionType == "preferred" {
			return needsNoPreferredElection(e)
		}
		return needsNoUncleanElection(e)
	}
	return false
}

// A controller refuses to change a state znode that has a higher controller epoch than its own.
func isFencedByNewerEpoch(e *finding.Explanation) bool {
	return hasCause(e, "newer-controller-epoch", "state-from-newer-controller-epoch")
}

// There is nobody to elect if all replicas are down, or if the live members of the ISR aren't replicas.
func hasNoCandidate(e *finding.Explanation) bool {
	return !hasLiveReplica(e) || hasCause(e, state.LiveIsrNotAssigned)
}

func hasUnusableZnodes(e *finding.Explanation) bool {
	return hasCause(e, state.NoStateZnode, state.StateZnodeUnparsable, state.AssignmentEmpty)
}

// A preferred election can be needless if the partition has a leader, or may get one during the takeover.
func needsNoPreferredElection(e *finding.Explanation) bool {
	hasLeader := e.Leadership == ledByPreferred || e.Leadership == ledByNonPreferred || preferredReplica(e).Leader
	return hasLeader || isElectedAtTakeover(e) || isTreatedAsNew(e)
}

// An unclean election is needless if the partition is online, or comes online during the takeover.
func needsNoUncleanElection(e *finding.Explanation) bool {
	isInitializedAtTakeover := isTreatedAsNew(e) && hasLiveReplica(e)
	return e.Availability == partitionAvailable || isElectedAtTakeover(e) || isInitializedAtTakeover
}

// A new controller holds every election that it can, before it handles any request.
func isElectedAtTakeover(e *finding.Explanation) bool {
	return hasCause(e, state.ElectableNow, "unclean-election-imminent")
}

// A controller treats a partition without a state znode as a new one, and tries to give it a leader.
func isTreatedAsNew(e *finding.Explanation) bool { return hasCause(e, state.NoStateZnode) }

func hasLiveReplica(e *finding.Explanation) bool {
	return slices.ContainsFunc(e.Replicas, func(r finding.ReplicaVerdict) bool { return r.Live })
}

// preferredReplica returns the verdict on the partition's first replica, or zero if it has none.
func preferredReplica(e *finding.Explanation) finding.ReplicaVerdict {
	if len(e.Replicas) == 0 {
		return finding.ReplicaVerdict{}
	}
	return e.Replicas[0]
}
