package kerberos

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// reuseMargin is how long a ticket must still be valid to be used again.
	reuseMargin = 5 * time.Second
	// rejectionBackoff is how long a KDC is left alone after it has refused something. Connections are
	// tried every second.
	rejectionBackoff = time.Minute
	// oldKeyBackoff is the same after it has refused a key twice. Active Directory locks a principal
	// after some wrong keys, and this one may be the brokers'.
	oldKeyBackoff = time.Hour
	// outageBackoff is the same after no KDC has answered.
	outageBackoff = 2 * time.Second
)

// A Client obtains Kerberos tickets for one Login and reuses them until they expire. If its
// ticket-granting ticket came from a ticket cache, it renews that ticket for as long as the KDC
// allows. It never writes to the cache. A Client is safe for concurrent use.
type Client struct {
	login Login

	mu             sync.Mutex
	serviceTickets map[Service]*ticket

	kdcMu    sync.Mutex // held while the KDC is asked; it guards the rest
	tgt      *ticket
	renewal  *time.Timer
	failures map[requestKey]failure
}

// A requestKey is the key under which a failed KDC request is cached. A service ticket request is
// identified by its service, and a login by a hash of its keys.
type requestKey struct {
	service Service
	keys    [sha256.Size]byte // their hash
}

type failure struct {
	err   error
	until time.Time
}

// NewClient returns a Client for login. It doesn't contact the KDC until a ticket is needed.
func NewClient(login Login) *Client {
	return &Client{login: login, serviceTickets: map[Service]*ticket{}, failures: map[requestKey]failure{}}
}

// String describes the client's principal and its keytab or ticket cache.
func (c *Client) String() string { return c.login.String() }

// A Service identifies the Kerberos service that a client authenticates to.
type Service struct {
	Name  string // such as kafka
	Host  string // as it was dialled; "" if Name is all of the principal's name
	Realm string // "" for that of the host in krb5.conf, or else the client's
	// Literal keeps the host's other names from being tried if the KDC doesn't know this one.
	Literal bool
}

// ticketFor does not wrap the error of ctx: the server that the caller wants is not the slow one.
func (c *Client) ticketFor(ctx context.Context, s Service) (*ticket, error) {
	if t := c.cachedTicket(s); t.validFor(reuseMargin) {
		return t, nil
	}
	type result struct {
		ticket *ticket
		err    error
	}
	done := make(chan result, 1)
	go func() { // a late ticket serves the next connection
		t, err := c.fetch(ctx, s)
		done <- result{t, err}
	}()
	select {
	case r := <-done:
		return r.ticket, r.err
	case <-ctx.Done():
		return nil, fmt.Errorf("%w in time; see %s", errNoKDC, c.login.Config.name)
	}
}

func (c *Client) cachedTicket(s Service) *ticket {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.serviceTickets[s]
}

func (c *Client) fetch(ctx context.Context, s Service) (*ticket, error) {
	c.kdcMu.Lock()
	defer c.kdcMu.Unlock()
	if t := c.cachedTicket(s); t.validFor(reuseMargin) {
		return t, nil
	}
	if ctx.Err() != nil { // nobody waits for it any more
		return nil, errNoKDC
	}
	tgt, err := c.ensureTGT()
	if err != nil {
		return nil, err
	}
	t, err := c.requestWithBackoff(requestKey{service: s}, func() (*ticket, error) { return c.requestByAnyName(tgt, s) })
	if err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.serviceTickets[s] = t
	}
	return t, err
}

// requestWithBackoff asks the KDC, unless the same question has just failed.
func (c *Client) requestWithBackoff(q requestKey, ask func() (*ticket, error)) (*ticket, error) {
	last := c.failures[q]
	if time.Now().Before(last.until) {
		return nil, last.err
	}
	t, err := ask()
	pause := rejectionBackoff
	switch {
	case err == nil:
		delete(c.failures, q)
		return t, nil
	case errors.Is(err, errNoKDC):
		pause = outageBackoff
	case errors.Is(err, errOldKey) && errors.Is(last.err, errOldKey):
		pause = oldKeyBackoff
	}
	c.failures[q] = failure{err, time.Now().Add(pause)}
	return nil, err
}

// ensureTGT returns a valid ticket-granting ticket.
func (c *Client) ensureTGT() (*ticket, error) {
	var err error
	if c.login.UseCache {
		if err = c.loadCache(); err == nil && c.tgt.validFor(0) {
			return c.tgt, nil
		}
	}
	if c.tgt.validFor(reuseMargin) {
		return c.tgt, nil
	}
	if !c.login.UseKeytab {
		return nil, err
	}
	keys, err := c.login.readKeytab()
	if err != nil {
		return nil, err
	}
	tgt, err := c.requestWithBackoff(requestKey{keys: sha256.Sum256([]byte(keys.String()))}, func() (*ticket, error) { return c.login.Config.logIn(c.login.principal(), keys) })
	if err == nil {
		c.tgt = tgt
	}
	return tgt, err
}

// loadCache takes the ticket in the cache, unless the own one lasts longer. It keeps to the first
// identity: a kinit for another purpose must not change who kstate is.
func (c *Client) loadCache() error {
	login := c.login
	if c.tgt != nil {
		login.Principal = c.tgt.client.String()
	}
	cached, err := login.readCache()
	if err != nil {
		return err
	}
	if c.tgt == nil || cached.end.After(c.tgt.end) {
		c.tgt = cached
		c.scheduleRenewal()
	}
	if !c.tgt.validFor(0) {
		return fmt.Errorf("the ticket expired on %s. Run: %s", c.tgt.end.Local().Format("2006-01-02 at 15:04:05"), login.kinitCommand(c.tgt.client))
	}
	return nil
}

// scheduleRenewal renews the ticket after half of the time that is left, which leaves time for more
// tries. It can't wait for the next connection, because an expired ticket is not renewed.
func (c *Client) scheduleRenewal() {
	if c.renewal != nil {
		c.renewal.Stop()
	}
	if !c.tgt.validFor(time.Second) || !c.tgt.renewTill.After(c.tgt.end) {
		return
	}
	c.renewal = time.AfterFunc(time.Until(c.tgt.end)/2, func() {
		c.kdcMu.Lock()
		defer c.kdcMu.Unlock()
		realm := c.tgt.client.Realm
		if renewed, err := c.login.Config.grant(c.tgt, tgsPrincipal(realm, realm), true); err == nil {
			c.tgt = renewed
		}
		c.scheduleRenewal()
	})
}

// requestByAnyName gets a ticket for the first name of a service that the KDC knows. Java takes the host's
// canonical name. Here the name as given comes first, so that DNS is mostly not needed.
func (c *Client) requestByAnyName(tgt *ticket, s Service) (*ticket, error) {
	t, err := c.requestServiceTicket(tgt, s)
	if !errors.Is(err, errUnknownService) || s.Host == "" {
		return t, err
	}
	for _, host := range otherNames(s) {
		s.Host = host
		if t, err := c.requestServiceTicket(tgt, s); !errors.Is(err, errUnknownService) {
			return t, err
		}
	}
	return nil, fmt.Errorf("%w. Check the service's name, and connect by the host name that is in the server's principal", err)
}

func (c *Client) requestServiceTicket(tgt *ticket, s Service) (*ticket, error) {
	config, host := c.login.Config, strings.ToLower(strings.TrimSuffix(s.Host, "."))
	service := Principal{s.Name, cmp.Or(s.Realm, config.krb5.ResolveRealm(host), tgt.client.Realm)}
	if host != "" {
		service.Name += "/" + host
	}
	return config.serviceTicket(tgt, service)
}

// otherNames are the names that the host's addresses have.
func otherNames(s Service) (names []string) {
	if s.Literal {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	addresses, _ := net.DefaultResolver.LookupHost(ctx, s.Host) // without them there are no other names
	for _, address := range addresses {
		found, _ := net.DefaultResolver.LookupAddr(ctx, address)
		for _, name := range found {
			if name = strings.TrimSuffix(name, "."); name != s.Host && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}
