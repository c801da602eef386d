package zkwatch

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/model/znode"
)

// Progress reports the progress of a Walk or of a Mirror's initial read.
type Progress struct {
	Found int // number of znodes discovered so far
	Read  int // number of znodes read so far
}

// A Znode is a znode read by [Conn.Walk].
type Znode struct {
	Path string
	Data []byte // nil if the znode's data is null
	Stat model.Stat
	Err  error // a *PathError with code NOAUTH if the znode exists but access is denied
}

// Model converts z to a model.Znode. If z.Err is a *PathError, only its code is kept.
func (z *Znode) Model() model.Znode {
	out := model.Znode{Path: z.Path, Data: z.Data, Stat: z.Stat}
	if z.Err != nil {
		out.Err = z.Err.Error()
		if pathErr, ok := errors.AsType[*PathError](z.Err); ok {
			out.Err = pathErr.Code.String()
			out.Code = pathErr.Code
		}
	}
	return out
}

// A Reach specifies how much of a znode's subtree [Conn.Walk] reads.
type Reach uint8

const (
	ReachSubtree Reach = iota // read the znode and all its descendants
	ReachZnode                // read the znode but not its descendants
	ReachNothing              // skip the znode and its descendants
)

// WalkOptions configures [Conn.Walk].
type WalkOptions struct {
	Paths []string // roots of the subtrees to read; nil means everything under the chroot
	// Reach, if set, decides how much of the subtree at path to read. It is called once for each
	// znode found by listing its parent's children.
	Reach      func(path string) Reach
	OnProgress func(Progress) // optional callback for progress updates
}

// Walk reads the subtrees in opt.Paths and calls visit for each znode, in no particular order. It
// skips missing znodes and doesn't retain the data. If a path is visited more than once, the later
// visit supersedes the earlier one. The result is not an atomic snapshot, because the tree can
// change during the walk.
//
// A read that fails with a code other than NONODE or NOAUTH is retried. If it keeps failing, Walk
// returns an error that wraps a *PathError.
func (c *Conn) Walk(ctx context.Context, opt WalkOptions, visit func(Znode)) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	task := progress.Begin(ctx, "reading the cluster", progress.Znodes)
	defer task.End()
	w := &walk{c: c, opt: opt, visit: visit, stop: stop, task: task}

	var initial []read
	for _, root := range outermost(opt.Paths) {
		initial = w.appendReads(initial, c.joinChroot(root), ReachSubtree)
	}
	err := c.crawl(ctx, crawlSpec{initial: initial, onResult: w.handleResult, more: w.expandListings})

	if cause := context.Cause(ctx); errors.Is(cause, ErrEndless) {
		return cause
	}
	return err
}

// ReadTree is like [Conn.Walk] but returns the znodes in a slice, sorted by path. The progress
// callback may be nil.
func (c *Conn) ReadTree(ctx context.Context, paths []string, progress func(Progress)) ([]Znode, error) {
	znodes := []Znode{}
	collect := func(z Znode) { znodes = append(znodes, z) }
	if err := c.Walk(ctx, WalkOptions{Paths: paths, OnProgress: progress}, collect); err != nil {
		return nil, err
	}

	// If a path was visited twice, the later visit counts. Reverse the slice, because CompactFunc
	// keeps the first of equal elements.
	slices.Reverse(znodes)
	slices.SortStableFunc(znodes, func(a, b Znode) int { return cmp.Compare(a.Path, b.Path) })
	return slices.CompactFunc(znodes, func(a, b Znode) bool { return a.Path == b.Path }), nil
}

// outermost returns the paths that don't lie below another of the paths, sorted and without
// duplicates. A nil slice stands for the root.
func outermost(paths []string) []string {
	if paths == nil || slices.Contains(paths, "/") {
		return []string{"/"}
	}

	// Sorting puts each path after its ancestors.
	var roots []string
	isRoot := map[string]bool{}
	for _, path := range slices.Sorted(slices.Values(paths)) {
		ancestor := path
		for ancestor != "" && !isRoot[ancestor] {
			ancestor = znode.ParentPath(ancestor)
		}
		if ancestor == "" {
			isRoot[path] = true
			roots = append(roots, path)
		}
	}
	return roots
}

// A walk holds the state of one call to Walk.
//
// The walk reads a znode's data and, if the Stat shows that there are children, lists and reads
// those too. To save round trips, it guesses the children whose names Kafka fixes: a topic's
// "partitions", a small topic's partition numbers and a partition's "state" (see guess.go).
type walk struct {
	c     *Conn
	opt   WalkOptions
	visit func(Znode)
	stop  func(error) // cancels the walk

	// listings holds the children that have been listed but not requested yet. A name is turned
	// into a read as late as possible, because a read takes five times as much memory.
	listings []walkListing

	lastGuessedChild string // the last data read's path, if it found a guessed child; its parent is next
	lastRelisted     string // the last path passed to relist

	// Buffers that are reused for the results of expandListings and guessedPartitionReads.
	expandBuf []read
	guessBuf  []read

	task       *progress.Task
	progress   Progress
	unexplored int // the number of reads and listings that are expected to reveal more znodes
}

// A walkListing holds the names of a znode's children that a walk hasn't read yet.
type walkListing struct {
	parent        string // with the chroot
	names         []string
	znodesPerName int  // what each name has added to Progress.Found: 1, or 2 with a guessed child
	leaves        bool // the children are partitions, so they aren't expected to reveal more znodes
}

// appendReads appends the read of the znode at fullPath. If the znode has a guessed child that is
// within reach, the child's read comes first, so that its result is known when the parent's arrives.
func (w *walk) appendReads(reads []read, fullPath string, reach Reach) []read {
	if reach == ReachNothing {
		return reads
	}

	child := guessedChild(w.c.stripChroot(fullPath))
	isPartition := child == stateChild
	if child != "" && reach == ReachSubtree {
		childPath := fullPath + child
		fullPath = childPath[:len(fullPath)] // let both paths share one string's memory
		reads = w.appendCounted(reads, read{path: childPath, keepWithNext: true, leaf: isPartition})
	}
	return w.appendCounted(reads, read{path: fullPath, skipChildren: reach == ReachZnode, leaf: isPartition})
}

// appendCounted appends r to reads, and counts its znode as found.
func (w *walk) appendCounted(reads []read, r read) []read {
	w.progress.Found++
	if !r.leaf {
		w.unexplored++
	}
	return append(reads, r)
}

// expandListings turns about one batch of listed names into reads. The result is valid until the
// next call.
func (w *walk) expandListings() []read {
	w.expandBuf = w.expandBuf[:0]
	for len(w.listings) > 0 && len(w.expandBuf) < maxBatchReads {
		listing := &w.listings[0]
		fullPath := znode.ChildPath(listing.parent, listing.names[0])
		listing.names = listing.names[1:]

		reach := ReachSubtree
		if w.opt.Reach != nil {
			reach = w.opt.Reach(w.c.stripChroot(fullPath))
		}
		w.progress.Found -= listing.znodesPerName // appendReads counts the znodes that it really reads
		w.expandBuf = w.appendReads(w.expandBuf, fullPath, reach)

		if len(listing.names) == 0 {
			if !listing.leaves {
				w.unexplored--
			}
			w.listings[0] = walkListing{} // release the names
			w.listings = w.listings[1:]
		}
	}
	return w.expandBuf
}

// handleResult handles the result of a read, and returns the reads that follow from it. They are
// valid until the next call.
func (w *walk) handleResult(r read, res *readResult) []read {
	if !r.leaf {
		w.unexplored--
	}

	var next []read
	if r.kind == readChildren {
		w.handleChildren(r, res)
	} else {
		next = w.handleData(r, res)
	}
	w.reportProgress()
	return next
}

// handleData visits a znode that has been read, and returns the reads that find its children.
func (w *walk) handleData(r read, res *readResult) []read {
	guessedChildFound := w.lastGuessedChild != "" && znode.ParentPath(w.lastGuessedChild) == r.path
	w.lastGuessedChild = ""
	if r.keepWithNext && res.code != model.CodeNoNode {
		w.lastGuessedChild = r.path
	}

	w.progress.Read++

	if r.guess.mayBeWrong(res) {
		return w.relist(znode.ParentPath(r.path))
	}
	if res.code == model.CodeNoNode {
		return nil
	}
	path := w.c.stripChroot(r.path)
	if res.code != model.CodeOK {
		w.visit(Znode{Path: path, Err: &PathError{Op: "get", Path: r.path, Code: res.code}})
		return nil
	}
	w.visit(Znode{Path: path, Data: res.data, Stat: res.stat})

	allChildrenRead := res.stat.NumChildren == 0 || (res.stat.NumChildren == 1 && guessedChildFound)
	if r.skipChildren || allChildrenRead {
		return nil
	}
	if states := guessedStates(path, &res.stat); states != nil {
		return w.guessedPartitionReads(r.path, states, guessBelow(&res.stat))
	}
	w.unexplored++
	return []read{{path: r.path, kind: readChildren, guessedChildFound: guessedChildFound}}
}

// guessedPartitionReads returns the reads of a small topic's partitions and their state znodes.
// states holds the paths of the state znodes, relative to parent.
func (w *walk) guessedPartitionReads(parent string, states []string, guess partitionGuess) []read {
	w.guessBuf = w.guessBuf[:0]
	for _, suffix := range states {
		statePath := parent + suffix
		partitionPath := strings.TrimSuffix(statePath, stateChild)
		w.guessBuf = w.appendCounted(w.guessBuf, read{path: statePath, keepWithNext: true, leaf: true})
		w.guessBuf = w.appendCounted(w.guessBuf, read{path: partitionPath, leaf: true, guess: guess})
	}
	w.stopIfEndless(w.c.stripChroot(parent))
	return w.guessBuf
}

// relist returns the read that lists parent's children after a wrong guess about them. For further
// wrong guesses about the same parent, it returns nil.
func (w *walk) relist(parent string) []read {
	if parent == w.lastRelisted {
		return nil
	}
	w.lastRelisted = parent
	w.unexplored++
	return []read{{path: parent, kind: readChildren}}
}

// handleChildren saves a znode's listed children for expandListings.
func (w *walk) handleChildren(r read, res *readResult) {
	path := w.c.stripChroot(r.path)
	if res.code == model.CodeNoAuth {
		w.visit(Znode{Path: path, Err: &PathError{Op: "children", Path: r.path, Code: res.code}})
	}

	names := res.children
	if r.guessedChildFound {
		names = slices.DeleteFunc(names, func(name string) bool { return "/"+name == guessedChild(path) })
	}
	if len(names) == 0 {
		return
	}

	// For the progress estimate, assume that all children are of the same kind as the last one.
	lastChild := znode.ChildPath(path, names[len(names)-1])
	grandchild := guessedChild(lastChild)
	listing := walkListing{parent: r.path, names: names, znodesPerName: 1, leaves: grandchild == stateChild}
	if grandchild != "" {
		listing.znodesPerName = 2
	}
	w.listings = append(w.listings, listing)

	if !listing.leaves {
		w.unexplored++
	}
	w.progress.Found += listing.znodesPerName * len(names)
	w.stopIfEndless(lastChild)
}

// stopIfEndless stops the walk if the tree is too large or too deep to be real. lastPath is the latest
// znode found.
func (w *walk) stopIfEndless(lastPath string) {
	if err := w.c.checkTreeSize(lastPath, w.progress.Found); err != nil {
		w.stop(err)
	}
}

func (w *walk) reportProgress() {
	total := w.progress.Found
	if w.unexplored > 0 {
		total = 0 // unknown, because the count may still grow a thousandfold
	}
	w.task.Set(w.progress.Read, total)

	if w.opt.OnProgress != nil {
		w.opt.OnProgress(w.progress)
	}
}
