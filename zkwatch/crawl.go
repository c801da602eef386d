package zkwatch

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// Progress is how far a bulk read has come.
type Progress struct {
	Found int   // znodes found so far
	Read  int   // how many of them have been read
	Bytes int64 // size of their data
}

// PathError is a ZooKeeper operation that failed.
type PathError struct {
	Op   string
	Path string // with the chroot
	Code model.Code
}

// Error gives the operation, the path and the code.
func (e *PathError) Error() string {
	return "ZooKeeper " + e.Op + " " + e.Path + ": " + e.Code.String()
}

// crawl reads the znodes in todo. land gets each answer and returns what else to read. If
// the connection breaks, crawl waits for it and reads again what was lost. It fails if
// ZooKeeper answers nothing for the session timeout, or if the session ends and the Conn
// doesn't open a new one by itself. It also fails if a read keeps failing, so land sees only
// OK, NONODE and NOAUTH.
func (c *Conn) crawl(ctx context.Context, todo []read, land func(read, *value) []read) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	p := c.newWatchdog(cancel)
	defer p.stop()
	for len(todo) > 0 {
		s := c.session()
		l := s.ready(ctx)
		switch {
		case ctx.Err() != nil:
			return fmt.Errorf("ZooKeeper %s: cannot read %s: %w", c.address, todo[0].path, context.Cause(ctx))
		case l == nil && c.session() == s:
			return fmt.Errorf("ZooKeeper %s: cannot read %s: the session has ended", c.address, todo[0].path)
		case l == nil:
			continue
		}
		var err error
		if todo, err = c.crawlOnce(ctx, p, s, l, todo, land); err != nil {
			return c.keepsFailing(err)
		}
	}
	return nil
}

// keepsFailing is the error of a read that has failed at every try.
func (c *Conn) keepsFailing(err error) error {
	return fmt.Errorf("cannot read from %s, after %d tries: %w", c.address, maxReadTries, err)
}

// crawlOnce crawls through one link and returns the reads that were lost with it.
func (c *Conn) crawlOnce(ctx context.Context, p *watchdog, s *session, l *link, todo []read, land func(read, *value) []read) (lost []read, err error) {
	b := newBulk(c, s)
	for _, r := range todo {
		b.add(r)
	}
	for b.busy() {
		if ctx.Err() != nil || len(lost) > 0 {
			lost = append(lost, b.abandon()...)
		} else {
			b.pumpWait(l, p)
		}
		if b.flying == 0 {
			break
		}
		batches, _ := b.done.wait(ctx)
		if ctx.Err() != nil {
			return todo, nil
		}
		for _, batch := range batches {
			b.flying--
			if !batch.values[0].lost {
				p.answered()
			}
			for i, r := range batch.reads {
				v := &batch.values[i]
				if err := r.failure(v); err != nil {
					return nil, err
				}
				if v.lost {
					lost = append(lost, r)
				} else {
					for _, more := range land(r, v) {
						b.add(more)
					}
				}
			}
		}
	}
	return append(lost, b.abandon()...), nil
}

// guess is the only child that Kafka creates under a path (without the chroot), or "".
// Reading it together with its parent saves a request for the list of children.
func guess(path string) string {
	switch model.ParsePath(path).Kind {
	case model.TopicZnode:
		return path + "/partitions"
	case model.TopicPartitionZnode:
		return path + "/state"
	}
	return ""
}

// Znode is a znode as ReadTree has read it.
type Znode struct {
	Path string
	Data []byte // nil for null data
	Stat model.Stat
	Err  error // a *PathError with NOAUTH if the znode exists but may not be read
}

// Model converts the znode for frames and surveys. Of an error it keeps only the code.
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

// ReadTree reads the subtrees at paths, or everything below the chroot if paths is nil. The
// result is sorted by path. Missing znodes are left out. It is not a snapshot: while it
// reads, the cluster can change. A read that fails with another code than NONODE or NOAUTH is
// repeated; if it keeps failing, the error wraps a *PathError. progress may be nil.
func (c *Conn) ReadTree(ctx context.Context, paths []string, progress func(Progress)) ([]Znode, error) {
	if paths == nil {
		paths = []string{"/"}
	}
	w := treeWalk{c: c, seen: map[string]*Znode{}, asked: map[string]bool{}}
	var todo []read
	for _, p := range paths {
		todo = append(todo, w.visit(p)...)
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	err := c.crawl(ctx, todo, func(r read, v *value) []read {
		more := w.land(r, v)
		if len(more) > 0 {
			if err := c.checkEnd(w.path(more[len(more)-1]), len(w.asked)); err != nil {
				stop(err)
			}
		}
		if progress != nil {
			progress(Progress{Found: max(len(w.asked), len(w.seen)), Read: w.read, Bytes: w.bytes})
		}
		return more
	})
	if endless := context.Cause(ctx); errors.Is(endless, ErrEndless) {
		return nil, endless
	}
	if err != nil {
		return nil, err
	}
	out := make([]Znode, 0, len(w.seen))
	for _, path := range slices.Sorted(maps.Keys(w.seen)) {
		out = append(out, *w.seen[path])
	}
	return out, nil
}

// treeWalk is the state of one ReadTree. Its paths are without the chroot.
type treeWalk struct {
	c     *Conn
	seen  map[string]*Znode
	asked map[string]bool
	read  int
	bytes int64
}

// visit reads a znode, and the child that it probably has. Each is read once.
func (w *treeWalk) visit(path string) []read {
	var reads []read
	for _, p := range []string{guess(path), path} {
		if p != "" && !w.asked[p] {
			w.asked[p] = true
			reads = append(reads, read{path: model.JoinChroot(w.c.address.Chroot, p)})
		}
	}
	return reads
}

func (w *treeWalk) path(r read) string {
	path, _ := model.StripChroot(w.c.address.Chroot, r.path)
	return path
}

func (w *treeWalk) land(r read, v *value) []read {
	path := w.path(r)
	if r.kind == readChildren {
		if v.code == model.CodeNoAuth {
			w.seen[path] = &Znode{Path: path, Err: &PathError{Op: "children", Path: r.path, Code: v.code}}
		}
		var more []read
		for _, name := range v.children {
			more = append(more, w.visit(model.ChildPath(path, name))...)
		}
		return more
	}
	w.read++
	switch v.code {
	case model.CodeNoNode:
		delete(w.asked, path)
		return nil
	case model.CodeOK:
		w.seen[path] = &Znode{Path: path, Data: v.data, Stat: v.stat}
		w.bytes += int64(len(v.data))
	default:
		w.seen[path] = &Znode{Path: path, Err: &PathError{Op: "get", Path: r.path, Code: v.code}}
		return nil
	}
	if g := guess(path); v.stat.NumChildren == 0 || v.stat.NumChildren == 1 && g != "" && w.seen[g] != nil {
		return nil
	}
	return []read{{path: r.path, kind: readChildren}}
}

// The limits of FindChroots.
const (
	searchDepth = 5
	searchLists = 5000
)

// FindChroots searches the whole ensemble for Kafka clusters: znodes that have brokers/ids
// below them. It goes 5 levels deep and lists the children of at most 5000 znodes. The
// result is sorted; "/" stands for no chroot.
func (c *Conn) FindChroots(ctx context.Context) ([]string, error) {
	var found []string
	lists := 1
	err := c.crawl(ctx, []read{{path: "/", kind: readChildren}}, func(r read, v *value) []read {
		if parent, ok := strings.CutSuffix(r.path, model.BrokersPath); ok {
			if slices.Contains(v.children, "ids") {
				found = append(found, max(parent, "/"))
			}
			return nil
		}
		if strings.Count(r.path, "/") >= searchDepth {
			return nil
		}
		kafka := slices.Contains(v.children, "brokers")
		var more []read
		for _, name := range v.children {
			path := model.ChildPath(r.path, name)
			own := model.ParsePath("/"+name).Kind != model.UnknownZnode
			if path == "/zookeeper" || lists >= searchLists || kafka && own && name != "brokers" {
				continue
			}
			lists++
			more = append(more, read{path: path, kind: readChildren})
		}
		return more
	})
	slices.Sort(found)
	return found, err
}

// NoKafkaError says that there is no /brokers/ids under the chroot.
type NoKafkaError struct {
	Address    Address
	Candidates []string // chroots that have one; "/" stands for no chroot
}

// Error names the missing path, and the chroots to try instead.
func (e *NoKafkaError) Error() string {
	where := "without a chroot"
	if e.Address.Chroot != "" {
		where = "under the chroot " + e.Address.Chroot
	}
	msg := fmt.Sprintf("ZooKeeper %s: no Kafka cluster %s: %s does not exist", e.Address, where, model.JoinChroot(e.Address.Chroot, model.BrokerIDsPath))
	if len(e.Candidates) == 0 {
		return msg + ", and there is no cluster under any other chroot"
	}
	return msg + "; there is one under " + strings.Join(e.Candidates, ", ")
}

// RequireKafka returns nil if there is a Kafka cluster under the chroot, and a
// *NoKafkaError if there is none. It returns another error if it can't tell, such as a
// *PathError if it may not read the znode.
func (c *Conn) RequireKafka(ctx context.Context) error {
	var code model.Code
	path := model.JoinChroot(c.address.Chroot, model.BrokerIDsPath)
	err := c.crawl(ctx, []read{{path: path}}, func(_ read, v *value) []read {
		code = v.code
		return nil
	})
	switch {
	case err != nil:
		return err
	case code == model.CodeOK:
		return nil
	case code != model.CodeNoNode:
		return &PathError{Op: "get", Path: path, Code: code}
	}
	candidates, err := c.FindChroots(ctx)
	if err != nil {
		return err
	}
	return &NoKafkaError{Address: c.address, Candidates: candidates}
}
