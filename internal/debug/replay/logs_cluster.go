package replay

import (
	"cmp"

	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/triage"
	"kstate/model"
)

// A logCluster reconstructs a cluster's state from the logs of Kafka 0.11 to 3.9, and emits an Entry
// to its player for each line of interest. Call its read method for each line, oldest first.
type logCluster struct {
	*partialCluster // the state that the logs have shown so far

	player  *Player
	triage  *triage.Reader // explains failures, and builds the summary
	extent  triage.Extent  // the time span that both the logs and the requested range cover
	authors authorCache    // parses prefixes such as "[Controller id=1 epoch=3] "

	// The line that is being read, and the template for any entries that it produces.
	line  *kafkalog.Line
	entry Entry

	// Which kinds of logs have been seen so far.
	hasStateChangeLog  bool            // from any broker
	controllersWithLog map[string]bool // the authors seen in a controller.log, such as "controller 1"

	// State that the cluster model has no place for. Times are Unix milliseconds.
	proposals     isrProposals                   // the ISR changes whose outcome isn't known yet
	deletedTopics map[string]bool                // deleted topics, whose leader epochs may restart at 0
	changedAt     map[model.TopicPartition]int64 // when each partition's leader and ISR were last set
	failingSince  map[link]int64                 // when a controller first failed to reach a broker

	// isrsWithUnnamedLeader holds the state of partitions for which an ISR was logged, but no leader.
	isrsWithUnnamedLeader map[model.TopicPartition]*model.LeaderIsrAndControllerEpoch
}

// newLogCluster returns an empty cluster that emits to p. The confirming brokers are those that
// log whether their ISR changes succeeded.
func newLogCluster(p *Player, extent triage.Extent, confirming map[int32]bool) *logCluster {
	c := &logCluster{
		partialCluster:        newPartialCluster(),
		player:                p,
		extent:                extent,
		authors:               authorCache{},
		controllersWithLog:    map[string]bool{},
		proposals:             isrProposals{confirming: confirming, unconfirmed: map[model.TopicPartition]*isrChange{}},
		deletedTopics:         map[string]bool{},
		changedAt:             map[model.TopicPartition]int64{},
		failingSince:          map[link]int64{},
		isrsWithUnnamedLeader: map[model.TopicPartition]*model.LeaderIsrAndControllerEpoch{},
	}
	c.triage = triage.NewReader(c, p.from)
	return c
}

// LoggedLeadership returns tp's leader and ISR, or nil if the logs haven't shown them. The leader is
// unnamedLeader if only the ISR was logged. It implements triage.Cluster.
func (c *logCluster) LoggedLeadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return cmp.Or(c.Leadership(tp), c.isrsWithUnnamedLeader[tp])
}

// leadership implements clusterState.
func (c *logCluster) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	return c.LoggedLeadership(tp)
}
