package zkwatch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// Limits on how deep FindChroots searches and how many znodes it lists.
const (
	maxSearchDepth    = 5
	maxSearchListings = 5000
)

// FindChroots searches the whole ZooKeeper tree for Kafka clusters and returns their chroots in
// sorted order, with "/" for a cluster at the root. A cluster is recognized by its brokers/ids
// znode. The search goes 5 levels deep, lists the children of at most 5000 znodes and skips the
// chroots of kstate's labs.
func (c *Conn) FindChroots(ctx context.Context) ([]string, error) {
	search := chrootSearch{listings: 1} // for the root
	err := c.crawl(ctx, crawlSpec{
		initial:  []read{{path: "/", kind: readChildren}},
		onResult: search.handleChildren,
	})
	slices.Sort(search.chroots)
	return search.chroots, err
}

// A chrootSearch holds the state of one call to FindChroots.
type chrootSearch struct {
	chroots  []string
	listings int // the number of znodes whose children have been requested
}

// handleChildren examines the children of one znode, and returns the reads that list theirs.
func (s *chrootSearch) handleChildren(r read, res *readResult) []read {
	if parent, isBrokers := strings.CutSuffix(r.path, znode.BrokersPath); isBrokers {
		if slices.Contains(res.children, "ids") {
			s.chroots = append(s.chroots, cmp.Or(parent, "/"))
		}
		return nil
	}
	if strings.Count(r.path, "/") >= maxSearchDepth {
		return nil
	}

	looksLikeCluster := slices.Contains(res.children, "brokers")
	var next []read
	for _, name := range res.children {
		if s.listings >= maxSearchListings {
			break
		}
		path := znode.ChildPath(r.path, name)
		if path == "/zookeeper" || strings.HasPrefix(path, znode.LabChrootPrefix) {
			continue
		}

		// Don't search a cluster's own subtrees, such as /config, for further clusters.
		isKafkaName := znode.ParsePath("/"+name).Kind != znode.UnknownKind
		if looksLikeCluster && isKafkaName && name != "brokers" {
			continue
		}

		s.listings++
		next = append(next, read{path: path, kind: readChildren})
	}
	return next
}

// A NoKafkaError reports that /brokers/ids does not exist under the chroot.
type NoKafkaError struct {
	Address    Address
	Candidates []string // chroots that contain a Kafka cluster; "/" means no chroot
	Labs       []string // chroots of kstate's simulated clusters, which Candidates omits
}

// Error returns a message with the missing path and the chroots to try instead.
func (e *NoKafkaError) Error() string {
	where := "without a chroot"
	if e.Address.Chroot != "" {
		where = "under the chroot " + e.Address.Chroot
	}
	missing := znode.JoinChroot(e.Address.Chroot, znode.BrokerIDsPath)
	msg := fmt.Sprintf("ZooKeeper %s: no Kafka cluster %s: %s does not exist", e.Address, where, missing)

	if len(e.Candidates) == 0 {
		return msg + ", and there is no cluster under any other chroot"
	}
	return msg + "; there is one under " + strings.Join(e.Candidates, ", ")
}

// RequireKafka checks that there is a Kafka cluster under the chroot and returns a *NoKafkaError if
// there isn't. Any other error means that the check itself failed. For example, the error is a
// *PathError if the connection isn't authorized to read /brokers/ids.
func (c *Conn) RequireKafka(ctx context.Context) error {
	path := c.joinChroot(znode.BrokerIDsPath)
	var code model.Code
	err := c.crawl(ctx, crawlSpec{
		initial: []read{{path: path}},
		onResult: func(_ read, res *readResult) []read {
			code = res.code
			return nil
		},
	})
	switch {
	case err != nil:
		return err
	case code == model.CodeOK:
		return nil
	case code != model.CodeNoNode:
		return &PathError{Op: "get", Path: path, Code: code}
	}

	// There is no cluster here. Look for the chroot that the user may have meant.
	candidates, err := c.FindChroots(ctx)
	if err != nil {
		return err
	}
	labs, err := c.findLabs(ctx)
	if err != nil {
		return err
	}
	return &NoKafkaError{Address: c.address, Candidates: candidates, Labs: labs}
}

// findLabs returns the chroots of kstate's simulated clusters, in sorted order.
func (c *Conn) findLabs(ctx context.Context) ([]string, error) {
	var labs []string
	err := c.crawl(ctx, crawlSpec{
		initial: []read{{path: "/", kind: readChildren}},
		onResult: func(_ read, res *readResult) []read {
			for _, name := range slices.Sorted(slices.Values(res.children)) {
				if path := "/" + name; strings.HasPrefix(path, znode.LabChrootPrefix) {
					labs = append(labs, path)
				}
			}
			return nil
		},
	})
	return labs, err
}
