package kerberos

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"sync"
	"time"
)

// reuseMargin is how long a ticket must remain valid to be used again.
const reuseMargin = 5 * time.Second

// Connections are retried every second, so a failed KDC request is not repeated for a while.
const (
	// outageBackoff applies after no KDC has responded.
	outageBackoff = 2 * time.Second
	// rejectionBackoff applies after any other failure, such as the KDC rejecting the request.
	rejectionBackoff = time.Minute
	// oldKeyBackoff applies after the KDC has rejected the same keys twice. Active Directory locks
	// a principal after a few wrong keys, and the brokers may be using this principal too.
	oldKeyBackoff = time.Hour
)

// A Client obtains Kerberos tickets for one Login and reuses them until they expire. It first needs
// a ticket-granting ticket (TGT), with which it asks the KDC for a ticket to each service. If the
// TGT came from a ticket cache, the Client renews it for as long as the KDC allows. It never writes
// to the cache. A Client is safe for concurrent use.
type Client struct {
	login Login

	// mu guards serviceTickets. It is separate from kdcMu so that a slow KDC doesn't delay the
	// connections that already have a ticket.
	mu             sync.Mutex
	serviceTickets map[Service]*ticket

	// kdcMu is held during requests to the KDC, and guards the remaining fields.
	kdcMu    sync.Mutex
	tgt      *ticket // nil until the first one is obtained
	renewal  *time.Timer
	failures map[requestKey]failure
}

// A requestKey is the key under which a failed KDC request is cached. Only one field is set.
type requestKey struct {
	service    Service           // for a service ticket request
	keytabHash [sha256.Size]byte // for a login, so that new keys are tried at once
}

// A failure is the error of a KDC request, and the time at which the request may be repeated.
type failure struct {
	err     error
	retryAt time.Time
}

// NewClient returns a Client for login. It doesn't contact the KDC until a ticket is needed.
func NewClient(login Login) *Client {
	return &Client{login: login, serviceTickets: map[Service]*ticket{}, failures: map[requestKey]failure{}}
}

// String describes the client's principal and its keytab or ticket cache.
func (c *Client) String() string { return c.login.String() }

// Principal returns the principal that the client logs in as. Its name is empty if that is unknown.
func (c *Client) Principal() Principal { return c.login.effectivePrincipal() }

// ticketFor returns a ticket for s, asking the KDC unless a cached one is still valid. If ctx ends
// first, the error doesn't wrap ctx.Err, so that the caller doesn't blame its server for the delay.
func (c *Client) ticketFor(ctx context.Context, s Service) (*ticket, error) {
	if t := c.cachedTicket(s); t.validFor(reuseMargin) {
		return t, nil
	}

	// The request may outlive ctx. A ticket that arrives late is cached for the next connection.
	type result struct {
		ticket *ticket
		err    error
	}
	done := make(chan result, 1)
	go func() {
		t, err := c.fetchAndCache(ctx, s)
		done <- result{t, err}
	}()

	select {
	case r := <-done:
		return r.ticket, r.err
	case <-ctx.Done():
		return nil, fmt.Errorf("%w in time; see %s", errNoKDC, c.login.Config.fileNames)
	}
}

func (c *Client) cachedTicket(s Service) *ticket {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.serviceTickets[s]
}

// fetchAndCache obtains a ticket for s from the KDC and caches it.
func (c *Client) fetchAndCache(ctx context.Context, s Service) (*ticket, error) {
	c.kdcMu.Lock()
	defer c.kdcMu.Unlock()

	// During the wait for the lock, another call may have got the ticket, or the caller given up.
	if t := c.cachedTicket(s); t.validFor(reuseMargin) {
		return t, nil
	}
	if ctx.Err() != nil {
		return nil, errNoKDC
	}

	tgt, err := c.ensureTGT()
	if err != nil {
		return nil, err
	}
	t, err := c.requestWithBackoff(requestKey{service: s}, func() (*ticket, error) {
		return c.tryHostNames(tgt, s)
	})
	if err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.serviceTickets[s] = t
	}
	return t, err
}

// requestWithBackoff calls request, unless the request with this key has failed recently. In that
// case it returns the earlier error.
func (c *Client) requestWithBackoff(key requestKey, request func() (*ticket, error)) (*ticket, error) {
	last := c.failures[key]
	if time.Now().Before(last.retryAt) {
		return nil, last.err
	}

	t, err := request()
	backoff := rejectionBackoff
	switch {
	case err == nil:
		delete(c.failures, key)
		return t, nil
	case errors.Is(err, errNoKDC):
		backoff = outageBackoff
	case errors.Is(err, errOldKey) && errors.Is(last.err, errOldKey):
		backoff = oldKeyBackoff
	}
	c.failures[key] = failure{err: err, retryAt: time.Now().Add(backoff)}
	return nil, err
}
