package migrate

import (
	"strings"

	"kstate/model/znode"
)

// checkOtherZnodes visits each znode of the snapshot once. It checks the ZooKeeper ACLs, and the data
// of those znodes that don't describe topics or brokers.
func (c *checker) checkOtherZnodes() {
	for z := range c.snapshot.All {
		for _, a := range c.snapshot.ACL(z.Path) {
			if a.Scheme != "world" {
				c.addOnce("secured-znodes", a.Scheme+":"+a.ID)
			}
		}
		c.checkZnode(z.Path, z.Data, z.Err == "")
	}
}

// checkZnode checks one znode. Its data is unknown unless readable is true.
func (c *checker) checkZnode(path string, data []byte, readable bool) {
	ref := znode.ParsePath(path)
	switch ref.Kind {
	case znode.ProducerIDBlockKind:
		_, err := znode.DecodeProducerIDBlock(path, data)
		if readable && data != nil && err != nil {
			c.add("producer-id-block-malformed", path)
		}
	case znode.ConfigEntityKind:
		c.checkConfig(ref, path, data, readable)
	case znode.ConsumersKind:
		// Old consumers keep their offsets below /consumers/GROUP/offsets.
		group, offsets, ok := strings.Cut(ref.Name, "/offsets/")
		if ok && !strings.Contains(group, "/") && offsets != "" {
			c.addOnce("old-consumer-offsets", znode.ConsumersPath+"/"+group)
		}
	case znode.DelegationTokenKind:
		if znode.ParentPath(path) == znode.DelegationTokensPath {
			c.addOnce("delegation-tokens", znode.DelegationTokensPath)
			if readable && znode.CheckDelegationToken(path, data) != nil {
				c.add("delegation-token-malformed", path)
			}
		}
	case znode.ACLKind:
		c.checkACL(path, data, readable)
	}
}

// checkACL checks a znode that stores Kafka's ACLs. Below one of the two roots, its path is TYPE for
// a resource type, or TYPE/NAME for the ACLs of one resource.
func (c *checker) checkACL(path string, data []byte, readable bool) {
	for _, root := range []string{znode.ACLPath, znode.PrefixedACLPath} {
		relative, ok := strings.CutPrefix(path, root+"/")
		if !ok {
			continue
		}

		resourceType, name, hasName := strings.Cut(relative, "/")
		isResource := hasName && !strings.Contains(name, "/")
		switch {
		case !znode.IsACLType(resourceType):
			c.addOnce("acl-resource-type-unknown", root+"/"+resourceType)
		case isResource && readable:
			if err := znode.CheckACL(path, data); err != nil {
				c.add("acl-malformed", path).because(decodeProblem(err))
			}
		}
	}
}
