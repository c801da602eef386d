package kerberos

import (
	"crypto/sha256"
	"fmt"
	"time"
)

// This file keeps a Client's ticket-granting ticket (TGT) valid. The TGT is loaded from a ticket
// cache and renewed in the background, or obtained by logging in with a keytab. The caller of each
// method must hold c.kdcMu.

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
