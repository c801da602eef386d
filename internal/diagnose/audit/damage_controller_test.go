package audit

import (
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// These changes to healthyCluster (cluster_test.go) show that its controller, broker 1, has stopped working.

// The order of events in withMissedRestart. The controller was elected at zxid 1.
const (
	statesWrittenZxid  = 10
	broker2RestartZxid = 20
)

// withMissedRestart registers broker 2 again after the states were last written. A working controller
// would have rewritten u-0, which broker 2 led before it restarted.
func withMissedRestart(c *cluster) {
	c.Config.Inferred.Releases = releasesSince(model.IBP_2_8_IV0) // before 2.2, any controller can miss a restart
	c.Znodes.Edit(statePath("t-0")).Mzxid = statesWrittenZxid
	c.Znodes.Edit(statePath("u-0")).Mzxid = statesWrittenZxid
	c.Znodes.Edit(znode.BrokerIDPath(2)).Czxid = broker2RestartZxid
}

func withMissedRestart10SecondsAgo(c *cluster) {
	withMissedRestart(c)
	c.Snapshot = c.snapshotAfter(10 * time.Second)
}

func releasesSince(oldest model.InterBrokerProtocol) model.ReleaseRange {
	return model.ReleaseRange{}.Since(oldest)
}

func releasesUntil(newest model.InterBrokerProtocol) model.ReleaseRange {
	return model.ReleaseRange{}.Until(newest)
}

// The ZooKeeper sessions that may own /controller.
const (
	broker1Session = 7
	otherSession   = 8
)

// The versions that /controller may have.
const (
	neverEdited = 0
	editedOnce  = 1
	editedTwice = 2
)

// withControllerStat sets the owning session and the version of /controller, which names broker 1.
func withControllerStat(owner int64, version int32) func(*cluster) {
	return func(c *cluster) {
		c.Znodes.Edit(znode.BrokerIDPath(1)).Owner = broker1Session
		controller := c.Znodes.Edit(znode.ControllerPath)
		controller.Owner = owner
		controller.Version = version
	}
}

// withControllerIDEdited looks as if someone had written broker 1's ID into another broker's /controller.
var withControllerIDEdited = withControllerStat(otherSession, editedOnce)
