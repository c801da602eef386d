package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file reads individual znodes and cites them as evidence. A model.Evidence is one line of
// support for a diagnosis, usually a znode's path and version with a summary of its contents.

// lookup reports whether the znode at path exists and, if so, its version.
func (c *knownCluster) lookup(path string) state.ZnodeInfo { return c.reader.Lookup(path) }

// isKnownToBeAbsent reports whether there is no znode at path. It returns false if the lookup fails.
func (c *knownCluster) isKnownToBeAbsent(path string) bool {
	info := c.lookup(path)
	return !info.Exists && info.Err == ""
}

// isUnparsableZnode reports whether the znode at path was read but couldn't be decoded.
func (c *knownCluster) isUnparsableZnode(path string) bool {
	znodeErr, ok := c.znodes.ZnodeError(path)
	return ok && !znodeErr.Refused
}

// citeZnode returns evidence that cites the znode at path. The evidence shows ifExists or ifMissing, or
// the error if the lookup fails. For pasted tool output, it cites the paste and shows ifExists.
func (c *knownCluster) citeZnode(path, ifExists, ifMissing string) model.Evidence {
	if c.pasted() {
		return pasteEvidence("%s", ifExists)
	}

	info := c.lookup(path)
	wasRead := info.Exists && info.Version != nil
	evidence := model.Evidence{Path: path, Version: info.Version, Says: ifExists}
	switch {
	case info.Err != "" && !wasRead:
		evidence.Says = "unknown: " + info.Err
	case !info.Exists:
		evidence.Missing = true
		evidence.Says = ifMissing
	}
	return evidence
}

// citeTopic is like knownCluster.citeZnode, but cites a topic's assignment. The evidence notes if the
// controller's in-memory assignment differs from the znode, which can happen after a manual edit or
// at the end of a deletion.
func (c *knownCluster) citeTopic(topic, ifExists, ifMissing string) model.Evidence {
	differs, cached := c.assignmentDiffers[topic]
	if !cached {
		differs = c.knows(state.ControllerMemory) && c.assignmentsDiverge(topic)
		c.assignmentDiffers[topic] = differs
	}

	if differs {
		ifExists = "differs from the controller's memory; in memory: " + ifExists
	}
	return c.citeZnode(model.TopicPath(topic), ifExists, ifMissing)
}

// assignmentsDiverge reports whether the topic's znode disagrees with the controller's in-memory
// assignment or is invalid. It returns false if the znode is missing or unreadable.
func (c *knownCluster) assignmentsDiverge(topic string) bool {
	z, ok := c.readZnode(model.TopicPath(topic))
	if !ok {
		return false
	}
	stored, _, err := model.DecodeTopic(z.Path, z.Data)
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

// memoryEvidence returns evidence taken from the controller's in-memory state.
func memoryEvidence(format string, args ...any) model.Evidence {
	return model.Evidence{Says: fmt.Sprintf(format, args...)}
}

// settingEvidence returns evidence showing the effective value of a config for a topic and where
// that value comes from.
func (c *knownCluster) settingEvidence(topic string, broker int32, key string) model.Evidence {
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
	return c.citeZnode(model.TopicConfigPath(topic), text, text)
}

// readZnode returns the znode at path, including its contents. It returns false if the znode is missing
// or unreadable.
func (c *knownCluster) readZnode(path string) (model.Znode, bool) {
	z, ok := c.reader.Znode(path)
	if !ok || z.Err != "" {
		// Leave out z.Err, so that kstate's own error isn't mistaken for one that the controller gets.
		return model.Znode{Path: path}, false
	}
	return z, true
}

// countChildren returns the number of children of the znode at path, or -1 if it is unknown.
func (c *knownCluster) countChildren(path string) int {
	if c.lookup(path).Err != "" {
		return -1
	}
	return c.reader.childCount(path)
}

// content returns the data in the znode at path, or nil if the znode is missing or unreadable.
func (c *knownCluster) content(path string) []byte {
	z, _ := c.readZnode(path)
	return z.Data
}

// znodeIndex indexes all znodes other than those for topics, topic configs and partitions. Each
// list is sorted by path. The index is empty when checking a controller's in-memory state.
type znodeIndex struct {
	byKind   map[model.ZnodeKind][]*model.Znode
	byParent map[string][]*model.Znode // keyed by the parent's path
	errors   []state.ZnodeError        // for all znodes, including those that aren't indexed
}

func (c *knownCluster) indexZnodes() *znodeIndex {
	index := &znodeIndex{
		byKind:   map[model.ZnodeKind][]*model.Znode{},
		byParent: map[string][]*model.Znode{},
	}
	for _, z := range c.znodes.Znodes() {
		kind := model.ParsePath(z.Path).Kind
		index.byKind[kind] = append(index.byKind[kind], z)

		parent := model.ParentPath(z.Path)
		index.byParent[parent] = append(index.byParent[parent], z)
	}
	index.errors = c.znodes.ZnodeErrors()
	return index
}

// znodesOf returns the indexed znodes of the given kind, sorted by path.
func (c *knownCluster) znodesOf(kind model.ZnodeKind) []*model.Znode {
	return c.indexedZnodes().byKind[kind]
}

// undecodable returns the errors for znodes of the given kind that were read but couldn't be decoded.
func (c *knownCluster) undecodable(kind model.ZnodeKind) (errs []state.ZnodeError) {
	for _, znodeErr := range c.indexedZnodes().errors {
		if !znodeErr.Refused && model.ParsePath(znodeErr.Path).Kind == kind {
			errs = append(errs, znodeErr)
		}
	}
	return errs
}

// listTopics returns all topics in name order, including any that exist only as a deletion request.
// The result is empty when checking a controller's in-memory state.
func (c *knownCluster) listTopics() []state.TopicStatus {
	topics := make([]state.TopicStatus, 0, c.view.TopicCount)
	return slices.AppendSeq(topics, c.znodes.Topics())
}

// correctionOf returns an instruction to correct the given invalid configs of a topic.
func (c *knownCluster) correctionOf(topic string, invalidKeys []string) string {
	return fmt.Sprintf("correct %s in %s", strings.Join(invalidKeys, " and "), model.TopicConfigPath(topic))
}

// isEmpty reports whether the znodes contain no brokers and no topics.
func (c *knownCluster) isEmpty() bool {
	return len(c.view.Brokers()) == 0 && c.view.TopicCount == 0 && len(c.topics()) == 0
}

// findOrphanedSettings returns the topics that have a config znode but don't exist.
func (c *knownCluster) findOrphanedSettings() (topics []string) {
	for topic := range c.znodes.SettingsWithoutTopic() {
		if c.isKnownToBeAbsent(model.TopicPath(topic)) {
			topics = append(topics, topic)
		}
	}
	return topics
}

// fatalSettings describes a topic's invalid configs that may prevent brokers from starting. It
// holds only the configs most likely to do so, and how certain that outcome is. Running brokers are
// unaffected, so the problem goes unnoticed until the next restart.
type fatalSettings struct {
	problems  []engine.TopicConfigProblem
	certainty engine.Certainty
}

func (c *knownCluster) fatalSettings(topic string) fatalSettings {
	settings := c.topicSettings(topic)
	if len(settings) == 0 {
		return fatalSettings{}
	}

	problems := engine.TopicConfigProblems(settings, c.brokerTraits())
	var highest engine.Certainty
	for _, p := range problems {
		highest = max(highest, p.StopsBrokers)
	}

	problems = slices.DeleteFunc(problems, func(p engine.TopicConfigProblem) bool { return p.StopsBrokers < highest })
	return fatalSettings{problems: problems, certainty: highest}
}

// names returns the names of the invalid configs.
func (f fatalSettings) names() (names []string) {
	for _, p := range f.problems {
		names = append(names, p.Setting)
	}
	return names
}

// deletionFlaggedOff reports whether topic deletion is disabled by /topic_deletion_flag, a feature of
// LinkedIn's Kafka fork. kstate's own controller ignores this znode.
func (c *knownCluster) deletionFlaggedOff() bool {
	enabled, switchName := c.znodes.DeletionSwitch()
	return !enabled && switchName == model.TopicDeletionFlagPath
}
