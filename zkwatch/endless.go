package zkwatch

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
)

// Upper bounds on the size and depth of a plausible znode tree. Kafka's own paths have at most 7
// elements, and a ZooKeeper-based cluster has at most about 200,000 partitions, with 2 znodes each.
const (
	maxZnodes    = 5_000_000
	maxPathDepth = 64
)

// ErrEndless indicates that a server's znode tree is larger or deeper than any real cluster's. The
// server is either broken or fabricating znodes.
var ErrEndless = errors.New("the tree has no end; this server is broken or hostile")

// checkTreeSize returns an error that wraps ErrEndless if the tree is too large or too deep to be
// real. found is the number of znodes discovered so far. path is the latest one, without the chroot.
func (c *Conn) checkTreeSize(path string, found int) error {
	znodeLimit := cmp.Or(c.opt.znodeLimit, maxZnodes)

	var reason string
	switch {
	case found > znodeLimit:
		reason = fmt.Sprintf("more than %d znodes", znodeLimit)
	case strings.Count(path, "/") > maxPathDepth:
		reason = fmt.Sprintf("more than %d names in one path", maxPathDepth)
	default:
		return nil
	}
	return fmt.Errorf("ZooKeeper %s: %w: %s, at %.100q", c.address, ErrEndless, reason, c.joinChroot(path))
}
