package kerberos

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/errorcode"
	"github.com/jcmturner/gokrb5/v8/messages"
)

// This file sends a message to a realm's KDCs over UDP or TCP. It replaces gokrb5's transport, which
// shuffles the KDCs for each message and waits 5 s for each one that is silent.

const (
	// nextRouteDelay is how long a KDC may take before the next one is asked as well. MIT's client does
	// the same.
	nextRouteDelay = time.Second
	kdcTimeout     = 5 * time.Second

	maxReplyBytes    = 1 << 20
	maxDatagramBytes = 1 << 16
)

// A route is a network ("tcp" or "udp") and an address at which to reach a KDC.
type route struct{ network, address string }

// send sends a request to a realm's KDCs and returns the first reply. It starts with one route, and
// adds the next whenever a route fails or nextRouteDelay passes. If the KDC rejects the request, the
// error is a messages.KRBError.
func (c *Config) send(realm string, request interface{ Marshal() ([]byte, error) }) ([]byte, error) {
	message, err := request.Marshal()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()

	routes := c.routesTo(realm, len(message))
	attempts := make(chan attempt, len(routes))
	for started, failed := 0, 0; failed < len(routes); {
		if started < len(routes) {
			go func(r route) {
				reply, err := r.exchange(ctx, message)
				attempts <- attempt{route: r, reply: reply, err: err}
			}(routes[started])
			started++
		}

		select {
		case <-time.After(nextRouteDelay):
			// Keep waiting, and add the next route.
		case a := <-attempts:
			// If a KDC has granted or rejected the request, no other is needed.
			code := kdcErrorCode(a.err)
			rejected := code != errorcode.KDC_ERR_NONE && code != errorcode.KDC_ERR_SVC_UNAVAILABLE
			if a.err == nil || rejected {
				c.lastRoutes.Store(realm, a.route)
				return a.reply, a.err
			}
			failed++
		}
	}
	return nil, errNoKDC
}

// An attempt is the outcome of sending a message on one route.
type attempt struct {
	route route
	reply []byte
	err   error
}

// routesTo returns the routes to a realm's KDCs in the order in which to try them. UDP comes before
// TCP, unless the message is too large or TCP worked last time. On each network, the KDC that
// responded last comes first.
func (c *Config) routesTo(realm string, messageBytes int) (routes []route) {
	stored, _ := c.lastRoutes.Load(realm)
	last, hasLast := stored.(route)

	networks := []string{"udp", "tcp"}
	if messageBytes > c.krb5.LibDefaults.UDPPreferenceLimit || last.network == "tcp" {
		slices.Reverse(networks)
	}

	for _, network := range networks {
		var preferred, others []route
		for _, address := range c.listedOrDiscoveredKDCs(realm, network) {
			if hasLast && address == last.address {
				preferred = append(preferred, route{network, address})
			} else {
				others = append(others, route{network, address})
			}
		}
		routes = slices.Concat(routes, preferred, others)
	}
	return routes
}

// listedOrDiscoveredKDCs returns the addresses of a realm's KDCs in the order of krb5.conf. If that
// lists none, it returns those in DNS.
func (c *Config) listedOrDiscoveredKDCs(realm, network string) (addresses []string) {
	if listed := c.listedKDCs(realm); len(listed) > 0 {
		return listed
	}

	// A failed lookup yields no addresses, which send reports as errNoKDC.
	count, byRank, _ := c.krb5.GetKDCs(realm, network == "tcp")
	for rank := 1; rank <= count; rank++ {
		addresses = append(addresses, byRank[rank])
	}
	return addresses
}

// listedKDCs returns the addresses that the configuration lists for a realm.
func (c *Config) listedKDCs(realm string) []string {
	for _, r := range c.krb5.Realms {
		if r.Realm == realm {
			return r.KDC
		}
	}
	return nil
}

// kdcErrorCode returns the code of a KDC's rejection, or KDC_ERR_NONE if err is not a rejection.
func kdcErrorCode(err error) int32 {
	rejection, _ := errors.AsType[messages.KRBError](err)
	return rejection.ErrorCode
}

// exchange sends a message and returns the KDC's reply, or its rejection as an error. If the reply
// is too large for UDP, it repeats the message over TCP.
func (r route) exchange(ctx context.Context, message []byte) ([]byte, error) {
	reply, err := r.roundTrip(ctx, message)
	if err != nil {
		return nil, err
	}

	var rejection messages.KRBError
	isRejection := catchPanic(func() error { return rejection.Unmarshal(reply) }) == nil
	switch {
	case !isRejection:
		return reply, nil
	case rejection.ErrorCode == errorcode.KRB_ERR_RESPONSE_TOO_BIG && r.network == "udp":
		return route{"tcp", r.address}.exchange(ctx, message)
	}
	return nil, rejection
}

// roundTrip sends a message on a new connection and reads the reply. Over UDP, each is one datagram.
// Over TCP, each is preceded by its size in four bytes. See RFC 4120, section 7.2.
func (r route) roundTrip(ctx context.Context, message []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, kdcTimeout)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, r.network, r.address)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { conn.Close() }) // also on return, through cancel

	if r.network == "tcp" {
		sizePrefix := binary.BigEndian.AppendUint32(nil, uint32(len(message)))
		message = append(sizePrefix, message...)
	}
	if _, err := conn.Write(message); err != nil {
		return nil, err
	}

	if r.network == "udp" {
		reply := make([]byte, maxDatagramBytes)
		n, err := conn.Read(reply)
		return reply[:n], err
	}

	var size uint32
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	if size > maxReplyBytes {
		return nil, errors.New("that is no KDC")
	}
	reply := make([]byte, size)
	_, err = io.ReadFull(conn, reply)
	return reply, err
}
