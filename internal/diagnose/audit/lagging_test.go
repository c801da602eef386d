package audit

import "testing"

// advertising lets broker 3 advertise a host. It has dropped out of the ISR of t.
func advertising(host string) func(*cluster) {
	return func(c *cluster) {
		c.register(3, "", host)
		c.lead("t", 1, 1, "1,2")
	}
}

func TestAnAddressThatNobodyCanReach(t *testing.T) {
	var cases []spokenCase
	for _, host := range []string{"localhost", "LOCALHOST.localdomain", "kafka.localhost", "127.0.0.1", "127.0.1.1", "::1", "0.0.0.0", "::", "", "169.254.0.7", "fe80::1"} {
		cases = append(cases, spokenCase{name: host, change: advertising(host), says: []string{"error    broker 3 advertises", "\n           t-0 has only"}})
	}
	for _, host := range []string{"10.0.0.3", "172.17.0.3", "fd00::3", "localhost-3.example", "localhost.example"} {
		cases = append(cases, spokenCase{name: host, change: advertising(host), never: []string{"advertises"}})
	}
	deleting := func(c *cluster) { advertising("localhost")(c); c.put("/admin/delete_topics/t", "") }
	mend, futile := []string{"localhost:9030", "set broker 3's advertised.listeners"}, []string{"catch up", "move the controller", "nothing in ZooKeeper is blocking"}
	checkSpoken(t, append(cases, []spokenCase{
		{name: "replica", change: advertising("localhost"), why: "replica t-0@3", says: mend, never: futile},
		{name: "partition", change: advertising("localhost"), why: "partition t-0", says: mend, never: futile},
		{name: "broker", change: advertising("localhost"), why: "broker 3", says: mend, never: futile},
		{name: "deletion", change: deleting, why: "topic t", says: append(mend, "Deletion of t is stuck"), never: futile},
		{name: "audit of a deletion", change: deleting, says: []string{"the deletion of t is waiting for broker 3"}, never: append(futile, "is being deleted")},
		{name: "the leader's", why: "replica t-0@2", says: []string{"broker 1 advertises"}, change: func(c *cluster) {
			c.register(1, "", "localhost")
			c.lead("t", 1, 1, "1")
		}},
		{name: "in sync all the same", change: func(c *cluster) { c.register(3, "", "::1") }, says: []string{"info     broker 3 advertises [::1]:9030"}},
		{name: "one machine", never: []string{"advertises"}, change: func(c *cluster) {
			c.register(1, "", "localhost")
			c.register(2, "", "127.0.0.1")
			c.register(3, "", "::1")
		}},
		{name: "for clients", says: []string{"warning  broker 3 advertises localhost:9031 for listener SSL"}, change: func(c *cluster) {
			c.register(1, "", "a", "a")
			c.register(2, "", "a", "a")
			c.register(3, "", "a", "localhost")
		}},
	}...))
}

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
