package engine

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/zk/server"
	"kstate/model"
)

// This file has the operations of zk_operations.json on topics and their configs. Each zkX function
// prepares the znodes that a case describes, calls the engine's ZooKeeper client or admin manager, and
// returns the results that the case may check. See cases_zkops_test.go.

// zkListTopics lists the topics, with or without a watch, and then creates one.
func zkListTopics(f *fixture, given *zkGiven) (Object, error) {
	f.zk.registerZNodeChildChangeHandler(model.TopicsPath)
	if _, err := f.zk.getChildren(model.TopicsPath, given.Watch); err != nil {
		return nil, err
	}

	f.store.Apply(0, server.Create(model.TopicPath("new"), nil, server.Persistent))
	kind, fired := f.firedWatch()
	if fired && kind != model.NodeChildrenChanged {
		return nil, fmt.Errorf("got a notification of kind %v, want one about the children", kind)
	}
	return Object{"notified": fired}, nil
}

func zkListPartitions(f *fixture, given *zkGiven) (Object, error) {
	for name, numbers := range given.Topics {
		topic := model.TopicAssignment{Version: 3}
		for _, number := range numbers {
			topic.Partitions = append(topic.Partitions, AssignPartition(number, onBrokers(1)...))
		}
		f.putZnode(model.TopicPath(name), model.EncodeTopic(topic))
	}

	topics, err := f.controller.registerPartitionModificationsHandlers(slices.Sorted(maps.Keys(given.Topics)))

	var tps []model.TopicPartition
	for _, topic := range topics {
		for _, partition := range topic.Partitions {
			tps = append(tps, model.TP(topic.name, partition.Partition))
		}
	}
	return Object{"partitions": SortedNames(tps)}, err
}

// zkGetLogConfigs returns the effective config of a topic, or "defaults" if it equals the broker's.
func zkGetLogConfigs(f *fixture, given *zkGiven) (Object, error) {
	defaults := given.BrokerConfig
	if defaults == nil {
		defaults = map[string]string{model.UncleanSetting: "true"}
	}
	f.cfg.BrokerConfig = defaults
	if given.TopicConfig != nil {
		f.putZnode(model.TopicConfigPath("t"), model.EncodeConfig(given.TopicConfig))
	}

	configs, err := f.zk.getLogConfigs([]string{"t"})
	if err != nil || configs["t"].err != nil {
		return nil, errors.Join(err, configs["t"].err)
	}

	// The controller keeps only the unclean election setting, so look up each key separately.
	effective := maps.Clone(defaults)
	maps.Copy(effective, given.TopicConfig)
	for key := range effective {
		effective[key], err = effectiveSetting(key, defaults, given.TopicConfig)
		if err != nil {
			return nil, err
		}
	}
	if configs["t"].uncleanAllowed != (effective[model.UncleanSetting] == "true") {
		return nil, fmt.Errorf("the controller read %+v, but the effective config is %v", configs["t"], effective)
	}

	if maps.Equal(effective, defaults) {
		return Object{"config": "defaults"}, nil
	}
	return Object{"config": effective}, nil
}

func zkSetConfig(f *fixture, given *zkGiven) (Object, error) {
	if given.ControllerExists {
		f.putZnode(model.ControllerPath, ControllerZnode(1))
	}
	return nil, f.zk.setOrCreateEntityConfigs("t", map[string]string{"cleanup.policy": "compact"})
}

// decodeOptional decodes a field of the case, or returns the zero value if the case lacks it.
func decodeOptional[T any](f *fixture, raw json.RawMessage) T {
	var value T
	if raw != nil {
		mustReadCase(f.t, json.Unmarshal, raw, &value)
	}
	return value
}

// sortedAssignments converts replicas by partition number into a list in that order.
func sortedAssignments(replicas map[int32][]int32) []model.PartitionAssignment {
	var partitions []model.PartitionAssignment
	for _, number := range slices.Sorted(maps.Keys(replicas)) {
		partitions = append(partitions, AssignPartition(number, replicas[number]...))
	}
	return partitions
}

func zkValidateTopicCreation(f *fixture, given *zkGiven) (Object, error) {
	topic := cmp.Or(given.Topic, "t")
	for _, existing := range decodeOptional[[]string](f, given.Existing) {
		f.putZnode(model.TopicPath(existing), nil)
	}
	if given.ExistsAtFirstCheck || (given.Exists != nil && *given.Exists) {
		f.putZnode(model.TopicPath(topic), nil)
	}
	if given.MarkedForDeletion {
		f.putZnode(model.DeleteTopicPath(topic), nil)
	}
	if given.ListedAtSecondCheck {
		// Another client creates the topic just before the controller lists all topics.
		f.intercept = func(call *model.Call) *model.Result {
			if call.Ops[0].Kind == model.OpChildren {
				f.putZnode(model.TopicPath(topic), nil)
			}
			return nil
		}
	}

	replicas := decodeOptional[map[int32][]int32](f, given.Assignment)
	request := &model.NewTopic{Topic: topic, Assignment: replicas}
	return nil, f.admin.validateTopicCreate(&topicCreation{}, request, sortedAssignments(replicas))
}

// zkAddPartitions grows topic t, and returns the preferred leader and the sorted replicas of each partition.
func zkAddPartitions(f *fixture, given *zkGiven) (Object, error) {
	path := model.TopicPath("t")
	existing := sortedAssignments(decodeOptional[map[int32][]int32](f, given.Existing))
	f.putZnode(path, model.EncodeTopic(model.TopicAssignment{Version: 3, Partitions: existing}))

	ids := given.Brokers
	if ids == nil {
		ids = []int32{0, 1, 2, 3, 4}
	}
	var brokers []model.Broker
	for _, id := range ids {
		brokers = append(brokers, model.Broker{ID: id})
	}

	request := &model.GrownTopic{
		Topic:      "t",
		Count:      given.NewPartitionCount,
		Assignment: decodeOptional[[][]int32](f, given.Assignment),
	}
	allowance := partitionAllowance(model.MostPartitions)
	var throttleMillis int32
	if err := f.admin.growTopic(request, brokers, &model.CreatePartitions{}, &allowance, &throttleMillis); err != nil {
		if _, hasCode := err.(*kafkaFailure); !hasCode {
			err = &adminFailure{"ADMIN_OPERATION"}
		}
		return nil, err
	}

	data, _, _ := f.store.Get(path)
	grown, _, err := model.DecodeTopic(path, data)
	if err != nil {
		return nil, err
	}
	leaders := []int32{}
	replicaSets := [][]int32{}
	for _, partition := range grown.Partitions {
		leaders = append(leaders, partition.Replicas[0])
		replicaSets = append(replicaSets, slices.Sorted(slices.Values(partition.Replicas)))
	}
	return Object{"leaders": leaders, "replica_sets": replicaSets}, nil
}

// zkRequestDeletion creates a topic's deletion marker, as AdminZkClient.deleteTopic does.
func zkRequestDeletion(f *fixture, given *zkGiven) (Object, error) {
	marker := model.DeleteTopicPath("t")
	if given.znodeExists() {
		f.putZnode(model.TopicPath("t"), nil)
	}
	if given.MarkedForDeletion {
		f.putZnode(marker, nil)
	}

	topicExists, err := f.zk.existsUnwatched(model.TopicPath("t"))
	if err != nil || !topicExists {
		absent := []string{}
		if !f.exists(marker) {
			absent = append(absent, model.DeleteTopicPath("<topic>"))
		}
		return Object{"absent": absent}, kafkaFailuref(model.ErrUnknownTopicOrPartition, "%v", err)
	}

	code, err := f.zk.createRecursive("create_delete_marker", marker, nil)
	if err == nil && code == model.CodeNodeExists {
		err = &adminFailure{"ALREADY_MARKED or UNKNOWN_TOPIC_OR_PARTITION"}
	}
	return nil, err
}

func zkDeleteDeletionMarkers(f *fixture, given *zkGiven) (Object, error) {
	for _, topic := range given.Present {
		f.putZnode(model.DeleteTopicPath(topic), nil)
	}

	topics, err := f.zk.getChildren(model.DeleteTopicsPath, false)
	if err != nil {
		return nil, err
	}
	err = f.zk.deleteTopicDeletions(topics)
	return Object{"left": f.children(model.DeleteTopicsPath)}, err
}

func zkDeleteTopicZnode(f *fixture, given *zkGiven) (Object, error) {
	if given.znodeExists() {
		f.putZnode(model.TopicPath("t"), nil)
	}
	return nil, f.zk.deleteRecursive(model.TopicPath("t"))
}
