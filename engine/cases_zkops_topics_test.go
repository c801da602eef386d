package engine

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the operations of testdata/scenarios/zk_operations.json on topics and their configs.
// Each zkX function prepares the znodes that a case gives, calls the engine's ZooKeeper client (f.zk), and
// returns the results that a case may expect. Its comment shows a sample case. See cases_zkops_test.go.

// zkListTopics lists the topics, with or without a watch. Another client then creates one.
//
//	given:  {"watch": true}
//	expect: {"notified": true}
func zkListTopics(f *fixture, c *zkCase) (Object, error) {
	var given struct{ Watch bool }
	c.readGiven(f.t, &given)

	f.zk.registerZNodeChildChangeHandler(znode.TopicsPath)
	if _, err := f.zk.getChildren(znode.TopicsPath, given.Watch); err != nil {
		return nil, err
	}
	f.applyAsOtherClient(server.Create(znode.TopicPath("new"), nil, server.Persistent))

	kind, fired := f.firedWatch()
	if fired && kind != model.NodeChildrenChanged {
		return nil, fmt.Errorf("got a notification of kind %v, want one about the children", kind)
	}
	return Object{"notified": fired}, nil
}

// zkListPartitions reads the partitions of topics.
//
//	given:  {"topics": {"t": [0, 1], "u": []}}
//	expect: {"partitions": ["t-0", "t-1"]}
func zkListPartitions(f *fixture, c *zkCase) (Object, error) {
	var given struct{ Topics map[string][]int32 }
	c.readGiven(f.t, &given)
	for name, numbers := range given.Topics {
		topic := znode.TopicAssignment{Version: 3}
		for _, number := range numbers {
			topic.Partitions = append(topic.Partitions, AssignPartition(number, onBrokers(1)...))
		}
		f.putZnode(znode.TopicPath(name), znode.EncodeTopic(topic))
	}

	// Despite its name, this is how the controller reads the topics' znodes: the same call sets its watches.
	topics, err := f.controller.registerPartitionModificationsHandlers(slices.Sorted(maps.Keys(given.Topics)))

	var tps []model.TopicPartition
	for _, topic := range topics {
		for _, partition := range topic.Partitions {
			tps = append(tps, model.TP(topic.name, partition.Partition))
		}
	}
	return Object{"partitions": SortedNames(tps)}, err
}

// sampleBrokerDefaults serves a case that gives no defaults. It differs from Kafka's own, so that its use shows.
var sampleBrokerDefaults = map[string]string{model.UncleanSetting: "true"}

// zkGetLogConfigs reads a topic's config on top of the broker's defaults. Of all settings, getLogConfigs returns
// only whether unclean elections are allowed, so the others come from the engine's function effectiveSetting.
//
//	given:  {"defaults": {"segment.bytes": "128"}, "topic_config": {"segment.bytes": "1024"}}
//	expect: {"config": {"segment.bytes": "1024"}}
func zkGetLogConfigs(f *fixture, c *zkCase) (Object, error) {
	var given struct {
		Defaults    map[string]string
		TopicConfig map[string]string `json:"topic_config"` // nil if the topic has no config znode
	}
	c.readGiven(f.t, &given)
	if given.Defaults == nil {
		given.Defaults = sampleBrokerDefaults
	}
	f.cfg.BrokerConfig = given.Defaults
	if given.TopicConfig != nil {
		f.putZnode(znode.TopicConfigPath("t"), znode.EncodeConfig(given.TopicConfig))
	}

	configs, err := f.zk.getLogConfigs([]string{"t"})
	if err := errors.Join(err, configs["t"].err); err != nil {
		return nil, err
	}

	effective, err := effectiveSettings(given.Defaults, given.TopicConfig)
	if err != nil {
		return nil, err
	}
	if allowed := configs["t"].uncleanAllowed; allowed != (effective[model.UncleanSetting] == "true") {
		f.t.Errorf("getLogConfigs allows unclean elections: %t, which contradicts the settings %v", allowed, effective)
	}
	return Object{"config": describeConfig(effective, given.Defaults)}, nil
}

// describeConfig returns a config as the cases write it: its settings, or "defaults" if it changes none.
func describeConfig(config, defaults map[string]string) any {
	if maps.Equal(config, defaults) {
		return "defaults"
	}
	return config
}

// effectiveSettings calls effectiveSetting for each key of either config.
func effectiveSettings(brokerConfig, topicConfig map[string]string) (map[string]string, error) {
	effective := map[string]string{}
	for _, config := range []map[string]string{brokerConfig, topicConfig} {
		for key := range config {
			value, err := effectiveSetting(key, brokerConfig, topicConfig)
			if err != nil {
				return nil, err
			}
			effective[key] = value
		}
	}
	return effective, nil
}

// zkSetConfig writes a topic's config. Kafka allows that only while /controller names a ZooKeeper-mode
// controller, and otherwise throws ControllerMovedException.
//
//	given:  {"controller_exists": false}
//	expect: {"error": "CONTROLLER_MOVED"}
func zkSetConfig(f *fixture, c *zkCase) (Object, error) {
	var given struct {
		ControllerExists bool `json:"controller_exists"`
	}
	c.readGiven(f.t, &given)
	if given.ControllerExists {
		f.putZnode(znode.ControllerPath, ControllerZnode(1))
	}

	return nil, f.zk.setOrCreateEntityConfigs("t", map[string]string{"cleanup.policy": "compact"})
}

// zkDeleteDeletionMarkers deletes all children of /admin/delete_topics.
//
//	given:  {"present": ["t", "u"]}
//	expect: {"left": []}
func zkDeleteDeletionMarkers(f *fixture, c *zkCase) (Object, error) {
	var given struct{ Present []string }
	c.readGiven(f.t, &given)
	for _, topic := range given.Present {
		f.putZnode(znode.DeleteTopicPath(topic), nil)
	}

	topics, err := f.zk.getChildren(znode.DeleteTopicsPath, withoutWatch)
	if err != nil {
		return nil, err
	}
	err = f.zk.deleteTopicDeletions(topics)

	return Object{"left": f.children(znode.DeleteTopicsPath)}, err
}

// zkDeleteTopicZnode deletes a topic's znode.
//
//	given:  {"exists": false}
//	expect: {"error": null}
func zkDeleteTopicZnode(f *fixture, c *zkCase) (Object, error) {
	given := struct{ Exists bool }{Exists: true}
	c.readGiven(f.t, &given)
	if given.Exists {
		f.putZnode(znode.TopicPath("t"), nil)
	}

	return nil, f.zk.deleteRecursive(znode.TopicPath("t"))
}
