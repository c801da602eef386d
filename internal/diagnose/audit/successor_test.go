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

func TestWhyOfAnyTroubleSaysThatNoOtherControllerCanStart(t *testing.T) {
	down := func(c *cluster) { c.Znodes.Remove("/brokers/ids/3") }
	blocked := func(c *cluster) { c.put("/brokers/topics/b", `{"version":2,"partitions":{"0":["x"]}}`) }
	both := func(c *cluster) {
		down(c)
		blocked(c)
	}
	warning := []string{"no other broker can become the controller: startup fails on /brokers/topics/b"}
	checkSpoken(t, []spokenCase{
		{name: "a broker", change: both, why: "broker 3", says: warning},
		{name: "a replica", change: both, why: "replica t-0@3", says: warning},
		{name: "with a successor", change: down, why: "broker 3", never: warning},
		{name: "without trouble", change: blocked, why: "replica t-0@1", never: warning},
	})
}
