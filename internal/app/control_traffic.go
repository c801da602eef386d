package app

import (
	"slices"
	"sync"
	"time"

	"kstate/model"
)

// brokerTraffic tracks which brokers have sent requests to kstate's controller. It also tracks
// which brokers are rejecting the controller's requests as unauthorized.
type brokerTraffic struct {
	mu sync.Mutex

	// callers has the sorted IDs of the brokers that have reached one of kstate's listeners. Frames
	// share the slice, so it is replaced instead of changed.
	callers []int32
	// deniedSince has the brokers whose authorizer rejected the controller's last request, each with
	// the time at which its rejections began.
	deniedSince map[int32]time.Time
}

// record updates t from an input to the controller.
func (t *brokerTraffic) record(in model.Input) {
	t.mu.Lock()
	defer t.mu.Unlock()

	switch in := in.(type) {
	case *model.Asked:
		id := callingBroker(in.Request)
		i, known := slices.BinarySearch(t.callers, id)
		if id != model.NoBroker && !known {
			t.callers = slices.Insert(slices.Clone(t.callers), i, id)
		}
	case *model.Responded:
		if in.Response.Error != model.ErrClusterAuthorizationFailed {
			delete(t.deniedSince, in.Broker)
		} else if t.deniedSince[in.Broker].IsZero() {
			t.deniedSince[in.Broker] = time.Now()
		}
	}
}

// callingBroker returns the broker that sent r, or model.NoBroker for a client's request.
func callingBroker(r model.Request) int32 {
	switch r := r.(type) {
	case *model.AlterPartition:
		return r.BrokerID
	case *model.ControlledShutdown:
		return r.BrokerID
	case *model.AllocateProducerIDs:
		return r.BrokerID
	}
	return model.NoBroker
}

// reachedBy returns the brokers that have sent a request. The caller must not change the slice.
func (t *brokerTraffic) reachedBy() []int32 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.callers
}

// failingFor returns how long all of the channels have been failing, and the brokers that reject
// the controller as unauthorized. A channel fails while its broker does that or doesn't respond.
// The duration is 0 if some channel works, or if there is none.
func (t *brokerTraffic) failingFor(channels []model.Channel, now time.Time) (shortest time.Duration, denied []int32) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for i, c := range channels {
		failing := time.Duration(c.Silent(now.UnixMilli())) * time.Millisecond
		if since, ok := t.deniedSince[c.Broker]; ok {
			failing = now.Sub(since)
			denied = append(denied, c.Broker)
		}
		if i == 0 || failing < shortest {
			shortest = failing
		}
	}
	return shortest, denied
}
