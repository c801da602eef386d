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
	list, err := c.readACL(ctx, path)
	var grants []Grant
	for _, a := range list {
		grants = append(grants, grantOf(a))
	}
	return grants, err
}

func grantOf(a zk.ACL) Grant {
	g := Grant{Scheme: a.Scheme, ID: a.ID}
	if g.Scheme == "digest" {
		g.ID, _, _ = strings.Cut(g.ID, ":")
	}
	for i, letter := range "rwcda" { // in the order of their bits
		if a.Perms&(1<<i) != 0 {
			g.Perms += string(letter)
		}
	}
	return g
}

// readACL is Grants, with the entries as the server has sent them.
func (c *Conn) readACL(ctx context.Context, path string) ([]zk.ACL, error) {
	for try := 1; ; try++ {
		grants, err := c.tryReadACL(ctx, path)
		if _, again := errors.AsType[*PathError](err); !again {
			return grants, err
		}
		if try == maxReadTries {
			return nil, c.retriesExhaustedError(err)
		}
		sleep(ctx, c.retryPause(try))
	}
}

func (c *Conn) tryReadACL(ctx context.Context, path string) ([]zk.ACL, error) {
	sleep(ctx, c.readLimiter.reserve(1))
	l := c.session().awaitLink(ctx)
	if l == nil {
		return nil, fmt.Errorf("ZooKeeper %s: cannot read who may change %s: there is no connection", c.address, path)
	}
	type list struct {
		grants []zk.ACL
		err    error
	}
	found := make(chan list, 1)
	l.send(opGetACL, func(e *encoder) { e.str(model.JoinChroot(c.address.Chroot, path)) }, func(a response) {
		switch {
		case a.lost:
			found <- list{err: fmt.Errorf("ZooKeeper %s: the connection broke while reading who may change %s", c.address, path)}
		case isReadFailure(a.code):
			found <- list{err: &PathError{Op: "getACL", Path: model.JoinChroot(c.address.Chroot, path), Code: a.code}}
		case a.code != model.CodeOK:
			found <- list{}
		default:
			grants, err := decodeACL(a.body)
			found <- list{grants, err}
		}
	})
	select {
	case got := <-found:
		return got.grants, got.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Identities returns the distinct identities in the ACLs of the given znodes, as sorted scheme:id
// strings. It omits world:anyone.
func (c *Conn) Identities(ctx context.Context, paths ...string) ([]string, error) {
	var out []string
	for _, path := range paths {
		grants, err := c.Grants(ctx, path)
		if err != nil {
			return nil, err
		}
		for _, g := range grants {
			if g.Scheme != "world" {
				out = append(out, g.Scheme+":"+g.ID)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}

// WhoAmI returns the identities that the server associates with the connection, as scheme:id
// strings. It returns nil if the server doesn't report them, which is always the case before
// ZooKeeper 3.7.
func (c *Conn) WhoAmI(ctx context.Context) []string {
	l := c.session().awaitLink(ctx)
	if l == nil || !l.multiRead { // an old server would close the connection
		return nil
	}
	found := make(chan []string, 1)
	l.send(opWhoAmI, func(*encoder) {}, func(a response) {
		var list []string
		d := decoder{b: a.body}
		for range d.vectorLen(8) {
			list = append(list, d.str()+":"+string(d.buffer())) // the super user has no id
		}
		if d.err != nil {
			list = nil
		}
		found <- list
	})
	select {
	case list := <-found:
		return list
	case <-ctx.Done():
		return nil
	}
}

// decodeACL reads the entries in an answer.
func decodeACL(body []byte) (out []zk.ACL, err error) {
	d := decoder{b: body}
	for range d.vectorLen(12) {
		out = append(out, zk.ACL{Perms: d.int32(), Scheme: d.str(), ID: d.str()})
	}
	if d.err != nil {
		return nil, malformedResponseError(opGetACL, d.err)
	}
	return out, nil
}
