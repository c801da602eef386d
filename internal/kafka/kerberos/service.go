package kerberos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"
)

// This file works out the principal of the service on a host, such as kafka/broker1@EXAMPLE.COM,
// and requests a ticket for it.

// A Service identifies the Kerberos service that a client authenticates to.
type Service struct {
	Name  string // such as kafka
	Host  string // as it was dialled; "" if Name is the principal's whole name
	Realm string // "" for the host's realm in krb5.conf, or else the client's realm

	// Literal keeps the host's other names from being tried if the KDC doesn't know this one.
	Literal bool
}

// tryHostNames obtains a ticket for s under the first of its host's names that the KDC knows.
// Java uses the host's canonical name. Here the given name comes first, so DNS is rarely needed.
func (c *Client) tryHostNames(tgt *ticket, s Service) (*ticket, error) {
	t, err := c.requestServiceTicket(tgt, s)
	if !errors.Is(err, errUnknownService) || s.Host == "" {
		return t, err
	}

	for _, host := range reverseDNSNames(s) {
		s.Host = host
		if t, err := c.requestServiceTicket(tgt, s); !errors.Is(err, errUnknownService) {
			return t, err
		}
	}
	return nil, fmt.Errorf("%w. Check the service's name, and connect by the host name that is in the server's principal", err)
}

// requestServiceTicket obtains a ticket for the principal NAME/HOST@REALM that s describes.
func (c *Client) requestServiceTicket(tgt *ticket, s Service) (*ticket, error) {
	config := c.login.Config
	host := strings.ToLower(strings.TrimSuffix(s.Host, "."))
	realm := cmp.Or(s.Realm, config.krb5.ResolveRealm(host), tgt.client.Realm)

	service := Principal{Name: s.Name, Realm: realm}
	if host != "" {
		service.Name += "/" + host
	}
	return config.requestAcrossRealms(tgt, service)
}

// reverseDNSNames returns the other names that reverse DNS has for the addresses of s.Host. A failed
// lookup just yields fewer names.
func reverseDNSNames(s Service) (names []string) {
	if s.Literal {
		return nil
	}

	const dnsTimeout = 3 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), dnsTimeout)
	defer cancel()

	addresses, _ := net.DefaultResolver.LookupHost(ctx, s.Host)
	for _, address := range addresses {
		found, _ := net.DefaultResolver.LookupAddr(ctx, address)
		for _, name := range found {
			name = strings.TrimSuffix(name, ".")
			if name != s.Host && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}
