package server

import (
	"fmt"
	"math/rand"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/util/cow"
	"kstate/internal/zk/znodes"
)

// This file has the helpers for tests that call a Store directly, without a connection.

// A fakeClock stands still until a test advances it.
type fakeClock struct{ at time.Time }

func newFakeClock() *fakeClock { return &fakeClock{at: time.UnixMilli(1_700_000_000_000)} }

func (c *fakeClock) now() time.Time          { return c.at }
func (c *fakeClock) advance(d time.Duration) { c.at = c.at.Add(d) }

// newTestStore returns a deterministic store: its clock stands still, its zxids start at 1, and
// its session IDs are seeded. The store's invariants are checked when the test ends.
func newTestStore(t testing.TB, configure ...func(*Options)) *Store {
	t.Helper()
	options := Options{Now: newFakeClock().now, FirstZxid: 1, Random: rand.New(rand.NewSource(1))}
	for _, f := range configure {
		f(&options)
	}

	store := NewStore(options)
	t.Cleanup(func() {
		if err := store.checkInvariants(); err != nil {
			t.Errorf("the store is inconsistent: %v", err)
		}
	})
	return store
}

// withClock is an option of newTestStore that lets the test control the time.
func withClock(clock *fakeClock) func(*Options) {
	return func(o *Options) { o.Now = clock.now }
}

// withRealClock is an option of newTestStore that lets sessions expire in real time.
func withRealClock(o *Options) { o.Now = nil }

// mustApply executes a write without a session, and stops the test if the write is rejected.
func mustApply(t testing.TB, store *Store, op Op) OpResult {
	t.Helper()
	return mustApplyAs(t, store, noSession, op)
}

// mustApplyAs is like mustApply, but writes on behalf of a session.
func mustApplyAs(t testing.TB, store *Store, session int64, op Op) OpResult {
	t.Helper()
	result, _ := store.Apply(session, op)
	if result.Code != OK {
		t.Fatalf("%v %s: got %v, want OK", op.Kind, op.Path, result.Code)
	}
	return result
}

// checkApplyFails executes a write without a session and checks that it fails with the given code.
func checkApplyFails(t testing.TB, store *Store, op Op, want Code) {
	t.Helper()
	if result, _ := store.Apply(noSession, op); result.Code != want {
		t.Errorf("%v %s: got %v, want %v", op.Kind, op.Path, result.Code, want)
	}
}

// checkExists checks the code that Exists returns for path, which is usually OK or NoNode.
func checkExists(t testing.TB, store *Store, path string, want Code) {
	t.Helper()
	if _, got := store.Exists(path); got != want {
		t.Errorf("Exists(%q): got %v, want %v", path, got, want)
	}
}

func checkChildren(t testing.TB, store *Store, path string, want ...string) {
	t.Helper()
	if got, _, _ := store.Children(path); !slices.Equal(got, want) {
		t.Errorf("children of %s: got %q, want %q", path, got, want)
	}
}

func checkEqual[T any](t testing.TB, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func checkContains(t testing.TB, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("%s: got %q, want it to contain %q", what, got, want)
	}
}

func codesOf(results []OpResult) []Code {
	var codes []Code
	for _, result := range results {
		codes = append(codes, result.Code)
	}
	return codes
}

// aclOf returns an ACL with a single entry.
func aclOf(perms int32, scheme, id string) []ACL {
	return []ACL{{Perms: perms, Scheme: scheme, ID: id}}
}

// An eventRecorder is a Watcher that records events as text, such as "NodeCreated /a".
type eventRecorder struct{ events []string }

func (r *eventRecorder) Notify(e Event) { r.events = append(r.events, fmt.Sprint(e.Type, " ", e.Path)) }

// wantEvents checks the events that were recorded since its last call.
func (r *eventRecorder) wantEvents(t *testing.T, want ...string) {
	t.Helper()
	if !slices.Equal(r.events, want) {
		t.Errorf("got events %q, want %q", r.events, want)
	}
	r.events = nil
}

func (r *eventRecorder) wantNoEvents(t *testing.T) {
	t.Helper()
	r.wantEvents(t)
}

// A WatchKind tells Store.setWatch which events to watch for.
type WatchKind uint8

// The first three kinds fire once. The others last until they are removed.
const (
	DataWatch       WatchKind = iota + 1 // data changed or znode deleted
	ExistsWatch                          // znode created or deleted, or data changed
	ChildWatch                           // children changed or znode deleted
	PersistentWatch                      // any of the above
	RecursiveWatch                       // like ExistsWatch, but also for the znode's descendants
)

// setWatch sets a watch of any kind for w. If the znode does not exist, DataWatch and ChildWatch
// return NoNode and set nothing.
func (s *Store) setWatch(w Watcher, path string, kind WatchKind) Code {
	s.mu.Lock()
	defer s.mu.Unlock()

	if kind == DataWatch || kind == ChildWatch {
		if _, code := s.read(inProcess, path); code != OK {
			return code
		}
	}
	switch kind {
	case DataWatch, ExistsWatch:
		return s.addWatch(w, inProcess, path, bitDataOnce)
	case ChildWatch:
		return s.addWatch(w, inProcess, path, bitChildOnce)
	case PersistentWatch:
		return s.addWatch(w, inProcess, path, persistentWatch)
	case RecursiveWatch:
		return s.addWatch(w, inProcess, path, recursiveWatch)
	}
	return BadArguments
}

// Ephemerals returns the sorted paths of a session's ephemeral znodes.
func (s *Store) Ephemerals(id int64) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.content.ephemeralsOf(id)
}

// Touch restarts a session's timeout, as a request would. It returns false if the session has ended.
func (s *Store) Touch(id int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	sess := s.sessions[id]
	if sess == nil {
		return false
	}
	s.touch(sess)
	return true
}

// dumpTree returns the whole tree as text, including ACLs and sequence counters.
func dumpTree(store *Store) string {
	var text strings.Builder
	store.content.Walk("/", func(path string, n *znodes.Node) bool {
		fmt.Fprintf(&text, "%s %q %v %+v %d\n", path, n.Data, n.ACL.Entries, statOf(n), n.Created)
		return true
	})
	return text.String()
}

// checkTree compares the store's tree with an earlier result of dumpTree.
func checkTree(t testing.TB, store *Store, want string) {
	t.Helper()
	if got := dumpTree(store); got != want {
		t.Errorf("got tree:\n%s\nwant:\n%s", got, want)
	}
}

// checkInvariants returns an error if the store's counters, sessions or index of ephemeral znodes
// disagree with its tree.
func (s *Store) checkInvariants() error {
	s.mu.Lock()
	defer s.mu.Unlock()

	var nodes, ephemerals int
	var size int64
	var err error
	s.content.Walk("/", func(path string, n *znodes.Node) bool {
		nodes++
		size += quotaBytes(path, n)
		if n.Owner == noSession {
			return true
		}

		ephemerals++
		if s.sessions[n.Owner] == nil {
			err = fmt.Errorf("%s is owned by session 0x%x, which does not exist", path, n.Owner)
		} else if !slices.Contains(s.content.ephemeralsOf(n.Owner), path) {
			err = fmt.Errorf("%s is not among the ephemerals of its owner", path)
		}
		return err == nil
	})

	indexed := cow.Len(&s.content.ephemerals)
	switch {
	case err != nil:
		return err
	case nodes != s.content.Len():
		return fmt.Errorf("the tree has %d znodes, but the store counts %d", nodes, s.content.Len())
	case size != s.content.bytes:
		return fmt.Errorf("the tree has %d bytes, but the store counts %d", size, s.content.bytes)
	case ephemerals != indexed:
		return fmt.Errorf("the tree has %d ephemeral znodes, but the index has %d", ephemerals, indexed)
	}
	return nil
}
