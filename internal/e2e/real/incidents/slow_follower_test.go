//go:build real

package incidents_test

import (
	"fmt"
	"strings"
	"testing"
)

// A follower on a slow link receives its records in bursts, so a single audit may see it stand still
// or race ahead. Every audit must report it as slow, without advising a restart or estimating when it
// will catch up.
func TestRealSlowFollowerIsReportedAsSlow(t *testing.T) {
	const producedBytesPerSecond = 600_000
	c := startIncidentCluster(t, "3.9.2", nil)

	for _, percent := range []int{60, 33} {
		// Let broker 3 fetch only this percentage of what is produced to broker 1.
		topic := fmt.Sprint("slow", percent)
		c.createAndWrite(topic, []int32{1, 2, 3})
		c.Link(1).SlowFollower(3, producedBytesPerSecond*percent/100)
		stopLoad := c.startLoad(topic, producedBytesPerSecond)
		c.waitForISRSize(topic, 2)
		c.waitForAudit("follower-not-fetching broker=3") // reported after replica.lag.time.max.ms

		for range 4 {
			report := c.kstate("audit").Out
			t.Logf("at %d%%:\n%s", percent, report)
			if want := "broker 3 is fetching too slowly from broker 1"; !strings.Contains(report, want) {
				t.Errorf("at %d%%: audit lacks %q", percent, want)
			}
			if strings.Contains(report, "restart") {
				t.Errorf("at %d%%: audit advises a restart, which can't help", percent)
			}
			if strings.Contains(report, " left") {
				t.Errorf("at %d%%: audit estimates the time left, but the follower is falling behind", percent)
			}
		}

		stopLoad()
		c.Link(1).Repair()
		c.waitForNoAlarms()
		c.cleanUpTopic(topic)
	}
}
