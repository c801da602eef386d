package leaders

import (
	"fmt"
	"slices"

	"kstate/model"
)

// LessEven returns a warning if an election with the given per-broker counts would leave leadership
// clearly less balanced, and "" otherwise. It never warns about an election that brings partitions
// online, because that matters more than balance.
func LessEven(v *model.View, counts []model.LeaderCount) string {
	var before, after []int
	broughtOnline := 0
	addedImbalance := 0 // measured as the sum of the squared counts, which a balance minimizes
	for _, c := range counts {
		if v.IsLive(c.Broker) && c.Before+c.Gains > 0 {
			before = append(before, c.Before)
			after = append(after, c.After())
			broughtOnline += c.Gains - c.Loses
			addedImbalance += c.After()*c.After() - c.Before*c.Before
		}
	}
	if broughtOnline > 0 || addedImbalance <= 0 {
		return ""
	}

	// Warn only if the largest or the smallest count changes noticeably.
	if !isUneven(slices.Max(after), slices.Max(before)) && !isUneven(slices.Min(after), slices.Min(before)) {
		return ""
	}
	return fmt.Sprintf("leadership will be less balanced: %d to %d leaders per broker instead of %d to %d",
		slices.Min(after), slices.Max(after), slices.Min(before), slices.Max(before))
}

// PreferredIsLessEven reports whether a preferred election of all partitions would trigger the
// LessEven warning.
func PreferredIsLessEven(v *model.View) bool {
	gains := map[int32]int{}
	losses := map[int32]int{}
	eachWithLivePreferred(v, func(part *model.Partition) {
		preferred := part.Assignment.Replicas[0]
		if part.IsOnline() && slices.Contains(part.ISR(), preferred) && !IsMoving(part) {
			gains[preferred]++
			losses[part.Leader()]++
		}
	})

	var counts []model.LeaderCount
	for _, id := range v.Live() {
		counts = append(counts, model.LeaderCount{Broker: id, Before: v.Leads(id), Gains: gains[id], Loses: losses[id]})
	}
	return LessEven(v, counts) != ""
}
