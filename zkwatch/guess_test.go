package zkwatch

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// To save round trips, Walk and Mirror guess that a small topic's partitions are named 0, 1 and so
// on, instead of listing them (see guess.go). These tests check that a wrong guess loses no znode.

const partitionsOfTopicA = "/brokers/topics/a/partitions"

// Each of the guessingReaders reads all topics, and returns them in the form of testServer.tree.
var guessingReaders = map[string]func(*testing.T, *Conn) map[string]string{
	"Walk":   walkTopics,
	"Mirror": mirrorTopics,
}

func walkTopics(t *testing.T, conn *Conn) map[string]string {
	znodes := map[string]string{}
	err := conn.Walk(t.Context(), WalkOptions{Paths: []string{znode.TopicsPath}}, func(node Znode) {
		znodes[node.Path] = describeZnode(node.Data, node.Stat.Version, node.Stat.Czxid)
	})
	must(t, err)
	return znodes
}

func mirrorTopics(t *testing.T, conn *Conn) map[string]string {
	copied := startMirror(t, conn, MirrorOptions{Paths: []string{znode.TopicsPath}})
	copied.waitForSync()
	return copied.znodes
}

func TestSmallTopicIsListedOnlyIfPartitionNamesAreUnusual(t *testing.T) {
	tests := []struct {
		name       string
		znodes     []string // below the partitions znode, as path or path=data
		wantListed bool
	}{
		{"usual names", []string{"0/state=s", "1/state=s", "2/state=s"}, false},
		{"partition without a state", []string{"0", "1/state=s"}, false},
		{"partition with an extra child", []string{"0/state=s", "0/other=x"}, false},
		{"gap in the numbers", []string{"0/state=s", "2/state=s"}, true},
		{"invalid numbers", []string{"x/state=s", "01/state=s", "-1"}, true},
	}
	for _, tt := range tests {
		for readerName, readTopics := range guessingReaders {
			t.Run(tt.name+"/"+readerName, func(t *testing.T) {
				srv := newTestServer(t)
				for _, path := range tt.znodes {
					srv.seed(partitionsOfTopicA + "/" + path)
				}

				got := readTopics(t, srv.connect(Options{}))

				if want := srv.tree(noChroot, znode.TopicsPath); !maps.Equal(got, want) {
					t.Errorf("znodes:\n got %v\nwant %v", got, want)
				}
				// The first read gets the znode's data, so a second one lists its children.
				reads := countReads(srv.takeRequests(), partitionsOfTopicA)
				if listed := reads > 1; listed != tt.wantListed {
					t.Errorf("got %d reads of the partitions znode, want listed = %v", reads, tt.wantListed)
				}
			})
		}
	}
}

// countReads returns how often path occurs in the lines of testServer.takeRequests.
func countReads(requests []string, path string) int {
	count := 0
	for _, request := range requests {
		for field := range strings.FieldsSeq(request) {
			if field == path {
				count++
			}
		}
	}
	return count
}

// The topic has partitions 0 and 7, so the reader guesses 0 and 1. Partition 1 is created just before
// it is read, which makes the guess look right. The reader must still find partition 7.
func TestNewPartitionDoesNotHideWrongGuess(t *testing.T) {
	for readerName, readTopics := range guessingReaders {
		t.Run(readerName, func(t *testing.T) {
			srv := newTestServer(t)
			srv.seed(partitionsOfTopicA+"/0/state=s", partitionsOfTopicA+"/7/state=s")

			// Hold the first read of partition 1 until that partition exists.
			created := make(chan struct{})
			held := false
			srv.onRequest(func(req server.Request) server.Verdict {
				if held || !slices.Contains(req.Paths, partitionsOfTopicA+"/1") {
					return server.Verdict{}
				}
				held = true
				go func() { // the hook runs under a lock that seed needs
					defer close(created)
					srv.seed(partitionsOfTopicA + "/1/state=s")
				}()
				return server.Verdict{Hold: created}
			})

			got := readTopics(t, srv.connect(Options{}))
			<-created

			if _, ok := got[partitionsOfTopicA+"/7/state"]; !ok {
				t.Errorf("got %v, want the state of partition 7 too", got)
			}
		})
	}
}
