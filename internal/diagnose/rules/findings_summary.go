package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Limits of a summary, which must fit into the status line of a monitor.
const (
	summaryLength    = 200 // the worst finding is named even if it is longer
	brokersInSummary = 8
)

// Summary returns a one-line summary that names the dead brokers and counts the most severe kinds
// of findings. It ignores findings below the given severity, except those about dead brokers. The
// second result is the number of findings left out for lack of space.
func Summary(list []model.Finding, least model.Severity) (text string, more int) {
	var down []int32
	var kinds []bundle // worst first, as the list is
	at := map[string]int{}
	for i := range list {
		f := &list[i]
		if KindOf(f) == BrokerDown {
			down = append(down, *f.Broker)
			continue
		}
		if worst[f.Severity] > worst[least] || KindOf(f) == ReplicaOnMissingBroker && f.Because != "" {
			continue
		}
		if j, ok := at[f.Kind]; ok && kinds[j].rule.Many != "" {
			kinds[j].findings = append(kinds[j].findings, f)
		} else {
			at[f.Kind], kinds = len(kinds), append(kinds, bundle{[]*model.Finding{f}, Of(f)})
		}
	}
	slices.Sort(down)
	if len(down) > 0 {
		text = state.NameFirstBrokers(down, brokersInSummary) + " " + is(len(down)) + " down"
	}
	for i, b := range kinds {
		switch {
		case text == "" && len(b.findings) == 1: // nothing else says why
			text = b.findings[0].Text
		case text == "":
			text = b.headline()
		case i == 0 || more == 0 && len(text)+len(b.headline()) <= summaryLength:
			text += "; " + b.headline()
		default:
			more += len(b.findings)
		}
	}
	return text, more
}

// headline returns the bundle's text without details, such as "5 partitions are offline".
func (b bundle) headline() string {
	if b.rule == workInProgress {
		return b.rule.Label + ": " + progressNote(b.findings, bundle.headline)
	}
	if len(b.findings) > 1 {
		return fmt.Sprintf("%d %s", len(b.findings), b.pluralPhrase())
	}
	return model.Printable(cmp.Or(b.findings[0].Headline, b.findings[0].Text))
}

// pluralPhrase returns the phrase that follows the count in the bundle's headline, such as "partitions are offline".
func (b bundle) pluralPhrase() string {
	usual := func(f *model.Finding) bool { return worst[f.Severity] >= worst[b.rule.Severity] }
	if b.rule.ManyIfWorse == "" || slices.ContainsFunc(b.findings, usual) {
		return b.rule.Many
	}
	return b.rule.ManyIfWorse
}
