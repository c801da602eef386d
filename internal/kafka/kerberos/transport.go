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

// gokrb5's own transport shuffles the KDCs for each message, and waits 5 s for each silent one.
const (
	// headStart is how long a KDC has before the next one is asked, too. MIT's client does the same.
	headStart     = time.Second
	kdcTimeout    = 5 * time.Second
	maxReplyBytes = 1 << 20
)

// A route is a network ("tcp" or "udp") and an address at which to reach a KDC.
type route struct{ network, address string }

// kdcsOf are in the order of krb5.conf, or else in that of DNS.
func (c *Config) kdcsOf(realm, network string) (addresses []string) {
	if listed := c.listedKDCs(realm); len(listed) > 0 {
		return listed
	}
	n, found, _ := c.krb5.GetKDCs(realm, network == "tcp") // without any, no KDC answers
	for i := range n {
		addresses = append(addresses, found[i+1])
	}
	return addresses
}

func (c *Config) listedKDCs(realm string) []string {
	for _, r := range c.krb5.Realms {
		if r.Realm == realm {
			return r.KDC
		}
	}
	return nil
}

// routesTo begins with the KDC that has answered last.
func (c *Config) routesTo(realm string, size int) (routes []route) {
	networks := []string{"udp", "tcp"}
	last, known := c.lastRoutes.Load(realm)
	if size > c.krb5.LibDefaults.UDPPreferenceLimit || known && last.(route).network == "tcp" {
		slices.Reverse(networks)
	}
	for _, network := range networks {
		first := len(routes)
		for _, address := range c.kdcsOf(realm, network) {
			at := len(routes)
			if known && last.(route).address == address {
				at = first
			}
			routes = slices.Insert(routes, at, route{network, address})
		}
	}
	return routes
}

// send returns the first answer of a realm's KDCs. If that is a refusal, the error is a messages.KRBError.
func (c *Config) send(realm string, request interface{ Marshal() ([]byte, error) }) ([]byte, error) {
	message, err := request.Marshal()
	if err != nil {
		return nil, err
	}
	type answer struct {
		route route
		reply []byte
		err   error
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	routes := c.routesTo(realm, len(message))
	answers := make(chan answer, len(routes))
	for asked, failed := 0, 0; failed < len(routes); {
		if asked < len(routes) {
			go func(r route) {
				reply, err := r.exchange(ctx, message)
				answers <- answer{r, reply, err}
			}(routes[asked])
			asked++
		}
		select {
		case <-time.After(headStart):
		case a := <-answers:
			if code := kdcErrorCode(a.err); a.err == nil || code != 0 && code != errorcode.KDC_ERR_SVC_UNAVAILABLE {
				c.lastRoutes.Store(realm, a.route)
				return a.reply, a.err
			}
			failed++
		}
	}
	return nil, errNoKDC
}

// kdcErrorCode is 0 unless a KDC has refused.
func kdcErrorCode(err error) int32 {
	refusal, _ := errors.AsType[messages.KRBError](err)
	return refusal.ErrorCode
}

func (r route) exchange(ctx context.Context, message []byte) ([]byte, error) {
	reply, err := r.roundTrip(ctx, message)
	if err != nil {
		return nil, err
	}
	var refusal messages.KRBError
	switch {
	case catchPanic(func() error { return refusal.Unmarshal(reply) }) != nil:
		return reply, nil
	case refusal.ErrorCode == errorcode.KRB_ERR_RESPONSE_TOO_BIG && r.network == "udp":
		return route{"tcp", r.address}.exchange(ctx, message)
	}
	return nil, refusal
}

// roundTrip frames the messages as in RFC 4120, section 7.2.
func (r route) roundTrip(ctx context.Context, message []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, kdcTimeout)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, r.network, r.address)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	if r.network == "tcp" {
		message = append(binary.BigEndian.AppendUint32(nil, uint32(len(message))), message...)
	}
	if _, err := conn.Write(message); err != nil {
		return nil, err
	}
	if r.network == "udp" {
		reply := make([]byte, 1<<16)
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
