package migrate

import (
	"errors"
	"strings"

	"kstate/model"
	"kstate/model/znode"
)

// This file checks the znodes that describe neither topics nor brokers: the block of producer IDs,
// configs, old consumers' offsets, delegation tokens and Kafka's ACLs.

// checkOtherZnodes checks the data of those znodes, and the ZooKeeper ACLs of all znodes.
func (c *checker) checkOtherZnodes() {
	for z := range c.snapshot.All {
		c.checkZooKeeperACL(z.Path)

		ref := znode.ParsePath(z.Path)
		switch ref.Kind {
		case znode.ProducerIDBlockKind:
			c.checkProducerIDBlock(z)
		case znode.ConfigEntityKind:
			c.checkConfig(ref, z.Path, z.Data, znodeWasRead(z))
		case znode.ConsumersKind:
			c.checkOldConsumer(ref.Name)
		case znode.DelegationTokenKind:
			c.checkDelegationToken(z)
		case znode.ACLKind:
			c.checkKafkaACL(z, znode.ACLPath)
			c.checkKafkaACL(z, znode.PrefixedACLPath)
		}
	}
}

// znodeWasRead reports whether kstate could read z. If not, z.Data says nothing.
func znodeWasRead(z model.Znode) bool { return z.Err == "" }

// readFailed reports whether kstate can't know what a znode contains or whether it exists.
func (c *checker) readFailed(path string) bool {
	if znodeErr, ok := c.cluster.ZnodeError(path); ok {
		return znodeErr.ReadFailed
	}
	return c.cluster.Lookup(path).Err != ""
}

// checkZooKeeperACL reports the identities in a znode's ACL, which the KRaft controllers will need.
func (c *checker) checkZooKeeperACL(path string) {
	for _, entry := range c.snapshot.ACL(path) {
		if entry.Scheme != "world" {
			c.addOnce("secured-znodes", entry.Scheme+":"+entry.ID)
		}
	}
}

func (c *checker) checkProducerIDBlock(z model.Znode) {
	// To Kafka, null data means that no block has been allocated yet.
	if !znodeWasRead(z) || z.Data == nil {
		return
	}
	if _, err := znode.DecodeProducerIDBlock(z.Path, z.Data); err != nil {
		c.add("producer-id-block-malformed", z.Path)
	}
}

// checkOldConsumer reports a consumer group that keeps its offsets in ZooKeeper. The path is relative
// to /consumers. That of an offset is GROUP/offsets/TOPIC/PARTITION.
func (c *checker) checkOldConsumer(relativePath string) {
	group, rest, found := strings.Cut(relativePath, "/offsets/")
	isBelowOffsets := found && rest != "" && !strings.Contains(group, "/")
	if isBelowOffsets {
		c.addOnce("old-consumer-offsets", znode.ConsumersPath+"/"+group)
	}
}

func (c *checker) checkDelegationToken(z model.Znode) {
	if znode.ParentPath(z.Path) != znode.DelegationTokensPath {
		return // z is in the tokens' subtree, but isn't a token
	}

	c.addOnce("delegation-tokens", znode.DelegationTokensPath)
	if znodeWasRead(z) && znode.CheckDelegationToken(z.Path, z.Data) != nil {
		c.add("delegation-token-malformed", z.Path)
	}
}

// checkKafkaACL checks z if it is below root, which holds either the literal or the prefixed ACLs.
// There, ROOT/TYPE stands for a resource type, and ROOT/TYPE/NAME has the ACLs of one resource.
func (c *checker) checkKafkaACL(z model.Znode, root string) {
	relativePath, isBelowRoot := strings.CutPrefix(z.Path, root+"/")
	if !isBelowRoot {
		return
	}

	resourceType, name, hasName := strings.Cut(relativePath, "/")
	if !znode.IsACLType(resourceType) {
		c.addOnce("acl-resource-type-unknown", root+"/"+resourceType)
		return
	}

	isResource := hasName && !strings.Contains(name, "/")
	if !isResource || !znodeWasRead(z) {
		return
	}
	if err := znode.CheckACL(z.Path, z.Data); err != nil {
		c.add("acl-malformed", z.Path).because(decodeProblem(err))
	}
}

// decodeProblem describes what is wrong with a znode's data, without the znode's path.
func decodeProblem(err error) string {
	if bad, ok := errors.AsType[*znode.DecodeError](err); ok {
		return bad.Problem()
	}
	return err.Error()
}
