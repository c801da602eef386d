package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// Limits of a summary, which must fit into the status line of a monitor.
const (
	kindsInSummary   = 3
	brokersInSummary = 8
)

// Summary says in one line what is wrong: which brokers are down, and how many findings there are of
// the worst kinds. Findings of less than the least severity don't count. more is the number of
// those that count, and are left out.
func Summary(list []model.Finding, least model.Severity) (text string, more int) {
	var down []int32
	var kinds []bundle // worst first, as the list is
	for i := range list {
		f := &list[i]
		if KindOf(f) == BrokerDown {
			down = append(down, *f.Broker)
			continue
		}
		if worst[f.Severity] > worst[least] || KindOf(f) == ReplicaOnMissingBroker && f.Because != "" {
			continue
		}
		at := slices.IndexFunc(kinds, func(b bundle) bool { return b.rule.Many != "" && b.same[0].Kind == f.Kind })
		switch {
		case at >= 0:
			kinds[at].same = append(kinds[at].same, f)
		case len(kinds) < kindsInSummary:
			kinds = append(kinds, bundle{[]*model.Finding{f}, Of(f)})
		default:
			more++
		}
	}
	var parts []string
	if len(down) > 0 {
		slices.Sort(down)
		parts = append(parts, fmt.Sprintf("%s %s %s down", map[bool]string{true: "broker", false: "brokers"}[len(down) == 1], model.FirstOf(down, brokersInSummary, ", "), is(len(down))))
	}
	for _, b := range kinds {
		if len(parts) == 0 && len(b.same) == 1 { // nothing else says why
			parts = append(parts, b.same[0].Text)
		} else {
			parts = append(parts, b.headline())
		}
	}
	return strings.Join(parts, "; "), more
}

// headline is the line without its details: "5 partitions are offline".
func (b bundle) headline() string {
	if len(b.same) > 1 {
		return fmt.Sprintf("%d %s", len(b.same), b.rule.Many)
	}
	return model.Printable(cmp.Or(b.same[0].Headline, b.same[0].Text))
}
