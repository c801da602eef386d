//go:build real

package incidents_test

import (
	"os"
	"slices"
	"testing"

	"kstate/model"
)

// A broker that starts without data registers long before it has its metadata and its logs. kstate's
// queries during that time must not make it log warnings or errors. startIncidentCluster keeps
// sending those queries, and checks the brokers' logs when the test ends.
func TestRealQueriesDoNotDisturbEmptyBroker(t *testing.T) {
	for _, version := range []string{"2.4.1", "3.9.2"} {
		t.Run(version, func(t *testing.T) {
			c := startIncidentCluster(t, version, nil)
			c.CreateTopic("wide", slices.Repeat([][]int32{{1, 3}}, 200), nil)
			c.CreateTopic(model.GroupMetadataTopic, [][]int32{{1, 2, 3}}, nil)

			// Restart broker 3 with an empty disk, and keep the controller's requests from it.
			c.TermBroker(3)
			c.must(os.RemoveAll(c.DataDir(3)))
			c.Link(3).CutController(1)
			c.StartBroker(3)
			c.waitForAudit("broker-metadata-stale broker=3")

			// Let it receive its metadata and create its logs.
			c.Link(3).Repair()
			c.WaitBrokers(c.IDs()...)
			c.waitForNoAlarms()
		})
	}
}
