package znode

import "testing"

func TestDataIsForeignWhereKafkaStoresNone(t *testing.T) {
	foreign := []string{
		"/", "/app", "/app/db", "/brokers-ui", "/admin", "/admin/login", "/brokers/ids/07", "/cluster",
		"/config", "/config/users", "/config/application/db", "/config/cluster-links/a",
		"/consumers", "/consumers/app", "/consumers/app/db", "/consumers/g/ids", "/consumers/g/offsets/t/db",
	}
	for _, path := range foreign {
		if !HasForeignData(path) {
			t.Errorf("HasForeignData(%s) = false, want true", path)
		}
	}

	kafkas := []string{
		"/controller", "/cluster/id", "/brokers/ids/7", "/config/topics/t", "/kafka-acl/Topic/t", TopicDeletionFlagPath,
		"/consumers/g/ids/c", "/consumers/g/offsets/t/0", "/consumers/g/owners/t/0",
	}
	for _, path := range kafkas {
		if HasForeignData(path) {
			t.Errorf("HasForeignData(%s) = true, want false", path)
		}
	}
}
