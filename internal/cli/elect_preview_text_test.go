package cli

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestBalanceIsSuggestedIfOneBrokerIsAlwaysPreferred(t *testing.T) {
	for firsts, want := range map[string]bool{"111111": true, "121212": false, "11": false} {
		paste := fmt.Sprintf("Topic: t\tPartitionCount: %d\tConfigs:\n", len(firsts))
		for n, first := range firsts {
			replicas := map[rune]string{'1': "1,2", '2': "2,1"}[first]
			paste += fmt.Sprintf("\tTopic: t\tPartition: %d\tLeader: %c\tReplicas: %s\tIsr: 1,2\n", n, first, replicas)
		}
		for _, line := range []string{"why leadership", "why topic t", "elect preview"} {
			o := clitest.KstateWith(t, paste, strings.Fields(line+" --tree -")...)
			if strings.Contains(o.Out, "kstate elect balance --topic t") != want {
				t.Errorf("%s, with the first replicas %s:\n%s", line, firsts, o.Out)
			}
		}
	}
}

func TestPreviewWarnsOfLessEvenLeaders(t *testing.T) {
	o := clitest.Kstate(t, "elect", "preview", "--tree", "testdata/answers/903-preferred-election-makes-it-worse.json")
	if !strings.Contains(o.Out, "less balanced: 0 to 12 leaders per broker instead of 4 to 4. To even it out instead, run kstate elect balance") {
		t.Error(o.Out)
	}
}
