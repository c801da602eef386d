package migrate

import (
	"strings"

	"kstate/model"
)

// znodes checks what is not a topic or a broker. It looks at every znode of the file once.
func (c *checker) znodes() {
	for z := range c.f.All {
		for _, a := range c.f.ACL(z.Path) {
			if a.Scheme != "world" {
				c.once("secured-znodes", a.Scheme+":"+a.ID)
			}
		}
		c.znode(z.Path, z.Data, z.Err == "")
	}
}

// znode checks one znode. Without readable, its data is not known.
func (c *checker) znode(path string, data []byte, readable bool) {
	ref := model.ParsePath(path)
	switch ref.Kind {
	case model.ProducerIDBlockZnode:
		if _, err := model.DecodeProducerIDBlock(path, data); readable && data != nil && err != nil {
			c.add("producer-id-block-malformed", path)
		}
	case model.ConfigEntityZnode:
		c.config(ref, path, data, readable)
	case model.ConsumersZnode:
		if group, offsets, ok := strings.Cut(ref.Name, "/offsets/"); ok && !strings.Contains(group, "/") && offsets != "" {
			c.once("old-consumer-offsets", model.ConsumersPath+"/"+group)
		}
	case model.DelegationTokenZnode:
		if model.ParentPath(path) == model.DelegationTokensPath {
			c.once("delegation-tokens", model.DelegationTokensPath)
			if readable && model.CheckDelegationToken(path, data) != nil {
				c.add("delegation-token-malformed", path)
			}
		}
	case model.ACLZnode:
		c.acl(path, data, readable)
	}
}

// acl checks the access control list of a resource, or the parent of those of a type.
func (c *checker) acl(path string, data []byte, readable bool) {
	for _, root := range []string{model.ACLPath, model.PrefixedACLPath} {
		below, ok := strings.CutPrefix(path, root+"/")
		if !ok {
			continue
		}
		kind, name, isList := strings.Cut(below, "/")
		switch {
		case !model.IsACLType(kind):
			c.once("acl-resource-type-unknown", root+"/"+kind)
		case isList && !strings.Contains(name, "/") && readable:
			if err := model.CheckACL(path, data); err != nil {
				c.add("acl-malformed", path).because(seen(err))
			}
		}
	}
}
