package finding

// Migration summarizes the progress of a ZooKeeper-to-KRaft migration for the dashboard and for kstate watch.
type Migration struct {
	// Phases lists every phase of the migration that fits the evidence, using the names from
	// "kstate migrate status". Text is its human-readable form.
	Phases []string `json:"phases"`
	Text   string   `json:"-"`

	// Exists is false if the znodes might only be leftovers from a migration that was rolled back.
	Exists bool `json:"-"`

	Since   int64              `json:"since,omitempty"` // in Unix milliseconds; 0 if unknown
	Brokers map[string][]int32 `json:"brokers"`         // broker IDs by mode: zookeeper, hybrid, kraft, down or unknown

	Next    string    `json:"next"` // what to do next, or why kstate can't tell
	Dangers []Finding `json:"dangers"`
}
