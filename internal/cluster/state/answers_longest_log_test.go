package state

import (
	"testing"

	"kstate/model"
)

func TestLongestLog(t *testing.T) {
	divergence := func(newer, older int32, offset int64) Divergence {
		return Divergence{Observed: Observed{Topic: "t"}, Newer: newer, Older: older, Offset: offset}
	}
	twoOverOne := divergence(2, 1, 40)
	threeOverOne := divergence(3, 1, 30)
	threeOverTwo := divergence(3, 2, 30)

	for name, c := range map[string]struct {
		ends        [3]int64 // of brokers 1 to 3
		divergences Divergences
		then        func(*backlogTree)
		leader      int32
		want        LongestLog
		best        int32
	}{
		"the leader is furthest ahead": {ends: [3]int64{100, 90, 80}, leader: 1,
			want: LongestLog{Broker: 1, End: 100}, best: 1},
		"another log is as long": {ends: [3]int64{100, 100, 100}, leader: 2,
			want: LongestLog{Broker: 2, End: 100}, best: 2},
		"other logs are longer": {ends: [3]int64{80, 100, 90}, leader: 1,
			want: LongestLog{Broker: 2, End: 100, Lost: 20}, best: 2},
		"the longest log's broker has died": {ends: [3]int64{80, 100, 90}, leader: 1, then: func(b *backlogTree) { b.kill(2) },
			want: LongestLog{Broker: 3, End: 90, Lost: 10}, best: 3},

		"the leader has the longer but older log": {ends: [3]int64{100, 50, 10}, divergences: Divergences{twoOverOne}, leader: 1,
			want: LongestLog{Broker: 1, End: 100, Lost: 10, Diverged: &twoOverOne}, best: 2},
		"the leader has the shorter but newer log": {ends: [3]int64{100, 50, 10}, divergences: Divergences{twoOverOne}, leader: 2,
			want: LongestLog{Broker: 1, End: 100, Lost: 60, Diverged: &twoOverOne}, best: 2},
		"the longest log is also the newest": {ends: [3]int64{50, 100, 10}, divergences: Divergences{twoOverOne}, leader: 1,
			want: LongestLog{Broker: 2, End: 100, Lost: 60}, best: 2},
		"the diverged log's broker has died": {ends: [3]int64{100, 50, 10}, divergences: Divergences{twoOverOne}, leader: 1,
			then: func(b *backlogTree) { b.kill(2) },
			want: LongestLog{Broker: 1, End: 100}, best: 1},
		"the newest log is preferred": {ends: [3]int64{100, 60, 50}, divergences: Divergences{twoOverOne, threeOverOne, threeOverTwo}, leader: 1,
			want: LongestLog{Broker: 1, End: 100, Lost: 20, Diverged: &threeOverOne}, best: 3},
		"the newest log's broker has died": {ends: [3]int64{100, 60, 50}, divergences: Divergences{twoOverOne, threeOverOne, threeOverTwo}, leader: 1,
			then: func(b *backlogTree) { b.kill(3) },
			want: LongestLog{Broker: 1, End: 100, Lost: 20, Diverged: &twoOverOne}, best: 2},
		"the longer of two newer logs is preferred": {ends: [3]int64{100, 60, 50}, divergences: Divergences{twoOverOne, threeOverOne}, leader: 1,
			want: LongestLog{Broker: 1, End: 100, Lost: 20, Diverged: &twoOverOne}, best: 2},
		"a leader has been elected since": {ends: [3]int64{100, 50, 10}, divergences: Divergences{twoOverOne}, leader: 1,
			then: func(b *backlogTree) { b.lead("t", 1, "1") },
			want: LongestLog{Broker: 1, End: 100}, best: 1},
	} {
		s := staged(func(b *backlogTree) {
			b.lead("t", model.NoLeader, "4")
			b.ask(1, 2, 3)
			for i, end := range c.ends {
				b.answer(int32(i + 1)).Logs["t"][0].End = end
			}
			b.Brokers.Symptoms.Divergences = c.divergences
		}, c.then)

		got, known := s.LongestLog(t0, c.leader)

		equal(t, name+": known", known, true)
		equal(t, name, got, c.want)
		equal(t, name+": the best broker", got.Best(), c.best)
	}
}

func TestLongestLogIsUnknownWithoutTheLeadersLog(t *testing.T) {
	_, known := staged(func(b *backlogTree) { b.ask(2, 3) }).LongestLog(t0, 1)

	equal(t, "known", known, false)
}

func TestLongestLogNamesALossOnlyIfThereIsOne(t *testing.T) {
	for want, longest := range map[string]LongestLog{
		"any records that broker 1 is missing will be lost: " + NoLongerLog:   {Broker: 1, End: 100},
		"at least 20 offsets lost: broker 1 is furthest ahead, at offset 100": {Broker: 1, End: 100, Lost: 20},
		"at least 10 offsets lost: the logs have diverged; broker 1 has the longest, and broker 2 has newer records from offset 40 on": {
			Broker: 1, End: 100, Lost: 10, Diverged: &Divergence{Newer: 2, Older: 1, Offset: 40}},
	} {
		equal(t, "the text", longest.String(), want)
	}
}

func TestDivergencesConcernOnlyTheirOwnPair(t *testing.T) {
	list := Divergences{{Newer: 2, Older: 1, Offset: 40}}
	for pair, want := range map[[2]int32]bool{
		{1, 2}: true, {2, 1}: true,
		{1, 3}: false, {3, 1}: false, {2, 3}: false, {3, 2}: false,
	} {
		if _, got := list.Between(pair[0], pair[1]); got != want {
			t.Errorf("brokers %v: got %t, want %t", pair, got, want)
		}
	}
}
