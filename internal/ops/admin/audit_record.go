package admin

import (
	"kstate/model"
	"kstate/model/command"
)

// An auditRecord is one line of the audit log.
type auditRecord struct {
	At        string        `json:"at"`
	Stage     string        `json:"stage"`   // "intent", "outcome" or "end"
	By        string        `json:"by"`      // user@host
	Process   int           `json:"process"` // kstate's process ID
	Plan      uint64        `json:"plan"`    // links the records for one plan within a process
	What      string        `json:"what"`    // the plan's title, such as "drain broker 1"
	Source    string        `json:"source"`  // the cluster's name or address
	ClusterID string        `json:"cluster_id"`
	Session   string        `json:"session,omitempty"` // the ZooKeeper session ID
	Writes    []WriteRecord `json:"writes,omitempty"`
	Request   []string      `json:"request,omitempty"`
	Expect    []string      `json:"expect,omitempty"` // has the old leaders and replicas, for undoing the change
	Outcome   string        `json:"outcome,omitempty"`
}

// A WriteRecord is the JSON form of a planned write, with secrets masked.
type WriteRecord struct {
	Op      string  `json:"op"`
	Path    string  `json:"path"`
	Version *int32  `json:"version"` // the expected znode version; null if the znode must not exist
	Old     *string `json:"old"`     // the data before the write
	New     *string `json:"new"`     // the data after the write
	ACL     string  `json:"acl,omitempty"`
}

// NewWriteRecord converts a planned write to a WriteRecord.
func NewWriteRecord(w *command.PlannedWrite) WriteRecord {
	r := WriteRecord{Op: w.Op.Kind.String(), Path: w.Op.Path, ACL: w.ACL}
	if w.Op.Kind != model.OpCreate {
		r.Version = &w.Op.Version
		r.Old = command.MaskedPayload(w.Op.Path, w.Before.Data)
	}
	if w.Op.Kind == model.OpCreate || w.Op.Kind == model.OpSet {
		r.New = command.MaskedPayload(w.Op.Path, w.Op.Data)
	}
	return r
}

// auditedWrites returns the plan's writes as the audit log shows them.
func auditedWrites(p *command.Plan) []WriteRecord {
	var records []WriteRecord
	for i := range p.Writes {
		r := NewWriteRecord(&p.Writes[i])
		r.ACL = "" // the log omits ACLs
		if p.Writes[i].Op.Kind == model.OpCheck {
			r.Old = nil // a version check replaces no data
		}
		records = append(records, r)
	}
	return records
}
