package server

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// A reference is a deliberately simple ZooKeeper: a map of znodes and a list of watches, with no
// indexes, ACLs or times. TestServerMatchesReference compares the server with it. Clients are
// identified by small numbers instead of session IDs.
type reference struct {
	nodes   map[string]*refNode // by path, without /zookeeper and its children
	watches []refWatch
	zxid    int64
	events  map[int][]string // by client: events that the test has not compared yet
}

type refNode struct {
	data                []byte
	czxid, mzxid, pzxid int64
	version             int32
	childrenCreated     int32
	ephemeral           bool
	owner               int // the client, if the znode is ephemeral
}

type refWatch struct {
	client int
	path   string
	kind   WatchKind // exists also sets a DataWatch
}

func newReference() *reference {
	return &reference{nodes: map[string]*refNode{"/": {}}, events: map[int][]string{}}
}

func (r *reference) paths() []string { return slices.Sorted(maps.Keys(r.nodes)) }

// children returns the sorted names of a znode's children.
func (r *reference) children(path string) []string {
	var names []string
	for other := range r.nodes {
		if parent, name, _ := splitPath(other); other != "/" && parent == path {
			names = append(names, name)
		}
	}
	if path == "/" {
		names = append(names, "zookeeper")
	}
	slices.Sort(names)
	return names
}

func (r *reference) cloneNodes() map[string]*refNode {
	nodes := map[string]*refNode{}
	for path, node := range r.nodes {
		clone := *node
		nodes[path] = &clone
	}
	return nodes
}

// A refResult is the outcome of one operation.
type refResult struct {
	code   Code
	path   string  // of a created znode
	events []Event // to fire if the whole transaction succeeds
}

// write executes ops as one transaction. It returns the result of each, and reports whether all
// of them succeeded.
func (r *reference) write(client int, ops []Op) (results []refResult, ok bool) {
	r.zxid++
	nodesBefore := r.cloneNodes()

	for _, op := range ops {
		result := r.apply(client, op)
		results = append(results, result)
		if result.code != OK {
			r.nodes = nodesBefore
			for len(results) < len(ops) {
				results = append(results, refResult{code: RuntimeInconsistency})
			}
			return results, false
		}
	}

	for _, result := range results {
		r.fire(result.events)
	}
	return results, true
}

func (r *reference) apply(client int, op Op) refResult {
	if op.Kind == OpCreate {
		return r.create(client, op)
	}

	node := r.nodes[op.Path]
	switch {
	case op.Kind == OpDelete && op.Path == "/":
		return refResult{code: BadArguments}
	case node == nil:
		return refResult{code: NoNode}
	case op.Version != AnyVersion && op.Version != node.version:
		return refResult{code: BadVersion}
	}

	switch op.Kind {
	case OpDelete:
		if len(r.children(op.Path)) > 0 {
			return refResult{code: NotEmpty}
		}
		return refResult{code: OK, events: r.remove(op.Path)}
	case OpSetData:
		node.data = op.Data
		node.mzxid = r.zxid
		node.version++
		return refResult{code: OK, events: []Event{{Type: model.NodeDataChanged, Path: op.Path}}}
	default: // a check
		return refResult{code: OK}
	}
}

func (r *reference) create(client int, op Op) refResult {
	parentPath, _, _ := splitPath(op.Path)
	parent := r.nodes[parentPath]
	if parent == nil {
		return refResult{code: NoNode}
	}
	path := op.Path
	if op.Flags&Sequential != 0 {
		path += fmt.Sprintf("%010d", parent.childrenCreated)
	}
	if r.nodes[path] != nil {
		return refResult{code: NodeExists}
	}
	if parent.ephemeral {
		return refResult{code: NoChildrenEphemerals}
	}

	parent.childrenCreated++
	parent.pzxid = r.zxid
	r.nodes[path] = &refNode{
		data:      op.Data,
		czxid:     r.zxid,
		mzxid:     r.zxid,
		pzxid:     r.zxid,
		ephemeral: op.Flags&Ephemeral != 0,
		owner:     client,
	}
	events := []Event{{Type: model.NodeCreated, Path: path}, {Type: model.NodeChildrenChanged, Path: parentPath}}
	return refResult{code: OK, path: path, events: events}
}

// remove deletes a znode and returns the resulting events.
func (r *reference) remove(path string) []Event {
	parentPath, _, _ := splitPath(path)
	delete(r.nodes, path)
	r.nodes[parentPath].pzxid = r.zxid
	return []Event{{Type: model.NodeDeleted, Path: path}, {Type: model.NodeChildrenChanged, Path: parentPath}}
}

// fire queues each event once for every client that watches for it, and removes the one-shot
// watches that it triggers.
func (r *reference) fire(events []Event) {
	for _, event := range events {
		notified := map[int]bool{}
		var remaining []refWatch
		for _, watch := range r.watches {
			triggered := watch.isTriggeredBy(event)
			if triggered && !notified[watch.client] {
				notified[watch.client] = true
				r.events[watch.client] = append(r.events[watch.client], fmt.Sprint(event.Type, " ", event.Path))
			}
			if !triggered || watch.isPersistent() {
				remaining = append(remaining, watch)
			}
		}
		r.watches = remaining
	}
}

func (w refWatch) isTriggeredBy(event Event) bool {
	samePath := w.path == event.Path
	switch w.kind {
	case DataWatch:
		return samePath && event.Type != model.NodeChildrenChanged
	case ChildWatch:
		return samePath && (event.Type == model.NodeChildrenChanged || event.Type == model.NodeDeleted)
	case RecursiveWatch:
		inSubtree := samePath || w.path == "/" || strings.HasPrefix(event.Path, w.path+"/")
		return inSubtree && event.Type != model.NodeChildrenChanged
	default: // PersistentWatch
		return samePath
	}
}

func (w refWatch) isPersistent() bool { return w.kind == PersistentWatch || w.kind == RecursiveWatch }

// addWatch sets a watch. A client's persistent and recursive watches on one path replace each other.
func (r *reference) addWatch(client int, path string, kind WatchKind) {
	watch := refWatch{client, path, kind}
	r.watches = slices.DeleteFunc(r.watches, func(old refWatch) bool {
		bothPersistent := old.isPersistent() && watch.isPersistent()
		return old.client == client && old.path == path && (old.kind == kind || bothPersistent)
	})
	r.watches = append(r.watches, watch)
}

// takeEvents returns and clears a client's queued events.
func (r *reference) takeEvents(client int) []string {
	events := r.events[client]
	delete(r.events, client)
	return events
}

// disconnect drops a client's watches.
func (r *reference) disconnect(client int) {
	r.watches = slices.DeleteFunc(r.watches, func(w refWatch) bool { return w.client == client })
}

// createSession only consumes a zxid, because the reference keeps no list of sessions.
func (r *reference) createSession() { r.zxid++ }

// closeSession deletes a client's ephemeral znodes in one transaction, and disconnects it.
func (r *reference) closeSession(client int) {
	r.zxid++
	for _, path := range r.paths() {
		if node := r.nodes[path]; node.ephemeral && node.owner == client {
			r.fire(r.remove(path))
		}
	}
	r.disconnect(client)
}
