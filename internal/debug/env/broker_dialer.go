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

// A brokerDialer connects to brokers the way another broker would, using TLS or SASL if an endpoint
// requires it.
type brokerDialer struct {
	settings security.Settings // a broker's TLS and SASL settings

	mu       sync.Mutex
	channels map[string]*security.Channel // a cache, keyed by security protocol and listener name
}

// dial connects to endpoint using its security protocol.
func (d *brokerDialer) dial(ctx context.Context, endpoint model.Endpoint) (net.Conn, error) {
	if security.Protocol(endpoint.Protocol) == security.Plaintext {
		return wire.DialPlain(ctx, endpoint)
	}

	channel, err := d.channelFor(endpoint)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", endpoint, err)
	}
	address := net.JoinHostPort(endpoint.Host, strconv.Itoa(int(endpoint.Port)))
	return channel.Dial(ctx, address)
}

// channelFor returns the TLS and SASL configuration for endpoint's listener, building it on first use.
func (d *brokerDialer) channelFor(endpoint model.Endpoint) (*security.Channel, error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	key := endpoint.Protocol + " " + endpoint.Listener
	if cached := d.channels[key]; cached != nil {
		return cached, nil
	}

	protocol, err := security.ParseProtocol(endpoint.Protocol)
	if err != nil {
		return nil, err
	}
	channel, err := security.BrokerChannel(d.settings, endpoint.Listener, protocol)
	if err != nil {
		return nil, err
	}

	if d.channels == nil {
		d.channels = map[string]*security.Channel{}
	}
	d.channels[key] = &channel
	return &channel, nil
}
