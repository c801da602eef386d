package admin

import (
	"maps"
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

// everyTopic stands in for a topic's name when a command applies to the whole cluster.
const everyTopic = ""

// checkScopeExists refuses the plan if a command is limited to a topic whose znode is missing or invalid.
func (d *draft) checkScopeExists(topic string) {
	if topic != everyTopic {
		d.readExistingTopic(topic)
	}
}

// surveyZnodes reads the cluster in a few round trips. It also stores the result in d.lastSurvey, for the later steps
// of the plan.
//
// It reads the given topics, and the states of those of their partitions for which needsState returns true. For either
// argument, nil means all.
func (d *draft) surveyZnodes(topics []string, needsState func(model.TopicPartition) bool) surveyResult {
	if d.cachedReleases == nil {
		d.cachedReleases = new(d.releases())
	}
	if topics == nil {
		topics = d.children(znode.TopicsPath)
	}

	cluster := state.NewCluster(state.Config{Inferred: state.Inferred{Releases: *d.cachedReleases}})
	d.readBrokersAndRequests(cluster)
	topicZnodes := d.readTopics(cluster, topics)
	d.readPartitionStates(cluster, needsState)
	cluster.SetBrokerAnswers(d.planner.brokerResponses())

	d.lastSurvey = surveyResult{cluster: cluster, topicZnodes: topicZnodes}
	return d.lastSurvey
}

// survey is like surveyZnodes, but returns the cluster in the form that package leaders plans from.
func (d *draft) survey(topics []string, needsState func(model.TopicPartition) bool) leaders.Cluster {
	cluster := d.surveyZnodes(topics, needsState).cluster
	return leaders.Cluster{
		View:      cluster.View(),
		Releases:  cluster.Releases(),
		Asked:     d.planner.queriedCluster,   // nil unless kstate has queried the brokers
		Confirmed: d.planner.confirmedLeaders, // nil unless a confirmed plan is being made again
	}
}

// surveyAll surveys the whole cluster.
func (d *draft) surveyAll() leaders.Cluster { return d.survey(nil, nil) }

// surveyEveryTopic surveys all topics, but reads the states of only the partitions that needsState selects.
func (d *draft) surveyEveryTopic(needsState func(model.TopicPartition) bool) surveyResult {
	return d.surveyZnodes(nil, needsState)
}

// surveyWholeTopics surveys the given topics with all their partitions.
func (d *draft) surveyWholeTopics(topics []string) leaders.Cluster { return d.survey(topics, nil) }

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

	task := d.startProgress(progress.Topics, len(paths))
	defer task.End()

	znodes := map[string]model.Znode{}
	for i, z := range d.getAll(paths...) {
		znodes[topics[i]] = z
		cluster.Apply(z)
	}
	return znodes
}

// readPartitionStates adds the state znodes of the partitions that cluster already has, if needsState selects them.
func (d *draft) readPartitionStates(cluster *state.Cluster, needsState func(model.TopicPartition) bool) {
	var paths []string
	for t := range cluster.View().Topics() {
		for n := range t.Partitions() {
			if tp := model.TP(t.Name, n); needsState == nil || needsState(tp) {
				paths = append(paths, znode.TopicPartitionStatePath(tp))
			}
		}
	}

	task := d.startProgress(progress.Partitions, len(paths))
	defer task.End()

	for chunk := range slices.Chunk(paths, statesPerCall) {
		for _, z := range d.getAll(chunk...) {
			cluster.Apply(z)
		}
	}
}

// startProgress shows how many of the draft's next reads have completed, until the caller ends the returned task.
// Without a progress display, it returns nil, which is safe to end.
func (d *draft) startProgress(unit progress.Unit, total int) *progress.Task {
	if d.planner.progressCtx == nil {
		return nil
	}
	d.readProgress = progress.Begin(d.planner.progressCtx, "reading the cluster", unit)
	d.readProgress.Set(0, total)
	return d.readProgress
}

// unparsableTopics returns the topics whose znode is invalid. They may have replicas on any broker.
func (s surveyResult) unparsableTopics() (topics []string) {
	for _, name := range slices.Sorted(maps.Keys(s.topicZnodes)) {
		if _, unparsable := s.cluster.ZnodeError(znode.TopicPath(name)); unparsable {
			topics = append(topics, name)
		}
	}
	return topics
}
