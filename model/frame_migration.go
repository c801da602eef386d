package model

// Migration is how far the move from ZooKeeper to KRaft is, for the screen and for kstate watch.
type Migration struct {
	Phases  []string           `json:"phases"`          // all that fit, as in kstate migrate status
	Text    string             `json:"-"`               // the same in words
	Exists  bool               `json:"-"`               // false if these may be only the remains of one
	Since   int64              `json:"since,omitempty"` // ms since 1970; 0 if not known
	Brokers map[string][]int32 `json:"brokers"`         // by mode: zookeeper, hybrid, kraft, down, unknown
	Next    string             `json:"next"`            // what to do, or why that is not known
	Dangers []Finding          `json:"dangers"`
}
