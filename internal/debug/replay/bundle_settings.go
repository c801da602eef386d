package replay

import (
	"maps"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
)

// bundleOrigin is the source of the settings that were given when a bundle was made.
const bundleOrigin = "the bundle"

// config returns c as it should appear in a bundle. If masking is on, it omits user-supplied
// settings that could contain names.
func (m *mask) config(c state.Config) (state.Config, error) {
	saved := c.Settings.Saved()
	if saved != nil && m.masksNames() {
		maps.DeleteFunc(saved.Values, mayContainName)
	}
	given, err := saved.Broker(bundleOrigin)
	listener := m.listener(c.Listener())
	c.Settings = given.Over(c.Settings.Recorded()).WithRecorded(bundleOrigin, config.ListenerName, listener)
	return c, err
}
