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
	warned, outage := []string{"warning  broker 1 is registered with the protocol PLAINTEXTSASL"}, []string{"error", "offline", "become the controller"}
	checkSpoken(t, []spokenCase{
		{name: "audit", change: ofVendor("", 1, 2, 3), says: warned, never: outage},
		{name: "with a map", change: ofVendor(`,"listener_security_protocol_map":{"PLAINTEXTSASL":"PLAINTEXTSASL"}`, 1, 2, 3), says: warned, never: outage},
		{name: "partition", change: ofVendor("", 1, 2, 3), why: "partition t-0", says: []string{"t-0 is online, led by broker 1"}},
		{name: "broker", change: ofVendor("", 1, 2, 3), why: "broker 2", says: []string{"before you upgrade"}, never: outage},
		{name: "under another controller", change: ofVendor("", 3), says: []string{"no other broker can become the controller", "PLAINTEXTSASL"}},
		{name: "broken besides", change: ofVendor(`,"rack":7`, 3), says: []string{"the registration of broker 3 cannot be read"}, never: []string{"vendor"}},
	})
}
