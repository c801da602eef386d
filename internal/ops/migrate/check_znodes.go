package migrate

import (
	"strings"

	"kstate/model"
)

// checkOtherZnodes checks what is not a topic or a broker. It looks at every znode of the file once.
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

// checkZnode checks one znode. Without readable, its data is not known.
func (c *checker) checkZnode(path string, data []byte, readable bool) {
	ref := model.ParsePath(path)
	switch ref.Kind {
	case model.ProducerIDBlockZnode:
		if _, err := model.DecodeProducerIDBlock(path, data); readable && data != nil && err != nil {
			c.add("producer-id-block-malformed", path)
		}
	case model.ConfigEntityZnode:
		c.checkConfig(ref, path, data, readable)
	case model.ConsumersZnode:
		if group, offsets, ok := strings.Cut(ref.Name, "/offsets/"); ok && !strings.Contains(group, "/") && offsets != "" {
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

// checkACL checks the access control list of a resource, or the parent of those of a type.
func (c *checker) checkACL(path string, data []byte, readable bool) {
	for _, root := range []string{model.ACLPath, model.PrefixedACLPath} {
		below, ok := strings.CutPrefix(path, root+"/")
		if !ok {
			continue
		}
		kind, name, isList := strings.Cut(below, "/")
		switch {
		case !model.IsACLType(kind):
			c.addOnce("acl-resource-type-unknown", root+"/"+kind)
		case isList && !strings.Contains(name, "/") && readable:
			if err := model.CheckACL(path, data); err != nil {
				c.add("acl-malformed", path).because(decodeProblem(err))
			}
		}
	}
}
