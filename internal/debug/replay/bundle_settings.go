package replay

import (
	"maps"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
)

// bundleOrigin is shown as the source of the settings that were given when a bundle was made.
const bundleOrigin = "the bundle"

// config returns c as it should appear in a bundle. If names are masked, it omits user-supplied
// settings that could contain one.
func (m *mask) config(c state.Config) (state.Config, error) {
	saved := c.Settings.Saved()
	if saved != nil && m.masksNames() {
		maps.DeleteFunc(saved.Values, mayContainName)
	}
	given, err := saved.Broker(bundleOrigin)

	// The listener's name has to match its alias in the brokers' registrations.
	listener := m.listener(c.Listener())

	merged := given.Over(c.Settings.Recorded())
	c.Settings = merged.WithRecorded(bundleOrigin, config.ListenerName, listener)
	return c, err
}
