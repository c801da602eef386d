package zkwatch

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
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
	var found []string
	lists := 1
	err := c.crawl(ctx, crawlSpec{initial: []read{{path: "/", kind: readChildren}}, onResult: func(r read, v *readResult) []read {
		if parent, ok := strings.CutSuffix(r.path, model.BrokersPath); ok {
			if slices.Contains(v.children, "ids") {
				found = append(found, max(parent, "/"))
			}
			return nil
		}
		if strings.Count(r.path, "/") >= maxSearchDepth {
			return nil
		}
		kafka := slices.Contains(v.children, "brokers")
		var more []read
		for _, name := range v.children {
			path := model.ChildPath(r.path, name)
			own := model.ParsePath("/"+name).Kind != model.UnknownZnode
			isNoCluster := path == "/zookeeper" || strings.HasPrefix(path, model.LabChrootPrefix)
			if isNoCluster || lists >= maxSearchListings || (kafka && own && name != "brokers") {
				continue
			}
			lists++
			more = append(more, read{path: path, kind: readChildren})
		}
		return more
	}})
	slices.Sort(found)
	return found, err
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
	msg := fmt.Sprintf("ZooKeeper %s: no Kafka cluster %s: %s does not exist", e.Address, where, model.JoinChroot(e.Address.Chroot, model.BrokerIDsPath))
	if len(e.Candidates) == 0 {
		return msg + ", and there is no cluster under any other chroot"
	}
	return msg + "; there is one under " + strings.Join(e.Candidates, ", ")
}

// RequireKafka checks that there is a Kafka cluster under the chroot and returns a *NoKafkaError if
// there isn't. Any other error means that the check itself failed. For example, the error is a
// *PathError if the connection isn't authorized to read /brokers/ids.
func (c *Conn) RequireKafka(ctx context.Context) error {
	var code model.Code
	path := model.JoinChroot(c.address.Chroot, model.BrokerIDsPath)
	err := c.crawl(ctx, crawlSpec{initial: []read{{path: path}}, onResult: func(_ read, v *readResult) []read {
		code = v.code
		return nil
	}})
	switch {
	case err != nil:
		return err
	case code == model.CodeOK:
		return nil
	case code != model.CodeNoNode:
		return &PathError{Op: "get", Path: path, Code: code}
	}
	candidates, err := c.FindChroots(ctx)
	if err != nil {
		return err
	}
	none := &NoKafkaError{Address: c.address, Candidates: candidates}
	err = c.crawl(ctx, crawlSpec{initial: []read{{path: "/", kind: readChildren}}, onResult: func(_ read, v *readResult) []read {
		for _, name := range slices.Sorted(slices.Values(v.children)) {
			if strings.HasPrefix("/"+name, model.LabChrootPrefix) {
				none.Labs = append(none.Labs, "/"+name)
			}
		}
		return nil
	}})
	if err != nil {
		return err
	}
	return none
}
