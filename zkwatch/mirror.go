package zkwatch

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"kstate/model"
)

// A Mark is a status update in a Mirror's change stream. It applies to the whole mirrored tree
// rather than to one znode.
type Mark uint8

// The marks that a [Change] can carry:
//   - NoMark: the Change describes a single znode.
//   - Synced: the changes delivered so far form a complete copy as of Change.Zxid.
//   - Lost: the copy may be stale until the next Synced, for example because the connection was
//     lost or a read keeps failing. If the cause is [ErrEndless], no Synced will follow.
const (
	NoMark Mark = iota
	Synced
	Lost
)

// A Change reports either the new state of a znode or a [Mark].
type Change struct {
	Mark Mark
	Path string
	// Data is the znode's data, which the receiver may retain. It is nil if the data is null,
	// Deleted is true or Err is set.
	Data    []byte
	Stat    model.Stat
	Deleted bool
	// Err is a *PathError if the znode exists but access is denied. For a Lost mark, it holds the cause.
	Err  error
	Zxid int64 // the server's latest transaction ID at the time of the read
}

// Znode converts c to a model.Znode. c.Mark must be NoMark.
func (c *Change) Znode() model.Znode {
	z := (&Znode{Path: c.Path, Data: c.Data, Stat: c.Stat, Err: c.Err}).Model()
	z.Missing = c.Deleted
	return z
}

// MirrorOptions configures a [Mirror].
type MirrorOptions struct {
	Paths []string // roots of the subtrees to mirror; nil means DefaultPaths
	// OnProgress, if set, is called repeatedly during the initial read.
	OnProgress func(Progress)
	// Recycle lets the mirror reuse a slice of changes once the receiver has taken the next one.
	// This reduces the garbage from a large initial read by a third. The receiver may still retain
	// paths and data.
	Recycle bool

	retryPeriod time.Duration // in place of retryRefusedPeriod
}

// DefaultPaths returns the subtrees that Kafka's controller watches or reads, plus the znodes for
// the cluster ID and the KRaft migration state.
func DefaultPaths() []string {
	return []string{model.ControllerPath, model.ControllerEpochPath, model.BrokersPath, model.AdminPath, model.ConfigTopicsPath,
		model.ConfigBrokersPath, model.IsrChangeNotificationPath, model.LogDirEventNotificationPath, model.FeaturePath, model.ClusterPath, model.MigrationPath,
		model.TopicDeletionFlagPath}
}

// A Mirror streams the contents of ZooKeeper subtrees. It delivers every znode once and then
// delivers changes as they happen.
//
// With ZooKeeper 3.6 or later, it sets a recursive watch on each subtree, reads everything with
// multiRead and then rereads each znode that an event refers to. With older servers, it sets
// one-shot data and child watches on individual znodes. Adding a child doesn't count as a change to
// the parent, so the parent's Stat may be stale.
//
// ZooKeeper sends no event when an ACL changes. The Mirror therefore retries unreadable znodes
// periodically, but it doesn't notice when a readable znode becomes unreadable, so the receiver
// keeps the old data.
//
// A Mirror doesn't store znode data and needs only about 60 bytes per znode.
type Mirror struct {
	c        *Conn
	opt      MirrorOptions
	roots    []string
	inbox    *inbox[mirrorMessage]
	delivery *delivery
	err      error // why it has stopped; set before stop is closed
	stop     chan struct{}
	stopOnce sync.Once
	wg       sync.WaitGroup

	// Only for the goroutine of run.
	known        knownZnodes
	pass         uint32
	sess         *session
	link         *link // nil if disconnected
	recursive    bool
	bulk         *bulkReader
	listings     []mirrorListing // only with recursive watches
	listedNames  int             // names in listed
	lastDataPath string          // the path of the last answer with data
	expected     int             // znodes, by the numbers of children that this pass has seen
	synced       bool
	first        bool // the first copy is not complete
	watchdog     *watchdog
	progress     Progress
	endlessErr   error // ErrEndless: it follows nothing any more
	denied       deniedReads
}

// A mirrorMessage notifies a Mirror of a new link, a lost link or a watch event.
type mirrorMessage struct {
	kind      messageKind
	link      *link
	err       error
	path      string // of an event
	watchKind model.WatchKind
	seq       uint64
	zxid      int64
}

type messageKind uint8

const (
	watchMessage messageKind = iota
	linkUpMessage
	linkDownMessage
)

// Mirror starts a [Mirror] of the subtrees in opt.Paths. It returns an error if the Conn already
// has a Mirror or if Options.OnInput is set.
func (c *Conn) Mirror(opt MirrorOptions) (*Mirror, error) {
	if c.opt.OnInput != nil {
		return nil, errors.New("zkwatch: a connection with OnInput cannot have a mirror, because both would use the same watches")
	}
	m := &Mirror{c: c, opt: opt, roots: slices.Clone(opt.Paths), inbox: newInbox[mirrorMessage](), stop: make(chan struct{}), first: true}
	if opt.Paths == nil {
		m.roots = DefaultPaths()
	}
	for _, path := range m.roots {
		if err := model.CheckPath(path); err != nil {
			return nil, fmt.Errorf("zkwatch: cannot mirror %q: %w", path, err)
		}
	}
	m.delivery = newDelivery(m.stop)
	m.delivery.recycle = opt.Recycle
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed || len(c.mirrors) > 0 {
		return nil, fmt.Errorf("zkwatch: the connection to %s already has a mirror, or is closed", c.address)
	}
	c.mirrors = append(c.mirrors, m)
	if l := c.sess.currentLink(); l != nil {
		m.inbox.post(mirrorMessage{kind: linkUpMessage, link: l})
	}
	m.wg.Add(2)
	go func() { defer m.wg.Done(); m.delivery.run() }()
	go func() { defer m.wg.Done(); m.run() }()
	return m, nil
}

// Changes returns the channel that delivers the changes, oldest first. A receiver that falls behind
// gets only the latest change for each path.
//
// Apply the whole slice before acting on a Synced mark in it. A change that preceded the mark may
// have been replaced by a newer one later in the slice.
//
// The channel is closed when the Mirror or its Conn is closed. During the initial read, it is also
// closed if a read keeps failing or ZooKeeper doesn't respond for the length of the session
// timeout. After the initial read, the Mirror retries indefinitely.
func (m *Mirror) Changes() <-chan []Change { return m.delivery.out }

// Err returns the reason that the Changes channel was closed. Call it only after the channel is closed.
func (m *Mirror) Err() error {
	if m.err != nil {
		return m.err
	}
	return errors.New("the connection to ZooKeeper was closed")
}

// Close stops the mirror. Its recursive watches remain on the server until the Conn is closed.
func (m *Mirror) Close() {
	m.end(nil)
	m.wg.Wait()
	m.c.mu.Lock()
	defer m.c.mu.Unlock()
	m.c.mirrors = slices.DeleteFunc(m.c.mirrors, func(o *Mirror) bool { return o == m })
}

func (m *Mirror) end(err error) {
	m.stopOnce.Do(func() {
		m.err = err
		close(m.stop)
	})
}

func (m *Mirror) run() {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	m.watchdog = m.c.newWatchdog(func(err error) { m.end(fmt.Errorf("ZooKeeper %s: %w", m.c.address, err)) })
	defer m.watchdog.stop()
	retry := time.NewTicker(cmp.Or(m.opt.retryPeriod, deniedRetryPeriod))
	defer retry.Stop()
	for {
		select {
		case <-m.inbox.wake:
		case <-timer.C:
		case <-retry.C:
			m.retryDenied()
		case <-m.stop:
			return
		}
		news, _ := m.inbox.take()
		if m.endlessErr != nil {
			continue
		}
		for _, n := range news {
			m.handleMessage(n)
		}
		m.handleBatches()
		m.rereadIfAccessGranted()
		m.visitListed()
		if m.endlessErr != nil {
			m.delivery.post(Change{Mark: Lost, Err: m.endlessErr, Zxid: m.sess.zxid()})
			m.bulk.takeQueued()
			m.known, m.listings, m.link = knownZnodes{}, nil, nil
			continue
		}
		if m.link != nil {
			if wait := m.sendReads(); wait > 0 {
				m.watchdog.extendOnce(wait)
				timer.Reset(wait)
			}
		}
		m.finishPassIfDone()
	}
}

// These constants make a mirror's initial read pause while too many changes are waiting for the
// receiver. Otherwise the whole tree could pile up in memory.
const (
	maxWaitingChanges = 4 * maxBatchReads // changes
	slowReceiverPause = 10 * time.Millisecond
)

// sendReads is bulk.pump.
func (m *Mirror) sendReads() time.Duration {
	if m.first && m.bulk.queued() > 0 && m.delivery.waiting() > maxWaitingChanges {
		m.watchdog.restart() // it is not ZooKeeper that takes long
		return slowReceiverPause
	}
	return m.bulk.sendBatches(m.link)
}

func (m *Mirror) handleMessage(n mirrorMessage) {
	switch {
	case n.link != nil:
		m.linkUp(n.link)
	case n.err != nil:
		m.link = nil
		m.markStale(n.err)
	case m.recursive:
		m.handleRecursiveEvent(n)
	case m.sess != nil:
		m.handleOneShotEvent(n)
	}
}

// markStale tells that the copy misses changes from now on.
func (m *Mirror) markStale(why error) {
	if m.synced {
		m.synced = false
		m.delivery.post(Change{Mark: Lost, Err: why, Zxid: m.sess.zxid()})
	}
}

// linkUp starts a new pass over the tree. It sets the recursive watches before it reads, so
// that no change is missed in between. With one-shot watches and the same session, no new
// pass is needed: the connection has re-armed the watches, and only the lost reads are
// repeated.
func (m *Mirror) linkUp(l *link) {
	if m.link == l {
		return
	}
	recursive := l.multiRead && l.s.oneShotWatchCount() == 0
	m.link = l
	if m.sess == l.s && !m.recursive && !recursive {
		return
	}
	m.sess, m.recursive = l.s, recursive
	if recursive {
		m.addRecursiveWatches(l)
	}
	m.beginPass()
}

// beginPass reads the whole tree again.
func (m *Mirror) beginPass() {
	m.pass++
	m.denied.lifted = false
	m.progress, m.listings, m.listedNames, m.expected = Progress{}, nil, 0, 0
	m.bulk = newBulkReader(m.c, m.sess)
	m.bulk.noMultiRead = !m.recursive
	m.bulk.completed.wake = m.inbox.wake
	for _, path := range m.known.paths(func(e znodeState) bool { return e.pendingReads > 0 }) { // those reads belonged to the old bulk
		e := m.known.get(path)
		e.pendingReads = 0
		m.known.put(path, e)
	}
	for _, root := range m.roots {
		m.visit(root, 0)
	}
}

func (m *Mirror) addRecursiveWatches(l *link) {
	full := make([]string, len(m.roots))
	for i, root := range m.roots {
		full[i] = model.JoinChroot(m.c.address.Chroot, root)
	}
	l.s.mu.Lock()
	l.s.watches.recursiveRoots = full
	l.s.mu.Unlock()
	for _, path := range full {
		l.send(opAddWatch, func(e *encoder) {
			e.str(path)
			e.int32(persistentRecursiveMode)
		}, func(a response) {
			if a.lost || a.code == model.CodeOK {
				return
			}
			if a.code != model.CodeThrottledOp { // a busy server gets the same request on the next link
				m.c.support.learn(l.server, response{code: model.CodeUnimplemented})
			}
			l.close(&PathError{Op: "addWatch", Path: path, Code: a.code})
		})
	}
}

func (m *Mirror) joinChroot(path string) string { return model.JoinChroot(m.c.address.Chroot, path) }

func (m *Mirror) pathOf(r read) string {
	path, _ := model.StripChroot(m.c.address.Chroot, r.path)
	return path
}

// visit reads a znode, once in each pass. seq is when we learned that it exists.
func (m *Mirror) visit(path string, seq uint64) {
	switch {
	case m.recursive:
		child := guessedChild(path)
		m.visitWithGuess(m.joinChroot(path+child), len(child), seq, 0)
	case m.due(path, seq):
		m.visitOneShot(path)
	}
}

// visitWithGuess is visit with recursive watches. One text serves as two paths with the chroot: its last
// childLen bytes are the guessedChild of the znode. It returns false if this pass has visited the znode before.
func (m *Mirror) visitWithGuess(both string, childLen int, seq uint64, g partitionGuess) bool {
	znode, child := read{path: both[:len(both)-childLen], guess: g}, read{path: both}
	if !m.due(m.pathOf(znode), seq) {
		return false
	}
	if childLen > 0 && m.known.get(m.pathOf(child)).pass != m.pass {
		m.queueDataRead(child)
	}
	m.queueDataRead(znode)
	return true
}

// due tells whether this pass has still to visit a znode. Otherwise, if an older read than seq says that
// it doesn't exist, it must be read again. So it must after an older one-shot event: events and answers
// come through separate queues, and no second event would follow.
func (m *Mirror) due(path string, seq uint64) bool {
	e := m.known.get(path)
	if e.pass != m.pass || !m.recursive && !e.watchesArmed {
		return true
	}
	if !e.exists || !m.recursive {
		e.rereadAfter = max(e.rereadAfter, seq)
		m.known.put(path, e)
	}
	return false
}

// queueDataRead reads a znode's data.
func (m *Mirror) queueDataRead(r read) {
	m.progress.Found++
	m.markVisited(m.pathOf(r))
	m.queue(r)
}

func (m *Mirror) markVisited(path string) {
	e := m.known.get(path)
	e.pass, e.watchesArmed = m.pass, true
	m.known.put(path, e)
}

// queueAt is queue for a path without the chroot.
func (m *Mirror) queueAt(path string, r read) {
	r.path = m.joinChroot(path)
	m.queue(r)
}

// queue queues a read and counts it. A deleted znode is remembered until all its reads are
// answered. Otherwise an old answer could bring it back.
func (m *Mirror) queue(r read) {
	path := m.pathOf(r)
	e := m.known.get(path)
	e.pendingReads++
	m.known.put(path, e)
	m.bulk.add(r)
}

// handleRecursiveEvent handles an event of a recursive watch.
func (m *Mirror) handleRecursiveEvent(n mirrorMessage) {
	e := m.known.get(n.path)
	if n.seq <= e.seq {
		return // it has been read since
	}
	if n.watchKind == model.NodeDeleted {
		m.reportDeleted(n.path, e, n.seq, n.zxid)
		return
	}
	e.rereadAfter = n.seq
	m.known.put(n.path, e)
	if e.pendingReads == 0 {
		m.queueDataRead(read{path: m.joinChroot(n.path)})
	}
}

// reportDeleted reports that a znode is gone. Reads of it may still be in flight; their seq will
// tell whether they are older, or whether the znode has come back.
func (m *Mirror) reportDeleted(path string, e znodeState, seq uint64, zxid int64) {
	m.storeOrForget(path, znodeState{seq: seq, pendingReads: e.pendingReads})
	m.delivery.post(Change{Path: path, Deleted: true, Zxid: zxid})
}

// storeOrForget remembers a znode, or forgets it if it is gone.
func (m *Mirror) storeOrForget(path string, e znodeState) {
	if e.exists || e.pendingReads > 0 {
		m.known.put(path, e)
	} else {
		m.known.put(path, znodeState{})
	}
}

// handleBatches handles the answers that have come.
func (m *Mirror) handleBatches() {
	if m.bulk == nil {
		return
	}
	batches, _ := m.bulk.completed.take()
	for _, b := range batches {
		if m.first && !b.results[0].lost {
			m.watchdog.restart()
		}
		for i, r := range b.reads {
			v := &b.results[i]
			switch err := r.failure(v); {
			case err != nil:
				if m.first {
					m.end(m.c.retriesExhaustedError(err))
				}
				m.markStale(m.c.retriesExhaustedError(err))
				m.bulk.add(r) // so the copy does not count as complete
			case v.lost:
				m.bulk.add(r) // only with one-shot watches; a new pass has a new bulk
			case m.recursive:
				m.handleRecursiveResult(r, v)
			default:
				m.handleOneShotResult(r, v)
			}
		}
		m.bulk.release(b)
	}
	if m.first && len(batches) > 0 && m.opt.OnProgress != nil {
		m.opt.OnProgress(Progress{Found: max(m.progress.Found, m.expected), Read: m.progress.Read, Bytes: m.progress.Bytes})
	}
}

func (m *Mirror) handleRecursiveResult(r read, v *readResult) {
	path := m.pathOf(r)
	e := m.known.get(path)
	e.pendingReads--
	e.pass = m.pass
	if r.kind == readChildren {
		if v.code == model.CodeNoAuth && v.seq > e.seq {
			e = m.apply(path, e, v)
		}
		m.storeOrForget(path, e)
		m.addListing(r, v)
		return
	}
	m.progress.Read++
	m.progress.Bytes += int64(len(v.data))
	if v.seq > e.seq {
		e = m.apply(path, e, v)
	}
	m.storeOrForget(path, e)
	previous := m.lastDataPath
	m.lastDataPath = path
	if r.guess.mayBeWrong(v) {
		m.queue(read{path: model.ParentPath(r.path), kind: readChildren})
	}
	switch {
	case e.rereadAfter > v.seq && e.pendingReads == 0:
		m.queueDataRead(read{path: r.path})
	case m.synced || v.stat.NumChildren == 0 || v.code != model.CodeOK:
	case v.stat.NumChildren == 1 && m.foundGuessedChild(path, previous):
	default:
		if !m.visitGuessedPartitions(r.path, v) {
			m.queue(read{path: r.path, kind: readChildren})
		}
		m.addExpected(path, int(v.stat.NumChildren))
	}
}

// foundGuessedChild tells whether this pass has found the guessedChild of a znode. That was mostly read just
// before it, so its path need not be put together.
func (m *Mirror) foundGuessedChild(path, previous string) bool {
	child, guess := guessedChild(path), previous
	if child == "" {
		return false
	}
	if rest, below := strings.CutPrefix(guess, path); !below || rest != child {
		guess = path + child
	}
	e := m.known.get(guess)
	return e.exists && e.pass == m.pass
}

// apply handles the data of a znode, and delivers it if it has changed.
func (m *Mirror) apply(path string, e znodeState, v *readResult) znodeState {
	was := e
	e.seq, e.code, e.czxid, e.mzxid = v.seq, v.code, v.stat.Czxid, v.stat.Mzxid
	e.exists = v.code != model.CodeNoNode
	m.recordDenial(path, was.code, e.code)
	switch {
	case !e.exists:
		if was.exists {
			m.delivery.post(Change{Path: path, Deleted: true, Zxid: v.zxid})
		}
	case was.exists && was.code == e.code && was.czxid == e.czxid && was.mzxid == e.mzxid:
	case v.code != model.CodeOK:
		m.delivery.post(Change{Path: path, Err: &PathError{Op: "get", Path: m.joinChroot(path), Code: v.code}, Zxid: v.zxid})
	default:
		m.delivery.add(Change{Path: path, Data: v.data, Stat: v.stat, Zxid: v.zxid}, !was.exists)
	}
	return e
}

// finishPassIfDone ends a pass when all reads are answered. Znodes that the pass didn't visit
// are gone.
func (m *Mirror) finishPassIfDone() {
	if m.synced || m.link == nil || m.bulk.busy() || len(m.listings) > 0 {
		return
	}
	zxid := m.sess.zxid()
	gone := m.known.paths(func(e znodeState) bool { return e.pass != m.pass })
	slices.Sort(gone)
	for _, path := range slices.Backward(gone) { // children before parents
		present := m.known.get(path).exists
		m.known.put(path, znodeState{})
		if present {
			m.delivery.post(Change{Path: path, Deleted: true, Zxid: zxid})
		}
	}
	m.synced, m.first = true, false
	m.watchdog.stop()
	m.delivery.post(Change{Mark: Synced, Zxid: zxid})
}
