//go:build real

package incidents_test

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model/znode"
)

// This file has the maintenance that the operator does in TestRealRoutineRaisesNoAlarm. kstate audit
// must raise no alarm about it. cluster_test.go explains the cluster and its helpers.

// moveControllerDuringReassignment changes the controller while a throttled reassignment replaces
// broker 2 with broker 3.
func moveControllerDuringReassignment(c *incidentCluster) {
	// 30 MB at 50 kB/s take long enough that the reassignment lasts until the throttle is removed.
	const records, recordBytes = 3000, 10_000
	c.createAndWrite("moved", []int32{1, 2}, []int32{2, 3}, []int32{3, 1})
	setDynamicConfig(c, "brokers/3", map[string]string{"follower.replication.throttled.rate": "50000"})
	setDynamicConfig(c, "topics/moved", map[string]string{"follower.replication.throttled.replicas": "0:3"})
	c.mustProduce("moved", records, recordBytes, kgo.AllISRAcks())

	c.mustChange("reassign --topic moved --partition 0 --replicas 1,3 --timeout 0")
	c.waitForAudit("reassignment-in-progress partition=moved-0")
	checkNoAlarms(c, "during the reassignment")

	c.mustChange("controller move")
	checkNoAlarms(c, "after the controller change")
	c.waitForAudit("reassignment-in-progress partition=moved-0")

	setDynamicConfig(c, "brokers/3", nil)
	setDynamicConfig(c, "topics/moved", nil)
	wait.For(c.t, "broker 2 to leave the ISR of moved-0", func() bool {
		return !slices.Contains(c.readState("moved").ISR, 2)
	})
	checkNoAlarms(c, "after the reassignment")
}

func rollingRestart(c *incidentCluster) {
	topics := []string{"steady", "compacted", "expiring", "moved", "__consumer_offsets", "__transaction_state"}
	for _, id := range c.IDs() {
		c.t.Log("restarting broker", id)
		c.TermBroker(id)
		c.startAndWait(id)
		for _, topic := range topics {
			realtest.AwaitFullISRs(c.t, c.Cluster, topic) // waits until all replicas are in sync
		}

		// An ISR change within a second of a registration looks like that broker's return, so kstate
		// could not rule out leader-started-empty. A fast machine gets here sooner than that.
		time.Sleep(2 * time.Second)
	}
	checkNoAlarms(c, "after a rolling restart")
}

// checkNoAlarms runs three audits, none of which may raise an alarm other than a transient one. Unlike
// waitForNoAlarms, it doesn't give an alarm time to clear.
func checkNoAlarms(c *incidentCluster, when string) {
	c.t.Helper()
	c.t.Log(when)
	for range 3 {
		alarms := slices.DeleteFunc(c.audit().Alarms(), clitest.IsTransientFinding)
		if len(alarms) > 0 {
			c.t.Errorf("%s: got alarms %v, want none\n%s", when, alarms, c.kstate("audit").Out)
		}
	}
}

// setDynamicConfig replaces the dynamic config of an entity, such as "brokers/3", and notifies the
// brokers. It writes to ZooKeeper, because that works on every release.
func setDynamicConfig(c *incidentCluster, entity string, config map[string]string) {
	c.t.Helper()
	configRoot := c.Chroot + "/config/"
	openACL := zk.WorldACL(zk.PermAll)

	// Neither /config/brokers nor the entity's znode has to exist yet.
	for _, path := range []string{"brokers", entity} {
		_, err := c.Conn.Create(configRoot+path, znode.EncodeConfig(nil), 0, openACL)
		if err != nil && !errors.Is(err, zk.ErrNodeExists) {
			c.t.Fatal(err)
		}
	}
	_, err := c.Conn.Set(configRoot+entity, znode.EncodeConfig(config), -1)
	c.must(err)

	notification := fmt.Appendf(nil, `{"version":2,"entity_path":%q}`, entity)
	_, err = c.Conn.Create(configRoot+"changes/config_change_", notification, zk.FlagSequence, openACL)
	c.must(err)
}
