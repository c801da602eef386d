package rules

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model/finding"
)

func TestEffectDoesNotRepeatTimeOfItsCause(t *testing.T) {
	const causeSince = 1_700_000_000_000
	wantTimesByDelayMillis := map[int64]int{0: 1, 200: 1, 60_000: 2}

	for delayMillis, want := range wantTimesByDelayMillis {
		p := &paragraph{
			cause:   &finding.Finding{Kind: BrokerDown, Text: "cause", Since: causeSince},
			members: []*finding.Finding{{Kind: OfflinePartition, Text: "effect", Since: causeSince + delayMillis}},
		}

		block := fmt.Sprint(p.block(p.bundles(ShortListLen), 0))

		checkEqual(t, "times in "+block, strings.Count(block, "or earlier"), want)
	}
}
