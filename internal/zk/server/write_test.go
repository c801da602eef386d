package server

import (
	"testing"
)

// These tests check which writes a Store rejects, and that a multi is a single transaction.
// They use the deterministic store of store_helpers_test.go, whose first zxid is 1.

func TestRejectedWriteConsumesZxid(t *testing.T) {
	store := newTestStore(t)

	result, zxid := store.Apply(noSession, Set("/none", nil, AnyVersion))
	checkEqual(t, "code of the rejected write", result.Code, NoNode)
	checkEqual(t, "zxid of the rejected write", zxid, 1)

	_, zxid = store.Apply(noSession, Create("/a", nil, Persistent))
	checkEqual(t, "zxid of the next write", zxid, 2)
}

// Where a write has several faults, the store must report the same one as ZooKeeper.
func TestWriteErrorsMatchZooKeeper(t *testing.T) {
	store := newTestStore(t)
	session, _ := store.CreateSession(0)
	mustApply(t, store, Create("/a", nil, Persistent))
	mustApply(t, store, Create("/a/kid", nil, Persistent))
	mustApplyAs(t, store, session, Create("/e", nil, Ephemeral))
	badACL := aclOf(PermAll, "nonsense", "")

	tests := []struct {
		name string
		op   Op
		want Code
	}{
		{"create with unknown flags", Create("/x", nil, 7), BadArguments},
		{"create with negative flags", Create("/x", nil, -1), BadArguments},
		{"create with TTL flag", Create("/x", nil, PersistentTTL), BadArguments},
		{"createTTL without TTL", Op{Kind: OpCreateTTL, Path: "/x", Flags: PersistentTTL}, BadArguments},
		{"createTTL without flag", Op{Kind: OpCreateTTL, Path: "/x", Flags: Persistent, TTLMillis: 5}, BadArguments},
		{"create without slash", Create("noslash", nil, Persistent), BadArguments},
		{"create with empty path", Create("", nil, Persistent), BadArguments},
		{"create with NUL", Create("/nul\x00", nil, Persistent), BadArguments},
		{"create with bad ACL and no parent", Op{Kind: OpCreate, Path: "/none/x", ACL: badACL}, InvalidACL},
		{"create with empty ACL", Op{Kind: OpCreate, Path: "/x", ACL: []ACL{}}, InvalidACL},
		{"create without parent", Create("/none/x", nil, Persistent), NoNode},
		{"create with relative parent", Create("rel/x", nil, Persistent), NoNode},
		{"create with double slash", Create("/a//b", nil, Persistent), NoNode},
		{"create with dots in parent", Create("/a/../b", nil, Persistent), NoNode},
		{"create with dots as name", Create("/a/..", nil, Persistent), BadArguments},
		{"create with trailing slash", Create("/a/", nil, Persistent), BadArguments},
		{"create with control character", Create("/a/\u0085", nil, Persistent), BadArguments},
		{"create with invalid UTF-8", Create("/a/\xff", nil, Persistent), BadArguments},
		{"create with emoji", Create("/a/\U0001f600", nil, Persistent), BadArguments},
		{"create root", Create("/", nil, Persistent), NodeExists},
		{"create existing znode", Create("/a", nil, Persistent), NodeExists},
		{"create under ephemeral", Create("/e/x", nil, Persistent), NoChildrenEphemerals},

		{"delete without slash", Delete("a", 0), BadArguments},
		{"delete root", Delete("/", AnyVersion), BadArguments},
		{"delete built-in znode", Delete("/zookeeper/config", AnyVersion), BadArguments},
		{"delete without parent", Delete("/none/x", AnyVersion), NoNode},
		{"delete missing znode", Delete("/none", AnyVersion), NoNode},
		{"delete with wrong version and children", Delete("/a", 3), BadVersion},
		{"delete with children", Delete("/a", 0), NotEmpty},

		{"set with trailing slash", Set("/a/", nil, AnyVersion), BadArguments},
		{"set missing znode", Set("/none", nil, AnyVersion), NoNode},
		{"set with wrong version", Set("/a", nil, 1), BadVersion},
		{"set with negative version", Set("/a", nil, -2), BadVersion},

		{"setACL with bad ACL and no znode", Op{Kind: OpSetACL, Path: "/none", ACL: badACL, Version: 9}, InvalidACL},
		{"setACL of missing znode", Op{Kind: OpSetACL, Path: "/none", Version: 9}, NoNode},
		{"setACL with wrong version", Op{Kind: OpSetACL, Path: "/a", Version: 9}, BadVersion},

		{"check with trailing slash", Check("/a/", 0), BadArguments},
		{"check missing znode", Check("/none", 0), NoNode},
		{"check wrong version", Check("/a", 1), BadVersion},
		{"check right version", Check("/a", 0), OK},
		{"check any version", Check("/a", AnyVersion), OK},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if result, _ := store.Apply(session, tt.op); result.Code != tt.want {
				t.Errorf("%v %q: got %v, want %v", tt.op.Kind, tt.op.Path, result.Code, tt.want)
			}
		})
	}
}

// Unlike a write, Exists rejects a malformed path only if it contains a NUL.
func TestExistsTreatsMalformedPathsAsMissing(t *testing.T) {
	store := newTestStore(t)
	mustApply(t, store, Create("/a", nil, Persistent))
	mustApply(t, store, Create("/a/kid", nil, Persistent))

	checkExists(t, store, "/a", OK)
	for _, path := range []string{"", "a", "/a/", "/a//kid"} {
		checkExists(t, store, path, NoNode)
	}
	checkExists(t, store, "/\x00", BadArguments)
}

func TestMultiIsAllOrNothing(t *testing.T) {
	store := newTestStore(t)
	mustApply(t, store, Create("/a", []byte("1"), Persistent))
	mustApply(t, store, Create("/gone", []byte("g"), Persistent))
	watcher := &eventRecorder{}
	store.setWatch(watcher, "/", RecursiveWatch)
	treeBefore := dumpTree(store)

	// A failed check rolls back the four writes before it and skips the one after it.
	results, zxid := store.Multi(noSession, []Op{
		Create("/a/x", nil, Persistent),
		Set("/a", []byte("2"), 0),
		Delete("/gone", 0),
		{Kind: OpSetACL, Path: "/a", ACL: aclOf(PermRead, "world", "anyone")},
		Check("/a", 7),
		Set("/a", nil, AnyVersion),
	})
	wantCodes := []Code{OK, OK, OK, OK, BadVersion, RuntimeInconsistency}
	checkEqual(t, "codes of the failed multi", codesOf(results), wantCodes)
	checkEqual(t, "zxid of the failed multi", zxid, 3)
	checkTree(t, store, treeBefore)
	watcher.wantNoEvents(t)

	// Even an empty multi is a transaction.
	_, zxid = store.Multi(noSession, nil)
	checkEqual(t, "zxid of the empty multi", zxid, 4)

	// Each operation sees the effect of those before it, and all share one zxid.
	results, _ = store.Multi(noSession, []Op{Create("/n", nil, Persistent), Set("/n", []byte("d"), 0), Check("/n", 1)})
	checkEqual(t, "codes of the successful multi", codesOf(results), []Code{OK, OK, OK})
	stat, _ := store.Exists("/n")
	checkEqual(t, "czxid of /n", stat.Czxid, 5)
	checkEqual(t, "mzxid of /n", stat.Mzxid, 5)
	checkEqual(t, "version of /n", stat.Version, 1)
	watcher.wantEvents(t, "NodeCreated /n", "NodeDataChanged /n")
}
