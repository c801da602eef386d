package ui

import (
	"fmt"
	"slices"
	"testing"
)

// manyOffline has 30 topics of 100 partitions, of which the first is only on broker 3, which is down.
func manyOffline() *screen {
	s := newSimCluster()
	defer s.engine.Close()
	for i := range 30 {
		s.createTopic(fmt.Sprintf("t%02d", i), append([][]int32{{3}}, slices.Repeat([][]int32{{1}}, 99)...)...)
	}
	s.runUntilIdle()
	return newScreen(s.killBroker(3).frameWhenIdle(), 120, 36)
}

// Only the first topics are tried on a copy, and only three partitions are named.
func TestHomeOfManyTopics(t *testing.T) {
	s := manyOffline()
	checkContains(t, "the fix", s.pressKeys("down").text(), "31 partitions are offline", "tested on a copy for 21 of them")
	checkContains(t, "a topic that is not named", s.pressKeys("/", "'t29", "enter").text(), "1 of ", "31 partitions are offline")
	checkContains(t, "no topic", s.pressKeys("esc", "/", "'t30", "enter").text(), "nothing matches t30")
}
