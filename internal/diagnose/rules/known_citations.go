package rules

import (
	"cmp"
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file cites znodes as evidence. A finding.Evidence is one line of support for a diagnosis, usually a
// znode's path and version with a summary of its contents.

// citeZnode returns evidence that cites the znode at path. The evidence says ifExists or ifMissing, or
// gives the error if the lookup fails.
func (c *knownCluster) citeZnode(path, ifExists, ifMissing string) finding.Evidence {
	if c.isPastedOutput() {
		// The output of a tool such as kafka-topics.sh has no znodes to cite.
		return pasteEvidence("%s", ifExists)
	}

	info := c.lookupZnode(path)
	hasVersion := info.Exists && info.Version != nil
	switch {
	case info.Err != "" && !hasVersion:
		return finding.Evidence{Path: path, Version: info.Version, Says: "unknown: " + info.Err}
	case !info.Exists:
		return finding.Evidence{Path: path, Version: info.Version, Says: ifMissing, Missing: true}
	case hasVersion && znode.IsUnwritten(path, *info.Version):
		// This deletion request exists only in kstate until the operator confirms it.
		return finding.Evidence{Path: path, Says: znode.UnwrittenText}
	default:
		return finding.Evidence{Path: path, Version: info.Version, Says: ifExists}
	}
}

// citeZnodeAs cites the znode at path with the given summary. If the znode is missing, the evidence says only that.
func (c *knownCluster) citeZnodeAs(path, summary string) finding.Evidence {
	const ifMissing = ""
	return c.citeZnode(path, summary, ifMissing)
}

// citeTopic is like citeZnode, but cites a topic's assignment. The evidence says so if the controller's
// in-memory assignment differs from the znode, which can happen after a manual edit or at the end of
// a deletion.
func (c *knownCluster) citeTopic(topic, ifExists, ifMissing string) finding.Evidence {
	differs, cached := c.assignmentDiffers[topic]
	if !cached {
		differs = c.knows(state.ControllerMemory) && c.topicZnodeDiffersFromMemory(topic)
		c.assignmentDiffers[topic] = differs
	}

	if differs {
		ifExists = "differs from the controller's memory; in memory: " + ifExists
	}
	return c.citeZnode(znode.TopicPath(topic), ifExists, ifMissing)
}

// topicZnodeDiffersFromMemory reports whether the topic's znode disagrees with the controller's in-memory
// assignment or is invalid. It returns false if the znode is missing or unreadable.
func (c *knownCluster) topicZnodeDiffersFromMemory(topic string) bool {
	z, ok := c.readZnode(znode.TopicPath(topic))
	if !ok {
		return false
	}
	stored, _, err := znode.DecodeTopic(z.Path, z.Data)
	if err != nil {
		return true
	}

	partitionsInMemory := 0
	for n, p := range c.view.Topic(topic).Partitions() {
		if assignment, ok := stored.Assignment(n); !ok || !assignment.Equal(*p.Assignment) {
			return true
		}
		partitionsInMemory++
	}
	return partitionsInMemory != len(stored.Partitions)
}

// settingEvidence returns evidence showing the effective value of a config for a topic on a broker, and
// where that value comes from.
func (c *knownCluster) settingEvidence(topic string, broker int32, key string) finding.Evidence {
	setting := c.configLookup.Find(key, topic, broker)
	if setting.Path != "" {
		return c.citeZnode(setting.Path, key+"="+setting.Value, "")
	}

	// No znode sets the config, so cite the topic's config znode whether or not it exists.
	summary := describeUnsetTopicConfig(key, setting)
	return c.citeZnode(znode.TopicConfigPath(topic), summary, summary)
}

// describeUnsetTopicConfig says which value applies to a config that no znode is known to set.
func describeUnsetTopicConfig(key string, setting state.Setting) string {
	if setting.Missing == nil { // kstate has seen every place that could set it
		return fmt.Sprintf("%s is not set on the topic, so it defaults to %s (from %s)",
			key, setting.Value, setting.Source)
	}
	unseen := cmp.Or(setting.Missing.Path, "server.properties")
	return fmt.Sprintf("%s is not set on the topic, and kstate cannot see %s; assuming %s", key, unseen, setting.Value)
}

// memoryEvidence returns evidence taken from the controller's in-memory state.
func memoryEvidence(format string, args ...any) finding.Evidence {
	return finding.Evidence{Says: fmt.Sprintf(format, args...)}
}

// pasteEvidence returns evidence that cites the pasted output.
func pasteEvidence(format string, args ...any) finding.Evidence {
	return finding.Evidence{Pasted: true, Says: fmt.Sprintf(format, args...)}
}
