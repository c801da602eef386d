package ui

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/lab/broker"
	"kstate/model"
	"kstate/model/znode"
)

// This oracle of TestStepDoesOnlyWhatWasAnnounced checks that the pane Sends lists exactly the requests
// that a step sends, and that they arrive. announcements_panes_test.go reads the pane.

// checkSendsPane compares Sends with the requests of a step, and waits until the brokers have received them.
func (s *randomStepper) checkSendsPane(announced stepAnnouncement, effects *stepEffects) {
	panes := announced.panes
	unsent := maps.Clone(panes.requests)
	for _, send := range effects.sent {
		d := deliveryOf(send)
		if !panes.requests[d] {
			s.violationf("%v was sent, but Sends does not list it:\n%s", d, panes.text)
			continue
		}
		delete(unsent, d)
		s.waitFor(fmt.Sprint("the arrival of ", d), func() bool {
			return s.received.count(d) > announced.receivedSoFar[d] || !s.controllerCanReach(d.broker)
		})
	}
	if len(unsent) > 0 {
		s.violationf("Sends lists %v, which were not sent:\n%s", slices.Collect(maps.Keys(unsent)), panes.text)
	}
}

// controllerCanReach reports whether a broker is up, and the controller knows its current registration.
func (s *randomStepper) controllerCanReach(id int32) bool {
	known := s.frame.View.Broker(id)
	registration, _ := s.store().Exists(znode.BrokerIDPath(id))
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

func (r *receivedRequests) snapshot() map[delivery]int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.counts)
}
