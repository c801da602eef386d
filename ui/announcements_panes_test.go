package ui

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/lab/broker"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/ui/internal/graph"
)

// This file is the part of TestAStepDoesOnlyWhatWasAnnounced that looks at the engine's panes.

// delivery is a kind of request, as the pane Sends names it, and its receiver.
type delivery struct {
	request string
	broker  int32
}

func deliveryOf(send *model.Send) delivery {
	d := delivery{send.Request.Kind().String(), send.Broker}
	if stop, ok := send.Request.(*model.StopReplicaRequest); ok {
		d.request += fmt.Sprint(" delete=", stop.Entries[0].Delete)
	}
	return d
}

// receivedRequests counts what the simulated brokers have decoded.
type receivedRequests struct {
	mu     sync.Mutex
	counts map[delivery]int
}

func (w *receivedRequests) record(e broker.Event) {
	if e.Kind != broker.Received {
		return
	}
	name := strings.Replace(kmsg.NameForKey(e.Request.Key()), "ISR", "Isr", 1)
	if stop, ok := e.Request.(*kmsg.StopReplicaRequest); ok {
		name += fmt.Sprint(" delete=", stop.Topics[0].PartitionStates[0].Delete)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.counts == nil {
		w.counts = map[delivery]int{}
	}
	w.counts[delivery{name, e.Broker}]++
}

func (w *receivedRequests) count(d delivery) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.counts[d]
}

// announcedPanes is what the screen has said before a key.
type announcedPanes struct {
	text     string
	znodes   map[string]string // by path: the fields that are said to change
	requests map[delivery]int  // how many of each its broker had received before
}

var (
	writeRow = regexp.MustCompile(`(?m)^ (?:set|create|delete) (/\S+)\n((?:  .*\n)*)`)
	sendRow  = regexp.MustCompile(`(?m)^ (LeaderAndIsr|UpdateMetadata|StopReplica delete=\w+) to ([\d,]+)`)
)

// stepLayout is all that the places of the panes may depend on.
type stepLayout struct {
	width  int
	graphs graph.Need
}

// readPanes checks the places of the panes, and reads them from a screen that has room for everything.
func (s *randomStepper) readPanes() announcedPanes {
	defer s.resize(s.w, s.h)
	if s.panePositions == nil {
		s.panePositions = map[stepLayout]string{}
	}
	for w, h := range map[int]int{120: 36, 200: 50} {
		s.resize(w, h)
		layout := stepLayout{w, graphsFor(s.shownRequest())}
		places := panePlaces(newRuneGrid(s.text()))
		switch {
		case s.frame.Outdated != nil: // that remark covers the lowest rows
		case s.panePositions[layout] == "":
			s.panePositions[layout] = places
		case s.panePositions[layout] != places:
			s.violationf("the panes were at %s, and are at %s:\n%s", s.panePositions[layout], places, s.text())
		}
	}

	s.resize(200, 140)
	out := announcedPanes{znodes: map[string]string{}, requests: map[delivery]int{}}
	for _, row := range newRuneGrid(s.text()) {
		if len(row) > 2*graphsColumnWidth && strings.TrimSpace(string(row[graphsColumnWidth+1:2*graphsColumnWidth-1])) != "" {
			out.text += strings.TrimRight(string(row[graphsColumnWidth+1:2*graphsColumnWidth-1]), " ") + "\n"
		}
	}
	for _, write := range writeRow.FindAllStringSubmatch(out.text, -1) {
		if strings.Contains(write[2], "no such znode") || strings.Contains(write[2], "refused") {
			continue
		}
		out.znodes[write[1]] = write[2]
	}
	for _, m := range sendRow.FindAllStringSubmatch(out.text, -1) {
		ids, _ := parseBrokerIDs(m[2])
		for _, id := range ids {
			out.requests[delivery{m[1], id}] = s.received.count(delivery{m[1], id})
		}
	}
	return out
}

// panePlaces lists the corners and junctions in the left borders of the columns.
func panePlaces(g runeGrid) (places string) {
	for y := range g {
		for x := 0; x < len(g[y]); x += graphsColumnWidth {
			if strings.ContainsRune("╭├╰", g[y][x]) {
				places += fmt.Sprint(x, ",", y, " ")
			}
		}
	}
	return places
}

var fieldGap = regexp.MustCompile(`\s\s+`)

// listedFields returns the changes that Writes lists below a znode, in sorted order.
func listedFields(rows string) []string {
	if rows = strings.TrimSpace(rows); rows == "" || rows == "content unchanged" {
		return nil
	}
	return slices.Sorted(slices.Values(fieldGap.Split(rows, -1)))
}

// changedFields returns what listedFields should, worked out from the znode's data.
func changedFields(before, after []byte) (changes []string) {
	was, is := map[string]string{}, map[string]string{}
	flatten(before, "", was)
	flatten(after, "", is)
	names := maps.Clone(was)
	maps.Copy(names, is)
	for name := range names {
		switch {
		case was[name] == is[name]:
		case len(before) == 0:
			changes = append(changes, name+" "+is[name])
		default:
			changes = append(changes, name+" "+cmp.Or(was[name], "none")+" → "+cmp.Or(is[name], "none"))
		}
	}
	slices.Sort(changes)
	return changes
}

func flatten(data []byte, path string, into map[string]string) {
	var object map[string]json.RawMessage
	if json.Unmarshal(data, &object) != nil && len(data) > 0 {
		into[strings.TrimPrefix(path, ".")] = string(data)
	}
	for name, value := range object {
		flatten(value, path+"."+name, into)
	}
}

// checkPanes holds the panes against ZooKeeper, and against what was sent and has reached the brokers.
func (s *randomStepper) checkPanes(said announcedPanes, did *stepEffects) {
	left := maps.Clone(said.znodes)
	znodes.Diff(did.before, did.after, func(z model.Znode) {
		fields, announced := said.znodes[z.Path]
		delete(left, z.Path)
		if !announced && model.ParsePath(z.Path).Topic != "" { // the brokers write other znodes
			s.violationf("%s has changed:\n%s", z.Path, said.text)
		}
		was := did.before.Znode(z.Path).Data
		if announced && !z.Missing && !slices.Equal(listedFields(fields), changedFields(was, z.Data)) {
			s.violationf("%s has changed from %s to %s:\n%s", z.Path, was, z.Data, said.text)
		}
	})
	if len(left) > 0 {
		s.violationf("%v have not changed:\n%s", slices.Collect(maps.Keys(left)), said.text)
	}

	unsent := maps.Clone(said.requests)
	for _, send := range did.sent {
		d := deliveryOf(send)
		before, announced := said.requests[d]
		if !announced {
			s.violationf("%v was sent:\n%s", d, said.text)
			continue
		}
		delete(unsent, d)
		s.waitFor(fmt.Sprint("the arrival of ", d), func() bool {
			process, known := s.lab.Cluster().Cluster().Broker(d.broker).Status(), s.frame.View.Broker(d.broker)
			registration, _ := s.lab.Cluster().Store().Exists(model.BrokerIDPath(d.broker))
			return s.received.count(d) > before || !process.Up || known == nil || known.Epoch != registration.Czxid
		})
	}
	if len(unsent) > 0 {
		s.violationf("%v were not sent:\n%s", unsent, said.text)
	}
}
