package zkwatch

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests cover the functions that read a whole tree once. They use the in-process server of
// helpers_server_test.go, for which the address "zk/k" means the chroot /k. forNewAndOldServer runs a
// test with and without the multiRead of ZooKeeper 3.6.

// ReadTree returns every znode in path order, even if one is unreadable and the connection breaks.
func TestReadTree(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		srv.seedCluster("/k")
		srv.createWithACL("/k/hidden", nil, unreadableACL)
		conn := srv.connect(Options{Servers: "zk/k"})
		srv.cutAfterRequest(5) // while ReadTree is under way

		znodes, err := conn.ReadTree(t.Context(), nil, nil)
		must(t, err)

		want := serverTreeUnder(srv, "/k")
		var gotPaths []string
		for _, znode := range znodes {
			gotPaths = append(gotPaths, znode.Path)
			if znode.Path == "/hidden" {
				wantNoAuth(t, znode.Err, "/k/hidden") // an error's path includes the chroot
				continue
			}
			if got := describeZnode(znode.Data, znode.Stat.Version, znode.Stat.Czxid); got != want[znode.Path] {
				t.Errorf("%s: got %s, want %s", znode.Path, got, want[znode.Path])
			}
		}
		if wantPaths := slices.Sorted(maps.Keys(want)); !slices.Equal(gotPaths, wantPaths) {
			t.Errorf("paths:\n got %q\nwant %q", gotPaths, wantPaths)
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

// serverTreeUnder describes the znodes under a chroot, by their paths as a client sees them.
func serverTreeUnder(srv *testServer, chroot string) map[string]string {
	znodes := map[string]string{}
	srv.store.Walk(chroot, func(path string, data []byte, stat server.Stat) bool {
		clientPath := cmp.Or(strings.TrimPrefix(path, chroot), "/")
		znodes[clientPath] = describeZnode(data, stat.Version, stat.Czxid)
		return true
	})
	return znodes
}

func TestReadTreeReadsOnlyGivenRoots(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		srv.seedCluster("/k") // with brokers 1 and 2
		conn := srv.connect(Options{Servers: "zk/k"})

		znodes, err := conn.ReadTree(t.Context(), []string{"/brokers/ids", "/nothing", "/controller"}, nil)
		must(t, err)

		var got []string
		for _, znode := range znodes {
			got = append(got, znode.Path)
		}
		want := []string{"/brokers/ids", "/brokers/ids/1", "/brokers/ids/2", "/controller"}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestReadTreeEndsWithItsContext(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/a")
	conn := srv.connect(Options{})

	// The server responds to nothing until the test is over, so only the context can end ReadTree.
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

// seedTwoClusters creates Kafka clusters under /kafka/prod and /kafka/test, and two decoys.
func seedTwoClusters(srv *testServer) {
	srv.seed(
		"/kafka/prod/brokers/ids",
		"/kafka/test/brokers/ids",
		"/other/brokers/no",          // not a cluster
		"/a/b/c/d/e/f/g/brokers/ids", // deeper than the search goes
	)
}

// If the chroot holds no cluster, RequireKafka suggests the chroots that do.
func TestRequireKafkaSuggestsChroots(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		seedTwoClusters(srv)
		conn := srv.connect(Options{Servers: "zk/kafka"})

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
	})
}

func TestRequireKafkaAcceptsClusterAtRoot(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		seedTwoClusters(srv)
		srv.seed("/brokers/ids") // a third cluster, at the root

		if err := srv.connect(Options{}).RequireKafka(t.Context()); err != nil {
			t.Errorf("got %v, want no error", err)
		}
	})
}

// FindChroots searches the whole server, even from a connection with a chroot.
func TestFindChroots(t *testing.T) {
	forNewAndOldServer(t, func(t *testing.T, srv *testServer) {
		seedTwoClusters(srv)
		srv.seed("/brokers/ids") // a third cluster, at the root
		conn := srv.connect(Options{Servers: "zk/kafka"})

		got, err := conn.FindChroots(t.Context())
		must(t, err)
		if want := []string{"/", "/kafka/prod", "/kafka/test"}; !slices.Equal(got, want) {
			t.Errorf("FindChroots: got %q, want %q", got, want)
		}
	})
}
