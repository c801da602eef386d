//go:build real

package incidents_test

import (
	"strings"

	"kstate/internal/testkit/clitest"
)

// This file has the incidents of TestRealIncidents in which a broker is registered but can't be
// reached. cluster_test.go explains the cluster and the conditions of waitForAudit.

// brokerCutOffFromController keeps the controller's requests from reaching broker 3. If kstate queries
// the brokers, it must refuse to make broker 3 a leader.
func brokerCutOffFromController(c *incidentCluster) {
	c.createAndWrite("deaf", []int32{1, 3, 2}, []int32{1, 2, 3})
	c.Link(3).CutController(1)

	// Make broker 3 the preferred leader of deaf-0. It never learns of that change.
	c.mustChange("reassign --topic deaf --partition 0 --replicas 3,1,2")
	c.waitForAudit(onlyAlarm("broker-metadata-stale"), "broker-metadata-stale broker=3 partitions=[deaf-0]")
	c.checkKstate("elect preview --strategy preferred --topic deaf", clitest.ExitFound,
		"NOT ADVISED: broker 3 is not hearing from the controller")
	c.changer.RunJSON(clitest.ExitError, "elect run --strategy preferred --all")

	// Make broker 2 the preferred leader of deaf-1. kstate elects it, and skips deaf-0.
	c.mustChange("reassign --topic deaf --partition 1 --replicas 2,1,3")
	result := c.changer.RunJSON(clitest.ExitFound, "elect run --strategy preferred --all")
	if len(result.Elections) != 1 {
		c.t.Errorf("got elections %+v, want only deaf-1", result.Elections)
	}
	if election := result.Elections["deaf-1"]; election == nil || !election.Verified {
		c.t.Errorf("election of deaf-1 = %+v, want it verified", election)
	}
	const wantWarning = "is not hearing from the controller): deaf-0"
	if got := result.Plan.Warnings[0]; !strings.Contains(got, wantWarning) {
		c.t.Errorf("first warning = %q, want it to contain %q", got, wantWarning)
	}

	// From the znodes alone, kstate can't see the danger and elects broker 3.
	c.mustChange("elect run --strategy preferred --topic deaf")
	c.waitForAudit("leader-not-serving partition=deaf-0 broker=3 severity=error")
	c.checkKstate("why partition deaf-0", clitest.ExitFound, "it has not been notified of its election")

	c.Link(3).Repair()
	c.write("deaf", 1)
	c.cleanUpTopic("deaf")
}

// frozenBroker suspends broker 3's process for less than its ZooKeeper session timeout.
func frozenBroker(c *incidentCluster) {
	c.PauseBroker(3)
	c.waitForAudit(onlyAlarm("broker-not-answering"), "broker-not-answering broker=3")
	c.checkKstate("check --if-down 2", clitest.ExitFound, "broker 3 accepts connections but is not responding")

	c.ResumeBroker(3)
	c.waitForNoAlarms()
}

// wrongAdvertisedListener restarts broker 3 with an unused port as the address of its CLIENT listener.
// Its INTERNAL listener still works.
func wrongAdvertisedListener(c *incidentCluster) {
	wrongAddress, restoreAddress := c.AdvertiseUnusedPort(3)
	c.TermBroker(3)
	c.startAndWait(3)

	c.waitForAudit(onlyAlarm("listener-unreachable"), "listener-unreachable broker=3 listener=CLIENT address="+wrongAddress)
	c.checkKstate("audit --listener-name internal", clitest.ExitOK, "3 brokers")

	restoreAddress()
	c.TermBroker(3)
	c.startAndWait(3)
	c.waitForNoAlarms()
}
