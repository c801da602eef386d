package audit

import "testing"

func TestUntriedAdviceWarnsBeforeItEndsTheLastController(t *testing.T) {
	broken := func(c *cluster) { c.put("/brokers/topics/t/partitions/0/state", "{") }
	blocked := func(c *cluster) {
		broken(c)
		c.assign("u", 1, `"0":[2,3,1]`) // the id of t
	}
	const move, warning = "move the controller", "no other broker can become the controller now"
	checkSpoken(t, []spokenCase{
		{name: "with a successor", change: broken, why: "partition t-0", says: []string{move}, never: []string{warning}},
		{name: "without", change: blocked, why: "partition t-0", says: []string{move, warning}},
	})
}
