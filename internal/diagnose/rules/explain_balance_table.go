package rules

import (
	"maps"
	"slices"

	"kstate/model/finding"
)

// This file builds the table in "kstate why" that shows each broker's imbalance: of the partitions that prefer
// it as their leader, the share that another broker leads. Kafka's automatic balancing acts once that share
// exceeds a threshold.

// balanceTable returns a row for each broker, sorted by ID.
func (e *explanationBuilder) balanceTable(tally *leadershipTally, autoBalance balancerStatus) []finding.BrokerBalance {
	var table []finding.BrokerBalance
	for _, id := range slices.Sorted(maps.Keys(tally.shares)) {
		table = append(table, e.balanceRow(id, tally, autoBalance))
	}
	return table
}

// balanceRow returns a broker's row in the balance table. Of the partitions that prefer the broker but
// have another leader, Elects lists those that automatic balancing would move back, and CannotBe those for
// which a preferred election would fail.
func (e *explanationBuilder) balanceRow(
	id int32, tally *leadershipTally, autoBalance balancerStatus,
) finding.BrokerBalance {
	preferred := tally.shares[id]

	var percent float64
	var overThreshold bool
	if preferred.total > 0 {
		ledElsewhere := float64(len(preferred.ledElsewhere))
		total := float64(preferred.total)
		percent = 100 * ledElsewhere / total
		overThreshold = ledElsewhere/total > float64(autoBalance.thresholdPercent)/100
	}

	// These lists aren't nil, so that JSON shows [].
	toElect := []string{}
	notElectable := []finding.NotElectable{}
	for _, tp := range preferred.ledElsewhere {
		if why := e.whyKafkaWouldNotElect(tp); why != "" {
			notElectable = append(notElectable, finding.NotElectable{Partition: tp.String(), Why: why})
		} else if overThreshold && !autoBalance.paused {
			toElect = append(toElect, tp.String())
		}
	}

	live := e.view.IsLive(id)
	return finding.BrokerBalance{
		Broker:     id,
		Live:       live,
		Unknown:    !live && !e.view.ShowsWhoIsDown(),
		Leads:      tally.leads[id],
		Preferring: preferred.total,
		Elsewhere:  len(preferred.ledElsewhere),
		Percent:    percent,
		Acts:       overThreshold,
		Elects:     toElect,
		CannotBe:   notElectable,
	}
}

// isOverImbalanceThreshold reports whether a broker's imbalance is enough to trigger automatic balancing.
func isOverImbalanceThreshold(row finding.BrokerBalance) bool { return row.Acts }

// isPreferredElectionDue reports whether automatic balancing, if it ran, would move a leader back to the broker.
func isPreferredElectionDue(row finding.BrokerBalance) bool {
	electable := row.Elsewhere - len(row.CannotBe)
	return isOverImbalanceThreshold(row) && electable > 0
}
