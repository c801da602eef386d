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

// A Service identifies the Kerberos service that a client authenticates to.
type Service struct {
	Name  string // such as kafka
	Host  string // as it was dialled; "" if Name is the principal's whole name
	Realm string // "" for the host's realm in krb5.conf, or else the client's realm

	// Literal keeps the host's other names from being tried if the KDC doesn't know this one.
	Literal bool
}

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

// ensureTGT returns a valid TGT and keeps it in c.tgt. It tries the ticket cache first, then the
// TGT that the client already has, and finally a login with the keytab.
func (c *Client) ensureTGT() (*ticket, error) {
	var cacheErr error
	if c.login.UseCache {
		cacheErr = c.loadCache()
		if cacheErr == nil { // loadCache has checked that c.tgt is valid
			return c.tgt, nil
		}
	}
	if c.tgt.validFor(reuseMargin) {
		return c.tgt, nil
	}
	if !c.login.UseKeytab {
		return nil, cacheErr
	}

	keys, err := c.login.readKeytab()
	if err != nil {
		return nil, err
	}
	key := requestKey{keytabHash: sha256.Sum256([]byte(keys.String()))}
	tgt, err := c.requestWithBackoff(key, func() (*ticket, error) {
		return c.login.Config.logIn(c.login.principal(), keys)
	})
	if err == nil {
		c.tgt = tgt
	}
	return tgt, err
}

// loadCache replaces c.tgt with the TGT in the ticket cache if that one expires later. It returns
// an error if the cache can't be used, or if both tickets have expired.
func (c *Client) loadCache() error {
	// Insist on the first principal. A kinit for another purpose must not change who kstate is.
	login := c.login
	if c.tgt != nil {
		login.Principal = c.tgt.client.String()
	}
	cached, err := login.readCache()
	if err != nil {
		return err
	}

	if c.tgt == nil || cached.expiresAt.After(c.tgt.expiresAt) {
		c.tgt = cached
		c.scheduleRenewal()
	}
	if !c.tgt.validFor(0) {
		expiry := c.tgt.expiresAt.Local().Format("2006-01-02 at 15:04:05")
		return fmt.Errorf("the ticket expired on %s. Run: %s", expiry, login.kinitCommand(c.tgt.client))
	}
	return nil
}

// scheduleRenewal arranges for the TGT to be renewed after half of its remaining lifetime, which
// leaves time for more attempts. The renewal can't wait for the next connection, because the KDC
// doesn't renew an expired ticket.
func (c *Client) scheduleRenewal() {
	if c.renewal != nil {
		c.renewal.Stop()
	}
	if !c.tgt.validFor(time.Second) || !c.tgt.renewTill.After(c.tgt.expiresAt) {
		return
	}

	c.renewal = time.AfterFunc(time.Until(c.tgt.expiresAt)/2, func() {
		c.kdcMu.Lock()
		defer c.kdcMu.Unlock()

		realm := c.tgt.client.Realm
		if renewed, err := c.login.Config.requestFromTGS(c.tgt, tgsPrincipal(realm, realm), renewTicket); err == nil {
			c.tgt = renewed
		}
		c.scheduleRenewal() // whether or not this attempt has succeeded
	})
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
