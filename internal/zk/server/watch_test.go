package server

import "testing"

// These tests check which events each kind of watch receives from a Store. An eventRecorder (see
// store_helpers_test.go) records them as text. watch_requests_test.go covers watches on the wire.

func TestEventsOfEachWatchKind(t *testing.T) {
	writes := []Op{
		Create("/w", nil, Persistent),
		Set("/w", nil, AnyVersion),
		{Kind: OpSetACL, Path: "/w", Version: AnyVersion},
		Create("/w/k", nil, Persistent),
		Set("/w/k", nil, AnyVersion),
		Delete("/w/k", AnyVersion),
		Delete("/w", AnyVersion),
	}
	tests := []struct {
		name       string
		kind       WatchKind
		needsZnode bool // the watch can't be set before /w exists
		want       []string
	}{
		{
			name: "data", kind: DataWatch, needsZnode: true,
			want: []string{"NodeDataChanged /w", "NodeDeleted /w"},
		},
		{
			name: "exists", kind: ExistsWatch,
			want: []string{"NodeCreated /w", "NodeDataChanged /w", "NodeDeleted /w"},
		},
		{
			name: "child", kind: ChildWatch, needsZnode: true,
			want: []string{"NodeChildrenChanged /w", "NodeChildrenChanged /w", "NodeDeleted /w"},
		},
		{
			name: "persistent", kind: PersistentWatch,
			want: []string{
				"NodeCreated /w", "NodeDataChanged /w",
				"NodeChildrenChanged /w", "NodeChildrenChanged /w",
				"NodeDeleted /w",
			},
		},
		{
			name: "recursive", kind: RecursiveWatch,
			want: []string{
				"NodeCreated /w", "NodeDataChanged /w",
				"NodeCreated /w/k", "NodeDataChanged /w/k", "NodeDeleted /w/k",
				"NodeDeleted /w",
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			store := newTestStore(t)
			watcher := &eventRecorder{}

			// Set the watch again before each write, in case it has fired.
			for i, op := range writes {
				wantCode := OK
				if i == 0 && tt.needsZnode {
					wantCode = NoNode
				}
				if code := store.setWatch(watcher, "/w", tt.kind); code != wantCode {
					t.Errorf("setWatch before write %d: got %v, want %v", i, code, wantCode)
				}
				mustApply(t, store, op)
			}

			watcher.wantEvents(t, tt.want...)
		})
	}
}

func TestOneShotWatchesFireOnce(t *testing.T) {
	store := newTestStore(t)
	watcher := &eventRecorder{}

	store.ExistsW(watcher, "/w")
	mustApply(t, store, Create("/w", nil, Persistent))
	mustApply(t, store, Set("/w", nil, AnyVersion))
	watcher.wantEvents(t, "NodeCreated /w")

	// That also holds within one transaction.
	store.GetW(watcher, "/w")
	store.Multi(noSession, []Op{Set("/w", nil, AnyVersion), Set("/w", nil, AnyVersion), Delete("/w", AnyVersion)})
	watcher.wantEvents(t, "NodeDataChanged /w")
}

func TestOverlappingWatchesGiveOneEventPerWatcher(t *testing.T) {
	store := newTestStore(t)
	mustApply(t, store, Create("/w", nil, Persistent))
	watcher := &eventRecorder{}
	store.GetW(watcher, "/w")
	store.ExistsW(watcher, "/w")
	store.ChildrenW(watcher, "/w")
	store.setWatch(watcher, "/w", PersistentWatch)
	store.setWatch(watcher, "/", RecursiveWatch)
	other := &eventRecorder{}
	store.ChildrenW(other, "/w")

	mustApply(t, store, Delete("/w", AnyVersion))

	watcher.wantEvents(t, "NodeDeleted /w")
	other.wantEvents(t, "NodeDeleted /w")
}

func TestMultiFiresEventsInOperationOrder(t *testing.T) {
	store := newTestStore(t)
	watcher := &eventRecorder{}
	store.setWatch(watcher, "/", PersistentWatch)
	store.setWatch(watcher, "/a", PersistentWatch)

	store.Multi(noSession, []Op{
		Create("/a", nil, Persistent),
		Set("/a", nil, AnyVersion),
		Set("/a", nil, AnyVersion),
		Delete("/a", AnyVersion),
	})

	watcher.wantEvents(t,
		"NodeCreated /a", "NodeChildrenChanged /",
		"NodeDataChanged /a",
		"NodeDataChanged /a",
		"NodeDeleted /a", "NodeChildrenChanged /",
	)
}

// This differs from ZooKeeper 3.8, which loses the persistent watch (ZOOKEEPER-4466).
func TestOneShotAndPersistentWatchesCoexist(t *testing.T) {
	store := newTestStore(t)
	watcher := &eventRecorder{}
	mustApply(t, store, Create("/w", nil, Persistent))

	store.setWatch(watcher, "/w", RecursiveWatch)
	store.ChildrenW(watcher, "/w")
	mustApply(t, store, Create("/w/a", nil, Persistent))
	mustApply(t, store, Create("/w/b", nil, Persistent))
	watcher.wantEvents(t, "NodeCreated /w/a", "NodeChildrenChanged /w", "NodeCreated /w/b")

	// A persistent watch, however, replaces the recursive one.
	store.setWatch(watcher, "/w", PersistentWatch)
	mustApply(t, store, Create("/w/c", nil, Persistent))
	watcher.wantEvents(t, "NodeChildrenChanged /w")
	checkEqual(t, "recursive watches", store.recursiveWatches, 0)
}

func TestUnwatchRemovesAllWatches(t *testing.T) {
	store := newTestStore(t)
	watcher := &eventRecorder{}
	store.setWatch(watcher, "/", RecursiveWatch)
	store.setWatch(watcher, "/x", ExistsWatch)

	store.Unwatch(watcher)

	mustApply(t, store, Create("/x", nil, Persistent))
	watcher.wantNoEvents(t)
	checkEqual(t, "watchers", len(store.watchers), 0)
	checkEqual(t, "watched paths", len(store.watchersByPath), 0)
	checkEqual(t, "recursive watches", store.recursiveWatches, 0)
}
