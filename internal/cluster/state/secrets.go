package state

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
)

// DropSecrets removes the secrets, so that the file can be copied. It removes delegation
// tokens and the notifications about them. Below /config, it removes every setting that may
// be a secret: SCRAM credentials, passwords, keys, and settings of brokers that Kafka
// doesn't know. If such a config can't be decoded, its data becomes null. It returns how many
// znodes it removed or changed.
func (f *File) DropSecrets() int {
	dropped := 0
	kept := f.Znodes[:0]
	roots := f.secretRoots()
	for _, z := range f.Znodes {
		path, ok := "", false
		for i := 0; i < len(roots) && !ok; i++ {
			path, ok = model.StripChroot(roots[i], z.Path)
		}
		if ok && (below(model.DelegationTokensPath, path) || below(model.DelegationTokenChangesPath, path)) {
			dropped++
			continue
		}
		if ok && below(model.ConfigPath, path) && z.Data != nil {
			if clean, changed := withoutSecrets(path, z.Data); changed {
				z.Data = clean
				dropped++
			}
		}
		kept = append(kept, z)
	}
	f.Znodes = kept
	return dropped
}

// secretRoots lists where clusters are that may have secrets. A file can hold more than the
// one at its chroot. Longer roots come first, because one may be below another.
func (f *File) secretRoots() []string {
	roots := []string{f.Chroot}
	for i := range f.Znodes {
		for _, path := range []string{model.BrokerIDsPath, model.ConfigPath + "/users", model.ConfigPath + "/brokers", model.DelegationTokensPath} {
			if root, ok := strings.CutSuffix(f.Znodes[i].Path, path); ok && !slices.Contains(roots, root) {
				roots = append(roots, root)
			}
		}
	}
	slices.SortFunc(roots, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	return roots
}

func below(root, path string) bool { return strings.HasPrefix(path, root+"/") }

// withoutSecrets removes the secret settings from a config znode's data. If there are none,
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
