package admin

import (
	"encoding/json"
	"maps"
	"slices"

	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/znode"
)

// This file reads the configs of topics and brokers, which is where a throttle is stored. A broker's config can hold
// passwords, so no message here may quote a znode's data.

// configZnodes holds configs, and the znodes that they were read from.
type configZnodes struct {
	throttle.Configs
	znodes   map[string]model.Znode   // by path
	unusable map[string]configProblem // the znodes that kstate can't edit, by path
}

// A configProblem is the reason why kstate can't edit a config znode. One of its fields is set.
type configProblem struct {
	readError model.Code
	isInvalid bool // the znode was read, but doesn't hold a valid config
}

// readAllConfigs reads the configs of all topics, and of all brokers that have one, even if they are down. It
// leaves out the default for all brokers, which no reassignment tool sets.
func (d *draft) readAllConfigs() *configZnodes {
	// Ignore a failure here. Where ACLs let only the brokers list these znodes, they also deny kstate the edit of a
	// topic's config, which refuses the plan later.
	listing := d.planner.Source.Do(&model.Call{
		Purpose: "plan",
		Ops:     []model.Op{{Kind: model.OpChildren, Path: znode.ConfigBrokersPath}},
	})

	brokers := model.BrokerIDs(d.brokers())
	for _, result := range listing.Ops {
		for _, name := range result.Children {
			if id, isValid := znode.ParseID(name); isValid && !slices.Contains(brokers, id) {
				brokers = append(brokers, id)
			}
		}
	}
	return d.readConfigs(d.children(znode.TopicsPath), brokers)
}

// readConfigs reads the configs of topics and brokers. One that can't be read doesn't fail the draft, because the
// plan may not need it. For those that it does need, call checkConfigsUsable.
func (d *draft) readConfigs(topics []string, brokers []int32) *configZnodes {
	// Read the brokers first. If somebody sets a throttle during these reads, the brokers' versions are then out of
	// date, so a removal of their rates fails instead of leaving the new throttle without a rate.
	paths := slices.Concat(brokerConfigPaths(brokers), topicConfigPaths(topics))
	results := d.getWithoutFailing(paths)

	c := &configZnodes{
		Topics:   map[string]throttle.Config{},
		Brokers:  map[int32]throttle.Config{},
		znodes:   map[string]model.Znode{},
		unusable: map[string]configProblem{},
	}
	for i, id := range brokers {
		c.Brokers[id] = c.add(paths[i], &results[i])
	}
	for i, topic := range topics {
		pos := len(brokers) + i
		c.Topics[topic] = c.add(paths[pos], &results[pos])
	}
	return c
}

func brokerConfigPaths(brokers []int32) (paths []string) {
	for _, id := range brokers {
		paths = append(paths, znode.BrokerConfigPath(id))
	}
	return paths
}

func topicConfigPaths(topics []string) (paths []string) {
	for _, topic := range topics {
		paths = append(paths, znode.TopicConfigPath(topic))
	}
	return paths
}

// getWithoutFailing reads znodes in one call, and returns a result for each. Unlike getAll, it leaves d.err alone.
func (d *draft) getWithoutFailing(paths []string) []model.OpResult {
	if len(paths) == 0 {
		return nil
	}
	ops := make([]model.Op, len(paths))
	for i, path := range paths {
		ops[i] = model.Op{Kind: model.OpGet, Path: path}
	}

	result := d.planner.Source.Do(&model.Call{Purpose: "plan", Ops: ops})
	if len(result.Ops) != len(ops) { // the whole call has failed
		return slices.Repeat([]model.OpResult{{Code: model.CodeConnectionLoss}}, len(ops))
	}
	return result.Ops
}

// add records the result of reading a config znode, and returns the config.
func (c *configZnodes) add(path string, result *model.OpResult) throttle.Config {
	isMissing := result.Code == model.CodeNoNode
	if result.Code != model.CodeOK && !isMissing {
		c.unusable[path] = configProblem{readError: result.Code}
		return nil
	}
	c.znodes[path] = model.Znode{Path: path, Data: result.Data, Stat: result.Stat, Missing: isMissing}
	if len(result.Data) == 0 {
		return nil
	}

	// Kafka reads broken JSON as an empty config, so check for it first. Overwriting it would lose settings that the
	// operator can still recover.
	var decoded struct{ Config throttle.Config }
	if json.Unmarshal(result.Data, &decoded) != nil || decoded.Config == nil {
		c.unusable[path] = configProblem{isInvalid: true}
		return nil
	}
	config, err := znode.DecodeConfig(path, result.Data)
	if err != nil {
		c.unusable[path] = configProblem{isInvalid: true}
	}
	return config
}

// firstUnusableTopicPath returns the path of a topic's config that is unreadable or invalid, or "" if there is none.
func (c *configZnodes) firstUnusableTopicPath() string {
	for _, path := range slices.Sorted(maps.Keys(c.unusable)) {
		if znode.ParentPath(path) == znode.ConfigTopicsPath {
			return path
		}
	}
	return ""
}

// configsWritableCheck names the check that fails if kstate can't edit the configs.
const configsWritableCheck = "kstate can change the throttle's configs"

// checkConfigsUsable looks for the first unusable config among paths. If that is invalid, it refuses the plan. If it
// couldn't be read, the draft fails.
func (d *draft) checkConfigsUsable(c *configZnodes, paths []string) {
	for _, path := range paths {
		problem, isUnusable := c.unusable[path]
		if !isUnusable {
			continue
		}

		if problem.isInvalid {
			d.refuse(configsWritableCheck,
				"%s is not a valid config, so kstate won't rewrite it. See: kstate audit", path)
		} else if d.err == nil {
			d.err = &ReadError{Path: path, Code: problem.readError}
		}
		return
	}
}
