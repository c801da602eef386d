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
		todo = w.ask(todo, model.JoinChroot(c.address.Chroot, path), ReachSubtree)
	}
	err := c.crawl(ctx, crawlSpec{first: todo, land: w.land, later: w.expand})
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

	lists    []list // a name becomes a read only when its turn comes, because a read is five times as large
	expanded []read
	next     []read // what land has returned
	guessed  string // the guessedChild that has just been found; its parent is next
	relisted string // the parent of the last partition that was guessed wrong
	progress Progress
	open     int // reads and lists that can still add to progress.Found
}

// A list holds the names of a znode's children that a walk hasn't read yet.
type list struct {
	parent string // with the chroot
	names  []string
	weight int  // how many znodes each name has added to Progress.Found
	leaves bool // the names are partitions
}

func (w *walk) inside(path string) string {
	inside, _ := model.StripChroot(w.c.address.Chroot, path)
	return inside
}

// ask adds the reads of a znode, and of the child that it probably has. The path has the chroot.
func (w *walk) ask(reads []read, path string, reach Reach) []read {
	if reach == ReachNothing {
		return reads
	}
	child := guessedChild(w.inside(path))
	leaf := child == stateChild
	if child != "" && reach == ReachSubtree {
		both := path + child
		reads, path = append(reads, w.counted(read{path: both, withNext: true, leaf: leaf})), both[:len(path)]
	}
	return append(reads, w.counted(read{path: path, shallow: reach == ReachZnode, leaf: leaf}))
}

func (w *walk) counted(r read) read {
	if w.progress.Found++; !r.leaf {
		w.open++
	}
	return r
}

// expand returns the reads of some listed children. The result is valid until the next call.
func (w *walk) expand() []read {
	w.expanded = w.expanded[:0]
	for len(w.lists) > 0 && len(w.expanded) < batchReads {
		l := &w.lists[0]
		path, reach := model.ChildPath(l.parent, l.names[0]), ReachSubtree
		if w.opt.Reach != nil {
			reach = w.opt.Reach(w.inside(path))
		}
		w.progress.Found -= l.weight
		w.expanded = w.ask(w.expanded, path, reach)
		if l.names = l.names[1:]; len(l.names) == 0 {
			if !l.leaves {
				w.open--
			}
			w.lists[0], w.lists = list{}, w.lists[1:]
		}
	}
	return w.expanded
}

// land returns what else to read. The result is valid until the next call.
func (w *walk) land(r read, v *value) []read {
	defer w.report()
	if !r.leaf {
		w.open--
	}
	if r.kind == readChildren {
		w.listed(r, v)
		return nil
	}
	hasGuess := w.guessed != "" && model.ParentPath(w.guessed) == r.path
	if w.guessed = ""; r.withNext && v.code != model.CodeNoNode {
		w.guessed = r.path
	}
	w.progress.Read++
	w.progress.Bytes += int64(len(v.data))
	if r.guess.wrong(v) {
		return w.relist(model.ParentPath(r.path))
	}
	switch v.code {
	case model.CodeNoNode:
		return nil
	case model.CodeOK:
		w.visit(Znode{Path: w.inside(r.path), Data: v.data, Stat: v.stat})
	default:
		w.visit(Znode{Path: w.inside(r.path), Err: &PathError{Op: "get", Path: r.path, Code: v.code}})
		return nil
	}
	if r.shallow || v.stat.NumChildren == 0 || v.stat.NumChildren == 1 && hasGuess {
		return nil
	}
	if states := guessedStates(w.inside(r.path), &v.stat); states != nil {
		return w.askGuessed(r.path, states, guessBelow(&v.stat))
	}
	w.open++
	return []read{{path: r.path, kind: readChildren, hasGuess: hasGuess}}
}

// askGuessed returns the reads of some partitions and of their states.
func (w *walk) askGuessed(parent string, states []string, g guess) []read {
	w.next = w.next[:0]
	for _, end := range states {
		state := parent + end
		w.next = append(w.next, w.counted(read{path: state, withNext: true, leaf: true}),
			w.counted(read{path: state[:len(state)-len(stateChild)], leaf: true, guess: g}))
	}
	w.found(w.inside(parent))
	return w.next
}

// relist asks for the children of a znode, once for all wrong guesses about them.
func (w *walk) relist(parent string) []read {
	if parent == w.relisted {
		return nil
	}
	w.relisted = parent
	w.open++
	return []read{{path: parent, kind: readChildren}}
}

func (w *walk) listed(r read, v *value) {
	path, names := w.inside(r.path), v.children
	if v.code == model.CodeNoAuth {
		w.visit(Znode{Path: path, Err: &PathError{Op: "children", Path: r.path, Code: v.code}})
	}
	if r.hasGuess {
		names = slices.DeleteFunc(names, func(name string) bool { return "/"+name == guessedChild(path) })
	}
	if len(names) == 0 {
		return
	}
	l, last := list{parent: r.path, names: names, weight: 1}, model.ChildPath(path, names[len(names)-1])
	child := guessedChild(last)
	if child != "" {
		l.weight++
	}
	if l.leaves = child == stateChild; !l.leaves {
		w.open++
	}
	w.lists = append(w.lists, l)
	w.progress.Found += l.weight * len(names)
	w.found(last)
}

// found tells that there are more znodes, the last at path, and ends the walk if they can't be real.
func (w *walk) found(last string) {
	w.c.opt.reportFound(w.progress.Found)
	if err := w.c.checkEnd(last, w.progress.Found); err != nil {
		w.stop(err)
	}
}

func (w *walk) report() {
	total := w.progress.Found
	if w.open > 0 { // it may yet grow a thousandfold
		total = 0
	}
	w.task.Set(w.progress.Read, total)
	if w.opt.OnProgress != nil {
		w.opt.OnProgress(w.progress)
	}
}
