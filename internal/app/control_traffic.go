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
	mu          sync.Mutex
	callers     []int32             // that have reached a listener; replaced, never changed: frames hold it
	deniedSince map[int32]time.Time // brokers whose authorizer has refused the last request
}

func (t *brokerTraffic) record(in model.Input) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch in := in.(type) {
	case *model.Asked:
		id := callingBroker(in.Request)
		at, known := slices.BinarySearch(t.callers, id)
		if id != model.NoBroker && !known {
			t.callers = slices.Insert(slices.Clone(t.callers), at, id)
		}
	case *model.Responded:
		if in.Response.Error != model.ErrClusterAuthorizationFailed {
			delete(t.deniedSince, in.Broker)
		} else if t.deniedSince[in.Broker].IsZero() {
			t.deniedSince[in.Broker] = time.Now()
		}
	}
}

// callingBroker is NoBroker for a client's request.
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

func (t *brokerTraffic) reachedBy() []int32 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.callers
}

// failingFor is how long every channel has been denied or without an answer; 0 if one works, or there is none.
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
