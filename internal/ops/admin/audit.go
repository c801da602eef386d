package admin

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"time"

	"kstate/internal/config"
	"kstate/internal/util/spool"
	"kstate/internal/util/text"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/model/command"
)

// An Audit is a log file of writes to clusters, with one JSON object per line. Each write is recorded before
// and after it is sent, and the first record is synced to disk before the write goes out.
type Audit struct {
	file  *userfile.Log
	spool *spool.Spool
	by    string // user@host

	// failed, if set, makes the methods asynchronous and receives their errors (see InBackground).
	failed func(error)
}

const (
	auditTimeout    = 10 * time.Second // a write that takes longer counts as failed
	auditSpoolBytes = 16 << 20
)

// OpenAudit opens the audit log at path, creating the file and its directory if needed. An empty
// path selects audit.log in config.StateDir.
func OpenAudit(path string) (*Audit, error) {
	advice := "choose another file with --audit-log"
	if path == "" {
		advice = config.StateDirHint + ", or pass --audit-log FILE"
		dir, err := config.StateDir()
		if err != nil {
			return nil, fmt.Errorf("there is no home directory for the audit log: %w; %s", err, advice)
		}
		path = filepath.Join(dir, "audit.log")
	}

	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, fmt.Errorf("audit log %s: %w; %s", path, err, advice)
	}
	f, err := userfile.OpenLog(path)
	if err != nil {
		return nil, fmt.Errorf("audit log %s: %w; %s", path, err, advice)
	}

	writeAndSync := func(lines []byte) error {
		if _, err := f.Write(lines); err != nil {
			return err
		}
		return f.Sync()
	}
	queue := spool.New(spool.Options{Write: writeAndSync, MaxBytes: auditSpoolBytes})
	return &Audit{file: f, spool: queue, by: whoami()}, nil
}

// InBackground returns a non-blocking view of the same log for callers that must not wait, such as
// the controller. Its methods queue their record and return nil. If a record can't be written,
// failed is called on another goroutine.
func (a *Audit) InBackground(failed func(error)) *Audit {
	background := *a
	background.failed = failed
	return &background
}

// CheckAudit returns an error if OpenAudit would fail for path, as far as that can be determined
// without creating anything.
func CheckAudit(path string) error {
	// Opening and closing a pipe would make its reader stop.
	if userfile.IsSpecial(path) {
		return nil
	}

	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if errors.Is(err, os.ErrNotExist) {
		err = userfile.CheckCreatable(path)
	} else if err == nil {
		err = f.Close()
	}

	// A missing directory is no problem, because OpenAudit creates it.
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("audit log %s: %w", path, err)
	}
	return nil
}

// whoami returns the current user and host as user@host.
func whoami() string {
	name := "unknown"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	host := "unknown"
	if h, err := os.Hostname(); err == nil {
		host = h
	}
	return name + "@" + host
}

// Close flushes any queued records and closes the file. It gives up on the flush if the file stays blocked.
func (a *Audit) Close() error { return errors.Join(a.spool.Flush(auditTimeout), a.file.Close()) }

// An auditRecord is one line of the audit log.
type auditRecord struct {
	At        string        `json:"at"`
	Stage     string        `json:"stage"` // "intent", "outcome" or "end"
	By        string        `json:"by"`
	Process   int           `json:"process"`
	Plan      uint64        `json:"plan"` // links the records for one plan within a process
	What      string        `json:"what"`
	Source    string        `json:"source"`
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
	Old     *string `json:"old"`
	New     *string `json:"new"`
	ACL     string  `json:"acl,omitempty"`
}

// RecordOf converts a planned write to a WriteRecord.
func RecordOf(w *command.PlannedWrite) WriteRecord {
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

// Intent records the writes or request that p is about to send.
func (a *Audit) Intent(p *command.Plan, session int64) error {
	r := a.record(p, "intent", session)
	for i := range p.Writes {
		w := RecordOf(&p.Writes[i])
		w.ACL = "" // the log omits ACLs
		if p.Writes[i].Op.Kind == model.OpCheck {
			w.Old = nil // a version check replaces no data
		}
		r.Writes = append(r.Writes, w)
	}
	r.Request = p.Request
	r.Expect = p.ExpectedLines()

	err := a.write(r)
	if errors.Is(err, spool.ErrTimeout) {
		// The intent may still reach the file, where it must not appear without an outcome.
		ignoreError := func(error) {}
		_ = a.InBackground(ignoreError).Outcome(p, session, "refused, because the audit log did not answer")
	}
	return err
}

// Outcome records whether p was written successfully.
func (a *Audit) Outcome(p *command.Plan, session int64, message string) error {
	r := a.record(p, "outcome", session)
	r.Outcome = message
	return a.write(r)
}

// End records the final result of the change that p made.
func (a *Audit) End(p *command.Plan, session int64, message string) error {
	r := a.record(p, "end", session)
	r.Outcome = message
	return a.write(r)
}

// record returns a record with the fields that all stages share. A session of 0 is left out.
func (a *Audit) record(p *command.Plan, stage string, session int64) *auditRecord {
	r := &auditRecord{
		At:        time.Now().UTC().Format("2006-01-02T15:04:05.000Z"),
		Stage:     stage,
		By:        a.by,
		Process:   os.Getpid(),
		Plan:      p.Number,
		What:      p.What,
		Source:    p.Source,
		ClusterID: p.ClusterID,
	}
	if session != 0 {
		r.Session = fmt.Sprintf("0x%x", uint64(session))
	}
	return r
}

// write queues a record and waits until it is on disk. For a log from InBackground, the wait happens
// on another goroutine, but the record is still queued at once, which keeps records in order.
func (a *Audit) write(r *auditRecord) error {
	line, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("audit log: %w", err)
	}

	batch, queueErr := a.spool.Add(append(text.PrintableJSON(line), '\n'))
	awaitSync := func() error {
		if queueErr != nil {
			return fmt.Errorf("audit log: %w", queueErr)
		}
		if err := batch.Wait(auditTimeout); err != nil {
			return fmt.Errorf("audit log: %w", err)
		}
		return nil
	}
	if a.failed == nil {
		return awaitSync()
	}

	go func() {
		if err := awaitSync(); err != nil {
			a.failed(err)
		}
	}()
	return nil
}
