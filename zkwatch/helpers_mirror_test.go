package zkwatch

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"kstate/internal/zk/server"
)

// A mirrorCopy is the copy of a tree that a Mirror's receiver builds from the changes. It receives
// changes only during its wait methods:
//
//	copied := startMirror(t, conn, MirrorOptions{})
//	copied.waitForSync()
//	srv.set("/controller_epoch", "2")
//	copied.waitForSameTree(srv, noChroot)
type mirrorCopy struct {
	t      testing.TB
	mirror *Mirror

	znodes     map[string]string // by path: the result of describeZnode, or the text of a read error
	synced     bool              // the last sync status was Synced
	syncedZxid int64             // the zxid of the last Synced status

	// log has an entry for each change: "updated PATH", "deleted PATH", "unreadable PATH", "lost" or "synced".
	log []string
}

// startMirror starts a Mirror that is closed when the test ends, and returns an empty copy for it.
func startMirror(t testing.TB, conn *Conn, opt MirrorOptions) *mirrorCopy {
	t.Helper()
	mirror, err := conn.Mirror(opt)
	must(t, err)
	t.Cleanup(mirror.Close)
	return &mirrorCopy{t: t, mirror: mirror, znodes: map[string]string{}}
}

func (c *mirrorCopy) apply(change Change) {
	switch {
	case change.SyncStatus == Synced:
		c.synced = true
		c.syncedZxid = change.Zxid
		c.log = append(c.log, "synced")
	case change.SyncStatus == Lost:
		c.synced = false
		c.log = append(c.log, "lost")
	case change.Deleted:
		delete(c.znodes, change.Path)
		c.log = append(c.log, "deleted "+change.Path)
	case change.Err != nil:
		c.znodes[change.Path] = change.Err.Error()
		c.log = append(c.log, "unreadable "+change.Path)
	default:
		c.znodes[change.Path] = describeZnode(change.Data, change.Stat.Version, change.Stat.Czxid)
		c.log = append(c.log, "updated "+change.Path)
	}
}

// waitFor applies changes until done returns true. what describes the condition in failure messages.
func (c *mirrorCopy) waitFor(what string, done func() bool) {
	c.t.Helper()
	deadline := time.After(waitLimit)
	for !done() {
		select {
		case changes, ok := <-c.mirror.Changes():
			if !ok {
				c.t.Fatalf("the mirror ended while waiting for %s", what)
			}
			for _, change := range changes {
				c.apply(change)
			}
		case <-deadline:
			latest := c.log[max(0, len(c.log)-20):]
			c.t.Fatalf("waited %v for %s; the last changes were %q", waitLimit, what, latest)
		}
	}
}

func (c *mirrorCopy) waitForSync() {
	c.t.Helper()
	c.waitFor("Synced", func() bool { return c.synced })
}

// waitForSameTree applies changes until the copy is synced and equal to the server's DefaultPaths
// under chroot.
func (c *mirrorCopy) waitForSameTree(srv *testServer, chroot string) {
	c.t.Helper()
	defer func() {
		if c.t.Failed() {
			c.logDifferences(srv.tree(chroot, DefaultPaths()...))
		}
	}()
	c.waitFor("the same tree", func() bool {
		return c.synced && maps.Equal(c.znodes, srv.tree(chroot, DefaultPaths()...))
	})
}

func (c *mirrorCopy) logDifferences(want map[string]string) {
	for path, wantZnode := range want {
		if got := c.znodes[path]; got != wantZnode {
			c.t.Logf("%s: got %q, want %q; the mirror has the state %+v in pass %d",
				path, got, wantZnode, c.mirror.known.get(path), c.mirror.pass)
		}
	}
	for path, got := range c.znodes {
		if want[path] == "" {
			c.t.Logf("%s: got %q, want no znode", path, got)
		}
	}
}

// tree returns the znodes at and below the roots in the form of mirrorCopy.znodes. Neither the roots
// nor the returned paths include the chroot.
func (s *testServer) tree(chroot string, roots ...string) map[string]string {
	znodes := map[string]string{}
	for _, root := range roots {
		s.store.Walk(chroot+root, func(path string, data []byte, stat server.Stat) bool {
			znodes[strings.TrimPrefix(path, chroot)] = describeZnode(data, stat.Version, stat.Czxid)
			return true
		})
	}
	return znodes
}

// describeZnode formats a znode for comparison, as in `"data" v1 c42`.
func describeZnode(data []byte, version int32, czxid int64) string {
	if data == nil {
		return fmt.Sprintf("null v%d c%d", version, czxid)
	}
	return fmt.Sprintf("%q v%d c%d", data, version, czxid)
}

// kafkaKeepsDataIn reports whether Kafka stores data in a znode, rather than using it only as a parent.
func kafkaKeepsDataIn(path string) bool {
	data, _ := expectedContent(path)
	return data
}
