package audit

import (
	"testing"

	"kstate/model"
)

func TestNoUncleanElectionWhileAReplicaInSyncIsUp(t *testing.T) {
	leaderGone := func(c *cluster) {
		c.assign("t", 1, `"0":[3,1,2]`)
		c.lead("t", 3, 1, "3,1,2")
		c.Znodes.Remove(model.BrokerIDPath(3))
	}
	for _, why := range []string{"", "broker 3", "partition t-0", "topic t"} {
		checkSpoken(t, []spokenCase{{name: "why " + why, change: leaderGone, why: why, says: []string{"t-0"}, never: []string{"unclean election", "--strategy unclean", "records will be lost"}}})
	}
}
