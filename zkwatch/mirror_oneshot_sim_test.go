package zkwatch

import (
	"maps"
	"math/rand/v2"
	"path"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// A oneShotSimulation holds a Mirror, a simulated server, and the messages in transit between them.
// It lets TestOneShotMirrorConvergesInAnyOrder deliver watch events and responses in a random order.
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
		znodes:  map[string]model.Stat{znode.BrokersPath: {}},
		watches: newWatchTable(),
	}
}

// The things that can happen next in a simulation.
const (
	nextChange = iota
	nextRead
	nextEvent
	nextResponse
	nextChoices
)

// run interleaves 30 changes to the given paths with the mirror's traffic, until nothing is left to do.
func (s *oneShotSimulation) run(rng *rand.Rand, paths []string) {
	changesLeft := 30
	for changesLeft > 0 || s.hasTraffic() {
		switch rng.IntN(nextChoices) {
		case nextChange:
			if changesLeft > 0 {
				s.changeRandomZnode(rng, paths)
				changesLeft--
			}
		case nextRead:
			if s.mirror.bulk.queued() > 0 {
				s.serveRead()
			}
		case nextEvent:
			if len(s.events) > 0 {
				s.deliverEvent()
			}
		case nextResponse:
			if len(s.responses) > 0 {
				s.deliverResponse()
			}
		}
	}
}

func (s *oneShotSimulation) hasTraffic() bool {
	return s.mirror.bulk.queued() > 0 || len(s.events) > 0 || len(s.responses) > 0
}

// changeRandomZnode prefers to delete two times in three.
func (s *oneShotSimulation) changeRandomZnode(rng *rand.Rand, paths []string) {
	chosen := paths[rng.IntN(len(paths))]
	preference := preferDelete
	if rng.IntN(3) == 0 {
		preference = preferSet
	}
	s.change(chosen, preference)
}

// A changePreference says what to do with a znode that exists.
type changePreference int

const (
	preferDelete changePreference = iota
	preferSet                     // but delete a znode in which Kafka keeps no data
)

// change creates the znode if it is missing, and otherwise sets or deletes it. It does nothing if
// ZooKeeper would reject the change.
func (s *oneShotSimulation) change(name string, preference changePreference) {
	parent := path.Dir(name)
	stat, exists := s.znodes[name]
	_, parentExists := s.znodes[parent]
	holdsData, _ := expectedContent(name)

	switch {
	case !exists && parentExists:
		s.fireWatch(name, model.NodeCreated)
		s.fireWatch(parent, model.NodeChildrenChanged)
		s.znodes[name] = model.Stat{Czxid: int64(s.seq), Mzxid: int64(s.seq)}
	case exists && preference == preferSet && holdsData:
		s.fireWatch(name, model.NodeDataChanged)
		s.znodes[name] = model.Stat{Czxid: stat.Czxid, Mzxid: int64(s.seq)}
	case exists && len(s.children(name)) == 0:
		delete(s.znodes, name)
		s.fireWatch(name, model.NodeDeleted)
		s.fireWatch(parent, model.NodeChildrenChanged)
	}
}

// fireWatch sends an event if a watch is set for it.
func (s *oneShotSimulation) fireWatch(name string, kind model.WatchKind) {
	s.seq++
	wasWatched := s.watches.fire(watchEvent{path: name, kind: kind})
	if wasWatched {
		s.events = append(s.events, mirrorMessage{path: name, watchKind: kind, seq: s.seq})
	}
}

func (s *oneShotSimulation) children(parent string) []string {
	var names []string
	for _, child := range slices.Sorted(maps.Keys(s.znodes)) {
		if path.Dir(child) == parent {
			names = append(names, path.Base(child))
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
