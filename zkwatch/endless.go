package zkwatch

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"kstate/model"
)

// The limits of a tree. Kafka's own paths have at most 7 names, and clusters with ZooKeeper
// have at most some 200,000 partitions, with 2 znodes each.
const (
	maxZnodes = 5_000_000
	maxNames  = 64
)

// ErrEndless says that a server has more znodes than any cluster: it is broken, or invents
// them.
var ErrEndless = errors.New("the tree has no end; this server is broken or hostile")

// checkEnd returns ErrEndless if the tree is too large to be real. found is how many znodes
// were found so far, the last at path.
func (c *Conn) checkEnd(path string, found int) error {
	most := cmp.Or(c.opt.znodeLimit, maxZnodes)
	why := ""
	switch {
	case found > most:
		why = fmt.Sprintf("more than %d znodes", most)
	case strings.Count(path, "/") > maxNames:
		why = fmt.Sprintf("more than %d names in one path", maxNames)
	default:
		return nil
	}
	return fmt.Errorf("ZooKeeper %s: %w: %s, at %.100q", c.address, ErrEndless, why, model.JoinChroot(c.address.Chroot, path))
}
