package engine

// settings holds the engine's Config, which can change at run time, and the options that the caller
// has enabled. All components share one settings value, so they see changes immediately.
type settings struct {
	Config

	omitsStateRequests bool // don't send LeaderAndIsr or UpdateMetadata; see Engine.OmitStateRequests
	omitsMetadata      bool // don't send UpdateMetadata; see Engine.OmitMetadataRequests
	coalescesWrites    bool // skip intermediate znode writes in reassignments; see Engine.CoalesceWrites
}

// OmitStateRequests stops the engine from proposing LeaderAndIsr and UpdateMetadata requests, which
// account for many of its steps and much of its memory use during a failover. It is meant for an
// engine that only tracks another controller and never contacts brokers. As a side effect, the
// engine no longer fails if a leader has no inter-broker listener.
func (e *Engine) OmitStateRequests() { e.cfg.omitsStateRequests = true }

// OmitMetadataRequests stops the engine from proposing UpdateMetadata requests, of which a reassignment
// causes several for each partition and broker. It is meant for simulated brokers that have no clients.
// Don't use it with Config.Self, because such a controller waits for the responses.
func (e *Engine) OmitMetadataRequests() { e.cfg.omitsMetadata = true }
