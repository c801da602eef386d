//go:build real

package app

import (
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/model/znode"
)

// ZooKeeper 3.6 doesn't report a client's identity. Kafka 3.5 and earlier bundle such a release.
func TestRealLoginIsCheckedWithoutWhoAmI(t *testing.T) {
	srv := realkafka.StartZooKeeper(t, realkafka.Require(t, "3.9.2").WithZooKeeper("3.6.4"))
	acl := append(zk.DigestACL(zk.PermAll, "kafka", "secret"), zk.WorldACL(zk.PermRead)...)
	client := realkafka.Dial(t, srv.Addr)
	if _, err := client.Create(znode.BrokersPath, nil, 0, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatal(err)
	}
	if _, err := client.Create(znode.BrokerIDsPath, nil, 0, acl); err != nil {
		t.Fatal(err)
	}

	if warnings, err := checkLoginAs(t, srv.Addr, "kafka:secret"); err != nil || warnings != nil {
		t.Errorf("as the brokers' user: got the error %v and the warnings %q, want neither", err, warnings)
	}

	const want = "ZooKeeper knows them as digest:kafka, and kstate as digest:ops"
	if _, err := checkLoginAs(t, srv.Addr, "ops:other"); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("as another user: got the error %v, want one with %q", err, want)
	}
}
