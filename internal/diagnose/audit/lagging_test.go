package audit

import "testing"

func TestAThrottleSlowsEveryReplicaThatIsOutOfSync(t *testing.T) {
	throttled := func(side, list, broker, rate string) func(*cluster) {
		return func(c *cluster) {
			c.lead("t", 1, 1, "1,2")
			c.set("topics/t", side+".replication.throttled.replicas", list)
			c.set("brokers/"+broker, side+".replication.throttled.rate", rate)
		}
	}
	const replica = "replica t-0@3"
	wrong, unlimited := []string{"too slowly or not at all", "restart broker"}, []string{"bytes per second"}
	checkSpoken(t, []spokenCase{
		{name: "follower", change: throttled("follower", "*", "3", "2048"), why: replica, says: []string{"broker 3 copies at most 2048", "/config/brokers/3", "/config/topics/t"}, never: wrong},
		{name: "leader", change: throttled("leader", "0:2, 0:1", "1", "10"), why: replica, says: []string{"broker 1 sends at most 10", "/config/brokers/1"}, never: wrong},
		{name: "default", change: throttled("follower", "0:3", "<default>", "10"), why: replica, says: []string{"/config/brokers/<default>", "3.9 and later do"}, never: wrong},
		{name: "partition", change: throttled("follower", "*", "3", "10"), why: "partition t-0", says: []string{"--delete-config follower.replication.throttled.rate"}},
		{name: "broker", change: throttled("follower", "*", "3", "10"), why: "broker 3", says: []string{"remove the follower throttle from"}, never: wrong},
		{name: "audit", change: throttled("follower", "*", "3", "10"), says: []string{"is throttled", "\n           t-0 has only"}},
		{name: "another replica", change: throttled("follower", "0:2,1:3", "3", "10"), why: replica, never: unlimited},
		{name: "another broker", change: throttled("follower", "*", "2", "10"), why: replica, never: unlimited},
		{name: "no limit", change: throttled("follower", "*", "3", "9223372036854775807"), why: replica, never: unlimited},
	})
}
