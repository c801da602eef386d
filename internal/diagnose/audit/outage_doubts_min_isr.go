package audit

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
)

// ZooKeeper doesn't show a min.insync.replicas that is set only in server.properties. This file decides
// whether stopping brokers can be called safe without it, and tells the operator how to supply it.

// checkUnknownMinISR returns an error if there are partitions whose ISR would shrink and whose
// min.insync.replicas is unknown. However many replicas remain, the setting may require one more.
func (a *Result) checkUnknownMinISR(brokers []int32, shrunk []whatif.Shrunk) error {
	if len(shrunk) == 0 {
		return nil
	}

	// Name only the partitions with the smallest ISR, which are the likeliest to reject writes.
	smallest := slices.MinFunc(shrunk, func(a, b whatif.Shrunk) int { return a.InSync - b.InSync })
	var named []model.TopicPartition
	for _, p := range shrunk {
		if p.InSync == smallest.InSync {
			named = append(named, p.TopicPartition)
		}
	}

	remaining := "one replica"
	if smallest.InSync > 1 {
		remaining = text.Plural(smallest.InSync, "replica")
	}
	return fmt.Errorf(
		"cannot tell whether it is safe to stop %s: %s would be left with %s in sync (%s), and %s",
		model.NameBrokers(brokers), text.Plural(len(named), "partition"), remaining,
		text.FirstOf(named, maxNamedInReason, ", "), a.explainUnknownMinISR(smallest.Missing))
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
