package engine

// settings are the Config, which changes while the engine runs, and what the caller has switched on.
// All parts point to the same settings, so that each sees a change at once.
type settings struct {
	Config
	terse     bool // see OmitStateRequests
	coalesces bool // see CoalesceWrites
}
