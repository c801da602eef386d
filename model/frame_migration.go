package model

// Migration summarizes the progress of a ZooKeeper-to-KRaft migration for the dashboard and for kstate watch.
type Migration struct {
	Phases  []string           `json:"phases"`          // every phase that fits the evidence, using the names from "kstate migrate status"
	Text    string             `json:"-"`               // human-readable form of Phases
	Exists  bool               `json:"-"`               // false if the znodes might be leftovers from a rolled-back migration
	Since   int64              `json:"since,omitempty"` // in Unix milliseconds; 0 if unknown
	Brokers map[string][]int32 `json:"brokers"`         // broker IDs by mode: zookeeper, hybrid, kraft, down or unknown
	Next    string             `json:"next"`            // what to do next, or why kstate can't tell
	Dangers []Finding          `json:"dangers"`
}
