package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// lookup reports whether the znode at path exists and, if so, its version.
func (c *knownCluster) lookup(path string) state.ZnodeInfo { return c.reader.Lookup(path) }

// at returns evidence that cites the znode at path. The evidence shows the first message (says) if
// the znode exists, the second (missing) if it doesn't, and the error if the lookup fails. For
// pasted input, it cites the paste and always shows the first message.
func (c *knownCluster) at(path, says, missing string) model.Evidence {
	if c.pasted() {
		return inPaste("%s", says)
	}
	see := c.lookup(path)
	e := model.Evidence{Path: path, Version: see.Version, Says: says}
	switch {
	case see.Exists && see.Err != "" && see.Version == nil, !see.Exists && see.Err != "":
		e.Says = "unknown: " + see.Err
	case !see.Exists:
		e.Missing, e.Says = true, missing
	}
	return e
}

// atTopic is like knownCluster.at, but cites a topic's assignment. The evidence notes if the
// controller's in-memory assignment differs from the znode, which can happen after a manual edit or
// at the end of a deletion.
func (c *knownCluster) atTopic(topic, says, missing string) model.Evidence {
	diverged, compared := c.assignmentDiffers[topic]
	if !compared {
		diverged = c.knows(state.ControllerMemory) && c.assignmentsDiverge(topic)
		c.assignmentDiffers[topic] = diverged
	}
	if diverged {
		says = "differs from the controller's memory; in memory: " + says
	}
	return c.at(model.TopicPath(topic), says, missing)
}

func (c *knownCluster) assignmentsDiverge(topic string) bool {
	z, ok := c.data(model.TopicPath(topic))
	if !ok {
		return false
	}
	stored, _, err := model.DecodeTopic(z.Path, z.Data)
	if err != nil {
		return true
	}
	remembered := 0
	for n, p := range c.view.Topic(topic).Partitions() {
		if a, ok := stored.Assignment(n); !ok || !a.Equal(*p.Assignment) {
			return true
		}
		remembered++
	}
	return remembered != len(stored.Partitions)
}

// remembers returns evidence taken from the controller's in-memory state.
func remembers(format string, args ...any) model.Evidence {
	return model.Evidence{Says: fmt.Sprintf(format, args...)}
}

// settingEvidence returns evidence showing the effective value of a config for a topic and where
// that value comes from.
func (c *knownCluster) settingEvidence(topic string, broker int32, key string) model.Evidence {
	s := c.settings.Find(key, topic, broker)
	says := fmt.Sprintf("%s is not set on the topic, so it defaults to %s (from %s)", key, s.Value, s.Source)
	switch {
	case s.Path != "":
		return c.at(s.Path, key+"="+s.Value, "")
	case s.Missing != nil && s.Missing.Path != "":
		says = fmt.Sprintf("%s is not set on the topic, and kstate cannot see %s; assuming %s", key, s.Missing.Path, s.Value)
	case s.Missing != nil:
		says = key + " is not set on the topic, and kstate cannot see server.properties; assuming " + s.Value
	}
	return c.at(model.TopicConfigPath(topic), says, says)
}

// data returns the znode at path, including its contents. It returns false if the znode is missing
// or unreadable.
func (c *knownCluster) data(path string) (model.Znode, bool) {
	z, ok := c.reader.Znode(path)
	if !ok || z.Err != "" {
		return model.Znode{Path: path}, false // kstate's error must not pass for one of the controller
	}
	return z, true
}

// children returns the number of children of the znode at path, or -1 if it is unknown.
func (c *knownCluster) children(path string) int {
	if c.lookup(path).Err != "" {
		return -1
	}
	return c.reader.childCount(path)
}

// content returns the data in the znode at path, or nil if the znode is missing or unreadable.
func (c *knownCluster) content(path string) []byte {
	z, _ := c.data(path)
	return z.Data
}

// keptZnodes indexes all znodes other than those for topics, topic configs and partitions. Each
// list is sorted by path. The index is empty when checking a controller's in-memory state.
type keptZnodes struct {
	byKind map[model.ZnodeKind][]*model.Znode
	below  map[string][]*model.Znode // by the path of their parent
	errors []state.ZnodeError        // of all znodes
}

func (c *knownCluster) indexZnodes() *keptZnodes {
	k := &keptZnodes{byKind: map[model.ZnodeKind][]*model.Znode{}, below: map[string][]*model.Znode{}}
	for _, z := range c.znodes.Znodes() {
		kind, parent := model.ParsePath(z.Path).Kind, model.ParentPath(z.Path)
		k.byKind[kind], k.below[parent] = append(k.byKind[kind], z), append(k.below[parent], z)
	}
	k.errors = c.znodes.ZnodeErrors()
	return k
}

func (c *knownCluster) znodesOf(kind model.ZnodeKind) []*model.Znode { return c.kept().byKind[kind] }

// undecodable returns the errors for znodes of the given kind that were read but couldn't be decoded.
func (c *knownCluster) undecodable(kind model.ZnodeKind) (out []state.ZnodeError) {
	for _, bad := range c.kept().errors {
		if !bad.Refused && model.ParsePath(bad.Path).Kind == kind {
			out = append(out, bad)
		}
	}
	return out
}

// listTopics returns all topics in name order, including any that exist only as a deletion request.
// The result is empty when checking a controller's in-memory state.
func (c *knownCluster) listTopics() []state.TopicStatus {
	return slices.AppendSeq(make([]state.TopicStatus, 0, c.view.TopicCount), c.znodes.Topics())
}

// correctionOf returns an instruction to correct the given invalid configs of a topic.
func (c *knownCluster) correctionOf(topic string, broken []string) string {
	return fmt.Sprintf("correct %s in %s", strings.Join(broken, " and "), model.TopicConfigPath(topic))
}

// isEmpty reports whether the znodes contain no brokers and no topics.
func (c *knownCluster) isEmpty() bool {
	return len(c.view.Brokers()) == 0 && c.view.TopicCount == 0 && len(c.topics()) == 0
}

// findOrphanedSettings returns the topics that have a config znode but don't exist.
func (c *knownCluster) findOrphanedSettings() (topics []string) {
	for topic := range c.znodes.SettingsWithoutTopic() {
		if see := c.lookup(model.TopicPath(topic)); !see.Exists && see.Err == "" {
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

func (c *knownCluster) fatalSettings(topic string) (out fatalSettings) {
	settings := c.topicSettings(topic)
	if len(settings) == 0 {
		return out
	}
	out.problems = engine.TopicConfigProblems(settings, c.traits())
	for _, p := range out.problems {
		out.certainty = max(out.certainty, p.StopsBrokers)
	}
	out.problems = slices.DeleteFunc(out.problems, func(p engine.TopicConfigProblem) bool { return p.StopsBrokers < out.certainty })
	return out
}

func (f fatalSettings) names() (names []string) {
	for _, p := range f.problems {
		names = append(names, p.Setting)
	}
	return names
}

// flaggedOff reports whether topic deletion is disabled by /topic_deletion_flag, a feature of
// LinkedIn's Kafka fork. kstate's own controller ignores this znode.
func (c *knownCluster) flaggedOff() bool {
	on, name := c.znodes.DeletionSwitch()
	return !on && name == model.TopicDeletionFlagPath
}
