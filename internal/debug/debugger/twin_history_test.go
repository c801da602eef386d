package debugger_test

import "kstate/model"

// The twin test (see twin_test.go) records what really happens in a cluster, so that its checks need not take
// kstate's word for it. This file records unclean elections. twin_history_erasure_test.go records erased data,
// and twin_history_operator_test.go what the operator has allowed.

// An uncleanHistory records unclean elections, and what could justify them.
type uncleanHistory struct {
	requestedByClient bool // a client has requested one
	enabledByConfig   bool // a config change has enabled them since the pause began

	startedBrokers []int32 // the new candidates since the pause began

	// The elections since the pause began. One takes effect only if its result reaches ZooKeeper.
	decided map[model.TopicPartition]model.Strategy // for judging the write that follows
	winners map[model.TopicPartition][]int32
	written map[model.TopicPartition]bool // for explaining lost records at the end
}

func newUncleanHistory() uncleanHistory {
	return uncleanHistory{
		decided: map[model.TopicPartition]model.Strategy{},
		winners: map[model.TopicPartition][]int32{},
		written: map[model.TopicPartition]bool{},
	}
}

func (h *uncleanHistory) recordElection(election *model.Elect) {
	if election.Verdict.Unclean {
		h.decided[election.TopicPartition] = election.Verdict.Strategy
		h.winners[election.TopicPartition] = append(h.winners[election.TopicPartition], election.Verdict.Leader)
	}
}

// recordWrite records that the result of tp's unclean election is being written to ZooKeeper.
func (h *uncleanHistory) recordWrite(tp model.TopicPartition) { h.written[tp] = true }

// startPause forgets the elections, config changes and broker starts so far.
func (h *uncleanHistory) startPause() {
	h.enabledByConfig = false
	h.startedBrokers = nil
	clear(h.winners)
	clear(h.decided)
	clear(h.written)
}
