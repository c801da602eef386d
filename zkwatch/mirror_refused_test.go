package zkwatch

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/zk/server"
)

func setACL(t *testing.T, l *lab, path string, acl []server.ACL) {
	t.Helper()
	if r, _ := l.store.Apply(0, server.Op{Kind: server.OpSetACL, Path: path, ACL: acl, Version: server.AnyVersion}); r.Code != server.OK {
		t.Fatal(path, r.Code)
	}
}

var ownerOnly = []server.ACL{{Perms: server.PermAll, Scheme: "digest", ID: server.Digest("a:b")}}

func TestMirrorReadsAndFollowsWhatIsOpenedLater(t *testing.T) {
	for _, closed := range []string{"/brokers", "/brokers/topics/b", "/brokers/topics/b/partitions", "/brokers/topics/b/partitions/0/state"} {
		t.Run(closed, func(t *testing.T) {
			ways(t, func(t *testing.T, l *lab) {
				seedCluster(l, "")
				setACL(t, l, closed, ownerOnly)
				p := startPicture(t, l.connect(Options{Servers: "lab"}), MirrorOptions{retryPeriod: time.Millisecond})
				p.untilSynced()
				setACL(t, l, closed, server.OpenACL)
				p.untilSame(l.store, "", DefaultPaths())
				if r, _ := l.store.Apply(0, server.Set("/brokers/topics/b/partitions/0/state", []byte("new"), server.AnyVersion)); r.Code != server.OK {
					t.Fatal(r.Code)
				}
				p.untilSame(l.store, "", DefaultPaths())
			})
		})
	}
}

func TestEachRefusedZnodeHasItsTurn(t *testing.T) {
	ways(t, func(t *testing.T, l *lab) {
		seedCluster(l, "")
		var last string
		for i := range 2*deniedRetryReads + 1 {
			last = fmt.Sprintf("/brokers/topics/z%03dz", i)
			if r, _ := l.store.Apply(0, server.Op{Kind: server.OpCreate, Path: last, Data: []byte("x"), ACL: ownerOnly}); r.Code != server.OK {
				t.Fatal(r.Code)
			}
		}
		p := startPicture(t, l.connect(Options{Servers: "lab"}), MirrorOptions{retryPeriod: time.Millisecond})
		p.untilSynced()
		refused := p.znodes[last]
		setACL(t, l, last, server.OpenACL)
		p.until("the last is read", func() bool { return p.znodes[last] != refused })
	})
}
