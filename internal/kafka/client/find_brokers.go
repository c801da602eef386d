package client

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"strconv"

	"kstate/internal/util/oserr"
	"kstate/model"
)

// FindBrokers returns the host:port addresses of the brokers by ID. It queries every bootstrap address, and
// adds the registered brokers that none lists: a broker lists none at all until a controller has reached it.
// Brokers that are down may be missing. If no bootstrap address responds, it also returns the last error.
func (c *Client) FindBrokers(ctx context.Context, registered []model.Broker) (map[int32]string, error) {
	found := map[int32]string{}
	anyResponds := false
	var lastErr error
	for _, address := range c.bootstrap {
		listed, err := withTemporaryNode(ctx, c, address, func(ctx context.Context, n *Node) (map[int32]string, error) {
			return n.Brokers(ctx)
		})
		if err != nil {
			lastErr = err
			continue
		}
		anyResponds = true
		maps.Copy(found, listed)
	}

	if anyResponds {
		lastErr = nil
	} else if !oserr.IsRefused(lastErr) && !errors.Is(lastErr, context.DeadlineExceeded) {
		return found, lastErr // other brokers would reject this client too
	}

	listener := listenerAt(slices.AppendSeq(slices.Clone(c.bootstrap), maps.Values(found)), registered)
	for _, broker := range registered {
		for _, endpoint := range broker.Endpoints {
			if endpoint.Listener == listener && found[broker.ID] == "" {
				found[broker.ID] = net.JoinHostPort(endpoint.Host, strconv.Itoa(int(endpoint.Port)))
			}
		}
	}
	return found, lastErr
}

// listenerAt returns the name of the listener to which the addresses belong, or "" if that is unknown. It
// goes by the ports, because a host has many names.
func listenerAt(addresses []string, brokers []model.Broker) string {
	ports := map[string]bool{}
	for _, address := range addresses {
		_, port, _ := net.SplitHostPort(address)
		ports[port] = true
	}

	for _, broker := range brokers {
		for _, endpoint := range broker.Endpoints {
			if ports[strconv.Itoa(int(endpoint.Port))] {
				return endpoint.Listener
			}
		}
	}
	return ""
}
