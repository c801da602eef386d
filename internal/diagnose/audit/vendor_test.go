package audit

import (
	"fmt"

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
