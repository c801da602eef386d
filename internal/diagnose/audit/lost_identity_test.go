package audit

import "testing"

func TestBrokersWithNewIDsKeepTheirLogs(t *testing.T) {
	renamed := func(c *cluster) {
		c.assign("t", 1, `"0":[8]`)
		c.lead("t", -1, 1, "8")
		c.assign("u", 2, `"0":[9]`)
		c.lead("u", -1, 1, "9")
	}
	withLog := func(c *cluster) { c.ask(2).Strays = map[string][]int32{"t": {0}} }
	withMoreReplicas := func(c *cluster) { c.assign("u", 2, `"0":[9,8]`) }
	removal := []string{"remove /data"}
	checkSpoken(t, []spokenCase{
		{name: "not asked", change: renamed, why: "broker 2", says: []string{"find each new broker's old id"}},
		{name: "matching logs", change: inOrder(renamed, withLog), why: "replica t-0@2", says: []string{"broker.id=8"}, never: removal},
		{name: "audit", change: inOrder(renamed, withLog), says: []string{"broker 8 is down or came back with another id"}},
		{name: "too few logs", change: inOrder(renamed, withLog, withMoreReplicas), why: "broker 2", never: []string{"broker.id=8"}},
		{name: "offline", change: inOrder(placedOn("9", -1, "9"), withLog), why: "replica t-0@2", says: []string{"keep this log"}, never: removal},
		{name: "online", change: inOrder(placedOn("1", 1, "1"), withLog), why: "replica t-0@2", says: removal},
	})
}
