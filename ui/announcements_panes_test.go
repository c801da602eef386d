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

// These oracles of TestStepDoesOnlyWhatWasAnnounced read two panes of the Step view. Writes lists the
// znodes that the next step will change, and Sends lists its requests to brokers:
//
//	set /brokers/topics/orders/partitions/0/state
//	  leader 3 → 1  isr [3,1,2] → [1,2]
//
//	LeaderAndIsr to 1,2
//
// Both lists must be exact, and the panes must not move between steps.

// announcedPanes is the content of Writes and Sends before a step.
type announcedPanes struct {
	text     string
	znodes   map[string]string // the rows that list the changed fields, by path
	requests map[delivery]int  // the listed requests, with how many of that kind the broker had received so far
}

var (
	writeRow = regexp.MustCompile(`(?m)^ (?:set|create|delete) (/\S+)\n((?:  .*\n)*)`)
	sendRow  = regexp.MustCompile(`(?m)^ (LeaderAndIsr|UpdateMetadata|StopReplica delete=\w+) to ([\d,]+)`)
)

// roomyTerminal is so large that no pane of the Step view is cut.
var roomyTerminal = terminalSize{200, 140}

// textAt returns the screen's text at another size.
func (s *randomStepper) textAt(size terminalSize) string {
	defer s.resize(s.w, s.h)
	s.resize(size.w, size.h)
	return s.text()
}

// readPanes checks the positions of the panes, and returns their content.
func (s *randomStepper) readPanes() announcedPanes {
	s.checkPanePositions()
	panes := announcedPanes{
		text:     secondColumn(s.textAt(roomyTerminal)),
		znodes:   map[string]string{},
		requests: map[delivery]int{},
	}

	for _, match := range writeRow.FindAllStringSubmatch(panes.text, -1) {
		path, fields := match[1], match[2]
		willFail := strings.Contains(fields, "no such znode") || strings.Contains(fields, "refused")
		if !willFail {
			panes.znodes[path] = fields
		}
	}
	for _, match := range sendRow.FindAllStringSubmatch(panes.text, -1) {
		brokers, _ := parseBrokerIDs(match[2])
		for _, id := range brokers {
			d := delivery{request: match[1], broker: id}
			panes.requests[d] = s.received.count(d)
		}
	}
	return panes
}

// secondColumn returns the non-empty rows of the Step view's second column, which has Writes and Sends.
func secondColumn(screen string) string {
	const left, right = graphsColumnWidth + 1, 2*graphsColumnWidth - 1 // inside the borders
	var b strings.Builder
	for _, row := range newRuneGrid(screen) {
		if len(row) <= 2*graphsColumnWidth {
			continue
		}
		if text := string(row[left:right]); strings.TrimSpace(text) != "" {
			b.WriteString(strings.TrimRight(text, " ") + "\n")
		}
	}
	return b.String()
}

// A stepLayout has everything that the positions of the panes may depend on.
type stepLayout struct {
	width  int
	graphs graph.Need
}

// checkPanePositions checks that the panes are where they were at earlier steps with the same layout.
func (s *randomStepper) checkPanePositions() {
	if s.panePositions == nil {
		s.panePositions = map[stepLayout]string{}
	}
	for _, size := range []terminalSize{{120, 36}, {200, 50}} {
		screen := s.textAt(size)
		if s.frame.Outdated != nil {
			continue // the warning about an outdated step covers the lowest rows
		}

		layout := stepLayout{width: size.w, graphs: graphsFor(s.shownRequest())}
		got := paneCorners(newRuneGrid(screen))
		if s.panePositions[layout] == "" {
			s.panePositions[layout] = got
		}
		if want := s.panePositions[layout]; got != want {
			s.violationf("the panes have moved from %s to %s:\n%s", want, got, screen)
		}
	}
}

// paneCorners lists the coordinates of the corners and junctions in the left border of each column.
func paneCorners(grid runeGrid) string {
	corners := ""
	for y, row := range grid {
		for x := 0; x < len(row); x += graphsColumnWidth {
			if strings.ContainsRune("╭├╰", row[x]) {
				corners += fmt.Sprintf("%d,%d ", x, y)
			}
		}
	}
	return corners
}

// checkWritesPane compares Writes with the changes that a step has made in ZooKeeper.
func (s *randomStepper) checkWritesPane(panes announcedPanes, effects *stepEffects) {
	unchanged := maps.Clone(panes.znodes)
	znodes.Diff(effects.before, effects.after, func(z model.Znode) {
		delete(unchanged, z.Path)
		fields, isListed := panes.znodes[z.Path]
		if !isListed {
			if model.ParsePath(z.Path).Topic != "" { // other znodes may have been written by brokers
				s.violationf("%s has changed, but Writes does not list it:\n%s", z.Path, panes.text)
			}
			return
		}

		oldData := effects.before.Znode(z.Path).Data
		if !z.Missing && !slices.Equal(listedFields(fields), changedFields(oldData, z.Data)) {
			s.violationf("%s has changed from %s to %s, but Writes lists other fields:\n%s",
				z.Path, oldData, z.Data, panes.text)
		}
	})
	if len(unchanged) > 0 {
		s.violationf("Writes lists %v, which did not change:\n%s", slices.Collect(maps.Keys(unchanged)), panes.text)
	}
}

var fieldGap = regexp.MustCompile(`\s\s+`)

// listedFields returns the changes that Writes lists below a znode, sorted.
func listedFields(rows string) []string {
	rows = strings.TrimSpace(rows)
	if rows == "" || rows == "content unchanged" {
		return nil
	}
	return slices.Sorted(slices.Values(fieldGap.Split(rows, -1)))
}

// changedFields computes the expected result of listedFields from a znode's old and new JSON.
func changedFields(oldData, newData []byte) []string {
	oldValues := map[string]string{}
	newValues := map[string]string{}
	flattenJSON(oldData, "", oldValues)
	flattenJSON(newData, "", newValues)
	allFields := maps.Clone(oldValues)
	maps.Copy(allFields, newValues)

	var changes []string
	for name := range allFields {
		from, to := oldValues[name], newValues[name]
		if from == to {
			continue
		}
		if len(oldData) == 0 {
			changes = append(changes, name+" "+to)
		} else {
			changes = append(changes, name+" "+cmp.Or(from, "none")+" → "+cmp.Or(to, "none"))
		}
	}
	slices.Sort(changes)
	return changes
}

// flattenJSON stores each value in data that is not an object under its dotted path, such as "partitions.0".
func flattenJSON(data []byte, path string, values map[string]string) {
	var object map[string]json.RawMessage
	isObject := json.Unmarshal(data, &object) == nil
	if !isObject && len(data) > 0 {
		values[strings.TrimPrefix(path, ".")] = string(data)
	}
	for name, value := range object {
		flattenJSON(value, path+"."+name, values)
	}
}

// checkSendsPane compares Sends with the requests of a step, and waits until the brokers have received them.
func (s *randomStepper) checkSendsPane(panes announcedPanes, effects *stepEffects) {
	unsent := maps.Clone(panes.requests)
	for _, send := range effects.sent {
		d := deliveryOf(send)
		receivedBefore, isListed := panes.requests[d]
		if !isListed {
			s.violationf("%v was sent, but Sends does not list it:\n%s", d, panes.text)
			continue
		}
		delete(unsent, d)
		s.waitFor(fmt.Sprint("the arrival of ", d), func() bool {
			return s.received.count(d) > receivedBefore || !s.controllerCanReach(d.broker)
		})
	}
	if len(unsent) > 0 {
		s.violationf("Sends lists %v, which were not sent:\n%s", slices.Collect(maps.Keys(unsent)), panes.text)
	}
}

// controllerCanReach reports whether a broker is up, and the controller knows its current registration.
func (s *randomStepper) controllerCanReach(id int32) bool {
	known := s.frame.View.Broker(id)
	registration, _ := s.store().Exists(model.BrokerIDPath(id))
	return s.labBroker(id).Status().Up && known != nil && known.Epoch == registration.Czxid
}

// A delivery is a kind of request, named as in Sends, and the broker to which it goes.
type delivery struct {
	request string
	broker  int32
}

func deliveryOf(send *model.Send) delivery {
	name := send.Request.Kind().String()
	if stop, ok := send.Request.(*model.StopReplicaRequest); ok {
		name += fmt.Sprint(" delete=", stop.Entries[0].Delete)
	}
	return delivery{request: name, broker: send.Broker}
}

// receivedRequests counts the requests that the simulated brokers have decoded.
type receivedRequests struct {
	mu     sync.Mutex
	counts map[delivery]int
}

func (r *receivedRequests) record(e broker.Event) {
	if e.Kind != broker.Received {
		return
	}
	name := strings.Replace(kmsg.NameForKey(e.Request.Key()), "ISR", "Isr", 1)
	if stop, ok := e.Request.(*kmsg.StopReplicaRequest); ok {
		name += fmt.Sprint(" delete=", stop.Topics[0].PartitionStates[0].Delete)
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	if r.counts == nil {
		r.counts = map[delivery]int{}
	}
	r.counts[delivery{request: name, broker: e.Broker}]++
}

func (r *receivedRequests) count(d delivery) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.counts[d]
}
