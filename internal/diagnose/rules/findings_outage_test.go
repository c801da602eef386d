package rules

import (
	"regexp"
	"slices"
	"strconv"
	"testing"
)

func TestAVeryLongStartKeepsItsOrder(t *testing.T) {
	for _, stages := range []int{1, maxStages, maxStages + 1, 2 * maxStages, 200} {
		var plan Plan
		var have, want []string
		for id := stages; id > 0; id-- {
			plan = then(plan, start(int32(id)))
			want = append(want, strconv.Itoa(id))
		}
		lines := withStagesJoined(plan.Remedy(Target{})).Order
		for _, line := range lines {
			have = append(have, regexp.MustCompile(`\d+`).FindAllString(line.Do, -1)...)
		}
		if len(lines) > maxStages+1 || !slices.Equal(have, want) {
			t.Errorf("%d stages are %d lines, which start %v", stages, len(lines), have)
		}
	}
}
