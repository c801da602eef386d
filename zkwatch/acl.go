package zkwatch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"

	"kstate/model"
)

// A Grant is one entry in a znode's ACL. Perms is a subset of the letters cdrwa. For the digest
// scheme, ID holds only the user name and omits the password hash.
type Grant struct{ Scheme, ID, Perms string }

// Grants returns the ACL of the znode at path. The result is empty if the znode doesn't exist or
// the connection isn't authorized to read its ACL.
func (c *Conn) Grants(ctx context.Context, path string) ([]Grant, error) {
	acl, err := c.readACL(ctx, path)
	var grants []Grant
	for _, entry := range acl {
		grants = append(grants, grantOf(entry))
	}
	return grants, err
}

// permLetters has the letter of each permission bit, starting with the lowest.
const permLetters = "rwcda"

func grantOf(entry zk.ACL) Grant {
	g := Grant{Scheme: entry.Scheme, ID: entry.ID}
	if g.Scheme == "digest" {
		g.ID, _, _ = strings.Cut(g.ID, ":") // drop the password hash
	}
	for bit, letter := range permLetters {
		if entry.Perms&(1<<bit) != 0 {
			g.Perms += string(letter)
		}
	}
	return g
}

// readACL is like Grants, but returns the entries as the server sent them. It retries if the server
// responds with an error.
func (c *Conn) readACL(ctx context.Context, path string) ([]zk.ACL, error) {
	for try := 1; ; try++ {
		acl, err := c.tryReadACL(ctx, path)
		if _, retriable := errors.AsType[*PathError](err); !retriable {
			return acl, err
		}
		if try == maxReadTries {
			return nil, c.retriesExhaustedError(err)
		}
		sleep(ctx, c.retryPause(try))
	}
}

// tryReadACL sends one getACL request, subject to the rate limit, and waits for the result.
func (c *Conn) tryReadACL(ctx context.Context, path string) ([]zk.ACL, error) {
	sleep(ctx, c.readLimiter.reserve(1))
	l, err := c.awaitLinkOrGiveUp(ctx)
	if err != nil {
		return nil, fmt.Errorf("ZooKeeper %s: cannot read who may change %s: %w", c.address, path, err)
	}

	type result struct {
		acl []zk.ACL
		err error
	}
	results := make(chan result, 1)
	l.send(opGetACL, func(e *encoder) { e.str(c.joinChroot(path)) }, func(resp response) {
		acl, err := c.aclFromResponse(path, resp)
		results <- result{acl, err}
	})

	select {
	case res := <-results:
		return res.acl, res.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// aclFromResponse interprets the response to a getACL of path.
func (c *Conn) aclFromResponse(path string, resp response) ([]zk.ACL, error) {
	switch {
	case resp.lost:
		return nil, fmt.Errorf("ZooKeeper %s: the connection broke while reading who may change %s", c.address, path)
	case isReadFailure(resp.code):
		return nil, &PathError{Op: "getACL", Path: c.joinChroot(path), Code: resp.code}
	case resp.code != model.CodeOK:
		return nil, nil // the znode is missing, or access is denied
	default:
		return decodeACL(resp.body)
	}
}

// Identities returns the distinct identities in the ACLs of the given znodes, as sorted scheme:id
// strings. It omits world:anyone.
func (c *Conn) Identities(ctx context.Context, paths ...string) ([]string, error) {
	var identities []string
	for _, path := range paths {
		grants, err := c.Grants(ctx, path)
		if err != nil {
			return nil, err
		}
		for _, g := range grants {
			if g.Scheme != "world" {
				identities = append(identities, g.Scheme+":"+g.ID)
			}
		}
	}

	slices.Sort(identities)
	return slices.Compact(identities), nil
}

// WhoAmI returns the identities that the server associates with the connection, as scheme:id
// strings. It returns nil if the server doesn't report them, which is always the case before
// ZooKeeper 3.7. It fails if the server can't be asked.
func (c *Conn) WhoAmI(ctx context.Context) ([]string, error) {
	l, err := c.awaitLinkOrGiveUp(ctx)
	if err != nil {
		return nil, fmt.Errorf("ZooKeeper %s: cannot ask for kstate's identity: %w", c.address, err)
	}

	// A server that is too old for multiRead would close the connection on this request.
	if !l.multiRead {
		return nil, nil
	}

	results := make(chan []string, 1)
	emptyBody := func(*encoder) {}
	l.send(opWhoAmI, emptyBody, func(resp response) { results <- decodeIdentities(resp.body) })

	select {
	case identities := <-results:
		return identities, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// decodeIdentities decodes the body of a response to whoAmI. It returns nil if the body is missing
// or malformed.
func decodeIdentities(body []byte) []string {
	var identities []string
	d := decoder{b: body}
	for range d.vectorLen(2 * lengthSize) {
		scheme := d.str()
		id := d.buffer() // null for the super user, which d.str would reject
		identities = append(identities, scheme+":"+string(id))
	}
	if d.err != nil {
		return nil
	}
	return identities
}

// decodeACL decodes the body of a response to getACL.
func decodeACL(body []byte) ([]zk.ACL, error) {
	var acl []zk.ACL
	d := decoder{b: body}
	for range d.vectorLen(minACLEntrySize) {
		acl = append(acl, zk.ACL{Perms: d.int32(), Scheme: d.str(), ID: d.str()})
	}
	if d.err != nil {
		return nil, malformedResponseError(opGetACL, d.err)
	}
	return acl, nil
}
