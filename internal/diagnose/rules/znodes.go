package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// peek reads a znode, at most once.
func (c *Checker) peek(path string) (model.Znode, bool) {
	if c.memory == nil || c.memory.Peek == nil {
		return model.Znode{}, false
	}
	z, ok := c.peeked[path]
	if !ok {
		z = c.memory.Peek(path)
		c.peeked[path] = z
	}
	return z, true
}

// lookup tells whether a znode exists, and its version.
func (c *Checker) lookup(path string) state.ZnodeInfo {
	if c.znodes != nil {
		return c.znodes.Lookup(path)
	}
	z, ok := c.peek(path)
	switch {
	case !ok:
		return state.ZnodeInfo{Err: "it was not read"}
	case z.Err != "":
		return state.ZnodeInfo{Err: z.Err}
	case z.Missing:
		return state.ZnodeInfo{}
	}
	return state.ZnodeInfo{Exists: true, Version: &z.Stat.Version}
}

// at is the znode at path as evidence: what it says, or what it means that it is
// missing.
func (c *Checker) at(path, says, missing string) model.Evidence {
	if c.pasted() {
		return inPaste("%s", says)
	}
	see := c.lookup(path)
	e := model.Evidence{Path: path, Version: see.Version, Says: says}
	switch {
	case see.Exists && see.Err != "" && see.Version == nil, !see.Exists && see.Err != "":
		e.Says = "not known: " + see.Err
	case !see.Exists:
		e.Missing, e.Says = true, missing
	}
	return e
}

// remembers is evidence from the controller's memory.
func remembers(format string, args ...any) model.Evidence {
	return model.Evidence{Says: fmt.Sprintf(format, args...)}
}

// data is a znode with its content; false if it is missing or cannot be read.
func (c *Checker) data(path string) (model.Znode, bool) {
	if c.znodes != nil {
		z, ok := c.znodes.Znode(path)
		return z, ok && z.Err == ""
	}
	z, ok := c.peek(path)
	return z, ok && !z.Missing && z.Err == ""
}

// children counts the znodes directly below a path; -1 if that is not known.
func (c *Checker) children(path string) int {
	if see := c.lookup(path); see.Err != "" {
		return -1
	}
	if c.znodes != nil {
		return len(c.kept().below[path])
	}
	z, _ := c.peek(path)
	return int(z.Stat.NumChildren)
}

// content is the data of a znode, or nil.
func (c *Checker) content(path string) []byte {
	z, _ := c.data(path)
	return z.Data
}

// settingsData is content for the settings of a topic.
func (c *Checker) settingsData(topic string) []byte {
	if c.znodes != nil {
		return c.znodes.SettingsData(topic)
	}
	return c.content(model.TopicConfigPath(topic))
}

// keptZnodes are the znodes that are not those of topics, their settings or partitions, sorted by path. A controller's memory
// has none.
type keptZnodes struct {
	byKind map[model.ZnodeKind][]*model.Znode
	below  map[string][]*model.Znode // by the path of their parent
	errors []state.ZnodeError        // of all znodes
}

func (c *Checker) indexZnodes() *keptZnodes {
	k := &keptZnodes{byKind: map[model.ZnodeKind][]*model.Znode{}, below: map[string][]*model.Znode{}}
	if c.znodes == nil {
		return k
	}
	for _, z := range c.znodes.Znodes() {
		kind, parent := model.ParsePath(z.Path).Kind, model.ParentPath(z.Path)
		k.byKind[kind], k.below[parent] = append(k.byKind[kind], z), append(k.below[parent], z)
	}
	k.errors = c.znodes.ZnodeErrors()
	return k
}

func (c *Checker) znodesOf(kind model.ZnodeKind) []*model.Znode { return c.kept().byKind[kind] }

// undecodable lists the znodes of a kind that were read, and whose content is broken.
func (c *Checker) undecodable(kind model.ZnodeKind) (out []state.ZnodeError) {
	for _, bad := range c.kept().errors {
		if !bad.Refused && model.ParsePath(bad.Path).Kind == kind {
			out = append(out, bad)
		}
	}
	return out
}

// listTopics lists the topics by name, also those that have only a request to delete them. A
// controller's memory has none.
func (c *Checker) listTopics() []state.TopicStatus {
	if c.znodes == nil {
		return nil
	}
	return slices.AppendSeq(make([]state.TopicStatus, 0, c.view.TopicCount), c.znodes.Topics())
}
