package state

import (
	"cmp"
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// WithoutSecrets returns a snapshot that can be copied. It has no delegation tokens and no
// notifications about them. Below /config, it lacks every setting that may be a secret: SCRAM
// credentials, passwords, keys, and settings of brokers that Kafka doesn't know. If such a config
// can't be decoded, its data is null. So is that of another application's znode that looks like a secret.
// dropped is how many znodes were removed or changed.
func (s *Snapshot) WithoutSecrets() (clean *Snapshot, dropped int) {
	clean = s.Fork()
	dropped = dropSecrets(&clean.Znodes)
	if clean.Outside != nil {
		dropped += dropSecrets(clean.Outside)
	}
	return clean, dropped
}

// dropSecrets cleans every cluster in a tree. A znode belongs to the nearest one above it.
func dropSecrets(t *znodes.Tree) (dropped int) {
	var visit func(root, whole string, n *znodes.Node)
	visit = func(root, whole string, n *znodes.Node) {
		path := strings.TrimPrefix(whole, root)
		if below(model.DelegationTokensPath, path) || below(model.DelegationTokenChangesPath, path) {
			dropped += 1 + n.Below()
			t.Remove(whole)
			return
		}
		if clean, changed := withoutSecrets(path, n.Data); changed {
			t.Edit(cmp.Or(whole, "/")).Data = clean
			dropped++
		}
		if beginsCluster(path, n) {
			root = whole
		}
		for name, child := range n.Children() {
			visit(root, whole+"/"+name, child)
		}
	}
	before := t.Fork()
	visit("", "", before.Find("/"))
	return dropped
}

// PathInCluster returns the path of a znode in the nearest cluster above it, which decides what in it is secret.
func PathInCluster(t *znodes.Tree, whole string) string {
	root := 0 // the length of that cluster's chroot
	end := 0
	n := t.Find("/")
	for name := range strings.SplitSeq(strings.TrimPrefix(whole, "/"), "/") {
		if n == nil {
			break
		}
		if beginsCluster(whole[root:end], n) {
			root = end
		}
		n = n.Child(name)
		end += len("/") + len(name)
	}
	return whole[root:]
}

// beginsCluster takes the node's path in the cluster above it. Below /config, users choose the names.
func beginsCluster(path string, n *znodes.Node) bool {
	return mayHaveSecrets(n) && !below(model.ConfigPath, path)
}

// mayHaveSecrets finds the root of a cluster, also if little is left of it.
func mayHaveSecrets(n *znodes.Node) bool {
	return isClusterRoot(n) || hasChild(n, "config", "users") || hasChild(n, "config", "brokers") || hasChild(n, "delegation_token", "tokens")
}

func below(root, path string) bool { return strings.HasPrefix(path, root+"/") }

// withoutSecrets removes the secrets from a znode's data. If there are none,
// it returns the same bytes.
func withoutSecrets(path string, data []byte) (clean []byte, changed bool) {
	config, secret, readable := model.SecretSettings(path, data)
	switch {
	case !readable:
		return nil, true
	case secret == nil:
		return data, false
	}
	for _, name := range secret {
		delete(config, name)
	}
	return model.EncodeConfig(config), true
}
