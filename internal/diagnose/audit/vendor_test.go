package audit

import (
	"fmt"
	"testing"

	"kstate/model"
)

// ofVendor registers brokers as Hortonworks did; more are further fields.
func ofVendor(more string, ids ...int32) func(*cluster) {
	return func(c *cluster) {
		for _, id := range ids {
			c.putEphemeral(model.BrokerIDPath(id), fmt.Sprintf(`{"version":3,"host":null,"port":-1,"jmx_port":-1,"endpoints":["PLAINTEXTSASL://b%d:6667"]%s}`, id, more))
		}
	}
}

func TestARegistrationThatOnlyAVendorCanRead(t *testing.T) {
	warned, outage := []string{"warning  broker 1 is registered with protocol PLAINTEXTSASL"}, []string{"error", "offline", "become the controller"}
	checkSpoken(t, []spokenCase{
		{name: "audit", change: ofVendor("", 1, 2, 3), says: warned, never: outage},
		{name: "with a map", change: ofVendor(`,"listener_security_protocol_map":{"PLAINTEXTSASL":"PLAINTEXTSASL"}`, 1, 2, 3), says: warned, never: outage},
		{name: "partition", change: ofVendor("", 1, 2, 3), why: "partition t-0", says: []string{"t-0 is online, led by broker 1"}},
		{name: "broker", change: ofVendor("", 1, 2, 3), why: "broker 2", says: []string{"before you upgrade"}, never: outage},
		{name: "controller", change: ofVendor("", 1, 2, 3), why: "controller", says: []string{"Broker 1 is the controller, but", "PLAINTEXTSASL"}},
		{name: "under another controller", change: ofVendor("", 3), says: []string{"no other broker can become the controller", "PLAINTEXTSASL"}},
		{name: "broken besides", change: ofVendor(`,"rack":7`, 3), says: []string{"broker 3's registration cannot be read"}, never: []string{"vendor"}},
	})
}

func flagged(value string) func(*cluster) {
	return func(c *cluster) { c.put(model.TopicDeletionFlagPath, value) }
}

func TestDeletionsThatAZnodeSwitchesOff(t *testing.T) {
	deleting := func(value string) func(*cluster) {
		return func(c *cluster) { flagged(value)(c); c.put("/admin/delete_topics/t", "") }
	}
	wrong := []string{"delete.topic.enable is false", "Fix:"}
	checkSpoken(t, []spokenCase{
		{name: "audit", change: flagged("false"), says: []string{"info     /topic_deletion_flag is false"}},
		{name: "the request is gone", change: flagged("false"), why: "topic t", says: []string{"/topic_deletion_flag"}},
		{name: "requested", change: deleting("FALSE"), says: []string{"t will not be deleted: /topic_deletion_flag is false"}, never: wrong},
		{name: "why", change: deleting("false"), why: "topic t", says: []string{"t will not be deleted", "write true to /topic_deletion_flag"}, never: wrong},
		{name: "on", change: deleting("true"), never: []string{"flag"}},
		{name: "nonsense", change: deleting("no"), never: []string{"flag"}},
	})
}
