package rules

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"
)

// A remedy that starts brokers in very many stages is printed with several stages on a line. It must
// still name every broker, in the same order.
func TestJoinedStartStagesKeepTheirOrder(t *testing.T) {
	brokerID := regexp.MustCompile(`\d+`)
	for _, stages := range []int{1, maxStages, maxStages + 1, 2 * maxStages, 200} {
		t.Run(fmt.Sprint(stages, " stages"), func(t *testing.T) {
			// Start one broker in each stage, in descending order, so that sorting would show.
			var plan Plan
			var want []string
			for id := stages; id > 0; id-- {
				plan = sequence(plan, start(int32(id)))
				want = append(want, strconv.Itoa(id))
			}

			lines := withStagesJoined(plan.Remedy(Target{})).Order

			if len(lines) > maxStages+1 {
				t.Errorf("got %d lines, want at most %d", len(lines), maxStages+1)
			}
			var got []string
			for _, line := range lines {
				got = append(got, brokerID.FindAllString(line.Do, -1)...)
			}
			checkList(t, "brokers in the order of their start", got, want...)
		})
	}
}
