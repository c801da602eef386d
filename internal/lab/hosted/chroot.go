package hosted

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A Chroot is the znode that contains one lab's data on an external ZooKeeper. It is safe for
// concurrent use.
type Chroot struct {
	address zkwatch.Address
	timeout time.Duration
	conn    *zkwatch.Conn // for the lab's own reads and writes
	clients connPool

	mu         sync.Mutex              // guards the fields below
	created    bool                    // the chroot znode may exist, so Close must delete it
	closed     bool                    // the lab may no longer write
	sessions   map[int64]*zkwatch.Conn // the connections opened by CreateSession, by session ID
	partitions map[string]int          // the number of partitions, by topic
}

// Connect picks a random chroot name and connects to servers, waiting up to timeout. It writes
// nothing to ZooKeeper. onState is used as zkwatch.Options.OnState.
func Connect(ctx context.Context, servers []string, timeout time.Duration, onState func(zkwatch.State)) (*Chroot, error) {
	const suffixLength = 10 // 50 bits
	name := znode.LabChrootPrefix + strings.ToLower(rand.Text()[:suffixLength])
	address := zkwatch.Address{Servers: servers, Chroot: name}

	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := zkwatch.Dial(ctx, zkwatch.Options{
		Servers:        address.String(),
		SessionTimeout: timeout,
		Gate:           zkwatch.Lab(),
		OnState:        onState,
	})
	if err != nil {
		return nil, err
	}

	return &Chroot{
		address:    address,
		timeout:    timeout,
		conn:       conn,
		sessions:   map[int64]*zkwatch.Conn{},
		partitions: map[string]int{},
	}, nil
}

// Address returns the ZooKeeper servers and the lab's chroot path.
func (c *Chroot) Address() zkwatch.Address { return c.address }

// Options returns the connection options for an additional client. The client can't write unless
// the caller sets a Gate.
func (c *Chroot) Options() zkwatch.Options {
	return zkwatch.Options{Servers: c.address.String(), SessionTimeout: c.timeout, Dialer: c.clients.dial}
}

// Create creates the chroot znode.
func (c *Chroot) Create() error {
	code := c.do(model.Op{Kind: model.OpCreate, Path: "/"}).Code

	// After an error other than NOAUTH, the server may still have created the znode.
	c.mu.Lock()
	defer c.mu.Unlock()
	c.created = code != model.CodeNoAuth

	switch code {
	case model.CodeOK, model.CodeNodeExists: // nobody else knows the name, so the request was repeated
		return nil
	case model.CodeNoAuth:
		return fmt.Errorf("cannot create %s: the root is not writable for the lab, which has no login (NOAUTH); nothing was written", c.address)
	}
	return fmt.Errorf("cannot create %s: %s", c.address, code)
}

// Unreachable returns an error if the connection to ZooKeeper is down.
func (c *Chroot) Unreachable() error {
	if !isConnected(c.conn) {
		return fmt.Errorf("ZooKeeper %s does not answer", strings.Join(c.address.Servers, ","))
	}
	return nil
}

// Wipe deletes everything under the chroot so that a new cluster can use it. The previous cluster
// must have stopped.
func (c *Chroot) Wipe(ctx context.Context) error {
	c.closeSessions()
	c.mu.Lock()
	clear(c.partitions)
	c.mu.Unlock()
	return c.remove(ctx, onlyContents)
}

// A removalScope says whether remove deletes the chroot znode itself.
type removalScope int

const (
	onlyContents removalScope = iota
	includingRoot
)

// remove deletes the lab's znodes. It retries for a few seconds, because a lost connection may return
// and an outside client may still be writing.
func (c *Chroot) remove(ctx context.Context, scope removalScope) error {
	const (
		attempts = 25
		pause    = 200 * time.Millisecond
	)
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()

	var err error
	for range attempts {
		err = c.removeOnce(ctx, scope)
		if err == nil || ctx.Err() != nil {
			break
		}
		time.Sleep(pause)
	}
	return err
}

func (c *Chroot) removeOnce(ctx context.Context, scope removalScope) error {
	if err := c.Unreachable(); err != nil {
		return err
	}
	if err := c.conn.Sync(ctx); err != nil {
		return err
	}
	tree, err := c.conn.ReadTree(ctx, []string{"/"}, nil)
	if err != nil {
		return err
	}

	call := &model.Call{}
	for _, z := range slices.Backward(tree) { // children first
		if z.Path != "/" || scope == includingRoot {
			call.Ops = append(call.Ops, model.Op{Kind: model.OpDelete, Path: z.Path, Version: model.AnyVersion})
		}
	}
	if call.Ops == nil {
		return nil
	}

	for i, r := range perform(c.conn, call) {
		if r.Code != model.CodeOK && r.Code != model.CodeNoNode {
			return fmt.Errorf("delete %s: %s", znode.JoinChroot(c.address.Chroot, call.Ops[i].Path), r.Code)
		}
	}
	return nil
}

// Close disconnects the lab's clients, ends their sessions and deletes the chroot.
func (c *Chroot) Close() error {
	defer c.conn.Close()
	c.mu.Lock()
	c.closed = true
	created := c.created
	c.mu.Unlock()

	c.closeSessions()
	for _, session := range c.clients.close() {
		c.Expire(session)
	}

	if !created {
		return nil
	}
	if err := c.remove(context.Background(), includingRoot); err != nil {
		return fmt.Errorf("could not remove the lab's znode: %w. %s", err, HowToRemove(c.address))
	}
	return nil
}

// HowToRemove returns instructions for deleting a lab's chroot manually with zkCli.sh.
func HowToRemove(lab zkwatch.Address) string {
	return "To remove it (in ZooKeeper 3.4, with rmr for deleteall):\n  zkCli.sh -server " + strings.Join(lab.Servers, ",") + " deleteall " + lab.Chroot
}

// Abandoned returns the addresses of other labs on the same servers that have no controller and no
// registered brokers. It doesn't write to ZooKeeper.
func (c *Chroot) Abandoned(ctx context.Context) (labs []zkwatch.Address, err error) {
	opt := c.Options()
	opt.Servers = strings.Join(c.address.Servers, ",")
	root, err := zkwatch.Dial(ctx, opt)
	if err != nil {
		return nil, err
	}
	defer root.Close()

	listing := perform(root, &model.Call{Ops: []model.Op{{Kind: model.OpChildren, Path: "/"}}})[0]
	if listing.Code != model.CodeOK {
		return nil, errors.New("cannot look for other labs: list /: " + listing.Code.String())
	}

	for _, name := range listing.Children {
		path := "/" + name
		suffix, isLab := strings.CutPrefix(path, znode.LabChrootPrefix)
		// The user will see the path in a shell command. The characters of a topic name are safe there.
		if !isLab || model.ValidateTopicName(suffix) != nil {
			continue
		}

		results := perform(root, &model.Call{Ops: []model.Op{
			{Kind: model.OpExists, Path: path + znode.ControllerPath},
			{Kind: model.OpExists, Path: path + znode.BrokerIDsPath},
		}})
		controller, brokers := results[0], results[1]
		if controller.Code == model.CodeNoNode && brokers.Stat.NumChildren == 0 {
			labs = append(labs, zkwatch.Address{Servers: c.address.Servers, Chroot: path})
		}
	}
	return labs, nil
}
