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

// oneShotWorld is a server with one-shot watches, and the two queues through which a mirror hears of it.
type oneShotWorld struct {
	m       *Mirror
	znodes  map[string]model.Stat
	watches watchTable
	seq     uint64
	events  []mirrorMessage
	answers []func()

	strayData bool // znodes that Kafka uses only as parents have data
}

func (w *oneShotWorld) children(name string) (names []string) {
	for _, p := range slices.Sorted(maps.Keys(w.znodes)) {
		if path.Dir(p) == name {
			names = append(names, path.Base(p))
		}
	}
	return names
}

func (w *oneShotWorld) fire(name string, kind model.WatchKind) {
	if w.seq++; w.watches.fire(watchEvent{path: name, kind: kind}) {
		w.events = append(w.events, mirrorMessage{path: name, watchKind: kind, seq: w.seq})
	}
}

// change creates, sets or deletes a znode, whichever is possible.
func (w *oneShotWorld) change(name string, set bool) {
	st, exists := w.znodes[name]
	_, hasParent := w.znodes[path.Dir(name)]
	switch data, _ := expectedContent(name); {
	case !exists && hasParent:
		w.fire(name, model.NodeCreated)
		w.fire(path.Dir(name), model.NodeChildrenChanged)
		w.znodes[name] = model.Stat{Czxid: int64(w.seq), Mzxid: int64(w.seq)}
	case exists && set && data:
		w.fire(name, model.NodeDataChanged)
		w.znodes[name] = model.Stat{Czxid: st.Czxid, Mzxid: int64(w.seq)}
	case exists && w.children(name) == nil:
		delete(w.znodes, name)
		w.fire(name, model.NodeDeleted)
		w.fire(path.Dir(name), model.NodeChildrenChanged)
	}
}

func (w *oneShotWorld) serve() {
	r := w.m.bulk.queue[0]
	w.m.bulk.queue = w.m.bulk.queue[1:]
	w.m.bulk.inFlight++
	w.seq++
	st, exists := w.znodes[r.path]
	v := &readResult{seq: w.seq, stat: st}
	switch {
	case !exists:
		if v.code = model.CodeNoNode; r.kind == readExists {
			w.watches.exist[r.path] = true
		}
	case r.kind == readChildren:
		w.watches.child[r.path], v.children = true, w.children(r.path)
		if w.strayData {
			v.dataLength = 1
		}
	case r.watch:
		w.watches.data[r.path] = true
	}
	w.answers = append(w.answers, func() {
		w.m.bulk.inFlight--
		w.m.handleOneShotResult(r, v)
		w.m.finishPassIfDone()
	})
}

// Events and answers overtake each other in ways that a real connection shows once in a hundred runs.
func TestOneShotWatchesInAnyOrder(t *testing.T) {
	paths := []string{model.TopicsPath, model.TopicPath("a"), model.TopicPath("a"), model.TopicPartitionsPath("a"), model.TopicPath("b")}
	for seed := range uint64(rounds.Of(5_000, 100_000)) {
		rng := rand.New(rand.NewPCG(seed, 0))
		paths := paths[:1+seed/5%5] // with fewer, the root comes and goes more often
		m := &Mirror{c: &Conn{}, roots: paths[:1], pass: 1, bulk: &bulkReader{}, link: &link{}, sess: &session{}, watchdog: &watchdog{}, delivery: newDelivery(nil)}
		w := &oneShotWorld{m: m, znodes: map[string]model.Stat{model.BrokersPath: {}}, watches: newWatchTable(), strayData: seed%2 == 1}
		for _, name := range paths[:min(int(seed%5), len(paths))] {
			w.change(name, true)
		}
		m.visit(paths[0], 0)
		for changes := 30; changes+m.bulk.queued()+len(w.events)+len(w.answers) > 0; {
			switch n := rng.IntN(4); {
			case n == 0 && changes > 0:
				w.change(paths[rng.IntN(len(paths))], rng.IntN(3) == 0)
				changes--
			case n == 1 && m.bulk.queued() > 0:
				w.serve()
			case n == 2 && len(w.events) > 0:
				m.handleOneShotEvent(w.events[0])
				w.events = w.events[1:]
			case n == 3 && len(w.answers) > 0:
				w.answers[0]()
				w.answers = w.answers[1:]
			}
		}
		told := map[string]model.Stat{}
		for _, c := range m.delivery.take() {
			told[c.Path] = c.Stat
		}
		for _, name := range paths {
			st, exists := w.znodes[name]
			data, _ := expectedContent(name)
			if told[name] != st || exists && (!w.watches.child[name] || data && !w.watches.data[name]) {
				t.Fatalf("seed %d: %s is of zxid %d, the mirror says %d; watches: %v", seed, name, st.Mzxid, told[name].Mzxid, w.watches)
			}
		}
	}
}
