package clitest

import "kstate/internal/ops/admin"

// ChangeOutput is what a command that changes a cluster prints with --json, as a script reads it.
type ChangeOutput struct {
	Plan      *PlanOutput
	Written   bool
	Outcome   *struct{ State, Text string }
	Elections map[string]*struct {
		Leader   *int32
		ISR      []int32
		Error    *string
		Verified bool
	}
	Partitions map[string]struct {
		Replicas []int32
		Leader   *int32
	}
	Missed    map[string]string `json:"not_done"`
	OrderFile string            `json:"order_file"`
	Error     string
}

// PlanOutput is the plan of such a command.
type PlanOutput struct {
	What      string
	Source    string
	Context   string
	ClusterID string `json:"cluster_id"`
	Verdict   string
	Assumed   []string
	Writes    []admin.WriteRecord
	Request   []string
	Checks    []CheckOutput
	Nothing   string
	Expect    []string
	Notes     []string
	Warnings  []string
}

// CheckOutput is one of a plan's checks.
type CheckOutput struct {
	What string
	OK   bool
	Saw  string
}
