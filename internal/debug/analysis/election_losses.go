package analysis

import (
	"slices"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/frame"
)

// This file finds out which records the elections in a preview could lose. An unclean election loses
// those beyond the new leader's log end offset. An election that looks clean can be at risk too.

// possibleLosses returns the reasons why the given elections may lose records, even if they look
// clean. It considers only leaderless partitions and omits those with no known risk. See
// model.ElectionPreview.PossibleLosses.
func possibleLosses(f *frame.Frame, s *Snapshot, results []model.PreviewResult) map[model.TopicPartition]string {
	// The check is unnecessary for kstate's own controller, which remembers its deletions.
	if f.Controller.Self || s.Err != nil {
		return nil
	}
	leaderless := slices.DeleteFunc(slices.Clone(results), func(r model.PreviewResult) bool {
		return r.OldLeader != model.NoLeader || r.Effect() != model.ChangesLeader
	})
	if len(leaderless) == 0 {
		return nil
	}

	possibleLoss := whatif.PossibleLoss(s.Decode.clusterOf(&s.Snapshot))
	reasons := map[model.TopicPartition]string{}
	for _, r := range leaderless {
		if why := possibleLoss(r.TopicPartition, r.Verdict.Leader); why != "" {
			reasons[r.TopicPartition] = why
		}
	}
	return reasons
}

// logEnds returns the candidates' log end offsets for each unclean election among the given
// results. It returns nil if the brokers haven't been queried. See model.ElectionPreview.Logs.
func logEnds(s *Snapshot, results []model.PreviewResult) map[model.TopicPartition]model.LogEnds {
	unclean := slices.DeleteFunc(slices.Clone(results), func(r model.PreviewResult) bool { return !r.Verdict.Unclean })
	if !s.Brokers.Asked() || s.Err != nil || len(unclean) == 0 {
		return nil
	}

	// Decode only the affected topics, because decoding a large cluster is slow.
	topics := map[string]bool{}
	for i := range unclean {
		topics[unclean[i].Topic] = true
	}
	cluster := state.ClusterOf(s.OnlyTopics(func(topic string) bool { return topics[topic] }))

	byPartition := map[model.TopicPartition]model.LogEnds{}
	for i := range unclean {
		byPartition[unclean[i].TopicPartition] = candidateLogEnds(cluster, &unclean[i])
	}
	return byPartition
}

// passesOver returns the value of p.PassesOver.
func passesOver(f *frame.Frame, s *Snapshot, p *model.ElectionPreview) bool {
	isUnclean := p.Strategy == model.OfflineUncleanStrategy && p.Tally[model.ChangesUncleanly] > 0
	if !isUnclean || !s.Brokers.Asked() || s.Err != nil {
		return false
	}

	cluster := planningCluster(f, s)
	elections, _ := state.ToElect(cluster.View, p.Strategy, engine.PartitionsIn(cluster.View, p.Scope))
	return len(cluster.BetterLeaders(elections)) > 0
}

// candidateLogEnds returns the known log end offsets for one election, and what it would lose.
func candidateLogEnds(cluster *state.Cluster, r *model.PreviewResult) model.LogEnds {
	ends := model.LogEnds{ByBroker: map[int32]int64{}}
	for _, c := range r.Verdict.Candidates {
		if end, known := cluster.LogEnd(c.Broker, r.TopicPartition); known {
			ends.ByBroker[c.Broker] = end
		}
	}

	if longest, known := cluster.LongestLog(r.TopicPartition, r.Verdict.Leader); known {
		ends.Loss = longest.String()
	}
	return ends
}
