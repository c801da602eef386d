package wire

import "kstate/model"

// SendAhead queues a request for a registration that the controller may not have linked yet. Link takes over that
// queue, so this request never overtakes a later one of the controller. The answer is discarded, and no fault is
// injected.
func (c *Channels) SendAhead(b model.Broker, r model.ControlRequest) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	l := c.links[b.ID]
	if l == nil || l.brokerEpoch != b.Epoch {
		var err error
		if l, err = c.open(b); err != nil {
			return err
		}
		c.ahead[registrationOf(b)] = l
	}
	l.put(queued{request: r, ahead: true})
	return nil
}

// DropAhead drops the channel that SendAhead has opened, unless Link has taken it over.
func (c *Channels) DropAhead(b model.Broker) {
	c.mu.Lock()
	l := c.ahead[registrationOf(b)]
	delete(c.ahead, registrationOf(b))
	c.mu.Unlock()
	if l != nil {
		l.drop()
	}
}

// registration identifies one ZooKeeper session of a broker.
type registration struct {
	id    int32
	epoch int64
}

func registrationOf(b model.Broker) registration { return registration{b.ID, b.Epoch} }
