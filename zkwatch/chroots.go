package zkwatch

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// The limits of FindChroots.
const (
	searchDepth = 5
	searchLists = 5000
)

// FindChroots searches the whole ensemble for Kafka clusters: znodes that have brokers/ids
// below them. It goes 5 levels deep and lists the children of at most 5000 znodes. The
// result is sorted; "/" stands for no chroot.
func (c *Conn) FindChroots(ctx context.Context) ([]string, error) {
	var found []string
	lists := 1
	err := c.crawl(ctx, crawling{first: []read{{path: "/", kind: readChildren}}, land: func(r read, v *value) []read {
		if parent, ok := strings.CutSuffix(r.path, model.BrokersPath); ok {
			if slices.Contains(v.children, "ids") {
				found = append(found, max(parent, "/"))
			}
			return nil
		}
		if strings.Count(r.path, "/") >= searchDepth {
			return nil
		}
		kafka := slices.Contains(v.children, "brokers")
		var more []read
		for _, name := range v.children {
			path := model.ChildPath(r.path, name)
			own := model.ParsePath("/"+name).Kind != model.UnknownZnode
			isNoCluster := path == "/zookeeper" || strings.HasPrefix(path, model.LabChrootPrefix)
			if isNoCluster || lists >= searchLists || (kafka && own && name != "brokers") {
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

// NoKafkaError says that there is no /brokers/ids under the chroot.
type NoKafkaError struct {
	Address    Address
	Candidates []string // chroots that have one; "/" stands for no chroot
	Labs       []string // chroots of kstate's own labs, which are no candidates
}

// Error names the missing path, and the chroots to try instead.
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

// RequireKafka returns nil if there is a Kafka cluster under the chroot, and a
// *NoKafkaError if there is none. It returns another error if it can't tell, such as a
// *PathError if it may not read the znode.
func (c *Conn) RequireKafka(ctx context.Context) error {
	var code model.Code
	path := model.JoinChroot(c.address.Chroot, model.BrokerIDsPath)
	err := c.crawl(ctx, crawling{first: []read{{path: path}}, land: func(_ read, v *value) []read {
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
	err = c.crawl(ctx, crawling{first: []read{{path: "/", kind: readChildren}}, land: func(_ read, v *value) []read {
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
