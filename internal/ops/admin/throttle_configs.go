package admin

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/znode"
)

// This file reads the configs of topics and brokers, which is where a throttle is stored. A broker's config can hold
// passwords, so no message here may quote a znode's data.

// configZnodes holds configs, and the znodes that they were read from. Its own maps are keyed by path.
type configZnodes struct {
	throttle.Configs
	znodes map[string]model.Znode

	// A znode in either of these is unusable: kstate can't edit it.
	unreadable map[string]model.Code // ZooKeeper's error
	invalid    map[string]bool       // it was read, but holds no valid config
}

// readAllConfigs reads the configs of all topics, and of all brokers that have one, even if they are down. It
// leaves out the default for all brokers, which no reassignment tool sets.
func (d *draft) readAllConfigs() *configZnodes {
	// Don't fail the draft if ACLs deny this listing. Such ACLs also deny the edits, and planEdits explains that.
	listing := d.planner.Znodes.Do(&model.Call{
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
	return d.planner.readConfigs(d.children(znode.TopicsPath), brokers)
}

// readConfigs reads the configs of topics and brokers. One that can't be read is no error, because a plan may not
// need it. For those that it does need, call checkConfigsUsable.
func (p *Planner) readConfigs(topics []string, brokers []int32) *configZnodes {
	// Read the brokers first. If somebody sets a throttle between the reads, a removal of the rates then fails on the
	// brokers' old versions. In the other order, it would succeed and leave the new throttle without a rate.
	var brokerPaths []string
	for _, id := range brokers {
		brokerPaths = append(brokerPaths, znode.BrokerConfigPath(id))
	}
	topicPaths := topicConfigPaths(topics)
	results := p.tryReadingZnodes(slices.Concat(brokerPaths, topicPaths))
	brokerResults := results[:len(brokers)]
	topicResults := results[len(brokers):]

	c := &configZnodes{
		Topics:     map[string]throttle.Config{},
		Brokers:    map[int32]throttle.Config{},
		znodes:     map[string]model.Znode{},
		unreadable: map[string]model.Code{},
		invalid:    map[string]bool{},
	}
	for i, id := range brokers {
		c.Brokers[id] = c.load(brokerPaths[i], &brokerResults[i])
	}
	for i, topic := range topics {
		c.Topics[topic] = c.load(topicPaths[i], &topicResults[i])
	}
	return c
}

func topicConfigPaths(topics []string) (paths []string) {
	for _, topic := range topics {
		paths = append(paths, znode.TopicConfigPath(topic))
	}
	return paths
}

// tryReadingZnodes reads znodes in one call, and returns a result for each, even if the call fails.
func (p *Planner) tryReadingZnodes(paths []string) []model.OpResult {
	if len(paths) == 0 {
		return nil
	}
	ops := make([]model.Op, len(paths))
	for i, path := range paths {
		ops[i] = model.Op{Kind: model.OpGet, Path: path}
	}

	result := p.Znodes.Do(&model.Call{Purpose: "plan", Ops: ops})
	if len(result.Ops) != len(ops) { // the whole call has failed
		return slices.Repeat([]model.OpResult{{Code: model.CodeConnectionLoss}}, len(ops))
	}
	return result.Ops
}

// load stores the znode that a read has returned, or the reason why it is unusable. It returns the znode's config,
// which is empty if the znode is missing or unreadable.
func (c *configZnodes) load(path string, result *model.OpResult) throttle.Config {
	isMissing := result.Code == model.CodeNoNode
	if result.Code != model.CodeOK && !isMissing {
		c.unreadable[path] = result.Code
		return nil
	}

	c.znodes[path] = model.Znode{Path: path, Data: result.Data, Stat: result.Stat, Missing: isMissing}
	config, isValid := decodeConfigStrictly(path, result.Data)
	if !isValid {
		c.invalid[path] = true
	}
	return config
}

// decodeConfigStrictly is like znode.DecodeConfig, but doesn't follow Kafka in taking broken JSON for an empty config.
// Overwriting such a znode would lose settings that the operator can still recover.
func decodeConfigStrictly(path string, data []byte) (config throttle.Config, isValid bool) {
	if len(data) == 0 {
		return nil, true
	}
	var strict struct{ Config throttle.Config }
	if json.Unmarshal(data, &strict) != nil || strict.Config == nil {
		return nil, false
	}

	config, err := znode.DecodeConfig(path, data)
	return config, err == nil
}

// firstUnusableTopicPath returns the path of a topic's config that is unreadable or invalid, or "" if there is none.
func (c *configZnodes) firstUnusableTopicPath() string {
	unusable := slices.AppendSeq(slices.Collect(maps.Keys(c.unreadable)), maps.Keys(c.invalid))
	slices.Sort(unusable)
	for _, path := range unusable {
		if znode.ParentPath(path) == znode.ConfigTopicsPath {
			return path
		}
	}
	return ""
}

// configsWritableCheck names the check that fails if kstate can't edit the configs.
const configsWritableCheck = "kstate can change the throttle's configs"

// checkConfigsUsable stops the plan at the first unusable config among paths. An invalid one refuses the plan, and an
// unreadable one fails the draft like any other failed read.
func (d *draft) checkConfigsUsable(c *configZnodes, paths []string) {
	for _, path := range paths {
		if c.invalid[path] {
			d.refuse(configsWritableCheck,
				"%s is not a valid config, so kstate won't rewrite it. See: kstate audit", path)
			return
		}
		if code, isUnreadable := c.unreadable[path]; isUnreadable {
			d.err = cmp.Or[error](d.err, &ReadError{Path: path, Code: code})
			return
		}
	}
}
