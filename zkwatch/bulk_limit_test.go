package zkwatch

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// seedTopic creates a topic whose assignment grows with its number of partitions, as in Kafka.
func (s *testServer) seedTopic(name string, partitions int) {
	topic := znode.TopicPath(name)
	s.seed(topic + "=" + strings.Repeat("assignment", partitions))
	for p := range partitions {
		s.seed(fmt.Sprintf("%s/partitions/%d/state=state of %s-%d", topic, p, name, p))
	}
}

// checkReadsWholeTree checks that a walk returns each of the server's znodes.
func checkReadsWholeTree(t *testing.T, srv *testServer, conn *Conn) {
	t.Helper()
	znodes, err := conn.ReadTree(t.Context(), DefaultPaths(), nil)
	must(t, err)

	got := map[string]string{}
	for _, z := range znodes {
		got[z.Path] = describeZnode(z.Data, z.Stat.Version, z.Stat.Czxid)
	}
	if want := srv.tree(noChroot, DefaultPaths()...); !maps.Equal(got, want) {
		t.Errorf("got %d znodes that differ from the server's %d", len(got), len(want))
	}
}

// Whatever limits a server has, a walk and a mirror see what it holds.
func TestReadsSurviveRandomMultiReadLimits(t *testing.T) {
	for seed := range uint64(rounds.Of(30, 1000)) {
		random := rand.New(rand.NewPCG(seed, 0))

		// A limit of 0 is the default. Each order of magnitude is as likely as the others.
		randomLimit := func(maxBits int) int { return random.IntN(2 << random.IntN(maxBits)) }
		limits := server.ServerOptions{MaxMultiReadOps: randomLimit(11), MaxMultiReadBytes: randomLimit(18)}

		name := fmt.Sprintf("seed %d, %d reads, %d bytes", seed, limits.MaxMultiReadOps, limits.MaxMultiReadBytes)
		t.Run(name, func(t *testing.T) {
			srv := newTestServerWith(t, limits)
			srv.seedCluster(noChroot)
			for i := range random.IntN(150) {
				srv.seedTopic(fmt.Sprint("small", i), 1+random.IntN(8))
			}
			srv.seedTopic("large", 1+random.IntN(700))

			checkReadsWholeTree(t, srv, srv.connectWithFastRetries())

			copied := startMirror(t, srv.connectWithFastRetries(), MirrorOptions{})
			copied.waitForSameTree(srv, noChroot)
			srv.seedTopic("late", 1+random.IntN(200))
			copied.waitForSameTree(srv, noChroot)
		})
	}
}

// multiReadSizes returns the number of reads in each multiRead since the last call.
func (s *testServer) multiReadSizes() (sizes []int) {
	for _, request := range s.takeRequests() {
		if strings.HasPrefix(request, "multiRead") {
			sizes = append(sizes, strings.Count(request, " "))
		}
	}
	return sizes
}

// A batch can have 1,001 reads, because a partition and its state stay together.
func TestMultiReadsStayWithinZooKeepersDefault(t *testing.T) {
	srv := newTestServer(t)
	conn := srv.connectWithFastRetries()
	reads := slices.Repeat([]read{{path: "/", size: sizeSmall}}, batchCapacity)
	srv.takeRequests()

	results := newRecorder[[]readResult]()
	session := conn.session()
	newBulkReader(conn, session).fetch(session.awaitLink(t.Context()), reads, 1, results.add)
	results.next(t, "the results")

	if got, want := srv.multiReadSizes(), []int{1000, 1}; !slices.Equal(got, want) {
		t.Errorf("got requests of %v reads, want %v", got, want)
	}
}

func TestConnectionRemembersTheMultiReadLimit(t *testing.T) {
	const limit = 100
	srv := newTestServerWith(t, server.ServerOptions{MaxMultiReadOps: limit})
	srv.seedTopic("large", 2000)
	conn := srv.connectWithFastRetries()
	checkReadsWholeTree(t, srv, conn)
	srv.takeRequests()

	checkReadsWholeTree(t, srv, conn)

	if largest := slices.Max(srv.multiReadSizes()); largest > limit || largest < limit/2 {
		t.Errorf("the largest request of the second walk has %d reads, want %d to %d", largest, limit/2, limit)
	}
}
