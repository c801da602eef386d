//go:build real

package remedies_test

import (
	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/testkit/clitest"
	"kstate/model/znode"
)

// This file has the cases of TestRealRemediesSurviveRestarts for invalid or harmful configs.
// r.applyRemedy(phrase, values...) waits until kstate audit offers a remedy that contains the phrase,
// fills its placeholders with the values, and carries it out. repairs_test.go explains the fields.

var configRepairs = []repairCase{
	{
		name:       "invalid-retention",
		proposedBy: []string{"correctSettings"},
		run: func(r *repairer) {
			r.overwriteConfig(`"retention.ms":"365d"`)
			r.applyRemedy("retention.ms", "-1")
		},
	},
	{
		name:       "invalid-policy",
		proposedBy: []string{"correctSettings"},
		config:     map[string]string{"cleanup.policy": "compact"},
		run: func(r *repairer) {
			r.overwriteConfig(`"cleanup.policy":"compacted"`)
			r.applyRemedy("cleanup.policy", "compact")
		},
	},
	{
		name:       "invalid-others",
		proposedBy: []string{"correctSettings"},
		run: func(r *repairer) {
			r.overwriteConfig(`"retention.ms":"-1","segment.ms":"1d","min.insync.replicas":"all",` +
				`"delete.retention.ms":"1y","min.compaction.lag.ms":"1y"`)

			// The remedy lists the four invalid configs alphabetically.
			const yearMs, dayMs = "31536000000", "86400000"
			r.applyRemedy("segment.ms", yearMs, yearMs, "2", dayMs)
		},
	},
	{
		name:       "broken-config",
		proposedBy: []string{"ConfigUnparsable", "repairUnparsableConfigs"},
		run: func(r *repairer) {
			const unquotedValue = `{"version":1,"config":{"retention.ms":-1}}`
			original := r.overwriteZnode(znode.TopicConfigPath(r.topic), unquotedValue)
			r.applyRemedy("write the configuration", original)
		},
	},
	{
		// The topic "gone" doesn't exist.
		name:       "orphan-config",
		proposedBy: []string{"fixOrphanTopicConfig"},
		run: func(r *repairer) {
			r.Cluster.Put(znode.TopicConfigPath("gone"), string(znode.EncodeConfig(nil)))
			r.applyRemedy("delete /config/topics/gone")
		},
	},
	{
		name:       "fatal-orphan-config",
		proposedBy: []string{"repairFatalConfigs"},
		minVersion: "3.6",
		run: func(r *repairer) {
			r.Cluster.Put(znode.TopicConfigPath("gone"), `{"version":1,"config":{"retention.ms":"soon"}}`)
			r.applyRemedy("delete /config/topics/gone")
		},
	},
	{
		// A throttle on broker 3 stalls a reassignment.
		name:       "throttle",
		proposedBy: []string{"relieveThrottle", "removeLeftoverThrottle"},
		assignment: [][]int32{{1, 2}},
		config:     map[string]string{"retention.ms": "-1", "follower.replication.throttled.replicas": "*"},
		run: func(r *repairer) {
			fillPartition0(r.Operator, r.topic)
			throttle := []kadm.AlterConfig{
				{Name: "follower.replication.throttled.rate", Value: new("1000")},
				{Name: "leader.replication.throttled.rate", Value: new("1000")}, // slows nothing, and is left over
			}
			_, err := r.Admin.AlterBrokerConfigs(clitest.TimeoutContext(r.T), throttle, 3)
			must(r.T, err)
			r.writeRecords()
			r.Reassign(r.topic, 3, 1)

			r.applyRemedy("raise the throttle")
			r.applyRemedy("remove the throttle from throttle")
		},
	},
	{
		// min.insync.replicas exceeds the replication factor.
		name:       "minimum-too-high",
		proposedBy: []string{"lowerMinISR"},
		run: func(r *repairer) {
			minISR := []kadm.AlterConfig{{Name: "min.insync.replicas", Value: new("4")}}
			_, err := r.Admin.AlterTopicConfigs(clitest.TimeoutContext(r.T), minISR, r.topic)
			must(r.T, err)
			r.applyRemedy("set min.insync.replicas=3")
		},
	},
	{
		// The only live replica, broker 2, lacks records. The next controller would elect it.
		name:       "unclean-imminent",
		proposedBy: []string{"disableUncleanOnAll"},
		assignment: [][]int32{{3, 2}},
		run: func(r *repairer) {
			r.Stop(2)
			r.writeRecords()
			r.Stop(3)
			r.Start(2)
			r.AwaitController()
			r.overwriteConfig(`"retention.ms":"-1","unclean.leader.election.enable":"true"`)

			r.applyRemedy("set unclean.leader.election.enable=false")
			r.moveController()
			r.applyRemedy("start broker 3")
		},
	},
}
