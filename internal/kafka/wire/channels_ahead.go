package wire

import "kstate/model"

// SendAhead queues a request for a registered broker, even if the controller hasn't called Link for
// it yet. Link later takes over the same queue, so the request stays in order with the controller's
// own requests. The response is discarded, and no faults are injected.
func (c *Channels) SendAhead(b model.Broker, r model.ControlRequest) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	// The controller may still be linked to an earlier session of the same broker.
	l := c.links[b.ID]
	if l == nil || l.brokerEpoch != b.Epoch {
		var err error
		l, err = c.findAheadOrStart(b)
		if err != nil {
			return err
		}
		c.aheadLinks[registrationOf(b)] = l
	}

	l.enqueue(queuedRequest{request: r, fromSendAhead: true})
	return nil
}

// DropAhead closes the channel that SendAhead opened to b, unless Link has since taken it over.
func (c *Channels) DropAhead(b model.Broker) {
	c.mu.Lock()
	l := c.aheadLinks[registrationOf(b)]
	delete(c.aheadLinks, registrationOf(b))
	c.mu.Unlock()

	if l != nil {
		l.drop()
	}
}

// A registration identifies one ZooKeeper session of a broker by its broker ID and broker epoch.
type registration struct {
	id    int32
	epoch int64
}

func registrationOf(b model.Broker) registration { return registration{b.ID, b.Epoch} }
