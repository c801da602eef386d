package whatif

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// An election preview shows what an operator's request would do. But a leaderless partition may get
// a leader without any request, for example because a member of its ISR has just come back. Such an
// election is called pending, and this file adds it to the preview.

// A PendingElection predicts which leader the controller will choose for a leaderless partition in
// its next automatic election.
type PendingElection struct {
	Leader       int32       `json:"leader"`
	LosesRecords bool        `json:"loses_records"` // also if that depends on the condition in NotAdvised
	Unclean      bool        `json:"-"`             // the leader is not in the ISR
	Candidates   []Candidate `json:"candidates"`    // in their current state
	ElectionWarnings
}

// AddPendingElections sets Election.Pending for each offline partition that will get a leader
// automatically. The caller must pass the real cluster's current state. A Copy can't show these
// elections, because its controller has already held them while taking over.
func AddPendingElections(elections []Election, cluster *state.Cluster) {
	var offline []model.TopicPartition
	for i := range elections {
		tp := elections[i].Partition
		if p := cluster.View().Partition(tp); p != nil && p.State != model.OnlinePartition {
			offline = append(offline, tp)
		}
	}

	pending := pendingElections(cluster, offline)
	for i := range elections {
		if election, found := pending[elections[i].Partition]; found {
			elections[i].Pending = election
		}
	}
}

// pendingElections returns the automatic elections of the given offline partitions. It leaves out
// those that would find no leader.
func pendingElections(cluster *state.Cluster, tps []model.TopicPartition) map[model.TopicPartition]*PendingElection {
	possibleLoss := PossibleLoss(cluster)

	pending := map[model.TopicPartition]*PendingElection{}
	for _, preview := range previewAutomatic(cluster, tps) {
		elected := preview.Verdict.New
		if preview.Error != model.ErrNone || elected == nil {
			continue
		}

		whyAtRisk := possibleLoss(preview.TopicPartition, elected.Leader)
		pending[preview.TopicPartition] = &PendingElection{
			Leader:           elected.Leader,
			LosesRecords:     preview.Verdict.Unclean || whyAtRisk != "",
			Unclean:          preview.Verdict.Unclean,
			Candidates:       candidatesOf(&preview.Verdict),
			ElectionWarnings: ElectionWarnings{NotAdvised: whyAtRisk},
		}
	}
	return pending
}

// previewAutomatic computes the elections that the controller holds by itself for offline partitions.
func previewAutomatic(cluster *state.Cluster, offline []model.TopicPartition) []model.PreviewResult {
	return previewIn(cluster, model.NoIBP, model.OfflineStrategy, offline)
}
