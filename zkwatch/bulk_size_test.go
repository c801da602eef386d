package zkwatch

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"kstate/internal/zk/server"
)

// readLargeAfterSmall reads 100 znodes after many small ones. judge gets their number in each request.
func readLargeAfterSmall(t *testing.T, parent string, judge func(large int) server.Verdict) {
	t.Helper()
	l := newLab(t)
	for i := range 100 {
		l.seed(fmt.Sprintf("/k%s/a%d", parent, i), fmt.Sprintf("/k%s/b%d", parent, i), fmt.Sprintf("/k%s/c%d-large", parent, i))
	}
	c := l.connect(Options{Servers: "lab/k"})
	l.onRequest(func(r server.Request) server.Verdict {
		return judge(strings.Count(strings.Join(r.Paths, " ")+" ", "-large "))
	})
	if znodes, err := c.ReadTree(t.Context(), []string{parent}, nil); err != nil || len(znodes) != 301 {
		t.Errorf("%s: %d znodes, %v", parent, len(znodes), err)
	}
}

func TestZnodesThatMayBeLargeAreReadAFewAtATime(t *testing.T) {
	for parent, limit := range map[string]int{"/search": 8, "/brokers/other": 8, "/consumers": 8, "/kafka-acl/Topic": 8,
		"/config/application": 8, "/config/topics": 32, "/brokers/topics": 32} {
		readLargeAfterSmall(t, parent, func(large int) server.Verdict {
			if large > limit {
				t.Errorf("%s: %d in one request", parent, large)
			}
			return server.Verdict{}
		})
	}
}

func TestALostRequestIsNotRepeatedAtItsSize(t *testing.T) {
	for _, parent := range []string{"/search", "/config/topics"} {
		var crashes atomic.Int32
		readLargeAfterSmall(t, parent, func(large int) server.Verdict {
			if large > 1 && crashes.Add(1) == 1 {
				return server.Verdict{Cut: server.CutAfter}
			}
			return server.Verdict{}
		})
		if n := crashes.Load(); n != 1 {
			t.Errorf("%s: %d requests were too large", parent, n)
		}
	}
}

func TestAWideWindowIsNotForZnodesOfUnknownSize(t *testing.T) {
	b := &bulkReader{c: &Conn{}, inFlight: minWindowBatches, queue: []read{{path: "/brokers/topics/a"}, {path: "/search"}}}
	if n := b.nextBatchSize(); n != 1 {
		t.Errorf("%d reads in the batch", n)
	}
}
