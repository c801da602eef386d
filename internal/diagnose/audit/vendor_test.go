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
