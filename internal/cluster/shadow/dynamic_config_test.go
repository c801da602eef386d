package shadow

// These tests check that the tracker honours the dynamic config of unclean elections. The rig
// is explained in rig_test.go: checkFollows runs an action and compares the transitions that the
// tracker reports with those that the controller made.

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

func uncleanElectionConfig(value string) []byte {
	return znode.EncodeConfig(map[string]string{model.UncleanSetting: value})
}

func TestEnablingUncleanElectionIsFollowed(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()
	rig.checkFollows("broker 2 dies", func() { rig.killBroker(2) })
	rig.checkFollows("broker 1 dies", func() { rig.killBroker(1) })
	rig.checkFollows("broker 2 returns", func() { rig.startBroker(2) })

	rig.checkFollows("the topic allows unclean elections", func() {
		rig.create(znode.TopicConfigPath("t"), uncleanElectionConfig("true"))
		rig.world.Push(&model.UncleanEnabled{Topic: "t"}) // the controller's broker notices the new config
	})
}

// The dynamic config of the controller's own broker overrides the default for all brokers.
func TestTrackerUsesControllersDynamicConfig(t *testing.T) {
	const adoptionTime = 5 * time.Second // enough for the tracker to adopt a new config
	rig := newRig(t, 1, 2)
	rig.attachTracker()
	ownConfigPath := znode.BrokerConfigPath(rig.tracker.run.engine.Config().ID)
	uncleanEnabled := func() bool { return rig.tracker.run.engine.Config().BrokerConfig[model.UncleanSetting] == "true" }

	rig.create(ownConfigPath, uncleanElectionConfig("false"))
	rig.elapse(adoptionTime)
	rig.create(znode.BrokerDefaultConfigPath(), uncleanElectionConfig("true"))
	rig.elapse(adoptionTime)
	checkEqual(t, "unclean elections with both configs", uncleanEnabled(), false)

	rig.remove(ownConfigPath)
	rig.elapse(adoptionTime)
	checkEqual(t, "unclean elections with only the default", uncleanEnabled(), true)

	rig.remove(znode.BrokerDefaultConfigPath())
	rig.elapse(adoptionTime)
	checkEqual(t, "unclean elections with neither config", uncleanEnabled(), false)
}
