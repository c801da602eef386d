package zkwatch

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"kstate/model"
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

// checkTreeSize returns ErrEndless if the tree is too large to be real. found is how many znodes
// were found so far, the last at path.
func (c *Conn) checkTreeSize(path string, found int) error {
	most := cmp.Or(c.opt.znodeLimit, maxZnodes)
	why := ""
	switch {
	case found > most:
		why = fmt.Sprintf("more than %d znodes", most)
	case strings.Count(path, "/") > maxPathDepth:
		why = fmt.Sprintf("more than %d names in one path", maxPathDepth)
	default:
		return nil
	}
	return fmt.Errorf("ZooKeeper %s: %w: %s, at %.100q", c.address, ErrEndless, why, model.JoinChroot(c.address.Chroot, path))
}
