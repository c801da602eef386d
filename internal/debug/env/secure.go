package env

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"sync"

	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/model"
)

// A dialer connects to brokers and caches the security settings for each listener.
type dialer struct {
	settings security.Settings // of a broker

	mu    sync.Mutex
	known map[string]*security.Channel
}

// dial connects to e using the endpoint's security protocol.
func (c *dialer) dial(ctx context.Context, e model.Endpoint) (net.Conn, error) {
	if security.Protocol(e.Protocol) == security.Plaintext {
		return wire.DialPlain(ctx, e)
	}
	channel, err := c.channel(e)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", e, err)
	}
	return channel.Dial(ctx, net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))))
}

func (c *dialer) channel(e model.Endpoint) (*security.Channel, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := e.Protocol + " " + e.Listener
	if known := c.known[key]; known != nil {
		return known, nil
	}
	p, err := security.ParseProtocol(e.Protocol)
	if err != nil {
		return nil, err
	}
	channel, err := security.BrokerChannel(c.settings, e.Listener, p)
	if err != nil {
		return nil, err
	}
	if c.known == nil {
		c.known = map[string]*security.Channel{}
	}
	c.known[key] = &channel
	return &channel, nil
}

// firstErrorCode returns the code of the first failed operation in r, or r.Code if no operation failed.
func firstErrorCode(r model.Result) model.Code {
	for i := range r.Ops {
		if r.Ops[i].Code != model.CodeOK {
			return r.Ops[i].Code
		}
	}
	return r.Code
}
