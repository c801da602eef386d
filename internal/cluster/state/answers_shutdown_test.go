package state

import (
	"testing"

	"kstate/model"
)

// In each row, the controller lists a replica of broker 3 as offline.
func TestJudgeShutdown(t *testing.T) {
	working := []LogDir{{Path: "/a"}}
	failed := []LogDir{{Path: "/a"}, {Path: "/b", Failed: true}}
	for name, c := range map[string]struct {
		contact Contact
		dirs    []LogDir
		leader  int32 // of the broker's other partition
		isr     string
		want    Verdict
	}{
		"its directories work":              {Answered, working, 1, "1,2", Yes},
		"a directory has failed":            {Answered, failed, 1, "1,2", No},
		"it still shares an ISR":            {Answered, nil, 1, "1,3", No},
		"it shares an ISR, and is silent":   {Silent, nil, 1, "1,3", Undecided},
		"it shares an ISR without a leader": {Answered, nil, model.NoLeader, "1,3", Undecided},
		"it is alone in an ISR":             {Answered, nil, 3, "3", Undecided},
		"it is in no ISR":                   {Answered, nil, 1, "1,2", Undecided},
	} {
		tree := newBacklogTree()
		tree.lead("t", 1, "1,2")
		tree.lead("u", c.leader, c.isr)
		tree.ask()
		answer := tree.Brokers.Brokers[3]
		answer.Contact = c.contact
		answer.Dirs = c.dirs
		answer.Offline = map[string][]int32{"t": {0}}
		s := ClusterOf(tree.Snapshot)
		equal(t, name, s.ShuttingDown(3), c.want)

		s.Apply(model.Znode{Path: model.BrokerIDPath(3), Missing: true})
		equal(t, name+", after it has gone", s.ShuttingDown(3), No)
	}
}
