package migrate

import (
	"strings"

	"kstate/model"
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
	ref := model.ParsePath(path)
	switch ref.Kind {
	case model.ProducerIDBlockZnode:
		_, err := model.DecodeProducerIDBlock(path, data)
		if readable && data != nil && err != nil {
			c.add("producer-id-block-malformed", path)
		}
	case model.ConfigEntityZnode:
		c.checkConfig(ref, path, data, readable)
	case model.ConsumersZnode:
		// Old consumers keep their offsets below /consumers/GROUP/offsets.
		group, offsets, ok := strings.Cut(ref.Name, "/offsets/")
		if ok && !strings.Contains(group, "/") && offsets != "" {
			c.addOnce("old-consumer-offsets", model.ConsumersPath+"/"+group)
		}
	case model.DelegationTokenZnode:
		if model.ParentPath(path) == model.DelegationTokensPath {
			c.addOnce("delegation-tokens", model.DelegationTokensPath)
			if readable && model.CheckDelegationToken(path, data) != nil {
				c.add("delegation-token-malformed", path)
			}
		}
	case model.ACLZnode:
		c.checkACL(path, data, readable)
	}
}

// checkACL checks a znode that stores Kafka's ACLs. Below one of the two roots, its path is TYPE for
// a resource type, or TYPE/NAME for the ACLs of one resource.
func (c *checker) checkACL(path string, data []byte, readable bool) {
	for _, root := range []string{model.ACLPath, model.PrefixedACLPath} {
		relative, ok := strings.CutPrefix(path, root+"/")
		if !ok {
			continue
		}

		resourceType, name, hasName := strings.Cut(relative, "/")
		isResource := hasName && !strings.Contains(name, "/")
		switch {
		case !model.IsACLType(resourceType):
			c.addOnce("acl-resource-type-unknown", root+"/"+resourceType)
		case isResource && readable:
			if err := model.CheckACL(path, data); err != nil {
				c.add("acl-malformed", path).because(decodeProblem(err))
			}
		}
	}
}
