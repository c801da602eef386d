package engine

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file has the operations of testdata/scenarios/zk_operations.json that Kafka's AdminZkClient performs.
// Each zkX function prepares the znodes that a case gives, calls the engine's admin manager or ZooKeeper client,
// and returns the results that a case may expect. Its comment shows a sample case. See cases_zkops_test.go.

// An adminFailure stands for an exception of AdminZkClient that has no error code, under its name in the cases.
type adminFailure struct{ name string }

func (e *adminFailure) Error() string { return e.name }

var (
	errAdminOperation = &adminFailure{"ADMIN_OPERATION"}

	// By the time of a second request, the topic may be marked or already gone, so the case names both errors.
	errAlreadyMarked = &adminFailure{"ALREADY_MARKED or UNKNOWN_TOPIC_OR_PARTITION"}
)

// sortedAssignments converts replicas by partition number into a list in that order.
func sortedAssignments(replicas map[int32][]int32) []znode.PartitionAssignment {
	var partitions []znode.PartitionAssignment
	for _, number := range slices.Sorted(maps.Keys(replicas)) {
		partitions = append(partitions, AssignPartition(number, replicas[number]...))
	}
	return partitions
}

// zkValidateTopicCreation checks whether a topic may be created. That looks for the topic twice: first at
// its own path, and then in the list of all topics.
//
//	given:  {"existing": ["test.topic"], "topic": "test_topic"}
//	expect: {"error": "INVALID_TOPIC_EXCEPTION"}
func zkValidateTopicCreation(f *fixture, c *zkCase) (Object, error) {
	given := struct {
		Topic               string
		Assignment          map[int32][]int32
		Existing            []string // other topics
		Exists              bool     // whether this topic exists from the start
		ExistsAtFirstCheck  bool     `json:"exists_at_first_check"` // how the cases about a race spell "exists"
		MarkedForDeletion   bool     `json:"marked_for_deletion"`
		ListedAtSecondCheck bool     `json:"listed_at_second_check"` // whether it appears between the checks
	}{Topic: "t"}
	c.readGiven(f.t, &given)
	for _, other := range given.Existing {
		f.putZnode(znode.TopicPath(other), nil)
	}
	if given.Exists || given.ExistsAtFirstCheck {
		f.putZnode(znode.TopicPath(given.Topic), nil)
	}
	if given.MarkedForDeletion {
		f.putZnode(znode.DeleteTopicPath(given.Topic), nil)
	}
	if given.ListedAtSecondCheck {
		f.intercept = func(call *model.Call) *model.Result {
			if call.Ops[0].Kind == model.OpChildren {
				f.putZnode(znode.TopicPath(given.Topic), nil)
			}
			return nil
		}
	}

	request := &model.NewTopic{Topic: given.Topic, Assignment: given.Assignment}
	return nil, f.admin.validateTopicCreate(&topicCreation{}, request, sortedAssignments(given.Assignment))
}

// zkAddPartitions grows a topic, and returns the preferred leader and the set of replicas of each partition.
//
//	given:  {"brokers": [0, 1, 2, 3], "existing": {"0": [1, 2]}, "to": 3}
//	expect: {"leaders": [1, 2, 3], "replica_sets": [[1, 2], [0, 2], [1, 3]]}
func zkAddPartitions(f *fixture, c *zkCase) (Object, error) {
	given := struct {
		Brokers    []int32
		Existing   map[int32][]int32 // the replicas of the existing partitions
		To         int32             // the new number of partitions
		Assignment [][]int32         // the replicas of the new partitions, unless the controller places them
	}{Brokers: []int32{0, 1, 2, 3, 4}}
	c.readGiven(f.t, &given)
	path := znode.TopicPath("t")
	f.putZnode(path, znode.EncodeTopic(znode.TopicAssignment{Version: 3, Partitions: sortedAssignments(given.Existing)}))
	var brokers []model.Broker
	for _, id := range given.Brokers {
		brokers = append(brokers, model.Broker{ID: id})
	}

	err := growWithoutLimits(f, &model.GrownTopic{Topic: "t", Count: given.To, Assignment: given.Assignment}, brokers)
	if _, hasErrorCode := err.(*kafkaFailure); hasErrorCode {
		return nil, err
	}
	if err != nil {
		return nil, errAdminOperation
	}

	data, _, _ := f.store.Get(path)
	grown, _, err := znode.DecodeTopic(path, data)
	leaders := []int32{}
	replicaSets := [][]int32{}
	for _, partition := range grown.Partitions {
		leaders = append(leaders, partition.Replicas[0])
		replicaSets = append(replicaSets, slices.Sorted(slices.Values(partition.Replicas)))
	}
	return Object{"leaders": leaders, "replica_sets": replicaSets}, err
}

// growWithoutLimits grows a topic as the only one in its request, for a client without a quota.
func growWithoutLimits(f *fixture, topic *model.GrownTopic, brokers []model.Broker) error {
	partitionsLeft := partitionAllowance(model.MostPartitions) // how many the request may still add
	var throttleMillis int32                                   // a result that no case looks at
	return f.admin.growTopic(topic, brokers, &model.CreatePartitions{}, &partitionsLeft, &throttleMillis)
}

// zkRequestDeletion creates a topic's marker in /admin/delete_topics, as AdminZkClient.deleteTopic does.
//
//	given:  {"exists": false}
//	expect: {"error": "UNKNOWN_TOPIC_OR_PARTITION", "absent": ["/admin/delete_topics/<topic>"]}
func zkRequestDeletion(f *fixture, c *zkCase) (Object, error) {
	given := struct {
		Exists            bool
		MarkedForDeletion bool `json:"marked_for_deletion"`
	}{Exists: true}
	c.readGiven(f.t, &given)
	if given.Exists {
		f.putZnode(znode.TopicPath("t"), nil)
	}
	if given.MarkedForDeletion {
		f.putZnode(znode.DeleteTopicPath("t"), nil)
	}

	err := createDeletionMarker(f, "t")

	absent := []string{}
	if !f.exists(znode.DeleteTopicPath("t")) {
		absent = append(absent, znode.DeleteTopicPath("<topic>")) // the cases write this in place of a name
	}
	return Object{"absent": absent}, err
}

func createDeletionMarker(f *fixture, topic string) error {
	exists, err := f.zk.existsUnwatched(znode.TopicPath(topic))
	if err != nil {
		return err
	}
	if !exists {
		return kafkaFailuref(model.ErrUnknownTopicOrPartition, "topic %s does not exist", topic)
	}

	code, err := f.zk.createRecursive("create_delete_marker", znode.DeleteTopicPath(topic), nil)
	if err == nil && code == model.CodeNodeExists {
		return errAlreadyMarked
	}
	return err
}
