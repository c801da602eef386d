package hold

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// The controller reads a znode once and relies on it for the rest of the event. During a pause,
// somebody may change that znode. A precondition is such a znode, for as long as the controller's
// decision can still be taken back:
//
//	znode                                  is broken if                      matters until
//	an election or reassignment request    it is gone                        the next write
//	a topic's config                       it forbids the unclean election   the next write
//	a topic that is about to be written    it has gained partitions          the next write
//	a topic deletion request               it is gone                        a broker is told to delete logs, or
//	                                                                         the controller removes the request
//
// The preconditions are polled during a pause or slow motion, and afterwards in the events that it
// delayed. A broken one makes the pending step outdated.

// preconditions holds the paths of the current event's preconditions.
type preconditions struct {
	paths      map[string]bool
	untilWrite []string // the paths that matter only until the next write
}

// endAtWrite removes the preconditions that no longer matter once the controller has written to
// ZooKeeper. These include the znode that it wrote, at writtenPath.
func (p *preconditions) endAtWrite(writtenPath string) {
	for _, path := range p.untilWrite {
		delete(p.paths, path)
	}
	p.untilWrite = nil
	delete(p.paths, writtenPath)
}

// addPrecondition makes the znode at path a precondition of the current event.
func (h *Hold) addPrecondition(path string) {
	if h.work.preconditions.paths == nil {
		h.work.preconditions.paths = map[string]bool{}
	}
	h.work.preconditions.paths[path] = true

	// Earlier polls may be older than what the controller knows about this znode.
	h.polls.brokenPaths = slices.DeleteFunc(h.polls.brokenPaths, func(broken string) bool { return broken == path })
	h.polls.expire()
}

// addWritePrecondition adds a precondition that matters only until the controller's next write.
func (h *Hold) addWritePrecondition(path string) {
	h.addPrecondition(path)
	h.work.preconditions.untilWrite = append(h.work.preconditions.untilWrite, path)
}

// watchesPreconditions reports whether the preconditions must be polled. Polling is needed while the
// controller is paused or slowed, and for events that an earlier pause delayed.
func (h *Hold) watchesPreconditions() bool {
	if len(h.work.preconditions.paths) == 0 {
		return false
	}
	return h.opt.IsHeld() || h.engine.EventSeq() <= h.lastRelease.lastDelayedEvent
}

// brokenPreconditions returns the paths of the current event's preconditions that the last poll found
// broken.
func (h *Hold) brokenPreconditions() (paths []string) {
	for _, path := range h.polls.brokenPaths {
		if h.work.preconditions.paths[path] {
			paths = append(paths, path)
		}
	}
	return paths
}

// checkPolledPreconditions returns the paths of the polled znodes whose condition no longer holds.
func (h *Hold) checkPolledPreconditions(polled []model.Znode) (broken []string) {
	for _, z := range polled {
		var holds bool
		switch znode.ParsePath(z.Path).Kind {
		case znode.ConfigEntityKind:
			holds = h.allowsUnclean(z)
		case znode.TopicKind:
			holds = !h.wouldShrink(z)
		default: // a request
			holds = !z.Missing
		}
		if !holds {
			broken = append(broken, z.Path)
		}
	}
	return broken
}

// wouldShrink reports whether the next step would overwrite the given topic znode with an
// assignment that has fewer partitions.
func (h *Hold) wouldShrink(topic model.Znode) bool {
	write := h.nextTopicWrite()
	if write == nil {
		return false
	}

	// The errors don't matter, because an invalid znode has no partitions to lose.
	current, _, _ := znode.DecodeTopic(topic.Path, topic.Data)
	next, _, _ := znode.DecodeTopic(write.Path, write.Data)
	return len(next.Partitions) < len(current.Partitions)
}

// nextTopicWrite returns the next step's ZooKeeper operation if that step overwrites a topic's
// assignment with the controller's in-memory copy. Otherwise it returns nil. Kafka doesn't check
// the znode version for this write, so it would remove any partitions that the controller doesn't
// know about yet.
func (h *Hold) nextTopicWrite() *model.Op {
	call, ok := h.engine.At().(*model.Call)
	writesAssignment := ok && call.Intent != nil && call.Intent.Is != nil
	if !writesAssignment {
		return nil
	}
	return &call.Ops[0]
}
