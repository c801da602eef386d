package admin

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/model/znode"
)

// A survey is a bulk read of the znodes that elections and reassignments depend on: the brokers, the
// pending requests, and some or all topics with their partition states.

// statesPerCall limits how many partition states are read at once, to bound memory use.
const statesPerCall = 20_000

// A surveyResult holds the znodes that a survey has read.
type surveyResult struct {
	cluster     *state.Cluster         // all of them, decoded
	topicZnodes map[string]model.Znode // by topic name
}

// survey reads the part of the cluster that an election or a reorder depends on, in a few round
// trips. It reads the given topics, or all topics if that is nil. Of their partitions, it reads the
// states of the wanted ones, or of all if wanted is nil.
//
// The znodes also remain available in d.lastSurvey.
func (d *draft) survey(topics []string, wanted func(model.TopicPartition) bool) leaders.Cluster {
	if d.cachedReleases == nil {
		d.cachedReleases = new(d.releases())
	}
	if topics == nil {
		topics = d.children(znode.TopicsPath)
	}

	cluster := state.NewCluster(state.Config{Inferred: state.Inferred{Releases: *d.cachedReleases}})
	d.readBrokersAndRequests(cluster)
	topicZnodes := d.readTopics(cluster, topics)
	d.readPartitionStates(cluster, wanted)
	cluster.SetBrokerAnswers(d.planner.brokerResponses())

	d.lastSurvey = surveyResult{cluster: cluster, topicZnodes: topicZnodes}
	return leaders.Cluster{
		View:      cluster.View(),
		Releases:  cluster.Releases(),
		Asked:     d.planner.queried,
		Confirmed: d.planner.confirmed,
	}
}

// surveyAll surveys the whole cluster.
func (d *draft) surveyAll() leaders.Cluster { return d.survey(nil, nil) }

// surveyPartitions surveys the given partitions.
func (d *draft) surveyPartitions(partitions []model.TopicPartition) leaders.Cluster {
	wanted := setOf(partitions)
	return d.survey(topicsOf(partitions), func(tp model.TopicPartition) bool { return wanted[tp] })
}

// readBrokersAndRequests adds the controller, the brokers, and the pending reassignments and
// deletions to cluster.
func (d *draft) readBrokersAndRequests(cluster *state.Cluster) {
	paths := []string{znode.ControllerPath, znode.ControllerEpochPath, znode.ReassignPartitionsPath}
	for _, id := range model.BrokerIDs(d.brokers()) {
		paths = append(paths, znode.BrokerIDPath(id))
	}
	for _, topic := range d.children(znode.DeleteTopicsPath) {
		paths = append(paths, znode.DeleteTopicPath(topic))
	}

	for _, z := range d.getAll(paths...) {
		cluster.Apply(z)
	}
}

// readTopics adds the topics to cluster, and returns their znodes by topic name.
func (d *draft) readTopics(cluster *state.Cluster, topics []string) map[string]model.Znode {
	var paths []string
	for _, topic := range topics {
		paths = append(paths, znode.TopicPath(topic))
	}

	znodes := map[string]model.Znode{}
	d.startProgress(progress.Topics, len(paths))
	for i, z := range d.getAll(paths...) {
		znodes[topics[i]] = z
		cluster.Apply(z)
	}
	d.reading.End()
	return znodes
}

func (d *draft) readPartitionStates(cluster *state.Cluster, wanted func(model.TopicPartition) bool) {
	var paths []string
	for t := range cluster.View().Topics() {
		for n := range t.Partitions() {
			if tp := model.TP(t.Name, n); wanted == nil || wanted(tp) {
				paths = append(paths, znode.TopicPartitionStatePath(tp))
			}
		}
	}

	d.startProgress(progress.Partitions, len(paths))
	for chunk := range slices.Chunk(paths, statesPerCall) {
		for _, z := range d.getAll(chunk...) {
			cluster.Apply(z)
		}
	}
	d.reading.End()
}

// startProgress shows how many of the next reads have completed, until d.reading is ended.
func (d *draft) startProgress(unit progress.Unit, total int) {
	if d.planner.progressCtx != nil {
		d.reading = progress.Begin(d.planner.progressCtx, "reading the cluster", unit)
		d.reading.Set(0, total)
	}
}
