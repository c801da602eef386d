package engine

// settings are the Config, which changes while the engine runs, and what the caller has switched on.
// All parts point to the same settings, so that each sees a change at once.
type settings struct {
	Config
	omitsStateRequests bool // see OmitStateRequests
	coalesces          bool // see CoalesceWrites
}

// OmitStateRequests is for an engine that only follows another controller, and reaches no broker: it
// proposes no LeaderAndIsr and no UpdateMetadata. They are many of its steps, and much of the memory of a
// takeover. So it does not fail either if a leader lacks the inter-broker listener.
func (e *Engine) OmitStateRequests() { e.cfg.omitsStateRequests = true }
