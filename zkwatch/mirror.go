package zkwatch

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// A SyncStatus is a status update in a Mirror's change stream. It applies to the whole mirrored tree
// rather than to one znode.
type SyncStatus uint8

// The statuses that a [Change] can carry:
//   - NoSyncStatus: the Change describes a single znode.
//   - Synced: the changes delivered so far form a complete copy as of Change.Zxid.
//   - Lost: the copy may be stale until the next Synced, for example because the connection was
//     lost or a read keeps failing. If the cause is [ErrEndless], no Synced will follow.
const (
	NoSyncStatus SyncStatus = iota
	Synced
	Lost
)

// A Change reports either the new state of a znode or a [SyncStatus].
type Change struct {
	SyncStatus SyncStatus
	Path       string
	// Data is the znode's data, which the receiver may retain. It is nil if the data is null,
	// Deleted is true or Err is set.
	Data    []byte
	Stat    model.Stat
	Deleted bool
	// Err is a *PathError if the znode exists but access is denied. For a Lost status, it holds the cause.
	Err  error
	Zxid int64 // the server's latest transaction ID at the time of the read
}

// Znode converts c to a model.Znode. c.SyncStatus must be NoSyncStatus.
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

	retryPeriod time.Duration // replaces deniedRetryPeriod in tests
}

// DefaultPaths returns the subtrees that Kafka's controller watches or reads, plus the znodes for
// the cluster ID and the KRaft migration state.
func DefaultPaths() []string {
	return []string{
		znode.ControllerPath,
		znode.ControllerEpochPath,
		znode.BrokersPath,
		znode.AdminPath,
		znode.ConfigTopicsPath,
		znode.ConfigBrokersPath,
		znode.IsrChangeNotificationPath,
		znode.LogDirEventNotificationPath,
		znode.FeaturePath,
		znode.ClusterPath,
		znode.MigrationPath,
		znode.TopicDeletionFlagPath,
	}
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
	inbox    *inbox[mirrorMessage] // from the Conn
	delivery *delivery             // to the receiver of Changes

	stop     chan struct{} // closed to end the mirror's goroutines
	stopOnce sync.Once
	err      error // why the mirror has stopped; set before stop is closed
	wg       sync.WaitGroup

	// The remaining fields belong to the goroutine that executes run.

	// The connection.
	link      *link    // the connection to the server; nil while disconnected
	sess      *session // the session in which the current pass began
	watchMode watchMode
	watchdog  *watchdog // stops the mirror if ZooKeeper doesn't respond during the initial read

	// The receiver's copy of the tree.
	state      copyState
	known      knownZnodes // the version of each znode that was last delivered
	denied     deniedReads
	endlessErr error // see treeIsEndless

	// The current pass, which is one complete read of the subtrees (see mirror_pass.go).
	pass           uint32      // the pass number, starting at 1
	bulk           *bulkReader // sends the reads, including those for later watch events
	progress       Progress
	expectedZnodes int             // the estimated size of the tree, for progress reports
	listings       []mirrorListing // children that have been listed but not yet read
	listedNames    int             // the number of names in listings
	lastDataPath   string          // the znode whose data was read last
}

// A copyState says how the receiver's copy of the tree relates to ZooKeeper. A mirror starts in
// copyInitial and then alternates between the other two states. It sends a Synced status on entering
// copySynced, and a Lost status on entering copyStale. An endless tree causes a final Lost status in
// any state, and leaves the state as it is (see abandonTree).
type copyState uint8

const (
	copyInitial copyState = iota // the initial read isn't complete
	copySynced                   // the copy is complete, and watches keep it up to date
	copyStale                    // the copy may be missing changes until the mirror has caught up
)

// A watchMode says how a mirror learns of changes. It is chosen for each new connection.
type watchMode uint8

const (
	noWatches        watchMode = iota // the mirror hasn't been connected yet, so no pass has begun
	recursiveWatches                  // see mirror_recursive.go
	oneShotWatches                    // see mirror_oneshot.go
)

// A mirrorMessage notifies a Mirror of a watch event, a new connection or a lost one.
type mirrorMessage struct {
	kind messageKind
	link *link // for linkUpMessage
	err  error // for linkDownMessage

	// For watchMessage.
	path      string // without the chroot
	watchKind model.WatchKind
	seq       uint64 // the frame's sequence number, which orders responses and watch events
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

	roots := slices.Clone(opt.Paths)
	if opt.Paths == nil {
		roots = DefaultPaths()
	}
	for _, path := range roots {
		if err := model.CheckPath(path); err != nil {
			return nil, fmt.Errorf("zkwatch: cannot mirror %q: %w", path, err)
		}
	}

	m := &Mirror{c: c, opt: opt, roots: roots, inbox: newInbox[mirrorMessage](), stop: make(chan struct{})}
	m.delivery = newDelivery(m.stop)
	m.delivery.recycle = opt.Recycle

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed || len(c.mirrors) > 0 {
		return nil, fmt.Errorf("zkwatch: the connection to %s already has a mirror, or is closed", c.address)
	}
	c.mirrors = append(c.mirrors, m)

	// The Conn announces only future connections, so announce the current one here.
	if l := c.sess.currentLink(); l != nil {
		m.inbox.post(mirrorMessage{kind: linkUpMessage, link: l})
	}
	m.wg.Go(m.delivery.run)
	m.wg.Go(m.run)
	return m, nil
}

// Changes returns the channel that delivers the changes, oldest first. A receiver that falls behind
// gets only the latest change for each path.
//
// Apply the whole slice before acting on a Synced status in it. A change that preceded the status may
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
	m.c.mirrors = slices.DeleteFunc(m.c.mirrors, func(other *Mirror) bool { return other == m })
}

// end tells the mirror's goroutines to stop because of err. Only the first call has any effect.
func (m *Mirror) end(err error) {
	m.stopOnce.Do(func() {
		m.err = err
		close(m.stop)
	})
}

func (m *Mirror) isConnected() bool { return m.link != nil }

// treeIsEndless reports whether the mirror has given up on a tree that is too large to be real. It
// then ignores all messages, but keeps the Changes channel open.
func (m *Mirror) treeIsEndless() bool { return m.endlessErr != nil }

// run is the mirror's event loop.
func (m *Mirror) run() {
	sendTimer := time.NewTimer(time.Hour) // reset whenever sending has to wait
	defer sendTimer.Stop()
	m.watchdog = m.c.newWatchdog(func(err error) { m.end(fmt.Errorf("ZooKeeper %s: %w", m.c.address, err)) })
	defer m.watchdog.stop()
	deniedTicker := time.NewTicker(cmp.Or(m.opt.retryPeriod, deniedRetryPeriod))
	defer deniedTicker.Stop()

	for {
		select {
		case <-m.inbox.wake:
			// A message has arrived, or a batch of reads has completed.
		case <-sendTimer.C:
			// More reads may be sent now.
		case <-deniedTicker.C:
			m.retryDenied()
		case <-m.stop:
			return
		}

		messages, _ := m.inbox.take()
		if m.treeIsEndless() {
			continue
		}

		// Handle everything that has arrived. Each of these steps may queue reads.
		for _, msg := range messages {
			m.handleMessage(msg)
		}
		m.handleBatches()
		m.rereadIfAccessGranted()
		m.visitListed()
		if m.treeIsEndless() {
			m.abandonTree()
			continue
		}

		if m.isConnected() {
			if wait := m.sendReads(); wait > 0 {
				m.watchdog.extendOnce(wait)
				sendTimer.Reset(wait)
			}
		}
		m.finishPassIfDone()
	}
}

// abandonTree tells the receiver that the tree is endless, and frees the memory that it occupies.
func (m *Mirror) abandonTree() {
	m.delivery.post(Change{SyncStatus: Lost, Err: m.endlessErr, Zxid: m.sess.zxid()})
	m.bulk.takeQueued()
	m.known = knownZnodes{}
	m.listings = nil
	m.link = nil
}

// These constants make a mirror's initial read pause while too many changes are waiting for the
// receiver. Otherwise the whole tree could pile up in memory.
const (
	maxWaitingChanges = 4 * maxBatchReads
	slowReceiverPause = 10 * time.Millisecond
)

// sendReads sends as many queued reads as it can. If the receiver or the rate limit holds it back,
// it returns the time after which to call it again. Otherwise it returns 0.
func (m *Mirror) sendReads() time.Duration {
	if m.state == copyInitial && m.bulk.queued() > 0 && m.delivery.waiting() > maxWaitingChanges {
		m.watchdog.restart() // the delay isn't ZooKeeper's fault
		return slowReceiverPause
	}
	return m.bulk.sendBatches(m.link)
}

func (m *Mirror) handleMessage(msg mirrorMessage) {
	switch msg.kind {
	case linkUpMessage:
		m.linkUp(msg.link)
	case linkDownMessage:
		m.link = nil
		m.markStale(msg.err)
	case watchMessage:
		switch m.watchMode {
		case recursiveWatches:
			m.handleRecursiveEvent(msg)
		case oneShotWatches:
			m.handleOneShotEvent(msg)
		case noWatches:
			// The first pass has yet to begin, and will read the znode anyway.
		}
	}
}

// markStale tells the receiver that its copy may be missing changes from now on. It does nothing
// unless the copy was in sync.
func (m *Mirror) markStale(cause error) {
	if m.state == copySynced {
		m.state = copyStale
		m.delivery.post(Change{SyncStatus: Lost, Err: cause, Zxid: m.sess.zxid()})
	}
}

// linkUp switches to a new connection and, if changes may have been missed, begins a new pass.
func (m *Mirror) linkUp(l *link) {
	if m.link == l {
		return // a connection that came up while the mirror was starting is announced twice
	}
	m.link = l

	// A session that has one-shot watches keeps to them, because ZooKeeper can lose a recursive
	// watch if the same path also has a one-shot watch.
	mode := oneShotWatches
	if l.multiRead && l.s.oneShotWatchCount() == 0 {
		mode = recursiveWatches
	}

	// Within a session, the connection restores one-shot watches, and the server then sends the
	// events that were missed. Only the lost reads need to be repeated, which handleBatches does.
	if m.sess == l.s && m.watchMode == oneShotWatches && mode == oneShotWatches {
		return
	}

	// Set recursive watches before reading, so that no change falls in between.
	m.sess = l.s
	m.watchMode = mode
	if mode == recursiveWatches {
		m.addRecursiveWatches(l)
	}
	m.beginPass()
}
