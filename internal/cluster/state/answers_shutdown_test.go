package state

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// The controller lists a live broker's replica as offline if the broker is in a controlled shutdown,
// but also if it has a failed log directory. ShuttingDown must tell the two apart where it can.
//
// Each case lists t-0 on broker 3 as offline, in a testTree (see fixture_test.go).
func TestShuttingDown(t *testing.T) {
	working := []LogDir{{Path: "/a"}}
	oneFailed := []LogDir{{Path: "/a"}, {Path: "/b", Failed: true}}

	tests := []struct {
		name    string
		contact Contact
		dirs    []LogDir // nil if the broker has not listed them
		leader  int32    // of u-0, the broker's other partition
		isr     string   // of u-0
		want    Verdict
	}{
		{name: "log directories work", contact: Answered, dirs: working, leader: 1, isr: "1,2", want: Yes},
		{name: "log directory has failed", contact: Answered, dirs: oneFailed, leader: 1, isr: "1,2", want: No},
		{name: "still shares an ISR", contact: Answered, leader: 1, isr: "1,3", want: No},
		{name: "shares an ISR but is silent", contact: Silent, leader: 1, isr: "1,3", want: Undecided},
		{name: "shares a leaderless ISR", contact: Answered, leader: model.NoLeader, isr: "1,3", want: Undecided},
		{name: "alone in an ISR", contact: Answered, leader: 3, isr: "3", want: Undecided},
		{name: "in no ISR", contact: Answered, leader: 1, isr: "1,2", want: Undecided},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.setLeaderAndISR("t", 1, "1,2")
			tree.setLeaderAndISR("u", tt.leader, tt.isr)
			tree.queryBrokers()
			answer := tree.answer(3)
			answer.Contact = tt.contact
			answer.Dirs = tt.dirs
			answer.Offline = map[string][]int32{"t": {0}}

			s := tree.cluster()
			checkEqual(t, "ShuttingDown while registered", s.ShuttingDown(3), tt.want)

			s.Apply(model.Znode{Path: znode.BrokerIDPath(3), Missing: true})
			checkEqual(t, "ShuttingDown after the broker has gone", s.ShuttingDown(3), No)
		})
	}
}
