package audit

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model/finding"
)

// A trouble is a kind of problem that a topic has. The constants are listed worst first.
type trouble int

const (
	troubleOffline trouble = iota
	troubleRejectsWrites
	troubleUnknownService
	troubleSingleInSync
	troubleUnreadableOrDeleting
	troubleUnderReplicated
)

// worstTrouble returns the worst kind of problem that a troubled topic has.
func worstTrouble(topic finding.TopicService) trouble {
	switch {
	case topic.Counts[finding.ServiceOffline] > 0:
		return troubleOffline
	case topic.Counts.Refusing() > 0:
		return troubleRejectsWrites
	case topic.Counts[finding.ServiceUnknown] > 0:
		return troubleUnknownService
	case topic.FewestInSync == 1:
		return troubleSingleInSync
	case topic.UnderReplicated > 0:
		return troubleUnderReplicated
	default:
		return troubleUnreadableOrDeleting
	}
}

// rankTroubledTopics sorts summary.Troubled by each topic's worst kind of problem and sets the
// topics' Rank. It ignores how many partitions are affected, because that changes constantly during
// a recovery.
func rankTroubledTopics(summary *finding.Services) {
	worst := make(map[string]trouble, len(summary.Troubled))
	for _, name := range summary.Troubled {
		worst[name] = worstTrouble(summary.Topics[name])
	}
	slices.SortFunc(summary.Troubled, func(a, b string) int {
		return cmp.Or(cmp.Compare(worst[a], worst[b]), finding.InternalLast(a, b), strings.Compare(a, b))
	})

	for i, name := range summary.Troubled {
		topic := summary.Topics[name]
		topic.Rank = i + 1
		summary.Topics[name] = topic
	}
}
