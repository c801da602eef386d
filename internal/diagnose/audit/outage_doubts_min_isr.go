package audit

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// ZooKeeper doesn't show a min.insync.replicas that is set only in server.properties. This file decides
// whether stopping brokers can be called safe without it, and tells the operator how to supply it.

// checkUnknownMinISR examines the partitions whose ISR would shrink and whose min.insync.replicas
// is unknown. Most clusters require two in-sync replicas, so it returns an error unless each
// partition would keep at least two.
func (a *Result) checkUnknownMinISR(brokers []int32, shrunk []whatif.Shrunk) error {
	if len(shrunk) == 0 {
		return nil
	}
	smallest := smallestISR(shrunk)
	if smallest.InSync > 1 {
		return nil
	}

	var single []model.TopicPartition
	for _, p := range shrunk {
		if p.InSync == 1 {
			single = append(single, p.TopicPartition)
		}
	}
	return fmt.Errorf(
		"cannot tell whether it is safe to stop %s: %s would be left with one replica in sync (%s), and %s",
		state.NameBrokers(brokers), model.Plural(len(single), "partition"),
		model.FirstOf(single, maxNamedInReason, ", "), a.explainUnknownMinISR(smallest.Missing))
}

// smallestISR returns the partition with the fewest in-sync replicas. The list must not be empty.
func smallestISR(shrunk []whatif.Shrunk) whatif.Shrunk {
	return slices.MinFunc(shrunk, func(a, b whatif.Shrunk) int { return a.InSync - b.InSync })
}

// explainUnknownMinISR says why min.insync.replicas is unknown, and which flags would supply it.
func (a *Result) explainUnknownMinISR(missing *state.MissingFacts) string {
	queryWouldHelp := !a.isDualWrite() && !a.Cluster.BrokerAnswers().Asked()
	flags := fmt.Sprintf("--override %s=N", config.MinISR)

	if missing.Path != "" {
		if queryWouldHelp {
			flags = "--ask-brokers, or " + flags
		}
		return fmt.Sprintf("%s, which may set %s, cannot be read. Pass %s", missing.Path, config.MinISR, flags)
	}

	flags = "--properties or " + flags
	if queryWouldHelp {
		flags = "--ask-brokers, " + flags
	}
	return fmt.Sprintf("ZooKeeper does not show %s. Pass %s", config.MinISR, flags)
}
