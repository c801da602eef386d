package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file cites znodes as evidence. A finding.Evidence is one line of support for a diagnosis, usually a
// znode's path and version with a summary of its contents.

// citeZnode returns evidence that cites the znode at path. The evidence shows ifExists or ifMissing, or
// the error if the lookup fails. For pasted tool output, it cites the paste and shows ifExists.
func (c *knownCluster) citeZnode(path, ifExists, ifMissing string) finding.Evidence {
	if c.isPastedOutput() {
		return pasteEvidence("%s", ifExists)
	}

	info := c.lookup(path)
	wasRead := info.Exists && info.Version != nil
	evidence := finding.Evidence{Path: path, Version: info.Version, Says: ifExists}
	switch {
	case info.Err != "" && !wasRead:
		evidence.Says = "unknown: " + info.Err
	case !info.Exists:
		evidence.Missing = true
		evidence.Says = ifMissing
	case wasRead && znode.IsUnwritten(path, *info.Version):
		evidence.Version = nil
		evidence.Says = znode.UnwrittenText
	}
	return evidence
}

// citeTopic is like knownCluster.citeZnode, but cites a topic's assignment. The evidence notes if the
// controller's in-memory assignment differs from the znode, which can happen after a manual edit or
// at the end of a deletion.
func (c *knownCluster) citeTopic(topic, ifExists, ifMissing string) finding.Evidence {
	differs, cached := c.assignmentDiffers[topic]
	if !cached {
		differs = c.knows(state.ControllerMemory) && c.assignmentsDiverge(topic)
		c.assignmentDiffers[topic] = differs
	}

	if differs {
		ifExists = "differs from the controller's memory; in memory: " + ifExists
	}
	return c.citeZnode(znode.TopicPath(topic), ifExists, ifMissing)
}

// assignmentsDiverge reports whether the topic's znode disagrees with the controller's in-memory
// assignment or is invalid. It returns false if the znode is missing or unreadable.
func (c *knownCluster) assignmentsDiverge(topic string) bool {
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

// settingEvidence returns evidence showing the effective value of a config for a topic and where
// that value comes from.
func (c *knownCluster) settingEvidence(topic string, broker int32, key string) finding.Evidence {
	setting := c.settings.Find(key, topic, broker)
	if setting.Path != "" {
		return c.citeZnode(setting.Path, key+"="+setting.Value, "")
	}

	// No znode sets the config, so cite the topic's config znode whether or not it exists.
	var text string
	switch {
	case setting.Missing == nil:
		text = fmt.Sprintf("%s is not set on the topic, so it defaults to %s (from %s)",
			key, setting.Value, setting.Source)
	case setting.Missing.Path != "":
		text = fmt.Sprintf("%s is not set on the topic, and kstate cannot see %s; assuming %s",
			key, setting.Missing.Path, setting.Value)
	default:
		text = key + " is not set on the topic, and kstate cannot see server.properties; assuming " + setting.Value
	}
	return c.citeZnode(znode.TopicConfigPath(topic), text, text)
}

// memoryEvidence returns evidence taken from the controller's in-memory state.
func memoryEvidence(format string, args ...any) finding.Evidence {
	return finding.Evidence{Says: fmt.Sprintf(format, args...)}
}
