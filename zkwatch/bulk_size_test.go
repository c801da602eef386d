package zkwatch

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"kstate/internal/zk/server"
)

// A ZooKeeper server can run out of heap while it builds the response to a multiRead. These tests
// check the limits on how many possibly large znodes go into one request.

// readLargeAfterSmall reads 300 children of parent. The last 100 stand for large znodes, which come
// when the small ones have already suggested a large batch size. hook gets the number of large znodes
// in each request, and decides how the server handles the request.
func readLargeAfterSmall(t *testing.T, parent string, hook func(large int) server.Verdict) {
	t.Helper()
	srv := newTestServer(t)
	for i := range 100 {
		srv.seed(fmt.Sprintf("/k%s/a%d", parent, i))
		srv.seed(fmt.Sprintf("/k%s/b%d", parent, i))
		srv.seed(fmt.Sprintf("/k%s/c%d-large", parent, i))
	}
	conn := srv.connect(Options{Servers: "zk/k"})
	srv.onRequest(func(req server.Request) server.Verdict {
		large := 0
		for _, path := range req.Paths {
			if strings.HasSuffix(path, "-large") {
				large++
			}
		}
		return hook(large)
	})

	znodes, err := conn.ReadTree(t.Context(), []string{parent}, nil)

	must(t, err)
	if len(znodes) != 301 {
		t.Errorf("got %d znodes, want the parent and its 300 children", len(znodes))
	}
}

func TestPossiblyLargeZnodesAreReadFewAtATime(t *testing.T) {
	tests := []struct {
		parent      string
		wantMaximum int
	}{
		// Nothing is known about the size of these parents' children.
		{"/search", 8},
		{"/brokers/other", 8},
		{"/consumers", 8},
		{"/kafka-acl/Topic", 8},
		{"/config/application", 8},
		// These children are Kafka's, and together take only a small part of the heap.
		{"/config/topics", 32},
		{"/brokers/topics", 32},
	}
	for _, tt := range tests {
		t.Run(tt.parent, func(t *testing.T) {
			readLargeAfterSmall(t, tt.parent, func(large int) server.Verdict {
				if large > tt.wantMaximum {
					t.Errorf("got %d large znodes in one request, want at most %d", large, tt.wantMaximum)
				}
				return server.Verdict{}
			})
		})
	}
}

// A lost request may have crashed the server with its size, and would then crash the next one too.
func TestLargeZnodesAreReadSinglyAfterLostRequest(t *testing.T) {
	for _, parent := range []string{"/search", "/config/topics"} {
		t.Run(parent, func(t *testing.T) {
			var oversized atomic.Int32 // requests for more than one large znode

			readLargeAfterSmall(t, parent, func(large int) server.Verdict {
				if large <= 1 {
					return server.Verdict{}
				}
				if oversized.Add(1) == 1 {
					return server.Verdict{Cut: server.CutAfter}
				}
				return server.Verdict{}
			})

			if got := oversized.Load(); got != 1 {
				t.Errorf("got %d requests for several large znodes, want only the one that was lost", got)
			}
		})
	}
}

// Once the minimum window is full, further batches must not add responses of unknown size.
func TestWideWindowExcludesZnodesOfUnknownSize(t *testing.T) {
	reader := &bulkReader{
		c:        &Conn{},
		inFlight: minWindowBatches,
		queue:    []read{{path: "/brokers/topics/a"}, {path: "/search"}},
	}

	if got := reader.nextBatchSize(); got != 1 {
		t.Errorf("got a batch of %d reads, want only the topic's", got)
	}
}
