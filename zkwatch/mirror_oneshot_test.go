package zkwatch

import (
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// On a server without recursive watches, a Mirror follows the tree with one-shot watches. Watch events
// and responses reach it through separate queues, so they can overtake each other in ways that a real
// connection shows once in a hundred runs. This test simulates the server and both queues, and picks
// the order at random. When all is quiet, the mirror must be up to date and watching every znode.
func TestOneShotMirrorConvergesInAnyOrder(t *testing.T) {
	// The first path is the mirror's root. Topic a is listed twice so that it changes more often.
	allPaths := []string{
		model.TopicsPath,
		model.TopicPath("a"),
		model.TopicPath("a"),
		model.TopicPartitionsPath("a"),
		model.TopicPath("b"),
	}
	for seed := range uint64(rounds.Of(5_000, 100_000)) {
		// The seed also selects the scenario. With fewer paths, the root comes and goes more often.
		paths := allPaths[:1+seed/5%5]
		initialChanges := min(int(seed%5), len(paths))
		sim := newOneShotSimulation(paths[0])
		sim.parentsHaveData = seed%2 == 1
		for _, znode := range paths[:initialChanges] {
			sim.change(znode, preferSet)
		}

		sim.mirror.visit(paths[0], 0)
		sim.run(rand.New(rand.NewPCG(seed, 0)), paths)

		sim.checkMirror(t, seed, paths)
	}
}

// A oneShotSimulation holds a Mirror, a simulated server, and the messages in transit between them.
type oneShotSimulation struct {
	mirror *Mirror

	// The server.
	znodes          map[string]model.Stat
	watches         watchTable
	seq             uint64 // numbers the server's messages, and also serves as the zxid
	parentsHaveData bool   // a listing reports data, even for a znode that Kafka uses only as a parent

	// What the server has sent but the mirror hasn't handled yet, oldest first.
	events    []mirrorMessage
	responses []simulatedResponse
}

type simulatedResponse struct {
	request read
	result  *readResult
}

func newOneShotSimulation(root string) *oneShotSimulation {
	return &oneShotSimulation{
		mirror: &Mirror{
			c: &Conn{}, sess: &session{}, link: &link{},
			roots: []string{root}, pass: 1,
			bulk: &bulkReader{}, watchdog: &watchdog{}, delivery: newDelivery(nil),
		},
		znodes:  map[string]model.Stat{model.BrokersPath: {}},
		watches: newWatchTable(),
	}
}

// run interleaves 30 changes to the given paths with the mirror's traffic, until nothing is left to do.
func (s *oneShotSimulation) run(rng *rand.Rand, paths []string) {
	changesLeft := 30
	for changesLeft > 0 || s.mirror.bulk.queued() > 0 || len(s.events) > 0 || len(s.responses) > 0 {
		step := rng.IntN(4)
		switch {
		case step == 0 && changesLeft > 0:
			znode := paths[rng.IntN(len(paths))]
			preference := preferDelete
			if rng.IntN(3) == 0 {
				preference = preferSet
			}
			s.change(znode, preference)
			changesLeft--
		case step == 1 && s.mirror.bulk.queued() > 0:
			s.serveRead()
		case step == 2 && len(s.events) > 0:
			s.deliverEvent()
		case step == 3 && len(s.responses) > 0:
			s.deliverResponse()
		}
	}
}

// checkMirror checks that the mirror has reported each znode's final Stat, and would notice its next change.
func (s *oneShotSimulation) checkMirror(t *testing.T, seed uint64, paths []string) {
	reported := map[string]model.Stat{}
	for _, change := range s.mirror.delivery.take() {
		reported[change.Path] = change.Stat
	}

	for _, znode := range paths {
		want, exists := s.znodes[znode]
		if got := reported[znode]; got != want {
			t.Fatalf("seed %d: %s: got %+v, want %+v; watches %v", seed, znode, got, want, s.watches)
		}
		if !exists {
			continue
		}
		if !s.watches.child[znode] {
			t.Fatalf("seed %d: got watches %v, want a child watch on %s", seed, s.watches, znode)
		}
		if holdsData, _ := expectedContent(znode); holdsData && !s.watches.data[znode] {
			t.Fatalf("seed %d: got watches %v, want a data watch on %s", seed, s.watches, znode)
		}
	}
}

// A changePreference says what to do with a znode that exists.
type changePreference int

const (
	preferDelete changePreference = iota
	preferSet                     // but delete a znode in which Kafka keeps no data
)

// change creates the znode if it is missing, and otherwise sets or deletes it. It does nothing if
// ZooKeeper would reject the change.
func (s *oneShotSimulation) change(znode string, preference changePreference) {
	parent := path.Dir(znode)
	stat, exists := s.znodes[znode]
	_, parentExists := s.znodes[parent]
	holdsData, _ := expectedContent(znode)

	switch {
	case !exists && parentExists:
		s.fireWatch(znode, model.NodeCreated)
		s.fireWatch(parent, model.NodeChildrenChanged)
		s.znodes[znode] = model.Stat{Czxid: int64(s.seq), Mzxid: int64(s.seq)}
	case exists && preference == preferSet && holdsData:
		s.fireWatch(znode, model.NodeDataChanged)
		s.znodes[znode] = model.Stat{Czxid: stat.Czxid, Mzxid: int64(s.seq)}
	case exists && len(s.children(znode)) == 0:
		delete(s.znodes, znode)
		s.fireWatch(znode, model.NodeDeleted)
		s.fireWatch(parent, model.NodeChildrenChanged)
	}
}

// fireWatch sends an event if a watch is set for it.
func (s *oneShotSimulation) fireWatch(znode string, kind model.WatchKind) {
	s.seq++
	wasWatched := s.watches.fire(watchEvent{path: znode, kind: kind})
	if wasWatched {
		s.events = append(s.events, mirrorMessage{path: znode, watchKind: kind, seq: s.seq})
	}
}

func (s *oneShotSimulation) children(parent string) []string {
	var names []string
	for _, znode := range slices.Sorted(maps.Keys(s.znodes)) {
		if path.Dir(znode) == parent {
			names = append(names, path.Base(znode))
		}
	}
	return names
}

// serveRead executes the mirror's oldest queued read, sets its watch and sends the response.
func (s *oneShotSimulation) serveRead() {
	bulk := s.mirror.bulk
	request := bulk.queue[0]
	bulk.queue = bulk.queue[1:]
	bulk.inFlight++

	s.seq++
	stat, exists := s.znodes[request.path]
	result := &readResult{seq: s.seq, stat: stat}
	switch {
	case !exists:
		result.code = model.CodeNoNode
		if request.kind == readExists { // no other read can watch a missing znode
			s.watches.exist[request.path] = true
		}
	case request.kind == readChildren:
		s.watches.child[request.path] = true
		result.children = s.children(request.path)
		if s.parentsHaveData {
			result.dataLength = 1
		}
	case request.watch:
		s.watches.data[request.path] = true
	}
	s.responses = append(s.responses, simulatedResponse{request, result})
}

func (s *oneShotSimulation) deliverEvent() {
	s.mirror.handleOneShotEvent(s.events[0])
	s.events = s.events[1:]
}

func (s *oneShotSimulation) deliverResponse() {
	next := s.responses[0]
	s.responses = s.responses[1:]

	s.mirror.bulk.inFlight--
	s.mirror.handleOneShotResult(next.request, next.result)
	s.mirror.finishPassIfDone()
}
