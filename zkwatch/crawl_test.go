package zkwatch

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests cover the functions that read a whole tree once. See helpers_server_test.go for testServer.

// ReadTree returns every znode in path order, even if one is unreadable and the connection breaks.
func TestReadTree(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		srv.seedCluster("/k")
		srv.createWithACL("/k/hidden", nil, unreadableACL)
		conn := srv.connect(Options{Servers: "zk/k"})

		// Break the connection at the fifth request. This hook replaces that of the old server.
		requests := 0
		srv.onRequest(func(req server.Request) server.Verdict {
			requests++
			switch {
			case requests == 5:
				return server.Verdict{Cut: server.CutAfter}
			case !conn.State().MultiRead:
				return actAsOldServer(req)
			}
			return server.Verdict{}
		})

		znodes, err := conn.ReadTree(t.Context(), nil, nil)
		must(t, err)

		got := map[string]string{}
		for i, znode := range znodes {
			if i > 0 && znodes[i-1].Path >= znode.Path {
				t.Errorf("got %s after %s, want ascending paths", znode.Path, znodes[i-1].Path)
			}
			if znode.Path == "/hidden" {
				wantNoAuth(t, znode.Err, "/k/hidden")
				continue
			}
			got[znode.Path] = describeZnode(znode.Data, znode.Stat.Version, znode.Stat.Czxid)
		}
		want := srv.tree("/k", "")
		want["/"] = want[""] // ReadTree calls the chroot itself "/"
		delete(want, "")
		delete(want, "/hidden")
		if !maps.Equal(got, want) {
			t.Errorf("whole tree:\n got %v\nwant %v", got, want)
		}

		// Given roots, it reads only their subtrees and skips a root that doesn't exist.
		subtrees, err := conn.ReadTree(t.Context(), []string{"/brokers/ids", "/nothing", "/controller"}, nil)
		must(t, err)
		var gotPaths []string
		for _, znode := range subtrees {
			gotPaths = append(gotPaths, znode.Path)
		}
		wantPaths := []string{"/brokers/ids", "/brokers/ids/1", "/brokers/ids/2", "/controller"}
		if !slices.Equal(gotPaths, wantPaths) {
			t.Errorf("subtrees: got %q, want %q", gotPaths, wantPaths)
		}
	})
}

func wantNoAuth(t *testing.T, err error, path string) {
	t.Helper()
	got, ok := errors.AsType[*PathError](err)
	if !ok || got.Code != model.CodeNoAuth || got.Path != path {
		t.Errorf("got error %v, want a PathError with NOAUTH for %s", err, path)
	}
}

func TestReadTreeEndsWithItsContext(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/a")
	conn := srv.connect(Options{})
	release := make(chan struct{})
	defer close(release)
	srv.applyToAllRequests(server.Verdict{Hold: release})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	var err error
	mustFinish(t, "ReadTree", func() { _, err = conn.ReadTree(ctx, nil, nil) })

	if !errors.Is(err, context.Canceled) {
		t.Errorf("got error %v, want context.Canceled", err)
	}
}

func TestFindChroots(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		srv.seed(
			"/kafka/prod/brokers/ids",
			"/kafka/test/brokers/ids",
			"/other/brokers/no",          // not a cluster
			"/a/b/c/d/e/f/g/brokers/ids", // deeper than the search goes
		)
		conn := srv.connect(Options{Servers: "zk/kafka"})

		// If the chroot holds no cluster, RequireKafka suggests the chroots that do.
		err := conn.RequireKafka(t.Context())
		noKafka, ok := errors.AsType[*NoKafkaError](err)
		if !ok {
			t.Fatalf("RequireKafka: got %v, want a NoKafkaError", err)
		}
		if want := []string{"/kafka/prod", "/kafka/test"}; !slices.Equal(noKafka.Candidates, want) {
			t.Errorf("RequireKafka: got candidates %q, want %q", noKafka.Candidates, want)
		}
		const wantMessage = "ZooKeeper zk:2181/kafka: no Kafka cluster under the chroot /kafka: /kafka/brokers/ids does not exist; there is one under /kafka/prod, /kafka/test"
		if err.Error() != wantMessage {
			t.Errorf("RequireKafka:\n got %s\nwant %s", err, wantMessage)
		}

		// A cluster at the root is found too, even from a connection with a chroot.
		srv.seed("/brokers/ids")
		if err := srv.connect(Options{}).RequireKafka(t.Context()); err != nil {
			t.Errorf("RequireKafka at the root: got %v, want no error", err)
		}
		got, err := conn.FindChroots(t.Context())
		must(t, err)
		if want := []string{"/", "/kafka/prod", "/kafka/test"}; !slices.Equal(got, want) {
			t.Errorf("FindChroots: got %q, want %q", got, want)
		}
	})
}
