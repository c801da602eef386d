package config

import "testing"

func TestMisspeltSettings(t *testing.T) {
	for name, want := range map[string]string{"min.insync.replica": MinISR, "min.in.sync.replicas": MinISR, "MIN_INSYNC_REPLICAS": MinISR, "zookeper.connect": ZooKeeperConnect,
		"ssl.keystore.pasword": "ssl.keystore.password", "KAFKA_MIN_INSYNC_REPLICAS": MinISR, "KAFKA_CFG_MIN_INSYNC_REPLICAS": MinISR, "KAFKA_HEAP_OPTS": "", "sasl.mechanisms": "sasl.mechanism",
		MinISR: "", "log.dir": "", "bootstrap.servers": "", "group.id": "", "client.id": "", "confluent.support.metrics.enable": "", "listener.name.a.ssl.client.auth": ""} {
		if got := SuggestName(name); got != want {
			t.Errorf("%s is taken for %q, want %q", name, got, want)
		}
	}
}
