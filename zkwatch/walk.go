package zkwatch

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"kstate/internal/util/progress"
	"kstate/model"
)

// Progress reports the progress of a Walk or of a Mirror's initial read.
type Progress struct {
	Found int   // number of znodes discovered so far
	Read  int   // number of znodes read so far
	Bytes int64 // total size of the data read so far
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
		if failed, ok := errors.AsType[*PathError](z.Err); ok {
			out.Err = failed.Code.String()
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
	w := &walk{c: c, opt: opt, visit: visit, stop: stop, task: progress.Begin(ctx, "reading the cluster", progress.Znodes)}
	defer w.task.End()
	var todo []read
	for _, path := range outermost(opt.Paths) {
		todo = w.appendReads(todo, model.JoinChroot(c.address.Chroot, path), ReachSubtree)
	}
	err := c.crawl(ctx, crawlSpec{initial: todo, onResult: w.handleResult, more: w.expandListings})
	if endless := context.Cause(ctx); errors.Is(endless, ErrEndless) {
		return endless
	}
	return err
}

// ReadTree is like [Conn.Walk] but returns the znodes in a slice, sorted by path. The progress
// callback may be nil.
func (c *Conn) ReadTree(ctx context.Context, paths []string, progress func(Progress)) ([]Znode, error) {
	all := []Znode{}
	if err := c.Walk(ctx, WalkOptions{Paths: paths, OnProgress: progress}, func(z Znode) { all = append(all, z) }); err != nil {
		return nil, err
	}
	slices.Reverse(all) // so that the later of two is kept
	slices.SortStableFunc(all, func(a, b Znode) int { return cmp.Compare(a.Path, b.Path) })
	return slices.CompactFunc(all, func(a, b Znode) bool { return a.Path == b.Path }), nil
}

// outermost leaves out the paths that are within others.
func outermost(paths []string) (out []string) {
	if paths == nil || slices.Contains(paths, "/") {
		return []string{"/"}
	}
	roots := map[string]bool{}
	for _, path := range slices.Sorted(slices.Values(paths)) {
		up := path
		for up != "" && !roots[up] {
			up = model.ParentPath(up)
		}
		if up == "" {
			roots[path] = true
			out = append(out, path)
		}
	}
	return out
}

// A walk holds the state of one call to Walk.
type walk struct {
	c     *Conn
	opt   WalkOptions
	visit func(Znode)
	stop  func(error)
	task  *progress.Task

	listings         []walkListing // a name becomes a read only when its turn comes, because a read is five times as large
	expandBuf        []read
	guessBuf         []read // what land has returned
	lastGuessedChild string // the guessedChild that has just been found; its parent is next
	lastRelisted     string // the parent of the last partition that was guessed wrong
	progress         Progress
	unexplored       int // reads and lists that can still add to progress.Found
}

// A list holds the names of a znode's children that a walk hasn't read yet.
type walkListing struct {
	parent        string // with the chroot
	names         []string
	znodesPerName int  // how many znodes each name has added to Progress.Found
	leaves        bool // the names are partitions
}

func (w *walk) stripChroot(path string) string {
	inside, _ := model.StripChroot(w.c.address.Chroot, path)
	return inside
}

// appendReads adds the reads of a znode, and of the child that it probably has. The path has the chroot.
func (w *walk) appendReads(reads []read, path string, reach Reach) []read {
	if reach == ReachNothing {
		return reads
	}
	child := guessedChild(w.stripChroot(path))
	leaf := child == stateChild
	if child != "" && reach == ReachSubtree {
		both := path + child
		reads, path = append(reads, w.countRead(read{path: both, keepWithNext: true, leaf: leaf})), both[:len(path)]
	}
	return append(reads, w.countRead(read{path: path, skipChildren: reach == ReachZnode, leaf: leaf}))
}

func (w *walk) countRead(r read) read {
	if w.progress.Found++; !r.leaf {
		w.unexplored++
	}
	return r
}

// expandListings returns the reads of some listed children. The result is valid until the next call.
func (w *walk) expandListings() []read {
	w.expandBuf = w.expandBuf[:0]
	for len(w.listings) > 0 && len(w.expandBuf) < maxBatchReads {
		l := &w.listings[0]
		path, reach := model.ChildPath(l.parent, l.names[0]), ReachSubtree
		if w.opt.Reach != nil {
			reach = w.opt.Reach(w.stripChroot(path))
		}
		w.progress.Found -= l.znodesPerName
		w.expandBuf = w.appendReads(w.expandBuf, path, reach)
		if l.names = l.names[1:]; len(l.names) == 0 {
			if !l.leaves {
				w.unexplored--
			}
			w.listings[0], w.listings = walkListing{}, w.listings[1:]
		}
	}
	return w.expandBuf
}

// handleResult returns what else to read. The result is valid until the next call.
func (w *walk) handleResult(r read, v *readResult) []read {
	defer w.reportProgress()
	if !r.leaf {
		w.unexplored--
	}
	if r.kind == readChildren {
		w.handleChildren(r, v)
		return nil
	}
	hasGuess := w.lastGuessedChild != "" && model.ParentPath(w.lastGuessedChild) == r.path
	if w.lastGuessedChild = ""; r.keepWithNext && v.code != model.CodeNoNode {
		w.lastGuessedChild = r.path
	}
	w.progress.Read++
	w.progress.Bytes += int64(len(v.data))
	if r.guess.mayBeWrong(v) {
		return w.relist(model.ParentPath(r.path))
	}
	switch v.code {
	case model.CodeNoNode:
		return nil
	case model.CodeOK:
		w.visit(Znode{Path: w.stripChroot(r.path), Data: v.data, Stat: v.stat})
	default:
		w.visit(Znode{Path: w.stripChroot(r.path), Err: &PathError{Op: "get", Path: r.path, Code: v.code}})
		return nil
	}
	if r.skipChildren || v.stat.NumChildren == 0 || v.stat.NumChildren == 1 && hasGuess {
		return nil
	}
	if states := guessedStates(w.stripChroot(r.path), &v.stat); states != nil {
		return w.guessedPartitionReads(r.path, states, guessBelow(&v.stat))
	}
	w.unexplored++
	return []read{{path: r.path, kind: readChildren, guessedChildFound: hasGuess}}
}

// guessedPartitionReads returns the reads of some partitions and of their states.
func (w *walk) guessedPartitionReads(parent string, states []string, g guess) []read {
	w.guessBuf = w.guessBuf[:0]
	for _, end := range states {
		state := parent + end
		w.guessBuf = append(w.guessBuf, w.countRead(read{path: state, keepWithNext: true, leaf: true}),
			w.countRead(read{path: state[:len(state)-len(stateChild)], leaf: true, guess: g}))
	}
	w.reportFound(w.stripChroot(parent))
	return w.guessBuf
}

// relist asks for the children of a znode, once for all wrong guesses about them.
func (w *walk) relist(parent string) []read {
	if parent == w.lastRelisted {
		return nil
	}
	w.lastRelisted = parent
	w.unexplored++
	return []read{{path: parent, kind: readChildren}}
}

func (w *walk) handleChildren(r read, v *readResult) {
	path, names := w.stripChroot(r.path), v.children
	if v.code == model.CodeNoAuth {
		w.visit(Znode{Path: path, Err: &PathError{Op: "children", Path: r.path, Code: v.code}})
	}
	if r.guessedChildFound {
		names = slices.DeleteFunc(names, func(name string) bool { return "/"+name == guessedChild(path) })
	}
	if len(names) == 0 {
		return
	}
	l, last := walkListing{parent: r.path, names: names, znodesPerName: 1}, model.ChildPath(path, names[len(names)-1])
	child := guessedChild(last)
	if child != "" {
		l.znodesPerName++
	}
	if l.leaves = child == stateChild; !l.leaves {
		w.unexplored++
	}
	w.listings = append(w.listings, l)
	w.progress.Found += l.znodesPerName * len(names)
	w.reportFound(last)
}

// reportFound tells that there are more znodes, the last at path, and ends the walk if they can't be real.
func (w *walk) reportFound(last string) {
	w.c.opt.reportFound(w.progress.Found)
	if err := w.c.checkTreeSize(last, w.progress.Found); err != nil {
		w.stop(err)
	}
}

func (w *walk) reportProgress() {
	total := w.progress.Found
	if w.unexplored > 0 { // it may yet grow a thousandfold
		total = 0
	}
	w.task.Set(w.progress.Read, total)
	if w.opt.OnProgress != nil {
		w.opt.OnProgress(w.progress)
	}
}
