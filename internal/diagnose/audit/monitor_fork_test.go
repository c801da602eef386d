package audit

import (
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
)

// Findings that become obsolete halfway must not keep the remedies found so far, or a worse one could pass for
// the best. Findings of other kinds still get theirs.
func TestForkSkipsAllRemediesOfObsoleteKind(t *testing.T) {
	const deadBroker, diedAt = 20, 40
	c := gridCluster(1)
	c.addOfflineTopic("x", deadBroker, diedAt)

	// remedyCounts returns the number of remedies by kind, if BrokerDown is obsolete from its nth proposal on.
	remedyCounts := func(nth int) map[finding.Kind]int {
		var m Monitor
		m.Check(c.freeze(), labFrame())
		fork := m.Fork()

		proposals := 0
		fork.SkipRemedies(func(kind finding.Kind) bool {
			if kind != rules.BrokerDown {
				return false
			}
			proposals++
			return proposals >= nth
		})

		findings := fork.znodeFindings
		fork.Try()
		counts := map[finding.Kind]int{}
		for _, f := range findings {
			counts[f.Kind] += len(f.Remedies)
		}
		return counts
	}

	const never = 1000
	whole := remedyCounts(never)
	if whole[rules.BrokerDown] == 0 || whole[rules.OfflinePartition] == 0 {
		t.Fatalf("got the remedies %v without skipping, want some for the broker and for the partition", whole)
	}

	cutShort := remedyCounts(2)
	wantEqual(t, "remedies for the broker", cutShort[rules.BrokerDown], 0)
	wantEqual(t, "remedies for the partition", cutShort[rules.OfflinePartition], whole[rules.OfflinePartition])
}
